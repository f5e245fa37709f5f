/* An in-memory ledger for tests and the simulator, with the ports and visits of ledger/ledger.h and a disk that can
 * lose unsynced writes.
 *
 * Each write appends a journal entry. A commit advances the durable mark, a crash truncates the journal to it, and
 * reads see the journal's replay. Bytes are immutable and shared, so copies are cheap. As with SQLite, writes are
 * idempotent, a conflict fails the commit, and a height is never split (CHECK). */
#ifndef LEDGER_MEMORY_H
#define LEDGER_MEMORY_H

#include "crypto/merkle.h"
#include "ledger/visitor.h"
#include "replica/ports.h"

struct memory_ledger;

/* Creates an empty ledger; release with memory_ledger_close. Aborts if out of memory. */
struct memory_ledger *memory_ledger_open(const struct hash *chain);
void memory_ledger_close(struct memory_ledger *ledger);

/* As ledger_commit. */
enum status memory_ledger_commit(struct memory_ledger *ledger) MUST_USE;
/* Simulates a crash: drops uncommitted writes and clears any failure. */
void memory_ledger_crash(struct memory_ledger *ledger);
/* An independent copy of the durable state, like a backup. */
struct memory_ledger *memory_ledger_clone(const struct memory_ledger *ledger);
/* A successor's first ledger: the log of `earlier`, which ends where the successor begins, and the two leaves that `founded` has
 * added. A replica needs the snapshot of `founded` before its visit. */
struct machine;
struct memory_ledger *memory_ledger_succeed(struct memory_ledger *earlier, const struct machine *founded);
/* From now on every commit fails with `status` (STATUS_DISK_FULL, STATUS_IO) until memory_ledger_crash: a member that
 * stops. */
void memory_ledger_fail(struct memory_ledger *ledger, enum status status);
/* Makes the next `commits` commits return STATUS_DISK_FULL. As in ledger_commit, their writes stay pending. */
void memory_ledger_fill(struct memory_ledger *ledger, uint32_t commits);

/* As ledger_storage. */
struct replica_storage memory_ledger_storage(struct memory_ledger *ledger);

enum status memory_ledger_read_batch(void *context, const struct hash *hash, struct slice *ret_header,
                                     struct slice *ret_body, struct slice *ret_contents) MUST_USE;
enum status memory_ledger_read_lane(void *context, uint32_t member, uint64_t seq, struct hash *ret_hash) MUST_USE;
enum status memory_ledger_read_next(void *context, uint32_t member, uint64_t seq, uint64_t *ret_next) MUST_USE;
enum status memory_ledger_read_epoch(void *context, uint64_t epoch, uint32_t position, struct slice *ret_bytes,
                                     struct slice *ret_finalization) MUST_USE;
enum status memory_ledger_read_height(void *context, uint64_t height, struct slice *ret_block,
                                      struct slice *ret_finalization) MUST_USE;

uint64_t memory_ledger_leaves(const struct memory_ledger *ledger);
enum status memory_ledger_read_leaf(void *context, uint64_t index, struct slice *ret_bytes) MUST_USE;
/* A merkle_read of crypto/merkle.h. */
enum status memory_ledger_read_node(void *context, uint32_t level, uint64_t index, struct hash *ret_hash) MUST_USE;
uint64_t memory_ledger_height(const struct memory_ledger *ledger);

enum status memory_ledger_visit(struct memory_ledger *ledger, const struct ledger_visitor *visitor) MUST_USE;
/* The same without the heights below `from`. */
enum status memory_ledger_visit_from(struct memory_ledger *ledger, uint64_t from,
                                     const struct ledger_visitor *visitor) MUST_USE;

/* Only the two newest snapshots and the newest certified one are kept. */
enum status memory_ledger_read_snapshot(void *context, uint64_t most, struct record_snapshot *ret_record) MUST_USE;
enum status memory_ledger_read_chunk(void *context, uint64_t height, uint64_t index,
                                     struct slice *ret_chunk) MUST_USE;
/* Restores a replica from the newest usable snapshot and what follows it. `ret_height` is 0 after a full replay. */
struct replica;
enum status memory_ledger_start(struct memory_ledger *ledger, struct replica *replica, uint64_t *ret_height) MUST_USE;

#endif
