/* A small forest of extremely randomised trees (Geurts, Ernst and Wehenkel 2006), whose oldest tree is grown anew again and again.
 *
 * It deviates from the paper in three ways. A cut lies between two random examples, so outliers don't waste it. A node tries the inputs
 * of one sensor at a time, which are neighbours in memory. And a node's shares lean on its parent's, so that a small leaf is never sure. */
#ifndef LEARNING_FOREST_H
#define LEARNING_FOREST_H

#include "base/bytes.h"
#include "learning/inputs.h"

/* A group adds up its stations' forests, so more trees at each bring nothing. */
enum { FOREST_TREES = 8 };

/* An example goes on to `child`, or to the node after it if its input is above the cut. A leaf is its own child, with a cut that
 * nothing is above. */
struct forest_node {
    float cut;
    uint16_t input, child;
};

struct forest {
    uint32_t hypotheses_count;
    uint32_t trees_count, oldest;
    uint32_t nodes_counts[FOREST_TREES];
    /* Tree by tree. Each node has a share for each hypothesis. */
    struct forest_node *nodes;
    float *shares;
};

/* False without memory; close it all the same. */
bool forest_open(struct forest *forest, uint32_t hypotheses_count, const struct credimus_heap *heap) MUST_USE;
void forest_close(struct forest *forest, const struct credimus_heap *heap);

/* The blocks of inputs that a node may cut. */
struct forest_choice {
    bool has_clock;
    uint32_t count;
    uint16_t sensors[INPUTS_BLOCKS_MAX];
};

/* Adds a tree, or replaces the oldest. The sample is not empty, and its rows are left in another order. */
void forest_grow(struct forest *forest, struct sample *sample, const struct forest_choice *choice, uint64_t *dice);
/* The mean of the trees' shares, which add up to 1. There is a tree. */
void forest_shares(const struct forest *forest, const float *inputs, float *ret_shares);

void forest_save(const struct forest *forest, struct writer *writer);
enum status forest_load(struct forest *forest, uint32_t blocks, struct reader *reader) MUST_USE;

#endif
