/* Loads what a user names as input: a file, "-" for standard input, or an http(s) URL.
 *
 * Functions return COMMAND_DONE, or print the error and return the exit status. */
#ifndef CMD_INPUT_H
#define CMD_INPUT_H

#include <limits.h>

#include "cmd/command.h"
#include "exchange/claims.h"

struct input {
    char name[PATH_MAX]; /* for messages: a URL loses its query, which may hold a key */
    char *text;          /* whole and unpacked (exchange/unpack.h); the caller frees it */
    size_t bytes;
};

/* On failure there is no text. */
int input_load(const struct invocation *invocation, const char *place, struct input *ret_input);

/* Prints "NAME:LINE: why" and then `ending`. */
int input_refuse(const struct invocation *invocation, const char *name, enum status status, const struct blame *blame,
                 const char *ending);
/* Names the first bad lines on standard error, and says how a table was read. */
void input_print_notes(const struct invocation *invocation, const char *name, const struct reports *reports);

/* Loads, reads and weighs any file of reports by the default model, and says on standard error what it left out. An
 * empty list has no claims. Always call claims_free and reports_free. */
int input_claims(const struct invocation *invocation, const char *place, struct reports *ret_reports,
                 struct claims *ret_claims);

#endif
