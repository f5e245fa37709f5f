/* A model's odds hold only while new cases are like its known ones. Their answers are unknown, but a **shift** often shows in the
 * guesses themselves: in how sure they are, or in what they say. This compares the two samples, in constant memory. */
#ifndef CONFORMAL_SHIFT_H
#define CONFORMAL_SHIFT_H

#include "base/limits.h"
#include "conformal/guess.h"
#include "credimus/arrays.h"

/* The known gaps are cut into sixteenths. A gap that equals an edge has a band of its own, since ties are common. */
enum { SHIFT_EDGES = 15, SHIFT_BANDS = 2 * SHIFT_EDGES + 1 };

struct shift_sample {
    uint32_t all[SHIFT_BANDS];
    uint32_t of[HYPOTHESES_MAX][SHIFT_BANDS]; /* by answer */
};

struct shift {
    double edges[SHIFT_EDGES];
    uint8_t below[CONFORMAL_BINS]; /* the edges in lower bins */
    struct shift_sample known, fresh;
};

/* Sorts the guesses on the known cases. */
void shift_begin(struct conformal_guess *known, size_t count, struct shift *ret_shift);
void shift_add(struct shift *shift, struct conformal_guess guess);
/* By class, the classes' shares are free to change. Like samples are found unlike less than 1 time in 1,000. */
struct credimus_doubt shift_find(const struct shift *shift, uint32_t classes, bool is_by_class);

#endif
