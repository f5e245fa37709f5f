/* Finds members who copy each other and so count as one voice (README.md, section 1).
 *
 * phi is a pair's chance-corrected agreement on common questions, shrunk if there are few. Their copy mass is phi^8:
 * near 0 for two good members and near 1 for copies. A member's mass is the sum over its pairs. Liars may take turns,
 * so each pair is examined both over the whole log and in each window of 64 questions.
 *
 * The local discount applies to an answer, and uses the mass of those who gave the same one. The global discount
 * applies to a member in a window, whatever it answered. A majority bloc is never discounted, because good members
 * look like one too. */
#ifndef CALIBRATION_COPIES_H
#define CALIBRATION_COPIES_H

#include "retired/calibration/answers.h"

enum {
    COPIES_WINDOW = 64, /* questions; one bit each in a word */
    COPIES_NEAR = 2868, /* Q12: phi of 0.7 is near agreement */
};

struct copies {
    /* [pair][2 * labels + 1]: equal answers; the first's answers by label; the second's. */
    uint32_t *tally;
    uint16_t *phi;          /* [pair], Q12, over the whole log */
    uint32_t *mass;         /* [member], Q12, over the whole log */
    uint16_t *near;         /* [member]: size of its bloc, including itself, over the whole log */
    uint16_t *group;        /* [member]: lowest member connected by near agreement */
    bool *discounted;       /* [member]: shares questions, and its bloc is not a majority */
    uint64_t *answered;     /* [member]: the window's questions, as bits */
    uint64_t *answered_as;  /* [row]: the same by label */
    uint64_t *used;         /* [member]: labels it used in the window */
    uint32_t *same_mass;    /* [question of the window][member]: phi^8 of those with the same answer */
    uint16_t *same_near;    /* [question of the window][member]: those in near agreement that answered */
    uint32_t *window_mass;  /* [member] */
    uint16_t *window_near;  /* [member] */
    uint16_t *window_voice; /* [member], Q12 */
};

struct copies copies_take(struct arena *arena, uint32_t members, uint32_t labels);

/* Fills phi, group and discounted. ret_mass[answer] is the local copy mass, Q12, at most 255 * 4096.
 * ret_voice[answer] is the weight after the global discount, 4096 * 4096 / (4096 + mass), rounded down. O(n^2 * k)
 * per window. */
void copies_find(struct copies *copies, const struct answers *answers, uint32_t *ret_mass, uint16_t *ret_voice);

#endif
