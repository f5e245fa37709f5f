/* Only the checker should have to type anything, so each replica commits to a secret and reveals it by itself (machine/juries/checks.h).
 *
 * Nothing is stored. A secret follows from the key, the chain and the opening, so it survives a restore and never recurs.
 * Invariant: a secret leaves only after a final block has made it this member's turn. */
#ifndef REPLICA_CHECK_DRAW_H
#define REPLICA_CHECK_DRAW_H

#include "replica/replica.h"

/* Makes the item that opens a jury's next check. `nonce` must be fresh. The item borrows the topic's name and `ret_commitment`.
 * STATUS_NOT_ALLOWED without a key in the roster. */
enum status replica_draft_check(const struct replica *r, const struct record_topic *topic, uint32_t size,
                                const struct hash *nonce, struct hash *ret_commitment,
                                struct item *ret_item) MUST_USE;

#endif
