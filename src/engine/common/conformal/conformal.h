/* A model's own confidence can't be believed, but its record can. Of N cases with known answers, let it have got c wrong
 * with at least a new case's gap. Its ballot then has the odds (N + 1) / (c + 1), rounded down: one over a conformal
 * p-value. If the new case is like the known ones, it is a mistake with odds of x or more at most 1 time in x.
 *
 * This is the member's half of a calibrated jury; belief/juries/conformal_jury.h has the group's. It runs before anything is
 * signed, and so may use floating point. libcredimus offers it, so it uses no heap and no I/O. */
#ifndef CONFORMAL_CONFORMAL_H
#define CONFORMAL_CONFORMAL_H

#include "base/limits.h"
#include "belief/juries/conformal_jury.h"
#include "conformal/guess.h"

/* So that N + 1 fits a ballot. */
#define CONFORMAL_KNOWN_MAX (UINT32_MAX - 1)

/* A known mistake, with the odds of a guess that is just surer than it. */
struct conformal_step {
    double gap;
    uint32_t odds;
    uint32_t weakest_odds; /* instead, if the guess answers `weakest` */
    int32_t weakest;       /* by class: the true class that has the least odds here; else negative */
    uint32_t truth;
};

struct conformal_calibration {
    struct conformal_step *steps; /* the mistakes, surest first, and a last step for a gap of 0 */
    uint32_t classes;
    uint32_t known, right, mistakes;   /* an abstention is neither right nor a mistake */
    uint32_t known_of[HYPOTHESES_MAX]; /* by true class */
    uint32_t said_of[HYPOTHESES_MAX];  /* by answer */
};

/* Begin, add each known case, and finish. `steps` is borrowed, and has room for one more than the known cases. */
void conformal_begin(struct conformal_step *steps, uint32_t classes, struct conformal_calibration *ret_calibration);
void conformal_add(struct conformal_calibration *calibration, struct conformal_guess guess, uint32_t truth);
/* By class, N and c are counted within each true class other than the answer, and the least odds hold. */
void conformal_finish(struct conformal_calibration *calibration, bool is_by_class);

/* CONFORMAL_NO_BALLOT if the guess abstains; else the odds are at least 1. */
struct conformal_ballot conformal_cast(const struct conformal_calibration *calibration, struct conformal_guess guess);

/* The odds at the first step below the guess's gap. That is one of these `count`, or the one after them. */
static inline uint32_t conformal_search(const struct conformal_step *step, uint32_t count,
                                        struct conformal_guess guess) {
    for (uint32_t left = count + 1; left > 1; left -= left / 2)
        step += (step[left / 2 - 1].gap >= guess.gap) * (left / 2);
    return guess.answer == step->weakest ? step->weakest_odds : step->odds;
}

#endif
