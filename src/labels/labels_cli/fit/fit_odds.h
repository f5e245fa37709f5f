/* `credimus fit` for a calibrated jury, which has nothing to fit but its odds. Beforehand, models' predictions show what each choice
 * would decide. Afterwards, its certificates or exported ballots show whether the odds were true. */
#ifndef CMD_FIT_ODDS_H
#define CMD_FIT_ODDS_H

#include "tables_cli/engine.h"

struct fit_odds_wish {
    const char *answers, *hypotheses, *genesis; /* as typed; may be NULL */
    uint32_t one_in;                            /* 0: ballots without verdicts are checked at several odds */
    bool is_by_class;
    bool is_ballots;   /* the files have what a jury really did */
    bool is_certified; /* and are certificates */
};

/* `first` is the first of the arguments, which is loaded already. Returns the exit status. */
int fit_odds_run(struct engine_run *run, struct input *first, const struct fit_odds_wish *wish);

/* fit_odds_view.c. Prints the report that --json would. */
void fit_odds_print(const json_t *report);

#endif
