/* Initialises a new ledger from a snapshot, with everything a member needs to continue. */
#ifndef LEDGER_BEGIN_H
#define LEDGER_BEGIN_H

#include "ledger/snapshot.h"
#include "machine/machine.h"

struct ledger_beginning {
    const struct machine *machine; /* in the state of the snapshot */
    struct record_snapshot record; /* as named by the certificate */
    struct slice bytes;
    /* The verified certificate file, whose handovers are stored. Unused in the first epoch. */
    struct slice certificate;
    struct ledger *earlier; /* has the handovers that it leaves out; may be NULL */
    void *context;
    /* After each chunk; false ends it. May be NULL. */
    bool (*step)(void *context, size_t bytes);
};

/* The ledger must be new; the caller commits. `scratch` holds at least the length of the certificate.
 * STATUS_WRONG_EPOCH: the certificate lacks handovers. STATUS_UNAVAILABLE: `step` returned false. */
enum status ledger_begin(struct ledger *ledger, const struct ledger_beginning *beginning, uint8_t *scratch,
                         size_t scratch_bytes) MUST_USE;

#endif
