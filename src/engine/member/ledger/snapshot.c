#include "ledger/snapshot.h"

#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "ledger/database.h"

static enum status stored_snapshot_read_record(struct ledger *ledger, enum statement which, uint64_t height,
                                               struct record_snapshot *ret_record) {
    ledger_release(ledger);
    sqlite3_stmt *statement = ledger->statements[which];
    struct record_snapshot record;
    database_bind_number(statement, 1, height);
    TRY(ledger_row(ledger, which));
    record.height = column_number(statement, 0);
    record.bytes = column_number(statement, 1);
    enum status status = column_hash(statement, 2, &record.root);
    ledger_release(ledger);
    if (status == STATUS_OK) *ret_record = record;
    return status;
}

enum status ledger_find_snapshot(void *context, uint64_t most, struct record_snapshot *ret_record) {
    return stored_snapshot_read_record(context, STATEMENT_NEWEST_SNAPSHOT, most, ret_record);
}

enum status ledger_next_snapshot(struct ledger *ledger, uint64_t least, struct record_snapshot *ret_record) {
    return stored_snapshot_read_record(ledger, STATEMENT_OLDEST_SNAPSHOT, least, ret_record);
}

enum status ledger_base_snapshot(struct ledger *ledger, struct record_snapshot *ret_record) {
    return ledger_next_snapshot(ledger, ledger->now.base, ret_record);
}

/* The height up to which this ledger's own log is certified. */
static enum status stored_snapshot_certified_height(struct ledger *ledger, uint64_t *ret_height) {
    struct checkpoint certified, own;
    struct checkpoint_signature signatures[MEMBERS_MAX];
    uint32_t count;
    uint64_t time_us;
    TRY(ledger_read_certified(ledger, &certified, signatures, &count));
    TRY(ledger_read_checkpoint(ledger, certified.height, &own, &time_us));
    if (!checkpoint_equal(&own, &certified)) return STATUS_CORRUPT;
    *ret_height = certified.height;
    return STATUS_OK;
}

/* Completing a handover needs data from the end of its epoch, which no snapshot has. A snapshot with an unreadable head
 * passes here and is refused on loading. */
static bool is_handed_over(const struct replica_storage *storage, const struct hash *chain, uint64_t height) {
    struct snapshot_head head;
    struct slice chunk, handover, none;
    if (storage->read_chunk(storage->context, height, 0, &chunk) != STATUS_OK) return true;
    struct reader reader = reader_of(chunk);
    if (snapshot_head_take(&reader, chain, &head) != STATUS_OK || head.epoch == 0) return true;
    return storage->read_epoch(storage->context, head.epoch - 1, 0, &handover, &none) == STATUS_OK;
}

enum status snapshot_to_start(const struct replica_storage *storage, const struct hash *chain, uint64_t most,
                              struct record_snapshot *ret_record) {
    struct record_snapshot record;
    TRY(storage->read_snapshot(storage->context, most, &record));
    while (!is_handed_over(storage, chain, record.height)) {
        if (record.height == 0) return STATUS_NOT_FOUND;
        TRY(storage->read_snapshot(storage->context, record.height - 1, &record));
    }
    *ret_record = record;
    return STATUS_OK;
}

enum status ledger_start_snapshot(struct ledger *ledger, uint64_t below, struct record_snapshot *ret_record) {
    const struct replica_storage storage = ledger_storage(ledger);
    uint64_t most;
    TRY(stored_snapshot_certified_height(ledger, &most));
    if (below == 0) return STATUS_NOT_FOUND;
    return snapshot_to_start(&storage, &ledger->chain, num_min_u64(most, below - 1), ret_record);
}

/* Under the heaviest load this is still longer than a reader waits for its next chunk. */
enum { SNAPSHOT_HELD_THINNINGS = 32 };

void ledger_hold_snapshot(void *context, uint32_t reader, uint64_t height) {
    struct ledger *ledger = context;
    CHECK(reader < SNAPSHOT_READERS);
    ledger->holds[reader].height = height;
    ledger->holds[reader].thinnings = SNAPSHOT_HELD_THINNINGS;
}

static bool stored_snapshot_is_held(const struct ledger *ledger, uint64_t height) {
    for (uint32_t reader = 0; reader < SNAPSHOT_READERS; reader++)
        if (ledger->holds[reader].height == height && ledger->holds[reader].thinnings > 0) return true;
    return false;
}

void ledger_thin_snapshots(struct ledger *ledger, uint64_t certified, uint64_t step) {
    struct record_snapshot newest, before, start = {.height = 0}, each;
    uint64_t kept = ledger->now.base > 1 ? ledger->now.base : 0;
    for (uint32_t reader = 0; reader < SNAPSHOT_READERS; reader++)
        ledger->holds[reader].thinnings -= ledger->holds[reader].thinnings > 0;
    if (ledger_find_snapshot(ledger, INT64_MAX, &newest) != STATUS_OK) return;
    if (ledger_find_snapshot(ledger, newest.height - 1, &before) != STATUS_OK) return;
    if (ledger_find_snapshot(ledger, certified, &start) != STATUS_OK) start.height = 0;
    for (uint64_t from = 0; ledger_next_snapshot(ledger, from, &each) == STATUS_OK; from = each.height + 1) {
        if (each.height >= before.height) return;
        if (each.height == start.height || (step > 0 && each.height >= kept + step)) {
            kept = each.height;
        } else if (!stored_snapshot_is_held(ledger, each.height)) {
            ledger_forget_snapshots(ledger, each.height, each.height + 1);
        }
    }
}

static enum status stored_snapshot_read_chunk(struct ledger *ledger, enum statement which, uint64_t height,
                                              uint64_t index, struct slice *ret_chunk) {
    sqlite3_stmt *statement = ledger->statements[which];
    ledger_release(ledger);
    database_bind_number(statement, 1, height);
    database_bind_number(statement, 2, index);
    TRY(ledger_row(ledger, which));
    if (sqlite3_column_type(statement, 0) == SQLITE_INTEGER)
        return page_read(ledger, column_number(statement, 0), ret_chunk);
    *ret_chunk = column_bytes(statement, 0);
    return STATUS_OK;
}

enum status ledger_read_snapshot(void *context, uint64_t height, uint64_t index, struct slice *ret_chunk) {
    if (height == 0) return STATUS_NOT_FOUND;
    return stored_snapshot_read_chunk(context, STATEMENT_READ_STORED_CHUNK, height, index, ret_chunk);
}

/* Pages are not checked one by one: the caller has the root. */
static enum status stored_snapshot_load(struct ledger *ledger, const struct record_snapshot *record,
                                        void (*step)(void *context, uint64_t done), void *context, uint8_t *bytes) {
    uint64_t at = 0;
    for (uint64_t index = 0; at < record->bytes; index++) {
        struct slice chunk;
        enum status status = stored_snapshot_read_chunk(ledger, STATEMENT_READ_CHUNK, record->height, index, &chunk);
        if (status != STATUS_OK) return status == STATUS_NOT_FOUND ? STATUS_CORRUPT : status;
        if (chunk.bytes != snapshot_chunk_bytes(record->bytes, index)) return STATUS_CORRUPT;
        memcpy(bytes + at, chunk.data, chunk.bytes);
        at += chunk.bytes;
        if (step != NULL) step(context, at);
    }
    return STATUS_OK;
}

enum status ledger_load_snapshot(struct ledger *ledger, const struct record_snapshot *record,
                                 void (*step)(void *context, uint64_t done), void *context, uint8_t **ret_bytes) {
    if (record->bytes == 0 || record->bytes > STATE_BYTES_MAX) return STATUS_CORRUPT;
    uint8_t *bytes = malloc(record->bytes);
    if (bytes == NULL) return STATUS_NO_SPACE;
    enum status status = stored_snapshot_load(ledger, record, step, context, bytes);
    if (status == STATUS_OK) {
        *ret_bytes = bytes;
    } else {
        free(bytes);
    }
    return status;
}

uint64_t ledger_base(const struct ledger *ledger) { return ledger->now.base > 1 ? ledger->now.base + 1 : 1; }
