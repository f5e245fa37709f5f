/* A trial fits a jury's strengths, and counts how its verdicts fare on cases that the fit has not seen (credimus-fit(1)). The
 * verdicts are those of belief/juries/jury.h, for a group of these judges with full weights and the default quorum.
 *
 * Invariant: no case is judged with strengths, or by a best judge, that its own answer has helped to choose. */
#ifndef FIT_TRIAL_H
#define FIT_TRIAL_H

#include "fit/cases.h"
#include "wire/terms.h"

/* With fewer cases, or fewer of the second commonest answer, a judge that always says the same can't be told from a good
 * one. */
enum { TRIAL_CASES_MIN = 30, TRIAL_RARER_MIN = 5 };
/* Folds share most of their fitted cases, so their count varies a little more than the bound allows for. Keeping the worst
 * of a few shuffles makes up for that (src/testing/lab/README.md, "The bound"). */
enum { TRIAL_FOLDS = 5, TRIAL_SHUFFLES = 3 };
/* Claims are sorted into tenths from 50 % on; the first takes those below as well. */
enum { TRIAL_BANDS = 5 };

struct trial_plan {
    double share; /* the most that one judge has of all strength */
    /* Fewer than a third of the judges hold less than half of it, and a verdict needs backing (belief/juries/backing.h). */
    bool bounds_minority;
    int64_t decide_at;    /* these three as in struct terms */
    uint32_t min_support; /* at least 1 */
    uint32_t min_contributors;
    bool seeks_worst; /* count `worst_wrong` and `worst_made`, which takes several times as long */
    /* This many cases are kept out of the fit, and judged with its strengths. 0: all are fitted, and each is judged with
     * strengths from the folds that it is not in. */
    size_t held_out;
    uint64_t seed; /* of the shuffles that divide them */
};

struct trial_score {
    struct measured_accuracy record;
    double claimed; /* the sum of the verdicts' probabilities */
};

struct trial_result {
    int64_t strengths[MEMBERS_MAX]; /* by judge, in quanta that are whole thousandths of a nat */
    size_t fitted;                  /* cases */
    size_t judged;
    struct trial_score all;
    struct trial_score bands[TRIAL_BANDS];
    struct trial_score outcomes[JURY_HYPOTHESES_MAX];
    size_t known[JURY_HYPOTHESES_MAX]; /* judged cases with this answer */
    size_t usual;                      /* verdicts on cases with the commonest answer */
    size_t supported;                  /* verdicts that hold without any one judge's vote */
    size_t unturned;                   /* and whatever any one judge votes */
    /* Other rules, on the same cases. A tie is no verdict. */
    struct measured_accuracy majority;
    struct measured_accuracy best_judge;
    struct measured_accuracy commonest;
    /* If the strongest judges that are fewer than a third always vote for the same wrong answer. */
    struct measured_accuracy lied;
    struct measured_accuracy lied_majority;
    /* Cases in which that many judges, chosen anew for each, can bring about a wrong verdict; and those of them in which the
     * others' votes alone would not lead to it. Where judges abstain or there are more than two answers, these are lower bounds. */
    size_t worst_wrong;
    size_t worst_made;
};

/* The default: a share of 0.4, or less if that many judges would hold half. */
void trial_plan_bound_minority(struct trial_plan *plan, uint32_t judges);

enum trial_obstacle { TRIAL_CLEAR, TRIAL_TOO_FEW, TRIAL_TOO_MANY, TRIAL_ONE_CLASS };
/* Whether the cases, and those of them that would be fitted, are enough for a trial. */
enum trial_obstacle trial_check(const struct cases *cases, const struct trial_plan *plan);

/* The cases must have passed the check. */
void trial_run(const struct cases *cases, const struct trial_plan *plan, struct trial_result *ret_trial);

/* The terms under which it judges, without the hypotheses' names, the strengths and the track record. A member whom the
 * strengths don't name has next to none. */
void trial_terms(const struct cases *cases, const struct trial_plan *plan, struct topic_terms *ret_terms);

#endif
