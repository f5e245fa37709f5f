/* A spot check's table promises something else than a jury's verdicts, and rests on one checker's word. So whoever sees it also sees its
 * bound, its checker, the weights, and all that the jury has left unchecked. */
#ifndef CMD_CHECK_VIEW_H
#define CMD_CHECK_VIEW_H

#include <stdio.h>

#include "cli/command.h"
#include "verifier/verify.h"

/* `check` is the result's record. If it has ballots, the table must have been computed again. */
void check_view_print(FILE *out, const struct verify_result *result, const struct group_check *check);
json_t *check_view_json(const struct verify_result *result, const struct group_check *check);

#endif
