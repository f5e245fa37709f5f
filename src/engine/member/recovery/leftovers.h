/* Collects the acknowledged items that a ledger has beyond a given state, so that members can resubmit them. */
#ifndef RECOVERY_LEFTOVERS_H
#define RECOVERY_LEFTOVERS_H

#include <stdio.h>

#include "ledger/ledger.h"
#include "machine/machine.h"

enum leftover_file {
    LEFTOVER_ITEMS,    /* every lasting item with its content, as `credimus resubmit` and POST /v1/items take them */
    LEFTOVER_EVIDENCE, /* a readable copy of the tells: JSON Lines for `credimus import` */
    LEFTOVER_FILES
};

/* Zero it and set `open` and its context. The caller owns the files. */
struct leftovers {
    uint64_t as_of_us;           /* 0, or later batches were dated by a wrong clock */
    uint64_t items[MEMBERS_MAX]; /* of each member; the next two are among them */
    uint64_t evidence[MEMBERS_MAX];
    uint64_t questions[MEMBERS_MAX];
    uint64_t proposals[MEMBERS_MAX]; /* about the members, which lapse with the chain */
    bool has_failed;                 /* to open a file */
    /* Opened on first use by `open`, which may return NULL. */
    FILE *files[MEMBERS_MAX][LEFTOVER_FILES];
    FILE *(*open)(void *context, uint32_t member, enum leftover_file file);
    void *context;
    struct hash *batches; /* that were looked into */
    size_t batches_count;
};

/* Collects the batches in `member`'s ledger that `machine` has not executed, and that member's queued items. */
enum status leftovers_collect(struct leftovers *leftovers, struct ledger *ledger, uint32_t member,
                              const struct machine *machine) MUST_USE;
void leftovers_free(struct leftovers *leftovers);

#endif
