/* CometBFT is a program of its own: finding it, and asking a running node. */
#ifndef CMD_COMETBFT_PROGRAM_H
#define CMD_COMETBFT_PROGRAM_H

#include <limits.h>

#include "base/bytes.h"
#include "cli/command.h"

/* The absolute path of $COMETBFT, or else of `cometbft` on the PATH or in ~/go/bin. COMMAND_DONE, or COMMAND_REFUSED after saying how
 * to get it. */
int cometbft_program_find(const struct invocation *invocation, char ret_path[PATH_MAX]);

struct cometbft_fact {
    char text[2 * HASH_BYTES + 1]; /* empty if the node did not say */
};

/* One text in the result of an RPC method. `rpc` is as config_socket_resolve gives it. */
struct cometbft_fact cometbft_program_ask(const char *rpc, const char *method, const char *part, const char *field);
/* How many other nodes it is connected with; -1 if it did not say. */
long long cometbft_program_peers(const char *rpc);
/* Whether a node of this group answers there, which it does once its member has accepted it. */
bool cometbft_program_serves(const char *rpc, const struct hash *chain);

#endif
