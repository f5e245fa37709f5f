/* A handover takes a light client from one epoch to the next (docs/trust/protocol.md 8). It holds the checkpoint of the
 * epoch's last block, signed by a quorum at the base threshold; the log's last two leaves, which are the next roster
 * and the state record; and the roots of the complete subtrees to their left.
 *     [21, [height, size, root, epoch, numerator, denominator], [[member, signature] ...], [hash ...],
 *      roster record, state record] */
#ifndef WIRE_HANDOVER_H
#define WIRE_HANDOVER_H

#include "crypto/merkle.h"
#include "wire/checkpoint.h"
#include "wire/record.h"
#include "wire/roster.h"

struct handover {
    struct checkpoint checkpoint;
    uint32_t count; /* signatures, by member ascending */
    struct checkpoint_signature signatures[MEMBERS_MAX];
    struct merkle_frontier log; /* before the two leaves */
    struct slice roster;        /* borrowed */
    struct slice state;         /* borrowed */
};

#define HANDOVER_BYTES_MAX                                                                                           \
    (MEMBERS_MAX * 80 + MERKLE_LEVELS_MAX * 40 + RECORD_EPOCH_BYTES_MAX + RECORD_STATE_BYTES_MAX + 256)

void handover_put(struct writer *writer, const struct handover *handover);
/* Strict, syntax only; slices borrow from `bytes`. `ret_handover` is undefined on failure. */
enum status handover_read(struct slice bytes, struct handover *ret_handover) MUST_USE;
/* STATUS_BAD_PROOF unless its two records lead to the root of its checkpoint. Signatures are not checked. */
enum status handover_check_leaves(const struct handover *handover) MUST_USE;
/* Verifies that it ends the epoch of `roster`: STATUS_WRONG_EPOCH, STATUS_UNKNOWN_MEMBER, STATUS_BAD_SIGNATURE,
 * STATUS_BELOW_THRESHOLD (the base threshold, unweighted), STATUS_BAD_PROOF (the leaves do not lead to the root),
 * STATUS_CONFLICT (they name another height), or an error from roster_read. On success `ret_next`, which may alias
 * `roster`, is the next roster. */
enum status handover_verify(const struct handover *handover, const struct hash *chain, const struct roster *roster,
                            struct roster *ret_next) MUST_USE;

#endif
