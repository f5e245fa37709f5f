/* Leftovers: what a ledger has beyond a state that goes on without it: evidence that its members can tell again. */
#ifndef CMD_LEFTOVERS_H
#define CMD_LEFTOVERS_H

#include <stdio.h>

#include "ledger/ledger.h"
#include "machine/machine.h"

/* Begins as zeros, with `open` and its context. Files are the caller's. */
struct leftovers {
    uint64_t evidence[MEMBERS_MAX]; /* pieces of each member */
    uint64_t questions[MEMBERS_MAX];
    /* Where each member's evidence is written, one object a line, as `credimus import` reads it. NULL for one that has none so far: then
     * `open` is asked for it, which may say NULL. */
    FILE *files[MEMBERS_MAX];
    FILE *(*open)(void *context, uint32_t member);
    void *context;
    struct hash *batches; /* that were looked into */
    size_t batches_count;
};

/* What stands in the lanes of the ledger of `member` behind the state of `machine`, and what waits to be put into its own. */
enum status leftovers_collect(struct leftovers *leftovers, struct ledger *ledger, uint32_t member,
                              const struct machine *machine) MUST_USE;
void leftovers_free(struct leftovers *leftovers);

#endif
