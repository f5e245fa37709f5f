/* A new ledger that begins with a snapshot: all that a member needs to go on from there. */
#ifndef LEDGER_BEGIN_H
#define LEDGER_BEGIN_H

#include "ledger/snapshot.h"
#include "machine/machine.h"

struct ledger_beginning {
    const struct machine *machine; /* in the state of the snapshot */
    struct record_snapshot record; /* that the certificate names */
    struct slice bytes;
    /* The file, verified; its handovers come with the ledger. Not looked at in the first epoch. */
    struct slice certificate;
    void *context;
    /* After each chunk; false ends it. May be NULL. */
    bool (*step)(void *context, size_t bytes);
};

/* Into a ledger that is new; ledger_commit is the caller's. `scratch` holds at least the length of the certificate. STATUS_WRONG_EPOCH: the
 * certificate lacks handovers. STATUS_UNAVAILABLE: `step` said so. */
enum status ledger_begin(struct ledger *ledger, const struct ledger_beginning *beginning, uint8_t *scratch,
                         size_t scratch_bytes) MUST_USE;

#endif
