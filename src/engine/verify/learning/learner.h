/* A station's model. It has three parts, whose log-likelihoods it averages:
 *
 *     part              fitted to                                         so that it
 *     recent forest     the newest examples, the very newest most often   follows a drift within a few answers
 *     lasting forest    an even sample of all examples ever               remembers last winter, and a rare fault
 *     linear model      the newest examples                               learns a smooth trend early
 *
 * Invariant: the model depends on which answers have come before each fit, but not on their order. */
#ifndef LEARNING_LEARNER_H
#define LEARNING_LEARNER_H

#include "learning/examples.h"
#include "learning/forest.h"
#include "learning/linear.h"

enum { LEARNER_RECENT, LEARNER_LASTING, LEARNER_MEMORIES };

struct learner_memory {
    uint32_t owed; /* answers that no tree has been grown for */
    struct forest forest;
    struct examples *examples; /* of each hypothesis */
};

struct learner {
    struct credimus_heap heap;
    uint32_t hypotheses_count, blocks;
    uint64_t dice;
    struct learner_memory memories[LEARNER_MEMORIES];
    struct linear linear;
};

/* Which question an example is about. */
struct learner_key {
    uint64_t start_us, asset_hash;
};

/* With only the clock's block. False without memory; close it all the same. */
bool learner_open(struct learner *learner, uint32_t hypotheses_count, const struct credimus_heap *heap) MUST_USE;
void learner_close(struct learner *learner);
/* Makes room for more sensors. False without memory, and then it has as many as before. */
bool learner_widen(struct learner *learner, uint32_t blocks) MUST_USE;

/* Replaces what it had for this question. A `truth` of -1 only takes that away. */
void learner_learn(struct learner *learner, struct learner_key key, const float *inputs, int truth);
/* Does the fitting that the answers since the last call have earned. */
void learner_fit(struct learner *learner);
/* The largest is 0. */
void learner_report(const struct learner *learner, const float *inputs, double *ret_logliks);

bool learner_is_new(const struct learner *learner);
void learner_save(const struct learner *learner, struct writer *writer);
/* Into a new one that is at least as wide as the saved one. */
enum status learner_load(struct learner *learner, struct reader *reader) MUST_USE;

#endif
