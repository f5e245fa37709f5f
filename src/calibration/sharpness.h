/* Sharpness: the inverse temperature applied to scores in version 2 (README.md, section 4).
 *
 * The errors of good members are measured where the truth is taken from the same members, so what they all get wrong
 * passes for true, and a story is surer than it is right. Scores are therefore read at a temperature that takes three
 * times the common error that was measured, and a little that none would show. Canaries correct it. */
#ifndef CALIBRATION_SHARPNESS_H
#define CALIBRATION_SHARPNESS_H

#include "calibration/temper.h"

/* Puts the scores of a question, Q12, at their temperature. sharpness: Q12, what canaries learnt, or 4096. */
void sharpness_apply(const struct temper *temper, int32_t sharpness, uint32_t question, int64_t *score);

/* Finds the sharpness under which canaries are likeliest, and returns how likely: in bits, Q12, less one bit for each step
 * away from the usual. After temper_belief. O(canaries * (their answers + sharpness_steps) * labels). */
int64_t sharpness_learn(const struct temper *temper, struct canaries canaries, int32_t *ret_sharpness);

#endif
