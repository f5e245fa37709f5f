/* A family's answers, packed for repeated passes.
 *
 * Each answer is stored as its row, member * labels + label. Tables by member, label or both are indexed by row, so a
 * pass reads two bytes per answer and needs no division. */
#ifndef CALIBRATION_ANSWERS_H
#define CALIBRATION_ANSWERS_H

#include <stdint.h>

#include "base/arena.h"
#include "retired/calibration/calibration.h"

struct answers {
    uint32_t members;
    uint32_t labels;
    uint32_t questions;
    uint32_t rows;       /* members * labels */
    uint32_t *begin;     /* begin[question] .. begin[question + 1] are its answers; questions + 1 of them */
    uint16_t *row;       /* row[answer], ascending within a question */
    uint8_t *row_member; /* row_member[row] */
    uint8_t *row_label;  /* row_label[row] */
    uint32_t *reports;   /* reports[member] */
};

_Static_assert(MEMBERS_MAX *HYPOTHESES_MAX <= UINT16_MAX, "a row fits 16 bits");
_Static_assert(MEMBERS_MAX <= UINT8_MAX + 1, "a member's number fits 8 bits");

static inline uint32_t answers_of(const struct answers *answers, uint32_t question) {
    return answers->begin[question + 1] - answers->begin[question];
}

/* Validate the input, with the statuses of calibration_run. O(entries). */
enum status answers_check_sizes(const struct calibration_input *input) MUST_USE;
enum status answers_check(const struct calibration_input *input) MUST_USE;

/* Allocates the arrays, unfilled. The sizes must have been checked. */
struct answers answers_take(struct arena *arena, const struct calibration_input *input);
/* Packs an input that passed both checks. */
void answers_load(struct answers *answers, const struct calibration_input *input);

#endif
