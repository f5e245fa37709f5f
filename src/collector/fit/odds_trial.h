/* A calibrated jury's odds are a choice between deciding much and erring seldom. This counts both on a lineup's known cases, with and
 * without liars, and checks ballots that were really cast against the truth (credimus-fit(1)). */
#ifndef FIT_ODDS_TRIAL_H
#define FIT_ODDS_TRIAL_H

#include "fit/lineup.h"

/* In place of a true class: all cases. */
enum { ODDS_ALL = HYPOTHESES_MAX };

struct odds_score {
    uint32_t cases, decided, wrong;
    /* Each under the f liars who are worst for it: the same throughout, and knowing the truth and all ballots. */
    uint32_t worst_wrong, worst_right;
};

struct odds_trial {
    struct odds_score of[ODDS_ALL + 1]; /* by true class */
    bool is_exhaustive;                 /* otherwise the liars were picked one by one, and others may be worse */
};

void odds_trial_run(const struct lineup *lineup, uint32_t one_in, struct odds_trial *ret_trial);

/* Odds to try: 2, 5, 10, 20, 50 and so on, for a `rung` from 0. */
enum { ODDS_RUNGS = 18 };
uint32_t odds_ladder(uint32_t rung);
/* The highest odds on the ladder below `one_in` that decide a tenth of the cases, or else the lowest, with their share. 0 if
 * even those decide none. It counts either the known cases or the new ones. */
uint32_t odds_that_decide(const struct lineup *lineup, bool is_known, uint32_t one_in, double *ret_share);

/* Of so many cases, at most 1 in `odds` should have been a mistake. */
struct odds_claim {
    uint32_t odds, cases, wrong;
    uint32_t truth;
    double surprise; /* in nats; 0 if the claim is met */
};

/* Chance explains such a surprise less than 1 time in 20,000, which leaves room for trying many claims. */
static inline bool odds_claim_is_broken(const struct odds_claim *claim) { return claim->surprise > 10; }

/* The claim that fares worst: among a judge's odds, or for the jury's verdicts. */
struct odds_claim odds_check_judge(const struct lineup *lineup, const struct lineup_judge *judge, bool is_by_class);
struct odds_claim odds_check_jury(const struct lineup *lineup, uint32_t one_in, const struct odds_trial *trial,
                                  bool is_by_class);

#endif
