/* How much better than chance each member is, and how many members beat chance (README.md, section 3).
 *
 * The skill J is Youden's index for k labels: (sum of the per-label recalls - 1) / (k - 1). 1 is always right, 0 is
 * chance, and with two labels -1 is always wrong. */
#ifndef CALIBRATION_SKILL_H
#define CALIBRATION_SKILL_H

#include "retired/calibration/em.h"

enum {
    SKILL_HEAD = 819,      /* Q12: a skill of 0.2 or more counts as one full head */
    SKILL_REPORTS_MIN = 8, /* answers needed to count as a head */
};

/* Every member's skill, Q12, from a belief's counts; -4096 / (k - 1) without answers. Two pseudo-counts per label, at
 * the member's own rates, shrink it towards 0. */
void skill_of(const struct em *em, int32_t *ret_skill);

/* Skill as part of a head, Q12, -4096 .. 4096. */
int32_t skill_head(int32_t skill);

struct heads {
    int32_t plain;    /* the mean head, Q12 */
    int32_t by_voice; /* the same, each weighed by its voice, so that copies count once */
    int64_t mass;     /* the sum of absolute heads, Q12 */
};

/* Counts heads; voice[member] is Q12. Means round down. */
struct heads skill_count(const struct answers *answers, const int32_t *skill, const uint16_t *voice);

/* Marks the less skilled half of the heads, rounded down, lowest number first on a tie. O(n^2). */
void skill_low_half(const struct answers *answers, const int32_t *skill, bool *ret_low);

#endif
