/* A table that has been verified goes to a person, a program or a spreadsheet. Each of them also gets its range, by which a gap
 * between two tables shows. */
#ifndef CMD_TABLE_VIEW_H
#define CMD_TABLE_VIEW_H

#include <stdio.h>

#include "cli/command.h"
#include "verifier/verify.h"

/* "3 cases, 2 decided, after position 0 and up to position 3-1f28c201", without a newline; and the same as a new object. */
void table_view_print_range(FILE *out, const struct verified_table *table);
json_t *table_view_range(const struct verified_table *table);

/* For a valid table or spot check: joins the late ballots, or computes the table again if it has ballots. The result borrows `ret_memory`, which the
 * caller frees. Returns COMMAND_DONE, or prints the error and returns the exit status. */
int table_view_complete(const struct invocation *invocation, struct verify_result *result, void **ret_memory);

bool table_view_has(const struct verify_result *result, const char *subject);

/* In the next two, `only` is the subject of the one case to show, or NULL. Then the text has no rows, and the JSON has them all. */
void table_view_print(const struct verify_result *result, const char *only, bool is_json);
/* Writes CSV to standard output, or replaces the file at `path`. Returns COMMAND_DONE, or prints the error and returns the exit
 * status. */
int table_view_write(const struct invocation *invocation, const struct verify_result *result, const char *only,
                     const char *path);

#endif
