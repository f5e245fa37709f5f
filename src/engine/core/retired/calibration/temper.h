/* Tempers a belief into the reported posterior (README.md, section 4).
 *
 * Good members make the same mistakes on hard questions, so each answer has the weight 1 / (1 + rho * (answers - 1) +
 * copy mass), where rho is the measured error correlation of good members that copy nobody. Answers of members below
 * chance are inverted. They could exploit that, so together they move the log-odds by at most 3 bits. */
#ifndef CALIBRATION_TEMPER_H
#define CALIBRATION_TEMPER_H

#include "retired/calibration/canaries.h"
#include "retired/calibration/em.h"

struct temper {
    struct em *em;
    const uint32_t *copy_mass;     /* [answer], Q12, at most 255 * 4096 */
    const uint8_t *known;          /* [question]: labels for canaries_teach, or NULL */
    uint16_t *recall;              /* [member * labels + right label], Q12 */
    uint16_t *spread;              /* the same shape: the standard deviation of being right, Q12 */
    int32_t *skill;                /* [member], Q12: under the input belief */
    int32_t rho;                   /* Q12, 0 .. 1024 */
    int64_t prior[HYPOTHESES_MAX]; /* Q24 */
};

/* Uses the tables of `em`. */
struct temper temper_take(struct arena *arena, struct em *em, const uint32_t *copy_mass);

/* Replaces a belief by its tempered posterior, and writes the posterior without the members worse than chance. Leaves
 * skill, rho and all that temper_score needs. O(entries * labels). */
void temper_belief(struct temper *temper, uint16_t *belief, uint16_t *ret_above);

/* A question's Q12 scores, whose softmax gives its posteriors. A canary in `known` is scored with itself left out.
 * Call after temper_belief. O(its answers * labels). */
void temper_score(const struct temper *temper, uint32_t question, int64_t *ret_score, int64_t *ret_above);

#endif
