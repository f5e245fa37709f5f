/* The lines of JSON that `credimus watch --genesis` prints. Each has only what a certificate has proven. */
#ifndef CMD_WATCH_LINES_H
#define CMD_WATCH_LINES_H

#include <jansson.h>

#include "verifier/judge.h"

/* A line for each row after that number. A verdict that the judge refuses by these terms has the status "refuted", and no outcome. */
void watch_lines_print_table(const struct verify_result *result, const struct judge_terms *terms, uint64_t after);
/* A new object for a sealed round of a series, without its position. */
json_t *watch_lines_round(const struct verify_result *result);

#endif
