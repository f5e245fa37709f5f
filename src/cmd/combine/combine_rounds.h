/* The part of `credimus combine` for votes and readings: what a jury or a series would decide, as CSV. */
#ifndef CMD_COMBINE_ROUNDS_H
#define CMD_COMBINE_ROUNDS_H

#include "tables_cli/engine.h"

/* They come first in the command's table. */
enum {
    COMBINE_OUTPUT,
    COMBINE_MIN_SUPPORT,
    COMBINE_KIND,
    COMBINE_SUBJECT,
    COMBINE_MIN_CONTRIBUTORS,
    COMBINE_TERMS,
    COMBINE_HYPOTHESES,
    COMBINE_SCORES,
    COMBINE_BASE_RATES,
    COMBINE_ONE_IN,
    COMBINE_BY_CLASS,
    COMBINE_ANSWERS,
    COMBINE_DESPITE_DRIFT,
    COMBINE_LAYOUT,
    COMBINE_SAVE_LAYOUT,
    COMBINE_DRY_RUN,
    COMBINE_TOLERANCE,
    COMBINE_PERIOD,
    COMBINE_UNIT,
    COMBINE_DECIMALS,
    COMBINE_FORMAT,
    COMBINE_EXACT,
    COMBINE_WITNESSES,
    COMBINE_BEST,
    COMBINE_LIKE,
};

/* `first` is the first of the arguments, which is loaded already. Each returns the exit status. */
int combine_votes(struct engine_run *run, struct input *first);
int combine_readings(struct engine_run *run, struct input *first);
/* Either, as the file of --terms says. */
int combine_by_terms(struct engine_run *run, struct input *first);

#endif
