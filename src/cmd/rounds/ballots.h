/* Once the truth is known, a calibrated jury's ballots show whether each member's odds were earned. This exports them as CSV, one
 * row a ballot, on this member's word. */
#ifndef CMD_BALLOTS_H
#define CMD_BALLOTS_H

#include "cli/command.h"

/* `topic` is NULL if its option is missing, and `path` for standard output. Returns COMMAND_DONE, or prints the error and returns
 * the exit status. */
int ballots_export(const struct invocation *invocation, const char *topic, uint32_t option_after, const char *path);

#endif
