/* Applies writes to the tables (ledger/schema.c), refusing a conflicting vote, an out-of-order leaf, or a height whose
 * checkpoint does not match the log. A write replayed after a full disk sees the same state as the first time. */
#include "ledger/write.h"

#include "base/check.h"
#include "crypto/sha256.h"
#include "ledger/database.h"
#include "ledger/gaps.h"
#include "ledger/ledger.h"
#include "ledger/page.h"
#include "ledger/reach.h"
#include "ledger/repair.h"
#include "ledger/round.h"
#include "ledger/snapshot.h"
#include "ledger/tree.h"
#include "wire/frame.h"

/* The id of a held batch and the height that executed it, 0 when none has. */
static enum status find_batch(struct ledger *ledger, const struct hash *hash, uint64_t *ret_id,
                              uint64_t *ret_height) {
    sqlite3_stmt *statement = ledger->statements[STATEMENT_FIND_BATCH];
    database_bind_prefix_and_hash(statement, 1, hash);
    TRY(ledger_row(ledger, STATEMENT_FIND_BATCH));
    *ret_id = column_number(statement, 0);
    *ret_height = column_number(statement, 1);
    ledger_release(ledger);
    return STATUS_OK;
}

/* A feed attaches the same few sentences to thousands of reports. A smaller batch isn't worth a newer version of the ledger. */
enum { WRITE_SHARING_CONTENTS_MIN = 64, WRITE_SHARED_SLOTS = 512 };

/* The last content with its own bytes, among those whose hashes begin alike. */
struct write_shared {
    struct slice bytes;
    uint32_t item;
};

/* Only a new batch shares contents: in another, the earlier one may have been erased. */
static enum status add_contents(struct ledger *ledger, uint64_t batch, struct slice contents, bool is_new) {
    struct write_shared shared[WRITE_SHARED_SLOTS] = {0};
    struct frame_contents cursor;
    uint32_t index;
    struct slice content;
    TRY(frame_contents_open(contents, &cursor));
    bool shares = is_new && cursor.left >= WRITE_SHARING_CONTENTS_MIN;
    enum status status;
    while ((status = frame_contents_next(&cursor, &index, &content)) == STATUS_OK) {
        struct hash sha256;
        sha256_of(content, &sha256);
        struct write_shared *earlier = &shared[database_prefix(&sha256) % WRITE_SHARED_SLOTS];
        bool is_shared = shares && content.bytes > 0 && slice_equal(earlier->bytes, content);
        if (is_shared) TRY(ledger_migrate(ledger, SCHEMA_VERSION_SHARING));
        sqlite3_stmt *statement = ledger->statements[STATEMENT_ADD_CONTENT];
        database_bind_number(statement, 1, batch);
        database_bind_number(statement, 2, index);
        if (is_shared) {
            database_bind_bytes(statement, 3, slice_of("", 0));
            database_bind_number(statement, 4, earlier->item);
        } else {
            database_bind_hash(statement, 3, &sha256);
            database_bind_bytes(statement, 4, content);
            *earlier = (struct write_shared){content, index};
        }
        TRY(database_run(statement));
    }
    return status == STATUS_NOT_FOUND ? STATUS_OK : status;
}

/* Older releases must refuse a ledger with segments, or they would take its large batches for damaged. */
static enum status write_bind_body(struct ledger *ledger, sqlite3_stmt *statement, int parameter, struct slice body) {
    uint64_t place;
    if (!segment_append(&ledger->segment, body, &place)) {
        database_bind_bytes(statement, parameter, body);
        return STATUS_OK;
    }
    database_bind_number(statement, parameter, place);
    return ledger_migrate(ledger, SCHEMA_VERSION_SEGMENTS);
}

static enum status write_add_batch(struct ledger *ledger, const struct write *write) {
    const struct write_batch *fields = &write->batch;
    struct slice contents = write->pieces[2];
    sqlite3_stmt *batch = ledger->statements[STATEMENT_ADD_BATCH];
    database_bind_prefix_and_hash(batch, 1, &fields->hash);
    database_bind_number(batch, 3, fields->member);
    database_bind_number(batch, 4, fields->seq);
    database_bind_number(batch, 5, fields->wall_us);
    database_bind_number(batch, 6, fields->items);
    database_bind_number(batch, 7, fields->items_bytes);
    TRY(database_run(batch));
    uint64_t id = (uint64_t)sqlite3_last_insert_rowid(ledger->database);
    sqlite3_stmt *bytes = ledger->statements[STATEMENT_ADD_BODY];
    database_bind_number(bytes, 1, id);
    database_bind_bytes(bytes, 2, write->pieces[0]);
    TRY(write_bind_body(ledger, bytes, 3, write->pieces[1]));
    TRY(database_run(bytes));
    return contents.bytes > 0 ? add_contents(ledger, id, contents, true) : STATUS_OK;
}

/* Rewrites a batch that was unreadable at startup, has another signature in a block, or got its contents late. Erased
 * ones keep their rows, so they stay erased. */
static enum status write_batch_again(struct ledger *ledger, uint64_t id, const struct write *write) {
    cache_drop(&ledger->cache, &write->batch.hash);
    TRY(repair_batch(ledger, id, write->pieces));
    return write->pieces[2].bytes > 0 ? add_contents(ledger, id, write->pieces[2], false) : STATUS_OK;
}

static enum status keep_batch(struct ledger *ledger, const struct write *write) {
    uint64_t id, height;
    enum status status = find_batch(ledger, &write->batch.hash, &id, &height);
    if (status == STATUS_OK) return write_batch_again(ledger, id, write);
    if (status == STATUS_NOT_FOUND) {
        const struct write_batch *batch = &write->batch;
        status = repair_twin(ledger, &(struct damage){DAMAGE_BATCH, batch->member, batch->seq, batch->hash},
                             write->pieces);
    }
    if (status != STATUS_NOT_FOUND) return status;
    TRY(write_add_batch(ledger, write));
    if (write->batch.member == ledger->member) reach_batch(&ledger->now.reach, write->batch.seq);
    cache_put(&ledger->cache, write);
    return STATUS_OK;
}

/* Without a content both of its columns stay NULL. */
static enum status keep_waiting(struct ledger *ledger, const struct write *write) {
    TRY(ledger_migrate(ledger, SCHEMA_VERSION_WAITING));
    sqlite3_stmt *add = ledger->statements[STATEMENT_ADD_WAITING];
    struct hash hash, sha256;
    sha256_of(write->pieces[0], &hash);
    database_bind_number(add, 1, write->waiting.number);
    database_bind_hash(add, 2, &hash);
    database_bind_bytes(add, 3, write->pieces[0]);
    (void)sqlite3_bind_null(add, 4);
    (void)sqlite3_bind_null(add, 5);
    if (write->pieces[1].bytes > 0) {
        sha256_of(write->pieces[1], &sha256);
        database_bind_hash(add, 4, &sha256);
        database_bind_bytes(add, 5, write->pieces[1]);
    }
    return database_run(add);
}

static enum status write_forget_waiting(struct ledger *ledger, const struct write *write) {
    sqlite3_stmt *forget = ledger->statements[STATEMENT_FORGET_WAITING];
    if (ledger->now.version < SCHEMA_VERSION_WAITING) return STATUS_OK;
    database_bind_number(forget, 1, write->waiting.number);
    return database_run(forget);
}

static enum status keep_resubmitted(struct ledger *ledger, const struct write *write) {
    database_bind_hash(ledger->statements[STATEMENT_SET_RESUBMITTED], 1, &write->resubmitted);
    return database_run(ledger->statements[STATEMENT_SET_RESUBMITTED]);
}

enum status write_add_leaf(struct ledger *ledger, const struct write *write) {
    sqlite3_stmt *leaf = ledger->statements[STATEMENT_ADD_LEAF];
    database_bind_number(leaf, 1, write->leaf.index);
    database_bind_hash(leaf, 2, &write->leaf.hash);
    database_bind_bytes(leaf, 3, write->pieces[0]);
    return database_run(leaf);
}

enum status write_add_node(struct ledger *ledger, uint32_t level, uint64_t index, const struct hash *hash) {
    sqlite3_stmt *node = ledger->statements[STATEMENT_ADD_NODE];
    database_bind_number(node, 1, level);
    database_bind_number(node, 2, index);
    database_bind_hash(node, 3, hash);
    return database_run(node);
}

/* The genesis is written at every start. In a ledger begun from a snapshot, a gap follows it. */
static enum status keep_genesis(struct ledger *ledger, const struct write *write) {
    struct hash kept;
    enum status status = tree_kept(ledger, 0, 0, &kept);
    if (status == STATUS_OK) return hash_equal(&kept, &write->leaf.hash) ? STATUS_OK : STATUS_CONFLICT;
    if (status != STATUS_NOT_FOUND || ledger->now.base <= 1) return status;
    return write_add_leaf(ledger, write);
}

static enum status same_leaf(struct ledger *ledger, uint64_t index, const struct hash *leaf_hash) {
    struct hash kept;
    TRY(tree_kept(ledger, 0, index, &kept));
    return hash_equal(&kept, leaf_hash) ? STATUS_OK : STATUS_CONFLICT;
}

static enum status write_leaf_row(struct ledger *ledger, const struct write *write) {
    struct merkle_frontier *frontier = &ledger->now.frontier;
    uint64_t index = write->leaf.index;
    if (index == 0 && frontier->count > 0) return keep_genesis(ledger, write);
    if (index < frontier->count) return same_leaf(ledger, index, &write->leaf.hash);
    if (index > frontier->count) return STATUS_CONFLICT;
    TRY(write_add_leaf(ledger, write));
    struct hash nodes[MERKLE_LEVELS_MAX];
    uint32_t levels = merkle_append_nodes(frontier, &write->leaf.hash, nodes);
    ledger->height_begun = index > 0;
    for (uint32_t level = 1; level < levels; level++)
        TRY(write_add_node(ledger, level, index >> level, &nodes[level]));
    return STATUS_OK;
}

static enum status keep_executed(struct ledger *ledger, const struct write *write) {
    uint64_t id, executed, height = write->executed.height;
    enum status status = find_batch(ledger, &write->executed.batch, &id, &executed);
    if (status != STATUS_OK) return status == STATUS_NOT_FOUND ? STATUS_MISSING : status;
    if (executed != 0) return executed == height ? STATUS_OK : STATUS_CONFLICT;
    if (height != ledger->now.height + 1) return STATUS_CONFLICT;
    sqlite3_stmt *statement = ledger->statements[STATEMENT_EXECUTE_BATCH];
    database_bind_number(statement, 1, id);
    database_bind_number(statement, 2, height);
    TRY(database_run(statement));
    ledger->height_begun = true;
    cache_drop(&ledger->cache, &write->executed.batch);
    return STATUS_OK;
}

/* The stored log must match the checkpoint. */
static enum status write_height_fits(const struct ledger *ledger, const struct write_height *fields) {
    const struct checkpoint *checkpoint = &fields->checkpoint;
    struct hash root;
    merkle_frontier_root(&ledger->now.frontier, &root);
    bool fits = fields->height == ledger->now.height + 1 && checkpoint->height == fields->height &&
                checkpoint->size == ledger->now.frontier.count && hash_equal(&root, &checkpoint->root);
    return fits ? STATUS_OK : STATUS_CONFLICT;
}

static enum status add_height(struct ledger *ledger, const struct write_height *fields, struct slice block,
                              struct slice finalization) {
    sqlite3_stmt *statement = ledger->statements[STATEMENT_ADD_HEIGHT];
    database_bind_checkpoint(statement, 1, &fields->checkpoint);
    database_bind_hash(statement, 7, &fields->block);
    database_bind_bytes(statement, 8, block);
    database_bind_bytes(statement, 9, finalization);
    database_bind_number(statement, 10, fields->time_us);
    return database_run(statement);
}

/* Rewrites a height that was unreadable at startup and has been re-executed, provided it matches the log. */
static enum status keep_height_again(struct ledger *ledger, const struct write *write) {
    const struct write_height *fields = &write->height;
    const struct checkpoint *checkpoint = &fields->checkpoint;
    sqlite3_stmt *drop = ledger->statements[STATEMENT_DROP_HEIGHT];
    struct hash root, block;
    if (checkpoint->size > ledger->now.frontier.count) return STATUS_CONFLICT;
    TRY(merkle_root_of_size(checkpoint->size, ledger_read_node, ledger, &root));
    TRY(damage_right_block(ledger, fields->height, checkpoint->size, &block));
    if (!hash_equal(&root, &checkpoint->root) || !hash_equal(&block, &fields->block)) return STATUS_CONFLICT;
    database_bind_number(drop, 1, fields->height);
    TRY(database_run(drop));
    return add_height(ledger, fields, write->pieces[0], write->pieces[1]);
}

static enum status keep_height(struct ledger *ledger, const struct write *write) {
    const struct write_height *fields = &write->height;
    struct block block;
    struct hash found;
    if (fields->height <= ledger->now.height) return keep_height_again(ledger, write);
    TRY(write_height_fits(ledger, fields));
    TRY(block_read(write->pieces[0], &ledger->chain, &block, &found));
    if (!hash_equal(&found, &fields->block)) return STATUS_CONFLICT;
    TRY(add_height(ledger, fields, write->pieces[0], write->pieces[1]));
    if (ledger->now.base == 0) ledger->now.base = fields->height;
    ledger->now.height = fields->height;
    ledger->height_begun = false;
    round_executed(ledger, &block);
    return STATUS_OK;
}

/* Whether the stored certificate is newer, or equally new with at least as many signers. */
static enum status certified_is_better(struct ledger *ledger, uint64_t height, uint32_t count, bool *ret_better) {
    sqlite3_stmt *statement = ledger->statements[STATEMENT_FIND_CERTIFIED];
    enum status status = ledger_row(ledger, STATEMENT_FIND_CERTIFIED);
    bool better = false;
    if (status == STATUS_OK) {
        uint64_t kept = column_number(statement, 0);
        better = kept > height || (kept == height && column_number(statement, 1) >= count);
    }
    ledger_release(ledger);
    if (status != STATUS_OK && status != STATUS_NOT_FOUND) return status;
    *ret_better = better;
    return STATUS_OK;
}

static enum status keep_certified(struct ledger *ledger, const struct write *write) {
    const struct write_certified *fields = &write->certified;
    bool better;
    TRY(certified_is_better(ledger, fields->checkpoint.height, fields->signatures, &better));
    if (better) return STATUS_OK;
    sqlite3_stmt *statement = ledger->statements[STATEMENT_SET_CERTIFIED];
    database_bind_checkpoint(statement, 1, &fields->checkpoint);
    database_bind_number(statement, 7, fields->signatures);
    database_bind_bytes(statement, 8, write->pieces[0]);
    return database_run(statement);
}

static enum status write_proof_row(struct ledger *ledger, const struct write *write) {
    sqlite3_stmt *find = ledger->statements[STATEMENT_FIND_PROOF];
    database_bind_number(find, 1, write->proof.member);
    database_bind_bytes(find, 2, write->pieces[0]);
    TRY(ledger_row(ledger, STATEMENT_FIND_PROOF));
    uint64_t kept = column_number(find, 0);
    bool known = sqlite3_column_double(find, 1) > 0;
    ledger_release(ledger);
    if (known || kept >= PROOFS_PER_MEMBER_MAX) return STATUS_OK;
    sqlite3_stmt *add = ledger->statements[STATEMENT_ADD_PROOF];
    database_bind_number(add, 1, write->proof.member);
    database_bind_number(add, 2, kept);
    database_bind_bytes(add, 3, write->pieces[0]);
    return database_run(add);
}

static enum status keep_epoch(struct ledger *ledger, const struct write *write) {
    sqlite3_stmt *add = ledger->statements[STATEMENT_ADD_EPOCH];
    database_bind_number(add, 1, write->epoch.epoch);
    database_bind_number(add, 2, write->epoch.position);
    database_bind_bytes(add, 3, write->pieces[0]);
    database_bind_bytes(add, 4, write->pieces[1]);
    return database_run(add);
}

/* --- snapshots --- */

static enum status write_snapshot_row(struct ledger *ledger, const struct write *write) {
    sqlite3_stmt *add = ledger->statements[STATEMENT_ADD_SNAPSHOT];
    if (write->snapshot.height != ledger->now.height) return STATUS_CONFLICT;
    database_bind_number(add, 1, write->snapshot.height);
    database_bind_number(add, 2, write->snapshot.bytes);
    database_bind_hash(add, 3, &write->snapshot.root);
    return database_run(add);
}

static enum status keep_chunk(struct ledger *ledger, const struct write *write) {
    sqlite3_stmt *add = ledger->statements[STATEMENT_ADD_CHUNK];
    database_bind_number(add, 1, write->chunk.height);
    database_bind_number(add, 2, write->chunk.index);
    database_bind_bytes(add, 3, write->pieces[0]);
    return database_run(add);
}

static enum status run_each(struct ledger *ledger, const enum statement *statements, size_t count, uint64_t number) {
    for (size_t i = 0; i < count; i++) {
        database_bind_number(ledger->statements[statements[i]], 1, number);
        TRY(database_run(ledger->statements[statements[i]]));
    }
    return STATUS_OK;
}

static enum status drop_batch(struct ledger *ledger, const struct write *write) {
    static const enum statement STATEMENTS[] = {STATEMENT_DROP_CONTENTS, STATEMENT_DROP_BODY, STATEMENT_DROP_BATCH};
    return run_each(ledger, STATEMENTS, sizeof STATEMENTS / sizeof STATEMENTS[0], write->dropped);
}

static enum status forget_snapshots(struct ledger *ledger, const struct write *write) {
    static const enum statement STATEMENTS[] = {STATEMENT_PRUNE_SNAPSHOTS, STATEMENT_PRUNE_CHUNKS};
    for (size_t i = 0; i < sizeof STATEMENTS / sizeof STATEMENTS[0]; i++) {
        database_bind_number(ledger->statements[STATEMENTS[i]], 2, write->forget.below);
        database_bind_number(ledger->statements[STATEMENTS[i]], 3, ledger->now.base);
    }
    TRY(run_each(ledger, STATEMENTS, sizeof STATEMENTS / sizeof STATEMENTS[0], write->forget.from));
    ledger->tidy.owes_marks = true;
    return STATUS_OK;
}

/* Writes the earlier log's peaks, then the height's state record as the next leaf. */
static enum status begin_log(struct ledger *ledger, const struct write *write) {
    struct merkle_frontier *frontier = &ledger->now.frontier;
    CHECK(write->pieces[1].bytes == sizeof *frontier);
    memcpy(frontier, write->pieces[1].data, sizeof *frontier);
    for (uint32_t level = 0; level < MERKLE_LEVELS_MAX; level++)
        if ((frontier->count >> level & 1) != 0)
            TRY(write_add_node(ledger, level, (frontier->count >> level) - 1, &frontier->peaks[level]));
    struct write leaf = {.kind = WRITE_LEAF, .leaf.index = frontier->count, .pieces = {write->pieces[0]}};
    merkle_leaf(write->pieces[0], &leaf.leaf.hash);
    return write_leaf_row(ledger, &leaf);
}

static enum status write_seed_log(struct ledger *ledger, const struct write *write) {
    const struct write_height *fields = &write->height;
    struct hash root;
    TRY(begin_log(ledger, write));
    merkle_frontier_root(&ledger->now.frontier, &root);
    bool fits = fields->checkpoint.height == fields->height && hash_equal(&root, &fields->checkpoint.root) &&
                fields->checkpoint.size == ledger->now.frontier.count;
    if (!fits) return STATUS_CONFLICT;
    TRY(add_height(ledger, fields, slice_of("", 0), slice_of("", 0)));
    ledger->now.height = ledger->now.base = fields->height;
    ledger->height_begun = false;
    return STATUS_OK;
}

static enum status keep_scrub(struct ledger *ledger, const struct write *write) {
    sqlite3_stmt *set = ledger->statements[STATEMENT_SET_SCRUB];
    database_bind_number(set, 1, write->scrub.next);
    database_bind_number(set, 2, write->scrub.ended_us);
    return database_run(set);
}

static enum status keep_note(struct ledger *ledger, const struct write *write) {
    sqlite3_stmt *set = ledger->statements[STATEMENT_SET_NOTE];
    database_bind_number(set, 1, write->note.number);
    database_bind_bytes(set, 2, write->pieces[0]);
    return database_run(set);
}

enum status write_apply(struct ledger *ledger, const struct write *write) {
    static enum status (*const KEEP[WRITE_KINDS])(struct ledger * ledger, const struct write *write) = {
        [WRITE_BATCH] = keep_batch,
        [WRITE_VOTE] = round_keep_vote,
        [WRITE_CERTIFICATE] = round_keep_certificate,
        [WRITE_BLOCK] = round_keep_block,
        [WRITE_LEAF] = write_leaf_row,
        [WRITE_EXECUTED] = keep_executed,
        [WRITE_HEIGHT] = keep_height,
        [WRITE_PROOF] = write_proof_row,
        [WRITE_CERTIFIED] = keep_certified,
        [WRITE_EPOCH] = keep_epoch,
        [WRITE_SNAPSHOT] = write_snapshot_row,
        [WRITE_CHUNK] = keep_chunk,
        [WRITE_PAGE] = page_keep,
        [WRITE_SHARED] = page_keep_reference,
        [WRITE_DROP_PAGE] = page_drop,
        [WRITE_MARK] = page_mark_unused,
        [WRITE_WAITING] = keep_waiting,
        [WRITE_NOT_WAITING] = write_forget_waiting,
        [WRITE_RESUBMITTED] = keep_resubmitted,
        [WRITE_FORGET] = forget_snapshots,
        [WRITE_PRUNE] = tidy_move_base,
        [WRITE_TIDY] = tidy_rows,
        [WRITE_GAP] = tidy_gap,
        [WRITE_PIECE] = gaps_keep_piece,
        [WRITE_SEED] = write_seed_log,
        [WRITE_ROOT] = repair_root,
        [WRITE_HASH] = repair_hash,
        [WRITE_DROP] = drop_batch,
        [WRITE_COVERED] = repair_finalization,
        [WRITE_NODE] = repair_node,
        [WRITE_MEND] = repair_row,
        [WRITE_SCRUB] = keep_scrub,
        [WRITE_NOTE] = keep_note,
    };
    CHECK(write->kind < WRITE_KINDS);
    return KEEP[write->kind](ledger, write);
}
