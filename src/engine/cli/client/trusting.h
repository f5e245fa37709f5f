/* Whom a command believes is spread over three options: --genesis, which may carry handovers, --roster, and --remember. This joins
 * them into one trust (home/trust.h). */
#ifndef CMD_TRUSTING_H
#define CMD_TRUSTING_H

#include "cli/client/pinned.h"
#include "home/trust.h"

#define TRUSTING_OPTION                                                                                              \
    { "genesis", "FILE", "the group's trust file, or its genesis.json, from a source you trust", 0 }

/* Large: hold it on the heap. Begin with zeros, and end with trust_free. */
struct trusting {
    struct genesis genesis;
    struct pinned pinned; /* from which certificates are verified */
    struct roster given;  /* the newest members that the user names, without what is remembered */
    struct trust trust;
    bool is_trust_file;
};

/* These return COMMAND_DONE, or print the error and return COMMAND_USAGE. After this one, `pinned` is that of --roster. */
int trusting_load(const struct invocation *invocation, uint32_t genesis_option, uint32_t roster_option,
                  struct trusting *trusting);
/* Adds the history file at `path`, which may be NULL, and pins the newest roster. A group file alone pins nothing, since it has
 * always verified the certificates of earlier epochs. */
int trusting_recall(const struct invocation *invocation, const char *path, struct trusting *trusting);

/* Writes the proof beside the history file. Returns as output_write. */
int trusting_save_fork(const struct invocation *invocation, const char *path, const char *proof);
/* `credimus proof verify` of such a file. Returns the exit status. */
int trusting_judge_fork(const struct invocation *invocation, const struct trusting *trusting);

#endif
