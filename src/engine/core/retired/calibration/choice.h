/* Chooses the winning candidate and the questions that it may decide (README.md, section 3).
 *
 * A score, Q12, is the head count, clamped to one decision threshold either way, plus the performance of the
 * candidate's good members on canaries. Candidates within one threshold of the winner are rivals, and questions that
 * they dispute stay undecided. */
#ifndef CALIBRATION_CHOICE_H
#define CALIBRATION_CHOICE_H

#include "retired/calibration/canaries.h"
#include "retired/calibration/skill.h"

/* How much more the `low` members agree with the others on canaries than elsewhere, in standard deviations: 3 (or
 * more), 2 or 0 (fewer). 3 means that the canaries leaked. O(entries). */
uint32_t choice_leak(const struct answers *answers, const bool *low, struct canaries canaries);

/* Version 1: a candidate's canary score in bits, Q12, from its posterior without members below chance. O(canaries *
 * labels). */
int64_t choice_canary_bits(const struct fixed_tables *tables, enum calibration_rule rule, const uint16_t *above,
                           uint32_t labels, struct canaries canaries);

/* Combines the mean head and the canary score. */
int64_t choice_score(int32_t heads, int64_t canary_bits);

/* Keeps the candidates with at least half of the largest mass and returns the one with the highest score, the first
 * on a tie. `count` is at least 1. */
uint32_t choice_winner(struct calibration_candidate *candidates, uint32_t count);

/* The rivals of the winner, best first; returns how many. */
uint32_t choice_rivals(const struct calibration_candidate *candidates, uint32_t count, uint32_t winner,
                       uint32_t *ret_rivals);

/* Version 1: whether it is overconfident on canaries by 3 standard deviations. O(canaries * labels). */
bool choice_overconfident(const uint16_t *above, uint32_t labels, struct canaries canaries);

/* Version 1: marks the answered questions; under an alarm, only those with a 3/4 majority. O(entries). */
void choice_clear(const struct answers *answers, bool alarm, uint8_t *ret_clear);

/* Unmarks the questions that a rival disputes and fills each candidate's `differs`. Returns how many stay marked.
 * O(questions * candidates). */
uint32_t choice_decide(uint32_t questions, uint8_t *const *label, struct calibration_candidate *candidates,
                       uint32_t count, uint32_t winner, uint8_t *decided);

/* The winner's lead over the best kept candidate that disagrees on any label, or INT64_MAX. */
int64_t choice_margin(const struct calibration_candidate *candidates, uint32_t count, uint32_t winner);

#endif
