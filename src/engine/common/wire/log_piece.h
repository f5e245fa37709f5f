/* A piece of the log: consecutive leaves that fill a complete subtree, for a member whose log has a gap
 * (docs/trust/protocol.md 9).
 *
 *     [[leaf bstr ...], [sibling bstr .size 32 ...]]
 *
 * A gap is filled from its end backwards. Its owner has the hash of the largest subtree that ends there, the top. A piece
 * is the last 2^k leaves of the top, with the left siblings from level k up. Every leaf is there, so nobody can leave
 * out a verdict, and the siblings are the subtrees that fill what remains of the gap. */
#ifndef WIRE_LOG_PIECE_H
#define WIRE_LOG_PIECE_H

#include "crypto/merkle.h"

/* A ledger's leaf 0 is its own genesis, even in a successor, so the first pair is never filled. It has no verdict. */
enum { LOG_GAP_FLOOR = 2 };
/* Larger than the largest leaves: proofs, rosters and the headers of large groups. */
enum { LEAF_BYTES_MAX = 65536 };
/* Storing one takes a few milliseconds, and a slow link carries it in a second. */
enum { LOG_PIECE_LEVEL_MAX = 10, LOG_PIECE_LEAVES_BYTES = 4 * LEAF_BYTES_MAX };
enum {
    LOG_PIECE_BYTES_MAX =
        LOG_PIECE_LEAVES_BYTES + (5 << LOG_PIECE_LEVEL_MAX) + MERKLE_LEVELS_MAX * (HASH_BYTES + 2) + 8
};

struct log_gap {
    uint64_t end; /* the first leaf after it */
    uint32_t top; /* the level of that subtree */
};
/* Of the leaves from `from` to before `end`, which are at least one. */
struct log_gap log_gap_of(uint64_t from, uint64_t end);
/* Whether some gap has this end and top. */
bool log_gap_valid(struct log_gap gap);

struct log_source {
    void *context;
    enum status (*read_leaf)(void *context, uint64_t index, struct slice *ret_bytes);
    merkle_read *read_node;
};
/* Writes the largest piece that the source has for a valid gap, and how many leaves that is. Passes on the source's
 * errors, such as STATUS_NOT_FOUND. */
enum status log_piece_make(const struct log_source *source, struct log_gap gap, struct writer *writer,
                           uint32_t *ret_leaves) MUST_USE;

/* Gets every leaf, and every node with empty bytes, up to but without the top. An error ends the walk. */
typedef enum status log_piece_visit(void *context, uint32_t level, uint64_t index, const struct hash *hash,
                                    struct slice leaf);
/* Parses strictly, and computes the hash that the top would have. Nothing is proven until the caller has compared
 * that. `visit` may be NULL. */
enum status log_piece_walk(struct slice piece, struct log_gap gap, log_piece_visit *visit, void *context,
                           struct hash *ret_top) MUST_USE;

#endif
