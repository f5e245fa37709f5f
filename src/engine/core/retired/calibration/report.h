/* The final probabilities and decisions of version 2 (README.md, section 4). */
#ifndef CALIBRATION_REPORT_H
#define CALIBRATION_REPORT_H

#include "retired/calibration/temper.h"

struct posterior_report {
    const uint8_t *label; /* [question]: the winner's */
    int32_t sharpness;    /* Q12: the winner's */
    uint32_t rivals;
    const uint8_t *rival[CALIBRATION_CANDIDATES_MAX]; /* [question]: their labels, the best rival first */
};

/* Writes each question's posterior, and whether it is sure enough to be decided. `temper` is as the winner left it.
 * O(entries * labels). */
void report_write(const struct posterior_report *report, const struct temper *temper, uint16_t *ret_belief,
                  uint8_t *ret_clear);

#endif
