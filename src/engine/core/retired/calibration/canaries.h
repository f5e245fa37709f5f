/* Learning from canaries, the questions whose true label is known (README.md, sections 2 and 4). */
#ifndef CALIBRATION_CANARIES_H
#define CALIBRATION_CANARIES_H

#include "base/fixed.h"
#include "retired/calibration/answers.h"

/* In the order of their questions; borrowed. */
struct canaries {
    const struct calibration_canary *list;
    uint32_t count;
};

/* No canary. */
#define CANARIES_NONE UINT8_MAX

/* known[question]: the true label of a canary, or CANARIES_NONE. */
void canaries_mark(struct canaries canaries, uint32_t questions, uint8_t *ret_known);

/* Gives each canary's true label probability 1. */
void canaries_teach(const uint8_t *known, uint32_t questions, uint32_t labels, uint16_t *belief);

/* A vote weighted by each member's log-odds on canaries, with a prior of 1.4 correct out of 2. Each canary is left
 * out of the weights for its own vote. O(entries + questions * labels). */
void canaries_vote(const struct answers *answers, const struct fixed_tables *tables, const uint8_t *known,
                   uint16_t *ret_belief);

#endif
