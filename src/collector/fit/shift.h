/* A model's odds hold only while new cases are like its known ones. Their answers are unknown, but a **shift** often shows in the
 * guesses themselves: in how sure they are, or in what they say. This compares the two samples, in constant memory. */
#ifndef FIT_SHIFT_H
#define FIT_SHIFT_H

#include "fit/lineup.h"

/* The known gaps are cut into sixteenths. A gap that equals an edge has a band of its own, since ties are common. */
enum { SHIFT_EDGES = 15, SHIFT_BANDS = 2 * SHIFT_EDGES + 1 };

struct shift_sample {
    uint32_t all[SHIFT_BANDS];
    uint32_t of[HYPOTHESES_MAX][SHIFT_BANDS]; /* by answer */
};

struct shift {
    double edges[SHIFT_EDGES];
    uint8_t below[LINEUP_BINS]; /* the edges in lower bins */
    struct shift_sample known, fresh;
};

struct shift_finding {
    enum { SHIFT_NONE, SHIFT_SURER, SHIFT_LESS_SURE, SHIFT_ANSWERS } kind;
    int32_t answer;      /* in which it shows; negative: in all together */
    double known, fresh; /* the shares that differ: of the answer, or of guesses beyond some gap */
};

void shift_begin(const struct lineup *lineup, const struct lineup_judge *judge, struct shift *ret_shift);
void shift_add(struct shift *shift, struct conformal_guess guess);
/* By class, the classes' shares are free to change. Like samples are found unlike less than 1 time in 1,000. */
struct shift_finding shift_find(const struct shift *shift, uint32_t classes, bool is_by_class);

#endif
