/* Copies a ledger for `backup` and `restore`, with a progress bar and a clean stop on Ctrl-C. */
#ifndef CMD_COPYING_H
#define CMD_COPYING_H

#include "cmd/command.h"
#include "home/config.h"
#include "ledger/backup.h"

struct copying {
    const struct invocation *invocation;
    const char *what;        /* the file that a refusal names first */
    struct ledger_copy copy; /* source, path, chain and member; the rest is filled in here */
    /* As in ledger/backup.h; may be NULL. */
    enum status (*ready)(void *context);
    void *ready_context;
};

/* Returns COMMAND_DONE, or prints the error and returns the exit status. */
int copying_run(struct copying *copying, struct ledger_copied *ret_copied);

/* Refuses a path that has a ledger or the remains of one: an orphaned write-ahead log would be applied to the new
 * ledger. Returns as above. */
int copying_refuse_leftovers(const struct invocation *invocation, const char *ledger_path);
/* Refuses a member whose CometBFT node has no blocks: a node can't start behind its member. Returns as above. */
int copying_refuse_empty_node(const struct invocation *invocation, const struct node_config *config);
/* Removes an abandoned ledger and SQLite's auxiliary files. */
void copying_remove_leftovers(const char *ledger_path);

/* Reads the configuration and locks the directory until directory_release, so that the member can't start. Returns as
 * above. */
int copying_hold(const struct invocation *invocation, const char *directory, struct node_config *ret_config,
                 int *ret_hold);

#endif
