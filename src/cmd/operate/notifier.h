/* A verdict that nobody reads is worth nothing, and one that comes each minute is soon not read. So a timer runs the owner's program
 * once for each change that lasts, and again until that has succeeded. What was told is kept in one file (credimus-storage(5)). */
#ifndef CMD_NOTIFIER_H
#define CMD_NOTIFIER_H

#include "cmd/operate/health.h"

/* One turn of the timer. The program gets the verdict and the troubles on its standard input; while there is none, nobody counts
 * as told. Returns COMMAND_DONE, or prints why the program has failed and returns COMMAND_REFUSED. */
int notifier_run(const struct invocation *invocation, const char *program, const json_t *troubles);
/* Adds a trouble if the last attempt has failed. `root` is empty for this machine itself. */
void notifier_look(const char *root, json_t *troubles);

#endif
