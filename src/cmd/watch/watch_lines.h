/* The lines of JSON that `credimus watch --genesis` prints. Each has only what a certificate has proven. */
#ifndef CMD_WATCH_LINES_H
#define CMD_WATCH_LINES_H

#include <jansson.h>

#include "cmd/verify/reliance.h"

/* A line for each row of its table after that number. A verdict that the judge refuses has the status "refuted", and no outcome. */
void watch_lines_print_table(const struct reliance *reliance, uint64_t after);
/* The same for its list of answers. */
void watch_lines_print_answers(const struct reliance *reliance, uint64_t after);
/* A new object for a sealed round of a series, without its position. */
json_t *watch_lines_round(const struct verify_result *result);

#endif
