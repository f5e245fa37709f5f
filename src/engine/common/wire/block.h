/* Blocks: the unit of agreement (docs/trust/protocol.md 3, 4).
 *     [1, chain, epoch, view, height, parent, [[member, seq, hash] ...], [proof ...]]
 * followed by a list of renewals if there are any, members ascending.
 * Entries name only the lanes that move, members ascending; proofs are byte strings. The hash of a block is the
 * SHA-256 of its encoding. The block before the first (height 0, view 0) has the chain id as its hash. */
#ifndef WIRE_BLOCK_H
#define WIRE_BLOCK_H

#include "wire/header.h"
#include "wire/proof.h"
#include "wire/renewal.h"

struct block {
    uint64_t epoch;
    uint64_t view;   /* >= 1 */
    uint64_t height; /* >= 1 */
    struct hash parent;
    uint32_t proofs_count;
    struct slice proofs[BLOCK_PROOFS_MAX];
    uint32_t renewals_count;
    struct renewal renewals[BLOCK_RENEWALS_MAX];
    uint32_t entries_count;
    /* Last, so that a copy can stop after the entries in use. */
    struct tip entries[MEMBERS_MAX];
};

#define BLOCK_BYTES_ENCODED_MAX (MEMBERS_MAX * 48 + BLOCK_PROOFS_MAX * (PROOF_BYTES_MAX + 8) + 1024)

/* The largest encoded block without proofs for this many places: at most 46 bytes per entry, 88 per renewal (whose
 * lane has no entry), and 101 of fixed fields. */
static inline size_t block_plain_bytes(uint32_t members) { return (size_t)members * 48 + 1024; }

static inline bool block_is_empty(const struct block *block) {
    return block->entries_count == 0 && block->proofs_count == 0 && block->renewals_count == 0;
}
/* The members whose lanes it renews. */
static inline struct member_set block_renewed(const struct block *block) {
    struct member_set renewed = {0};
    for (uint32_t i = 0; i < block->renewals_count; i++) member_set_add(&renewed, block->renewals[i].member);
    return renewed;
}

void block_put(struct writer *writer, const struct block *block, const struct hash *chain);
/* Strict; refuses another chain (STATUS_WRONG_CHAIN). Proof slices borrow from `bytes`. */
enum status block_read(struct slice bytes, const struct hash *chain, struct block *ret_block,
                       struct hash *ret_hash) MUST_USE;

#endif
