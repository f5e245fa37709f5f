/* A member that has lost its ledger, or has just joined, still needs an open spot check's ballot boxes. Peers may have pruned all around
 * them, so it can't fill its log. It **borrows** them one by one instead: each is known by its hash, and none is stored. */
#ifndef REPLICA_BORROW_H
#define REPLICA_BORROW_H

#include "replica/replica.h"

/* A leaf from the own log or from a peer's, valid until the next call on the replica. STATUS_MISSING: peers are being asked, so repeat
 * the call soon. Only the latest wish counts. */
enum status replica_borrow_leaf(struct replica *r, struct replica_time now, uint64_t index, const struct hash *hash,
                                struct slice *ret_bytes) MUST_USE;

#endif
