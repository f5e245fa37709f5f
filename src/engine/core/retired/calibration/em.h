/* EM: annealed inference of labels and confusion tables (README.md, section 2).
 *
 * A belief gives each question Q12 label probabilities that sum to 4096 (a vote may round to less). It yields
 * expected confusion counts: how often a member said l when c was right. Those, with a Dirichlet prior that assumes
 * members are right, yield the next belief (Dawid & Skene 1979). The prior weakens in stages (deterministic
 * annealing), so the majority's view is only abandoned on evidence. */
#ifndef CALIBRATION_EM_H
#define CALIBRATION_EM_H

#include "base/fixed.h"
#include "retired/calibration/answers.h"

/* Pseudo-counts of the prior: `right` on the diagonal, `wrong` shared by the other labels; and how many rounds. */
struct em_stage {
    uint32_t right;
    uint32_t wrong;
    uint32_t rounds;
};

/* A member's count totals, Q12. */
struct em_tally {
    uint32_t column[HYPOTHESES_MAX]; /* by right label: below 2^31 */
    uint64_t hits;                   /* the diagonal */
};

/* Each schedule ends with a stage of 0 rounds. */
extern const struct em_stage EM_HOT[], EM_END[], EM_COLD[], EM_LOW[];

struct em {
    const struct answers *answers;
    const struct fixed_tables *tables;
    /* Split a member's pseudo-counts by its own rate of right and wrong answers. */
    bool by_record;
    uint32_t *count;                /* [row * labels + right label], Q12: below 2^31 */
    int32_t *evidence;              /* the same shape: log2 P(said | right), Q12, in -2^18 .. 0 */
    struct em_tally *tally;         /* [member] */
    uint64_t total[HYPOTHESES_MAX]; /* Q12: the sum of beliefs by label */
};

struct em em_take(struct arena *arena, const struct answers *answers, const struct fixed_tables *tables);

/* Fills count and total from a belief. O(entries * labels), as is each of the following. */
void em_count(struct em *em, const uint16_t *belief);
/* Fills evidence and tally from count, with a prior. */
void em_weigh(struct em *em, uint32_t right, uint32_t wrong);
/* One answer's evidence for each label, leaving out its question, whose label is `known` with certainty. Call after
 * em_weigh with the same prior. O(labels). */
void em_weigh_without(const struct em *em, uint32_t right, uint32_t wrong, uint32_t row, uint32_t known,
                      int32_t *ret_evidence);
/* log2 of the share of each label, Q24, up to a constant. */
void em_prior(const struct em *em, int64_t *ret_prior);

/* The share of the weighted votes that each label has; all equal where there are none. `counted` marks members, NULL
 * for all. weight[answer] is at most 4096. */
void em_vote(const struct answers *answers, const uint16_t *weight, const bool *counted, uint16_t *ret_belief);

/* Refines a belief in place by a schedule; a stage ends early when a round changes nothing. Afterwards count and total
 * are those of the belief. */
void em_run(struct em *em, const uint16_t *weight, const struct em_stage *schedule, uint16_t *belief);

#endif
