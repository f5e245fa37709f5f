/* What `verify` shows of a certified track record, for a single question and for a table. */
#ifndef CMD_TRACK_SHOWN_H
#define CMD_TRACK_SHOWN_H

#include <stdio.h>

#include "cli/command.h"
#include "verifier/verify.h"

/* The promise and the counts, as indented lines. The question must be sealed. */
void track_shown_print(FILE *out, const struct verify_result *result);
/* Null for an open question. */
json_t *track_shown_json(const struct verify_result *result);
/* Its name; null for none. */
json_t *track_shown_reason(enum track_reason reason);

#endif
