/* Reads: the read ports (replica/ports.h), the log's leaves and nodes, what was recorded for a height. Slices are
 * borrowed from SQLite's row or from the cache, and invalidated by the next call (ledger_release).
 *
 * Invariant: everything returned matches its hash (ledger/damage.h). */
#include "crypto/sha256.h"
#include "ledger/database.h"
#include "ledger/ledger.h"
#include "ledger/tree.h"
#include "wire/frame.h"

static enum status read_batch_row(struct ledger *ledger, const struct hash *hash, struct slice *ret_header,
                                  struct slice *ret_body, struct slice *ret_contents) {
    sqlite3_stmt *statement = ledger->statements[STATEMENT_READ_BATCH];
    struct slice contents;
    database_bind_prefix_and_hash(statement, 1, hash);
    TRY(ledger_row(ledger, STATEMENT_READ_BATCH));
    enum status status = ledger_contents(ledger, column_number(statement, 0), &ledger->contents, &contents);
    if (status != STATUS_OK && status != STATUS_CORRUPT) return status;
    struct slice header = column_bytes(statement, 1), body = column_bytes(statement, 2);
    if (status == STATUS_CORRUPT || !batch_is_whole(ledger, hash, header, body, contents)) {
        damage_found(ledger, &(struct damage){.kind = DAMAGE_BATCH,
                                              .member = (uint32_t)column_number(statement, 3),
                                              .number = column_number(statement, 4),
                                              .hash = *hash});
        return STATUS_CORRUPT;
    }
    *ret_header = header;
    *ret_body = body;
    *ret_contents = contents;
    return STATUS_OK;
}

enum status ledger_read_batch(void *context, const struct hash *hash, struct slice *ret_header,
                              struct slice *ret_body, struct slice *ret_contents) {
    struct ledger *ledger = context;
    ledger_release(ledger);
    const struct cache_entry *entry = cache_get(&ledger->cache, hash);
    if (entry == NULL) return read_batch_row(ledger, hash, ret_header, ret_body, ret_contents);
    static const uint8_t NO_CONTENTS[] = {0x80}; /* the empty CBOR array */
    const struct slice *pieces = entry->batch->pieces;
    *ret_header = pieces[0];
    *ret_body = pieces[1];
    *ret_contents = pieces[2].bytes > 0 ? pieces[2] : slice_of(NO_CONTENTS, sizeof NO_CONTENTS);
    return STATUS_OK;
}

/* The stored hash is outvoted if the header's computed hash and the stored prefix agree. */
static bool is_hash_damaged(sqlite3_stmt *statement, const struct hash *made) {
    struct hash kept;
    bool is_same = column_hash(statement, 0, &kept) == STATUS_OK && hash_equal(&kept, made);
    return !is_same && database_prefix(made) == column_number(statement, 1);
}

static void mend_hash(struct ledger *ledger, const struct damage *damage, const struct header *header,
                      const struct slice pieces[3]) {
    if (items_expect(pieces[1], header->count, &header->root) == STATUS_OK)
        damage_mend(ledger, damage, pieces);
    else
        damage_found(ledger, damage);
}

enum status ledger_read_lane(void *context, uint32_t member, uint64_t seq, struct hash *ret_hash) {
    struct ledger *ledger = context;
    struct damage damage = {.kind = DAMAGE_BATCH, .member = member, .number = seq};
    struct header header;
    struct hash hash;
    ledger_release(ledger);
    sqlite3_stmt *statement = ledger->statements[STATEMENT_READ_LANE];
    database_bind_number(statement, 1, member);
    database_bind_number(statement, 2, seq);
    TRY(ledger_row(ledger, STATEMENT_READ_LANE));
    const struct slice pieces[3] = {column_bytes(statement, 2), column_bytes(statement, 3)};
    enum status status = column_hash(statement, 0, &hash);
    if (header_read(pieces[0], &ledger->chain, &header, &damage.hash) == STATUS_OK &&
        is_hash_damaged(statement, &damage.hash)) {
        mend_hash(ledger, &damage, &header, pieces);
        hash = damage.hash;
        status = STATUS_OK;
    }
    ledger_release(ledger);
    if (status == STATUS_OK) *ret_hash = hash;
    return status;
}

enum status ledger_read_next(void *context, uint32_t member, uint64_t seq, uint64_t *ret_next) {
    struct ledger *ledger = context;
    ledger_release(ledger);
    database_bind_number(ledger->statements[STATEMENT_READ_NEXT], 1, member);
    database_bind_number(ledger->statements[STATEMENT_READ_NEXT], 2, seq);
    TRY(ledger_row(ledger, STATEMENT_READ_NEXT));
    *ret_next = column_number(ledger->statements[STATEMENT_READ_NEXT], 0);
    ledger_release(ledger);
    return STATUS_OK;
}

enum status ledger_read_executed(void *context, const struct hash *batch, uint64_t *ret_height) {
    struct ledger *ledger = context;
    ledger_release(ledger);
    sqlite3_stmt *statement = ledger->statements[STATEMENT_FIND_BATCH];
    database_bind_prefix_and_hash(statement, 1, batch);
    TRY(ledger_row(ledger, STATEMENT_FIND_BATCH));
    uint64_t height = column_number(statement, 1); /* NULL reads as 0: not executed */
    ledger_release(ledger);
    if (height == 0) return STATUS_NOT_FOUND;
    *ret_height = height;
    return STATUS_OK;
}

/* Block and hash don't match: the log knows which of them is right. */
static enum status look_at_block(struct ledger *ledger, uint64_t height) {
    sqlite3_stmt *statement = ledger->statements[STATEMENT_READ_HEIGHT];
    struct damage damage = {.kind = DAMAGE_BLOCK, .number = height};
    struct hash found;
    uint64_t size = column_number(statement, 3);
    ledger_release(ledger);
    TRY(damage_right_block(ledger, height, size, &damage.hash));
    TRY(ledger_row(ledger, STATEMENT_READ_HEIGHT));
    const struct slice pieces[3] = {column_bytes(statement, 0)};
    sha256_of(pieces[0], &found);
    bool is_block = hash_equal(&found, &damage.hash);
    if (is_block) damage_mend(ledger, &damage, pieces);
    if (!is_block) damage_found(ledger, &damage);
    ledger_release(ledger);
    return is_block ? STATUS_OK : STATUS_CORRUPT;
}

static enum status read_height(struct ledger *ledger, struct slice *ret_block, struct slice *ret_finalization) {
    sqlite3_stmt *statement = ledger->statements[STATEMENT_READ_HEIGHT];
    struct hash kept, found;
    TRY(ledger_row(ledger, STATEMENT_READ_HEIGHT));
    struct slice block = column_bytes(statement, 0);
    if (block.bytes == 0) return STATUS_NOT_FOUND; /* this ledger began with its snapshot */
    sha256_of(block, &found);
    if (column_hash(statement, 2, &kept) != STATUS_OK || !hash_equal(&kept, &found)) return STATUS_CORRUPT;
    *ret_block = block;
    *ret_finalization = column_bytes(statement, 1);
    return STATUS_OK;
}

enum status ledger_read_height(void *context, uint64_t height, struct slice *ret_block,
                               struct slice *ret_finalization) {
    struct ledger *ledger = context;
    ledger_release(ledger);
    database_bind_number(ledger->statements[STATEMENT_READ_HEIGHT], 1, height);
    enum status status = read_height(ledger, ret_block, ret_finalization);
    if (status != STATUS_CORRUPT || ledger->held == NULL) return status;
    TRY(look_at_block(ledger, height));
    return read_height(ledger, ret_block, ret_finalization);
}

enum status ledger_read_epoch(void *context, uint64_t epoch, uint32_t position, struct slice *ret_bytes,
                              struct slice *ret_finalization) {
    struct ledger *ledger = context;
    ledger_release(ledger);
    sqlite3_stmt *statement = ledger->statements[STATEMENT_READ_EPOCH];
    database_bind_number(statement, 1, epoch);
    database_bind_number(statement, 2, position);
    TRY(ledger_row(ledger, STATEMENT_READ_EPOCH));
    *ret_bytes = column_bytes(statement, 0);
    *ret_finalization = column_bytes(statement, 1);
    return STATUS_OK;
}

bool ledger_has_erased(struct ledger *ledger, const struct hash *batch, uint32_t item) {
    sqlite3_stmt *statement = ledger->statements[STATEMENT_FIND_ERASED];
    database_bind_prefix_and_hash(statement, 1, batch);
    database_bind_number(statement, 3, item);
    bool has_erased = database_row(statement) == STATUS_OK;
    (void)sqlite3_reset(statement);
    return has_erased;
}

uint64_t ledger_leaves(const struct ledger *ledger) { return ledger->now.frontier.count; }

uint64_t ledger_height(const struct ledger *ledger) { return ledger->now.height; }

static enum status read_leaf_row(struct ledger *ledger, uint64_t index, struct slice *ret_bytes) {
    sqlite3_stmt *statement = ledger->statements[STATEMENT_READ_LEAF];
    struct hash kept, found;
    database_bind_number(statement, 1, index);
    TRY(ledger_row(ledger, STATEMENT_READ_LEAF));
    struct slice bytes = column_bytes(statement, 0);
    merkle_leaf(bytes, &found);
    if (column_hash(statement, 1, &kept) != STATUS_OK || !hash_equal(&found, &kept)) return STATUS_CORRUPT;
    *ret_bytes = bytes;
    return STATUS_OK;
}

enum status ledger_next_leaf(struct ledger *ledger, uint64_t least, uint64_t *ret_index) {
    ledger_release(ledger);
    database_bind_number(ledger->statements[STATEMENT_NEXT_LEAF], 1, least);
    TRY(ledger_row(ledger, STATEMENT_NEXT_LEAF));
    *ret_index = column_number(ledger->statements[STATEMENT_NEXT_LEAF], 0);
    ledger_release(ledger);
    return STATUS_OK;
}

enum status ledger_read_leaf(void *context, uint64_t index, struct slice *ret_bytes) {
    struct ledger *ledger = context;
    ledger_release(ledger);
    enum status status = read_leaf_row(ledger, index, ret_bytes);
    if (status != STATUS_CORRUPT) return status;
    TRY(damage_look_at_leaf(ledger, index));
    return read_leaf_row(ledger, index, ret_bytes);
}

/* Fast path: the node matches its two children. */
enum status ledger_read_node(void *context, uint32_t level, uint64_t index, struct hash *ret_hash) {
    struct ledger *ledger = context;
    struct hash kept, made;
    enum status status = tree_kept(ledger, level, index, &kept);
    if (status != STATUS_OK && status != STATUS_CORRUPT) return status;
    bool is_right =
        status == STATUS_OK && tree_made(ledger, level, index, &made) == STATUS_OK && hash_equal(&made, &kept);
    if (!is_right) return tree_true(ledger, level, index, ret_hash);
    *ret_hash = kept;
    return STATUS_OK;
}

enum status ledger_read_checkpoint(void *context, uint64_t height, struct checkpoint *ret_checkpoint,
                                   uint64_t *ret_time_us) {
    struct ledger *ledger = context;
    struct checkpoint checkpoint;
    ledger_release(ledger);
    sqlite3_stmt *statement = ledger->statements[STATEMENT_READ_CHECKPOINT];
    database_bind_number(statement, 1, height);
    TRY(ledger_row(ledger, STATEMENT_READ_CHECKPOINT));
    enum status status = column_checkpoint(statement, 0, &checkpoint);
    uint64_t time_us = column_number(statement, 6);
    ledger_release(ledger);
    if (status == STATUS_OK) status = damage_settle_root(ledger, &checkpoint);
    if (status != STATUS_OK) return status;
    *ret_checkpoint = checkpoint;
    *ret_time_us = time_us;
    return STATUS_OK;
}

enum status ledger_read_certified(void *context, struct checkpoint *ret_checkpoint,
                                  struct checkpoint_signature *ret_signatures, uint32_t *ret_count) {
    struct ledger *ledger = context;
    ledger_release(ledger);
    sqlite3_stmt *statement = ledger->statements[STATEMENT_READ_CERTIFIED];
    TRY(ledger_row(ledger, STATEMENT_READ_CERTIFIED));
    struct checkpoint checkpoint;
    enum status status = column_checkpoint(statement, 0, &checkpoint);
    if (status == STATUS_OK) status = column_signatures(statement, 6, ret_signatures, ret_count);
    if (status == STATUS_OK) *ret_checkpoint = checkpoint;
    ledger_release(ledger);
    return status;
}
