/* A model's odds hold only while new cases are like its known ones. Their answers are unknown, but **drift** often shows in the
 * guesses themselves: in how sure they are, or in what they say. This compares the two samples, in constant memory. */
#ifndef FIT_DRIFT_H
#define FIT_DRIFT_H

#include "fit/lineup.h"

/* The known gaps are cut into sixteenths. A gap that equals an edge has a band of its own, since ties are common. */
enum { DRIFT_EDGES = 15, DRIFT_BANDS = 2 * DRIFT_EDGES + 1 };

struct drift_sample {
    uint32_t all[DRIFT_BANDS];
    uint32_t of[HYPOTHESES_MAX][DRIFT_BANDS]; /* by answer */
};

struct drift {
    double edges[DRIFT_EDGES];
    struct drift_sample known, fresh;
};

struct drift_finding {
    enum { DRIFT_NONE, DRIFT_SURER, DRIFT_LESS_SURE, DRIFT_ANSWERS } kind;
    int32_t answer;      /* in which it shows; negative: in all together */
    double known, fresh; /* the shares that differ: of the answer, or of guesses beyond some gap */
};

void drift_begin(const struct lineup *lineup, const struct lineup_judge *judge, struct drift *ret_drift);
void drift_add(struct drift *drift, struct conformal_guess guess);
/* By class, the classes' shares are free to change. Like samples are found unlike less than 1 time in 1,000. */
struct drift_finding drift_find(const struct drift *drift, uint32_t classes, bool is_by_class);

#endif
