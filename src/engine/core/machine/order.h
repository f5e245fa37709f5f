/* The canonical execution order of a block's batches, and block time (docs/trust/protocol.md 5). */
#ifndef MACHINE_ORDER_H
#define MACHINE_ORDER_H

#include "machine/machine.h"

/* The most batches that one block can add: the backlog limit of all lanes. */
static inline uint32_t order_batches_max(uint32_t members) { return members * LANE_OUTSTANDING_MAX; }
/* Scratch elements that order_batches needs for `count` batches. */
static inline size_t order_scratch_count(size_t count) { return 2 * count; }

/* Sorts in place so that each batch follows its lane's previous batch and its deps among `batches`. Ties go to the
 * lowest member, so the input order does not matter. As in any cut, a lane's seqs must be consecutive and deps
 * acyclic (both checked). */
void order_batches(struct machine_batch *batches, size_t count, uint32_t *scratch);

/* A wall clock with the weight of the member that wrote it. */
struct order_clock {
    uint64_t wall_us;
    uint32_t weight;
};
/* The weighted lower median: the earliest clock at which the cumulative weight reaches half. Returns false, leaving
 * the output untouched, if the total weight is 0. Sorts in place. */
bool order_median(struct order_clock *clocks, uint32_t count, uint64_t *ret_wall_us);

/* The latest clock that has weight, and at least `least_us`. Voters bound the dates from above (docs/trust/protocol.md 5). */
uint64_t order_latest(const struct order_clock *clocks, uint32_t count, uint64_t least_us);

#endif
