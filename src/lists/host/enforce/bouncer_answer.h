/* A bouncer's first answer is the whole list, many megabytes of JSON. So answers are written in portions, straight from the
 * decisions, as fast as the bouncer reads. What changes meanwhile has a later serial, and goes with the next answer.
 *
 * A bouncer forgets a decision after its duration, the **lease**, unless it is renewed. Bouncers apply `new` and `deleted` in either
 * order, so a renewal is only named as new. One extends a decision only if it is deleted and added again, and in between it is not
 * blocked. So renewals are spread: half a lease has BOUNCER_TURNS turns, and each decision is renewed in one of them. */
#ifndef ENFORCE_BOUNCER_ANSWER_H
#define ENFORCE_BOUNCER_ANSWER_H

#include "enforce/bouncer_query.h"
#include "enforce/decisions.h"

enum { BOUNCER_TURNS = 128, BOUNCER_DECISION_BYTES_MAX = 320, BOUNCER_PORTION_DECISIONS = 128 };
enum { BOUNCER_PORTION_BYTES = BOUNCER_PORTION_DECISIONS * BOUNCER_DECISION_BYTES_MAX + 32 };

enum bouncer_part { BOUNCER_DELETED, BOUNCER_NEW, BOUNCER_ALL, BOUNCER_DONE };

struct bouncer_answer {
    struct decisions *decisions;
    struct bouncer_query query;
    struct decisions_position from, to; /* the caller's, before and after */
    enum bouncer_part part;
    bool has_begun; /* the part */
    bool has_any;
    int64_t serial; /* the last that was looked at */
};

/* The stream's answer to a caller; without one, an array of all decisions. */
enum status bouncer_answer_begin(struct bouncer_answer *answer, struct decisions *decisions,
                                 const struct bouncer_query *query, const struct decisions_caller *caller,
                                 uint64_t now_ms) MUST_USE;
/* Until the part is BOUNCER_DONE. Writes at least one byte, and at most BOUNCER_PORTION_BYTES. */
enum status bouncer_answer_next(struct bouncer_answer *answer, struct writer *writer) MUST_USE;
/* The answer to a look-up, of at most BOUNCER_DECISION_BYTES_MAX. */
void bouncer_answer_lookup(const struct blocked *blocked, const struct bouncer_query *query, uint64_t lease_s,
                           struct writer *writer);

#endif
