/* CometBFT is a program of its own, which the operator installs. */
#ifndef CMD_COMETBFT_PROGRAM_H
#define CMD_COMETBFT_PROGRAM_H

#include <limits.h>

#include "cmd/command.h"

/* The absolute path of $COMETBFT, or else of `cometbft` on the PATH or in ~/go/bin. COMMAND_DONE, or COMMAND_REFUSED after saying how
 * to get it. */
int cometbft_program_find(const struct invocation *invocation, char ret_path[PATH_MAX]);
/* Whether a node listens on this RPC address, which it does once its member has accepted it. */
bool cometbft_program_listens(const char *rpc);

#endif
