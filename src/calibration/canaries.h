/* Learning from canaries, the questions whose true label is known (README.md, sections 2 and 4). */
#ifndef CALIBRATION_CANARIES_H
#define CALIBRATION_CANARIES_H

#include "calibration/answers.h"
#include "calibration/fixed.h"

/* In the order of their questions; borrowed. */
struct canaries {
    const struct calibration_canary *list;
    uint32_t count;
};

/* No canary. */
#define CANARIES_NONE UINT8_MAX

/* known[question]: the true label of a canary, or CANARIES_NONE. */
void canaries_mark(struct canaries canaries, uint32_t questions, uint8_t *ret_known);

/* The belief of each canary becomes all for its true label. */
void canaries_teach(const uint8_t *known, uint32_t questions, uint32_t labels, uint16_t *belief);

/* A vote in which each answer weighs the log-odds of its member's record on canaries, begun with 1.4 right ones of 2. A
 * canary is voted on without what it taught itself. O(entries + questions * labels). */
void canaries_vote(const struct answers *answers, const struct fixed_tables *tables, const uint8_t *known,
                   uint16_t *ret_belief);

#endif
