/* Which members' totals count, and which are left out. A record has only the totals, so the API and the library both work that
 * out here. */
#ifndef BELIEF_PROMISE_TOTALS_H
#define BELIEF_PROMISE_TOTALS_H

#include "wire/record.h"
#include "wire/roster.h"

struct ranked_total {
    int64_t total;
    uint32_t place;
    bool is_kept;
};

/* Gives the totals in ascending order, and returns their count. The silent members are not listed; they rank as zeros, after
 * those who said 0. */
uint32_t promise_totals_rank(const struct promise *promise, bool is_independent,
                             struct ranked_total ret_totals[MEMBERS_MAX]);

/* The name of the member that had this place when the belief was computed. NULL if `roster` is, or can't tell. */
const char *promise_totals_name(const struct record_belief *belief, const struct roster *roster, uint32_t place);

#endif
