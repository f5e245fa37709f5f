/* Explains what an open question still needs for a decision (docs/trust/belief.md, "Decision"). */
#ifndef CMD_UNDECIDED_H
#define CMD_UNDECIDED_H

#include <jansson.h>
#include <stdbool.h>
#include <stdio.h>

/* Prints one line with the unmet conditions. Returns false, printing nothing, if the member lists none. */
bool undecided_print(FILE *out, const json_t *belief);

#endif
