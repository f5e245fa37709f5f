/* Callbacks that return a ledger's contents to a restarting replica (docs/trust/protocol.md 2). They mirror replica_restore_*
 * and run in the order it requires: heights (ascending), unexecuted batches, queued items, candidate blocks,
 * certificates, our votes, the newest certificate, proofs.
 *
 * Batches come in arrival order. A batch is stored only after its ancestors and deps, so it follows them, and each lane
 * ascends by seq. Blocks, certificates and votes ascend by epoch and view; only those after the last executed view
 * remain.
 *
 * Arguments stay valid until the callback returns, even if it reads the same ledger. It must not write, except for
 * repairs. The first error ends the visit and is returned. NULL callbacks are skipped. */
#ifndef LEDGER_VISITOR_H
#define LEDGER_VISITOR_H

#include "wire/checkpoint.h"
#include "wire/vote.h"

struct ledger_visitor {
    void *context;
    enum status (*height)(void *context, uint64_t height, struct slice block, struct slice finalization,
                          const struct checkpoint *checkpoint);
    enum status (*batch)(void *context, struct slice header, struct slice body, struct slice contents);
    enum status (*waiting)(void *context, uint64_t number, const struct hash *hash, struct slice item,
                           struct slice content);
    enum status (*block)(void *context, const struct hash *hash, struct slice block);
    enum status (*certificate)(void *context, struct slice certificate);
    enum status (*vote)(void *context, const struct vote *vote);
    enum status (*certified)(void *context, const struct checkpoint *checkpoint,
                             const struct checkpoint_signature *signatures, uint32_t count);
    enum status (*proof)(void *context, struct slice proof);
};

#endif
