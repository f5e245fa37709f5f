/* Runs the import engine (import/importer.h) for a command: notes and progress go to standard error. */
#ifndef CMD_ENGINE_H
#define CMD_ENGINE_H

#include "cli/command.h"
#include "cli/terminal/progress.h"
#include "import/input.h"

/* It points into itself, so it must not be copied. */
struct engine_run {
    struct importer importer;
    const struct invocation *invocation;
    struct progress progress;
};

void engine_begin(const struct invocation *invocation, struct engine_run *ret_run);
/* Opens the member that the first argument names, for writing; returns as client_open does. Close `importer.client`. */
int engine_connect(struct engine_run *run);
/* Prints the engine's error unless `status` is STATUS_OK, and returns the exit status. */
int engine_exit(const struct engine_run *run, enum status status);

/* input_load for a command that needs no more of the engine; returns the exit status. */
int engine_load(const struct invocation *invocation, const char *place, struct input *ret_input);

#endif
