/* The ledger: a member's durable state, in an SQLite file that an auditor can read with the sqlite3 shell
 * (ledger/schema.c has the tables and their comments). Large batches are beside it (ledger/segment.h), and so are the newest
 * small commits until it is closed (ledger/redo.h).
 *
 * It is the durable side of replica/ports.h: the persist functions collect what a replica hands over in one
 * transaction, and ledger_commit makes all of it durable (src/engine/core/replica/README.md, "Ordering contract"). Invariants:
 * - A successful commit survives a process or machine crash; any other is lost as a whole.
 * - A block's leaves, executed batches and height are written in one transaction.
 * - Every row can be checked on its own: batches and blocks by their hash, votes and certificates by their signatures,
 *   leaves by the Merkle nodes and the root of their height, contents by their SHA-256 (ledger/check.h does it).
 *
 * Not thread-safe. Read functions take the ledger as their context. Slices that a read returns are valid until the next
 * call with the same ledger (replica/ports.h). */
#ifndef LEDGER_LEDGER_H
#define LEDGER_LEDGER_H

#include <stdbool.h>

#include "crypto/merkle.h"
#include "home/storage.h"
#include "ledger/visitor.h"
#include "replica/ports.h"

struct ledger;

/* Opens and exclusively locks `path`, creating it with mode 0600 if needed; its directory must exist. `ret_detail` gets
 * an error message, or the empty string; it may be NULL when `detail_bytes` is 0. STATUS_LOCKED: another process has
 * it. STATUS_WRONG_CHAIN: a ledger of another chain, or of another member of this one. STATUS_BAD_FORMAT: another kind
 * of database. STATUS_VERSION: made by an unknown version. STATUS_CORRUPT: its structure or its newest root is damaged.
 * STATUS_DISK_FULL, STATUS_IO. Release with ledger_close. */
enum status ledger_open(const char *path, const struct hash *chain, uint32_t member, struct ledger **ret_ledger,
                        char *ret_detail, size_t detail_bytes) MUST_USE;
/* Writes since the last commit are dropped. NULL is ignored. */
void ledger_close(struct ledger *ledger);
/* Frees the pages of the database that can be read again. */
void ledger_drop_cache(struct ledger *ledger);
/* Whether ledger_open created the file. For a member that has run before, that means amnesia. */
bool ledger_is_new(const struct ledger *ledger);

/* How far this member has signed, according to the ledger. It regresses only if data is lost, so comparing it with a
 * copy stored elsewhere detects the loss. */
struct ledger_reach {
    uint64_t epoch;
    uint64_t view;  /* the newest in which it voted, or that of a newer block */
    uint32_t votes; /* of that view: 1 << kind */
    /* This member's newest batch; after pruning, only the state may know it. */
    uint64_t seq;
    uint64_t height; /* executed */
};
/* As of the last commit. */
void ledger_reach(const struct ledger *ledger, struct ledger_reach *ret_reach);
/* Records that a block of this view was executed, making votes up to that view obsolete. */
void ledger_reach_executed(struct ledger_reach *reach, uint64_t epoch, uint64_t view);
bool ledger_reach_equal(const struct ledger_reach *a, const struct ledger_reach *b);
/* Whether nothing of `known` is beyond `reach`. */
bool ledger_reach_covers(const struct ledger_reach *reach, const struct ledger_reach *known);

/* Why the ledger may be older than what this member has signed, as a sentence fragment, or the empty string. The
 * reason stays in the ledger until the caller reports that it has been dealt with. */
const char *ledger_doubt(const struct ledger *ledger);
/* Reports, during startup, that something this member may have signed is missing. */
void ledger_raise_doubt(struct ledger *ledger, const char *text);
void ledger_settle_doubt(struct ledger *ledger);

/* Rows that did not match their hashes. */
struct ledger_health {
    uint32_t damaged;        /* waiting to be refetched (replica/ports.h) */
    uint64_t mended;         /* since the ledger was opened */
    struct damage last;      /* last found or repaired, if any */
    uint64_t scrubbed;       /* leaves covered by the current scrub (ledger/scrub.h) */
    uint64_t scrub_ended_us; /* wall time when the last scrub ended; 0: never */
};
void ledger_health(const struct ledger *ledger, struct ledger_health *ret_health);

/* Makes all writes since the last commit durable. Never call it between a block's leaves and its height (CHECK).
 *
 * STATUS_DISK_FULL: the file is unchanged, nothing is lost, and the next call retries. Until one succeeds, the writes
 * are readable but must not leave this member. They are held in memory, so the caller must bound further ones.
 *
 * Any other error rolls everything back: STATUS_IO (including any failed sync), STATUS_CORRUPT, STATUS_CONFLICT (a
 * different value is already stored). The replica is then ahead of its ledger, so later writes are ignored and every
 * commit returns the same status. Reads still work. */
enum status ledger_commit(struct ledger *ledger) MUST_USE;
/* The error message of the last commit, or the empty string. Valid until the next commit. */
const char *ledger_error_text(const struct ledger *ledger);

/* The replica's storage ports (replica/ports.h), valid as long as the ledger. Writes are idempotent. Leaves must be
 * consecutive from 0; leaf 0, the genesis, belongs to no height. persist_height also drops this member's votes,
 * certificates and candidate blocks up to its block's view. */
struct replica_storage ledger_storage(struct ledger *ledger);

/* STATUS_NOT_FOUND, STATUS_CORRUPT, STATUS_IO. Uncommitted writes are visible. `ret_contents` is an array that omits
 * erased contents. */
enum status ledger_read_batch(void *context, const struct hash *hash, struct slice *ret_header,
                              struct slice *ret_body, struct slice *ret_contents) MUST_USE;
enum status ledger_read_lane(void *context, uint32_t member, uint64_t seq, struct hash *ret_hash) MUST_USE;
enum status ledger_read_next(void *context, uint32_t member, uint64_t seq, uint64_t *ret_next) MUST_USE;
enum status ledger_read_epoch(void *context, uint64_t epoch, uint32_t position, struct slice *ret_bytes,
                              struct slice *ret_finalization) MUST_USE;
/* The height of the block that executed a batch; STATUS_NOT_FOUND when none has. */
enum status ledger_read_executed(void *context, const struct hash *batch, uint64_t *ret_height) MUST_USE;
enum status ledger_read_height(void *context, uint64_t height, struct slice *ret_block,
                               struct slice *ret_finalization) MUST_USE;

/* The log. ledger_read_node is a merkle_read of crypto/merkle.h, for inclusion and consistency proofs. */
uint64_t ledger_leaves(const struct ledger *ledger);
/* The first stored leaf from `least` on: a snapshot and retention leave gaps. STATUS_NOT_FOUND. */
enum status ledger_next_leaf(struct ledger *ledger, uint64_t least, uint64_t *ret_index) MUST_USE;
enum status ledger_read_leaf(void *context, uint64_t index, struct slice *ret_bytes) MUST_USE;
enum status ledger_read_node(void *context, uint32_t level, uint64_t index, struct hash *ret_hash) MUST_USE;

/* Whether the content of this item was here, and has been erased. What was read before stays valid. */
bool ledger_has_erased(struct ledger *ledger, const struct hash *batch, uint32_t item);

/* The newest executed height, 0 before the first; what was recorded for a height. */
uint64_t ledger_height(const struct ledger *ledger);
enum status ledger_read_checkpoint(void *context, uint64_t height, struct checkpoint *ret_checkpoint,
                                   uint64_t *ret_time_us) MUST_USE;
/* Drops a damaged finalization that a later one covers. */
void ledger_drop_finalization(struct ledger *ledger, uint64_t height);
/* The newest certificate. `ret_signatures` has room for MEMBERS_MAX. */
enum status ledger_read_certified(void *context, struct checkpoint *ret_checkpoint,
                                  struct checkpoint_signature *ret_signatures, uint32_t *ret_count) MUST_USE;

/* Notes hold local data that peers could not supply. A note replaces any with the same number, and is durable with the
 * next commit. The caller bounds the numbers. */
void ledger_keep_note(struct ledger *ledger, uint32_t number, struct slice bytes);
/* Visits all notes, in no particular order. The bytes are valid during the callback. */
void ledger_each_note(struct ledger *ledger, void (*note)(void *context, uint32_t number, struct slice bytes),
                      void *context);

/* Hands everything to the visitor, in the order of ledger/visitor.h. STATUS_CORRUPT, STATUS_IO, or what the visitor
 * said. */
enum status ledger_visit(struct ledger *ledger, const struct ledger_visitor *visitor) MUST_USE;
/* The same without the heights below `from`. */
enum status ledger_visit_from(struct ledger *ledger, uint64_t from, const struct ledger_visitor *visitor) MUST_USE;
/* The heights from `from` on only. */
enum status ledger_visit_heights(struct ledger *ledger, uint64_t from, const struct ledger_visitor *visitor) MUST_USE;

#endif
