/* The leaves that a ledger lacks because it began with a snapshot or was pruned, and filling them in
 * (wire/log_piece.h).
 *
 * Invariant: a gap is always bridged by the largest subtrees that fill it, as ledger/check.h expects, so the ledger's
 * rows are all that is needed to go on after a restart. */
#ifndef LEDGER_GAPS_H
#define LEDGER_GAPS_H

#include "ledger/write.h"
#include "wire/log_piece.h"

/* These two are storage ports. The newest gap; STATUS_NOT_FOUND if there is none, and STATUS_BUSY if the search needs
 * another call. */
enum status ledger_find_gap(void *context, struct log_gap *ret_gap) MUST_USE;
/* Stores a piece for that gap. STATUS_STALE: it is for another. STATUS_BAD_PROOF: these are not the log's leaves. Or
 * what log_piece_walk says. */
enum status ledger_fill_gap(void *context, uint64_t end, struct slice piece) MUST_USE;

/* The last leaf before `end` that the ledger has; 0 if that is the genesis. */
enum status ledger_leaf_before(struct ledger *ledger, uint64_t end, uint64_t *ret_index) MUST_USE;

/* For write_apply. */
enum status gaps_keep_piece(struct ledger *ledger, const struct write *write) MUST_USE;

#endif
