/* What the commands that copy a ledger share. Functions that return an int return COMMAND_DONE, or print the error and return the
 * exit status. */
#ifndef CMD_COPYING_H
#define CMD_COPYING_H

#include "cli/command.h"
#include "recovery/checked_copy.h"

/* A progress bar, as a checked_copy_meter. */
void copying_show(uint64_t done_bytes, uint64_t total_bytes);
/* A checked copy with that bar. */
int copying_run(const struct invocation *invocation, struct checked_copy *copying, struct ledger_copied *ret_copied);
/* As checked_copy_hold. */
int copying_hold(const struct invocation *invocation, const char *directory, struct node_config *ret_config,
                 int *ret_hold);
/* Refuses a member that has a ledger, or whose CometBFT node has no blocks: a node can't start behind its member. */
int copying_check_member(const struct invocation *invocation, const struct node_config *config);

#endif
