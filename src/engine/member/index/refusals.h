/* The places in this member's lane whose items execution has refused. A repeated report is acknowledged as a duplicate only if it is
 * known not to be among them.
 *
 * Refusals mostly come in runs, so those are stored. When there are too many, the older half is dropped, and what remains says from
 * where on it is complete. */
#ifndef INDEX_REFUSALS_H
#define INDEX_REFUSALS_H

#include <stdbool.h>
#include <stdint.h>

enum { REFUSALS_RUNS_MAX = 8192 };

/* A place is any number that ascends along the lane, below 2^64 - 1. */
struct refusals {
    uint64_t whole_from; /* an earlier place may have been refused without being here */
    uint32_t count;
    struct refusal_run {
        uint64_t first, last;
    } runs[REFUSALS_RUNS_MAX]; /* ascending and disjoint */
};

/* In any order, and fastest in that of the lane. */
void refusals_add(struct refusals *refusals, uint64_t place);
bool refusals_has(const struct refusals *refusals, uint64_t place);

#endif
