/* The stored nodes of the log's Merkle tree. Each can be checked against its children and ancestors, up to the peaks
 * held in memory, so a damaged node is detected on reading and rebuilt from its neighbours. Private to this room. */
#ifndef LEDGER_TREE_H
#define LEDGER_TREE_H

#include "base/bytes.h"
#include "base/status.h"

struct ledger;

/* The stored hash, unverified. STATUS_NOT_FOUND. */
enum status tree_kept(struct ledger *ledger, uint32_t level, uint64_t index, struct hash *ret_hash) MUST_USE;
/* The hash computed from the leaf's bytes or the two children. STATUS_NOT_FOUND: they predate the ledger. */
enum status tree_made(struct ledger *ledger, uint32_t level, uint64_t index, struct hash *ret_hash) MUST_USE;
/* The node's correct hash, verified against its peak; damaged rows on the path are rewritten. STATUS_NOT_FOUND: the
 * node predates the ledger or is incomplete. STATUS_CORRUPT: too many of its neighbours are damaged. */
enum status tree_true(struct ledger *ledger, uint32_t level, uint64_t index, struct hash *ret_hash) MUST_USE;
/* Checks the loaded peaks against this root, rebuilding damaged ones from their descendants. STATUS_CONFLICT: the rows
 * agree on peaks that give another root. STATUS_CORRUPT. */
enum status tree_settle_peaks(struct ledger *ledger, const struct hash *root) MUST_USE;

#endif
