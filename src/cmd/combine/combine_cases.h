/* `credimus combine --one-in`: the table that a calibrated jury would certify, if each model were a member. */
#ifndef CMD_COMBINE_CASES_H
#define CMD_COMBINE_CASES_H

#include "tables_cli/engine.h"

/* `first` is the first of the arguments, which is loaded already. Returns the exit status. */
int combine_cases(struct engine_run *run, struct input *first);

#endif
