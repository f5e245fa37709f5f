/* Root must not touch a member's files with its own rights (home/owner.h). No command has to remember that: the member's
 * directory is known from the command's table, and all other words of the command line count as named by root. */
#ifndef CMD_ACTING_H
#define CMD_ACTING_H

#include "cli/command.h"

/* Runs the command. Root acts for the owner of its `directory`, and is root again afterwards. */
int command_run(const struct invocation *invocation);

#endif
