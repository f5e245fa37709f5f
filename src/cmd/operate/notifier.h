/* A verdict that nobody reads is worth nothing, and one that comes each minute is soon not read. So a timer runs the owner's program
 * once for each change that lasts, and again until that has succeeded. What was told is kept in one file (credimus-status(1)). */
#ifndef CMD_NOTIFIER_H
#define CMD_NOTIFIER_H

#include "cli/command.h"
#include "home/config.h"

/* The one that the package's timer runs. */
#define NOTIFIER_PROGRAM "/etc/credimus/notify"
/* client_now_ms of the last turn. A reboot removes it. */
#define NOTIFIER_PULSE "/run/credimus-check"

enum { NOTIFIER_FAILURE_BYTES = 400 };

/* One turn of the timer. The program gets the verdict and the troubles on its standard input; while there is none, nobody counts
 * as told. Returns COMMAND_DONE, or prints why the program has failed and returns COMMAND_REFUSED. */
int notifier_run(const struct invocation *invocation, const char *program, json_t *troubles);

/* One is lost if the timer has seen it, and it is gone. */
enum notifier_state {
    NOTIFIER_NONE,
    NOTIFIER_READY,
    NOTIFIER_LOST,
    NOTIFIER_NOT_EXECUTABLE,
    NOTIFIER_NO_INTERPRETER
};

struct notifier_facts {
    enum notifier_state state;
    char program[CONFIG_PATH_BYTES], record[CONFIG_PATH_BYTES];
    char failure[NOTIFIER_FAILURE_BYTES]; /* of the last attempt; empty: none */
};

/* It does not run the program. `root` is empty for this machine itself. */
void notifier_look(const char *root, struct notifier_facts *ret_facts);

#endif
