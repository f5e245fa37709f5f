/* All that `credimus fit` has found, and the forms in which it comes out. */
#ifndef CMD_FITTING_H
#define CMD_FITTING_H

#include <jansson.h>

#include "fit/trial.h"

enum { FITTING_VARIANTS_MAX = 6 };

/* The trial again, with one thing changed. */
struct fitting_variants {
    uint32_t count;
    struct trial_plan plans[FITTING_VARIANTS_MAX];
    struct trial_result trials[FITTING_VARIANTS_MAX];
};

struct fitting {
    struct cases cases;
    const char *hypotheses[JURY_HYPOTHESES_MAX];
    const char *judges[MEMBERS_MAX];
    const char *members[MEMBERS_MAX]; /* by judge: its name in the group */
    size_t unknown;                   /* subjects without an answer, or without a vote */
    struct trial_plan plan;
    struct trial_result trial;
    struct fitting_variants shares;
    struct fitting_variants leads;
    struct fitting_variants supports; /* 1, f + 1 and the plan's own, ascending */
};

/* fit_json.c. The terms, as `topic propose --terms` reads them, and the whole report. */
json_t *fitting_terms_json(const struct fitting *fitting);
json_t *fitting_json(const struct fitting *fitting);

/* fit_warnings.c. What the terms would mislead about, as an array of sentences. */
json_t *fitting_warnings(const struct fitting *fitting);

/* fit_view.c. Prints a report that fitting_json has made. */
void fitting_print(const json_t *report);

#endif
