/* The answered examples that a station keeps of one hypothesis: those with the highest ranks, up to a bound. A rank depends only on the
 * example's question, so the set does not depend on the order in which answers come. */
#ifndef LEARNING_EXAMPLES_H
#define LEARNING_EXAMPLES_H

#include "base/bytes.h"
#include "learning/inputs.h"

enum { EXAMPLES_MAX = 2000 };

struct examples_entry {
    uint64_t major, minor; /* the rank; equal ones are the same question */
    uint32_t slot;
};

/* All zeros is empty, and has no room yet. */
struct examples {
    uint32_t blocks; /* of each example */
    uint32_t first, count;
    float *slots;
    /* By ascending rank from `first` on. The lowest leaves at the front, so the window slides, and jumps back when it reaches the end. */
    struct examples_entry entries[2 * EXAMPLES_MAX];
};

/* Makes room for examples of so many blocks. Those that are there get missing sensors. False without memory. */
bool examples_widen(struct examples *examples, uint32_t blocks, const struct credimus_heap *heap) MUST_USE;

/* The example with this many higher ranks above it. */
static inline const float *examples_from_top(const struct examples *examples, uint32_t above) {
    const uint32_t slot = examples->entries[examples->first + examples->count - 1 - above].slot;
    return examples->slots + (size_t)slot * examples->blocks * INPUTS_PER_BLOCK;
}

/* Copies the inputs, unless their rank is too low for a full set. No example has that rank yet. */
void examples_add(struct examples *examples, uint64_t major, uint64_t minor, const float *inputs);
/* Returns whether it was there. */
bool examples_remove(struct examples *examples, uint64_t major, uint64_t minor);

void examples_save(const struct examples *examples, uint32_t blocks, struct writer *writer);
/* Into an empty set with room for at least the `blocks` that were saved. */
enum status examples_load(struct examples *examples, uint32_t blocks, struct reader *reader) MUST_USE;

#endif
