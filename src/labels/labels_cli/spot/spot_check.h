/* `credimus spot-check` takes files, but with --topic a member, which is found and reached as for any other command. */
#ifndef CMD_SPOT_CHECK_H
#define CMD_SPOT_CHECK_H

#include "cli/command.h"

/* The form of the command that these arguments ask for. */
const struct command *spot_command_for(int count, char **arguments);

#endif
