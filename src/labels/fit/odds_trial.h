/* A calibrated jury's odds are a choice between deciding much and erring seldom. This counts both on a lineup's known cases, with and
 * without liars (credimus-fit(1)). */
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
void odds_count_case(struct odds_score *score, bool is_decided, bool is_right);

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

#endif
