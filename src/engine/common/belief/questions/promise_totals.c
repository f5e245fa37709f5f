#include "belief/questions/promise_totals.h"

#include "base/heap.h"
#include "belief/questions/trimmed.h"

static bool promise_totals_less(const void *a, const void *b) {
    const struct ranked_total *x = a, *y = b;
    return x->total != y->total ? x->total < y->total : x->place < y->place;
}

uint32_t promise_totals_rank(const struct promise *promise, bool is_independent,
                             struct ranked_total ret_totals[MEMBERS_MAX]) {
    const struct trimmed_ranks kept = trimmed_kept(promise->members, is_independent);
    uint32_t count = 0;
    for (uint32_t m = 0; m < promise->places; m++)
        if (promise->totals[m] != PROMISE_SILENT)
            ret_totals[count++] = (struct ranked_total){.total = promise->totals[m], .place = m};
    heap_sort(ret_totals, count, sizeof *ret_totals, promise_totals_less);
    for (uint32_t i = 0; i < count; i++) {
        uint32_t rank = ret_totals[i].total > 0 ? i + promise->members - count : i;
        ret_totals[i].is_kept = rank >= kept.first && rank < kept.end;
    }
    return count;
}

/* A reveal moves the height without evaluating anything. */
const char *promise_totals_name(const struct record_belief *belief, const struct roster *roster, uint32_t place) {
    if (roster == NULL || !roster_has(roster, place)) return NULL;
    bool is_of_its_time = roster->height == 0 || (belief->height > roster->height && belief->opening == OPENING_NONE);
    return is_of_its_time ? roster->names[place] : NULL;
}
