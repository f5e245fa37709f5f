/* Keeps refused places as sorted runs (index/refusals.h). */
#include "index/refusals.h"

#include <string.h>

#include "base/num.h"

/* How many runs begin at or before the place. */
static uint32_t refusals_count_begun(const struct refusals *refusals, uint64_t place) {
    uint32_t low = 0;
    for (uint32_t high = refusals->count; low < high;) {
        const uint32_t middle = low + (high - low) / 2;
        if (refusals->runs[middle].first <= place)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

static void refusals_drop_older_half(struct refusals *refusals) {
    const uint32_t dropped = refusals->count / 2;
    refusals->whole_from = num_max_u64(refusals->whole_from, refusals->runs[dropped - 1].last + 1);
    refusals->count -= dropped;
    memmove(refusals->runs, refusals->runs + dropped, refusals->count * sizeof *refusals->runs);
}

void refusals_add(struct refusals *refusals, uint64_t place) {
    if (refusals->count == REFUSALS_RUNS_MAX) refusals_drop_older_half(refusals);
    const uint32_t begun = refusals_count_begun(refusals, place);
    struct refusal_run *next = refusals->runs + begun;
    if (begun > 0 && place <= next[-1].last + 1) {
        next[-1].last = num_max_u64(next[-1].last, place);
        return;
    }
    memmove(next + 1, next, (refusals->count++ - begun) * sizeof *next);
    *next = (struct refusal_run){place, place};
}

bool refusals_has(const struct refusals *refusals, uint64_t place) {
    const uint32_t begun = refusals_count_begun(refusals, place);
    return begun > 0 && place <= refusals->runs[begun - 1].last;
}
