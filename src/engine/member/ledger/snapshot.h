/* Stored snapshots (docs/trust/protocol.md 9). The newest are kept, a ledger may begin with one, and older history may be
 * pruned.
 *
 * Invariant: a ledger without the full history has a snapshot of one of its heights, and everything after it. */
#ifndef LEDGER_SNAPSHOT_H
#define LEDGER_SNAPSHOT_H

#include "ledger/page.h"
#include "wire/snapshot.h"

/* A snapshot that the state of the newest height names; its chunks follow, ascending, in the same commit. Writes as in
 * ledger/ledger.h. */
void ledger_persist_snapshot(void *context, const struct record_snapshot *record);
/* Appends a chunk to the snapshot begun by ledger_persist_snapshot or ledger_seed. An outlet_piece whose `context` is
 * the ledger. */
void ledger_persist_snapshot_chunk(void *context, struct slice chunk);

/* The newest snapshot at or below height `most`; the oldest at or above `least`. STATUS_NOT_FOUND. */
enum status ledger_find_snapshot(void *context, uint64_t most, struct record_snapshot *ret_record) MUST_USE;
enum status ledger_next_snapshot(struct ledger *ledger, uint64_t least, struct record_snapshot *ret_record) MUST_USE;
/* The one to restore from, of the height before ledger_base. STATUS_NOT_FOUND. */
enum status ledger_base_snapshot(struct ledger *ledger, struct record_snapshot *ret_record) MUST_USE;
/* The newest snapshot at or below the certified height `most` that a member can start from: no earlier handover is
 * incomplete. STATUS_NOT_FOUND. */
enum status snapshot_to_start(const struct replica_storage *storage, const struct hash *chain, uint64_t most,
                              struct record_snapshot *ret_record) MUST_USE;

/* The same, for heights under `below` that the newest certificate covers. STATUS_NOT_FOUND. */
enum status ledger_start_snapshot(struct ledger *ledger, uint64_t below, struct record_snapshot *ret_record) MUST_USE;
/* Chunk `index` (SNAPSHOT_CHUNK_BYTES each, the last one fewer) of the kept snapshot of that height. Valid until the
 * next call; STATUS_NOT_FOUND, STATUS_CORRUPT for a damaged page. */
enum status ledger_read_snapshot(void *context, uint64_t height, uint64_t index, struct slice *ret_chunk) MUST_USE;
/* Loads a whole snapshot; the caller frees it. STATUS_CORRUPT if its length differs from the record's. `step`, if not
 * NULL, gets the running byte count after each chunk. */
enum status ledger_load_snapshot(struct ledger *ledger, const struct record_snapshot *record,
                                 void (*step)(void *context, uint64_t done), void *context,
                                 uint8_t **ret_bytes) MUST_USE;

/* The first height stored with its block and batches: 1, or the one after the snapshot that the ledger began with or
 * was pruned to. */
uint64_t ledger_base(const struct ledger *ledger);

/* Drops the snapshots of heights in [from, below), except the base snapshot of a ledger without the full history. */
void ledger_forget_snapshots(struct ledger *ledger, uint64_t from, uint64_t below);
/* Spares a snapshot from the next thinnings, while it is being downloaded. Each reader holds one: a member, or one of
 * these. */
enum { SNAPSHOT_READER_API = MEMBERS_MAX, SNAPSHOT_READER_ENGINE, SNAPSHOT_READERS };
void ledger_hold_snapshot(void *context, uint32_t reader, uint64_t height);
/* Keeps the newest snapshot at or below height `certified` and the two newest overall, since peers may still be
 * fetching the second. A nonzero `step` also keeps one per `step` blocks, so that pruning never waits long for one. */
void ledger_thin_snapshots(struct ledger *ledger, uint64_t certified, uint64_t step);
/* Gives up the blocks below `height` and the batches executed up to it; ledger/tidy.h deletes most of them.
 * There must be a snapshot of that height, or else nothing
 * is pruned and the commit fails with STATUS_CONFLICT. */
void ledger_prune(struct ledger *ledger, uint64_t height);

/* What a ledger that begins with a snapshot has to know. */
struct ledger_seed {
    struct record_snapshot record;
    struct merkle_frontier before; /* machine_log_before */
    struct slice state;            /* machine_state_record, the next leaf */
    struct checkpoint checkpoint;  /* machine_checkpoint */
    struct hash block;             /* machine_block */
    uint64_t time_us;
};
/* Seeds a new ledger (checked), whose log continues after this height. Write the chunks next, then commit. */
void ledger_seed(struct ledger *ledger, const struct ledger_seed *seed);

#endif
