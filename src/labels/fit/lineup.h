/* Without a group, one process plays all members of a calibrated jury. A **lineup** has each judge's guess on each case, in columns,
 * and turns them into the ballots that members would cast (conformal/conformal.h).
 *
 * Invariant: no case's own answer has a part in its odds. */
#ifndef FIT_LINEUP_H
#define FIT_LINEUP_H

#include <stddef.h>

#include "conformal/conformal.h"
#include "conformal/crowd.h"
#include "conformal/shift.h"

/* In place of a class. */
enum { LINEUP_ABSTAINS = -1, LINEUP_MISSING = -2 };

/* By case. Gaps and odds are set only where there is an answer. */
struct lineup_judge {
    int8_t *answers;
    double *gaps;
    uint32_t *odds;
};

/* All zeros but `classes` is empty. */
struct lineup {
    uint32_t classes, judges_count;
    size_t count, capacity; /* of cases */
    bool lacks_scores;      /* some answer came without a probability for each class */
    int8_t *truths;
    struct lineup_judge judges[MEMBERS_MAX];
    /* Once it has rows, this takes the place of `judges`. Only a spot check can use it. */
    struct crowd_votes crowd;
    size_t crowd_used, crowd_capacity; /* in ballots */
};

/* So many cases are one task for a core. */
enum { LINEUP_BLOCK = 16384 };
static inline size_t lineup_blocks(const struct lineup *lineup) { return lineup->count / LINEUP_BLOCK + 1; }

/* All about a new one is LINEUP_MISSING. */
void lineup_add_case(struct lineup *lineup);
void lineup_add_judge(struct lineup *lineup);
void lineup_free(struct lineup *lineup);

/* NULL while the guesses are in columns. */
static inline const struct crowd_votes *lineup_crowd(const struct lineup *lineup) {
    return lineup->crowd.rows != NULL ? &lineup->crowd : NULL;
}
/* Whether most cells of the columns are empty. */
bool lineup_is_sparse(const struct lineup *lineup);
/* Moves the guesses from their columns into the crowd. Their odds become their tags. */
void lineup_make_crowd(struct lineup *lineup);
/* False if the case has MEMBERS_MAX ballots already. */
bool lineup_add_ballot(struct lineup *lineup, size_t at, uint32_t judge, struct conformal_guess guess, uint32_t tag);

static inline void lineup_set(struct lineup_judge *judge, size_t at, struct conformal_guess guess) {
    judge->answers[at] = (int8_t)(conformal_guess_abstains(guess) ? LINEUP_ABSTAINS : guess.answer);
    judge->gaps[at] = guess.gap;
}

static inline struct conformal_guess lineup_guess(const struct lineup_judge *judge, size_t at) {
    return (struct conformal_guess){judge->answers[at] >= 0 ? judge->gaps[at] : 0, judge->answers[at]};
}

static inline bool lineup_is_known(const struct lineup *lineup, const struct lineup_judge *judge, size_t at) {
    return lineup->truths[at] >= 0 && judge->answers[at] != LINEUP_MISSING;
}

/* Measures a judge on its known cases. The caller frees `steps`. */
void lineup_calibrate(const struct lineup *lineup, const struct lineup_judge *judge, bool is_by_class,
                      struct conformal_calibration *ret_calibration);
/* Takes its guesses on the same cases. */
void lineup_begin_shift(const struct lineup *lineup, const struct lineup_judge *judge, struct shift *ret_shift);
/* Sets its odds: of a new case by all known ones, and of a known case by all the others. */
void lineup_cast(const struct lineup *lineup, const struct conformal_calibration *calibration, bool is_by_class,
                 struct lineup_judge *judge);
/* What the ballots on a case come to, and how many there are, with abstentions. */
struct conformal_ballot lineup_leader(const struct lineup *lineup, size_t at, uint32_t *ret_ballots);

#endif
