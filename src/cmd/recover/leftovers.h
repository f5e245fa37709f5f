/* Collects the evidence that a ledger has beyond a given state, so that members can resubmit it. */
#ifndef CMD_LEFTOVERS_H
#define CMD_LEFTOVERS_H

#include <stdio.h>

#include "ledger/ledger.h"
#include "machine/machine.h"

/* Zero it and set `open` and its context. The caller owns the files. */
struct leftovers {
    uint64_t evidence[MEMBERS_MAX]; /* pieces of each member */
    uint64_t questions[MEMBERS_MAX];
    /* Each member's evidence, as JSON Lines for `credimus import`. Opened on first use by `open`, which may return
     * NULL. */
    FILE *files[MEMBERS_MAX];
    FILE *(*open)(void *context, uint32_t member);
    void *context;
    struct hash *batches; /* that were looked into */
    size_t batches_count;
};

/* Collects the batches in `member`'s ledger that `machine` has not executed, and that member's queued items. */
enum status leftovers_collect(struct leftovers *leftovers, struct ledger *ledger, uint32_t member,
                              const struct machine *machine) MUST_USE;
void leftovers_free(struct leftovers *leftovers);

#endif
