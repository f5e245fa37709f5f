/* Why a question is still open: what it lacks for a decision (docs/belief.md, "Decision"), the first thing first. */
#ifndef CMD_UNDECIDED_H
#define CMD_UNDECIDED_H

#include <jansson.h>
#include <stdbool.h>
#include <stdio.h>

/* One line with all that the member says is lacking; false, and nothing is printed, when it names nothing. */
bool undecided_print(FILE *out, const json_t *belief);

#endif
