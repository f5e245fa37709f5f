/* Sharpness: the inverse temperature applied to scores in version 2 (README.md, section 4).
 *
 * Errors are measured against labels inferred from the same members, so shared errors pass for the truth and
 * candidates are overconfident. The temperature therefore assumes three times the measured error correlation, plus a
 * small constant. Canaries refine it. */
#ifndef CALIBRATION_SHARPNESS_H
#define CALIBRATION_SHARPNESS_H

#include "retired/calibration/temper.h"

/* Scales a question's Q12 scores. `sharpness` is the Q12 factor learnt from canaries, or 4096. */
void sharpness_apply(const struct temper *temper, int32_t sharpness, uint32_t question, int64_t *score);

/* Finds the sharpness that best fits the canaries. Returns their log-likelihood in bits, Q12, minus one bit per step
 * from the default. Call after temper_belief. O(canaries * (their answers + sharpness_steps) * labels). */
int64_t sharpness_learn(const struct temper *temper, struct canaries canaries, int32_t *ret_sharpness);

#endif
