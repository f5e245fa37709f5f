/* Real models have no true likelihoods, so a calibrated jury counts ballots whose odds each member has measured on its
 * own known answers (conformal/conformal.h). This is the group's half of the rule.
 *
 * Of n members, f = (n - 1) / 3 may lie and m = n / 2 + 1 are a majority. A wrong majority with odds of x needs m - f of
 * the n - f honest members to err with such odds, which each does in at most 1 case of x. By Markov's inequality they do
 * so together in at most 1 case of x (m - f) / (n - f), however their mistakes are related. */
#ifndef BELIEF_CONFORMAL_JURY_H
#define BELIEF_CONFORMAL_JURY_H

#include <stdbool.h>
#include <stdint.h>

struct conformal_ballot {
    int32_t answer; /* the index of a hypothesis; negative: none */
    uint32_t odds;
};

#define CONFORMAL_NO_BALLOT ((struct conformal_ballot){.answer = -1})

/* The answer of a majority of `members`, 1 to MEMBERS_MAX, and the odds that it has reached; or CONFORMAL_NO_BALLOT. It is
 * a verdict if they are at least the topic's. There is at most one ballot for each member, in any order. */
struct conformal_ballot conformal_leader(const struct conformal_ballot *ballots, uint32_t count, uint32_t members);

/* The least odds with which a ballot counts towards a verdict at 1 in `one_in`. They take that many known answers, less one. */
uint64_t conformal_odds_needed(uint32_t members, uint32_t one_in);

/* Whether the outcome at 1 in `one_in` stays the same, whatever `awaited` further ballots say. A verdict stays, since further ballots
 * only raise its odds, and no other answer can have a majority too. */
bool conformal_is_settled(const struct conformal_ballot *ballots, uint32_t count, uint32_t awaited, uint32_t members,
                          uint32_t one_in);

#endif
