/* Who takes how much of the state's budget (docs/trust/protocol.md 5, "Room").
 *
 * Three quarters of the budget are common: anybody may write while the total stays within them. The rest is kept for the
 * members in equal shares. A member's account holds what its own questions and reports would take if it were alone, so
 * no other member can use up its share, and all shares together take no more than their quarter.
 *
 * From RULES_FAIR_ROOM on, the common room reaches further for a member the more others hold more than it does, up to about the
 * whole budget. Shares come on top of that, and so does an eighth of the budget for reports by hand.
 *
 * Accounts follow from the rest of the state. Before RULES_SHARES they are kept, but decide nothing. */
#ifndef MACHINE_ACCOUNTS_H
#define MACHINE_ACCOUNTS_H

#include <stdbool.h>
#include <stdint.h>

#include "base/limits.h"
#include "base/status.h"

/* For the questions of members that have left. */
#define ACCOUNT_NOBODY MEMBERS_MAX

/* In bytes, unless they are counts. */
struct account {
    uint64_t held;
    uint64_t freed;         /* by the running block; what is freed may stay allocated until its end */
    uint64_t spent;         /* what its spent questions take (machine/questions/forgetting.h) */
    uint64_t by_hand;       /* what its reports by hand would take, each in a row of its own */
    uint64_t by_hand_freed; /* by the running block */
    uint32_t questions;
    uint32_t subjects; /* that it reports on */
};

struct accounts {
    uint64_t budget_most; /* the largest that the group has ever had */
    uint64_t spent;       /* by all */
    struct account of[MEMBERS_MAX + 1];
};

struct setting;

static inline uint64_t accounts_common(uint64_t budget) { return budget - budget / 4; }
/* From here on, operators are warned, and nothing is kept for mere convenience. */
static inline uint64_t accounts_tight(uint64_t budget) { return accounts_common(budget) / 5 * 4; }
/* The total can pass the budget: a group may have been full when it got shares, tables double, and shares that are in use
 * shrink when members join. It never passes this. */
static inline uint64_t accounts_ceiling(uint64_t budget_most) { return budget_most + budget_most / 2; }

uint64_t accounts_share(const struct setting *setting);
/* What the member can still add, whatever the others do. */
uint64_t accounts_left(const struct setting *setting, uint32_t member);
/* Whether the member may add that much: STATUS_STATE_FULL. ACCOUNT_NOBODY has only the common room. */
enum status accounts_check(const struct setting *setting, uint32_t member, uint64_t bytes) MUST_USE;
/* Whether a report by hand fits the room that is kept for those. */
bool accounts_fit_by_hand(const struct setting *setting, uint32_t member, uint64_t bytes);
/* Replaces one amount in an account with another. */
void accounts_rebill(struct account *account, uint64_t before, uint64_t after);
void accounts_end_block(struct accounts *accounts, uint32_t members);

#endif
