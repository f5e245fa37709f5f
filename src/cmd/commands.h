/* How the help and the manual group the table of subcommands (cmd/command.h). */
#ifndef CMD_COMMANDS_H
#define CMD_COMMANDS_H

#include "cmd/command.h"

/* The heading that comes before this command, or NULL if it belongs under the previous one. */
const char *commands_heading(const struct command *command);

#endif
