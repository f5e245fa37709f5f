#include "ledger/repair.h"

#include "crypto/sha256.h"
#include "ledger/database.h"
#include "wire/frame.h"

enum status repair_node(struct ledger *ledger, const struct write *write) {
    enum statement text = write->node.level == 0 ? STATEMENT_MEND_LEAF_HASH : STATEMENT_MEND_NODE;
    sqlite3_stmt *statement = ledger->statements[text];
    database_bind_number(statement, 1, write->node.index);
    database_bind_hash(statement, 2, &write->node.hash);
    if (write->node.level > 0) database_bind_number(statement, 3, write->node.level);
    return database_run(statement);
}

enum status repair_root(struct ledger *ledger, const struct write *write) {
    sqlite3_stmt *statement = ledger->statements[STATEMENT_MEND_ROOT];
    database_bind_number(statement, 1, write->node.index);
    database_bind_hash(statement, 2, &write->node.hash);
    return database_run(statement);
}

enum status repair_hash(struct ledger *ledger, const struct write *write) {
    sqlite3_stmt *statement = ledger->statements[STATEMENT_MEND_BATCH];
    database_bind_number(statement, 1, write->node.index);
    database_bind_prefix_and_hash(statement, 2, &write->node.hash);
    return database_run(statement);
}

enum status repair_finalization(struct ledger *ledger, const struct write *write) {
    sqlite3_stmt *statement = ledger->statements[STATEMENT_MEND_FINALIZATION];
    database_bind_number(statement, 1, write->covered);
    return database_run(statement);
}

static enum status repair_numbered(struct ledger *ledger, enum statement text, const struct write *write) {
    sqlite3_stmt *statement = ledger->statements[text];
    database_bind_number(statement, 1, write->damage.number);
    database_bind_hash(statement, 2, &write->damage.hash);
    database_bind_bytes(statement, 3, write->pieces[0]);
    return database_run(statement);
}

/* --- batches --- */

/* By hash or, if that is damaged, by member and seq. */
static enum status find_id(struct ledger *ledger, const struct damage *damage, uint64_t *ret_id) {
    enum statement text = STATEMENT_FIND_BATCH;
    database_bind_prefix_and_hash(ledger->statements[text], 1, &damage->hash);
    enum status status = ledger_row(ledger, text);
    if (status == STATUS_NOT_FOUND) {
        text = STATEMENT_FIND_PLACE;
        database_bind_number(ledger->statements[text], 1, damage->member);
        database_bind_number(ledger->statements[text], 2, damage->number);
        status = ledger_row(ledger, text);
    }
    if (status == STATUS_OK) *ret_id = column_number(ledger->statements[text], 0);
    ledger_release(ledger);
    return status;
}

/* The received content of item `index`; empty if the sender had erased it. */
static struct slice repair_content_of(struct slice contents, uint32_t index) {
    struct frame_contents rest;
    struct slice content;
    uint32_t at;
    if (contents.bytes == 0 || frame_contents_open(contents, &rest) != STATUS_OK) return slice_of(NULL, 0);
    while (frame_contents_next(&rest, &at, &content) == STATUS_OK)
        if (at == index) return content;
    return slice_of(NULL, 0);
}

/* Leaves erased and intact contents alone. */
static enum status repair_content(struct ledger *ledger, uint64_t batch, uint32_t item, const struct hash *named,
                                  struct slice came) {
    sqlite3_stmt *find = ledger->statements[STATEMENT_FIND_CONTENT];
    sqlite3_stmt *mend = ledger->statements[STATEMENT_MEND_CONTENT];
    struct hash found;
    database_bind_number(find, 1, batch);
    database_bind_number(find, 2, item);
    enum status status = database_row(find);
    bool is_there = status == STATUS_OK && sqlite3_column_type(find, 0) != SQLITE_NULL;
    if (is_there) sha256_of(column_bytes(find, 0), &found);
    (void)sqlite3_reset(find);
    if (status != STATUS_OK) return status == STATUS_NOT_FOUND ? STATUS_OK : status;
    if (!is_there || hash_equal(&found, named)) return STATUS_OK;
    database_bind_number(mend, 1, batch);
    database_bind_number(mend, 2, item);
    database_bind_hash(mend, 3, named);
    if (came.data != NULL) {
        database_bind_bytes(mend, 4, came);
    } else {
        (void)sqlite3_bind_null(mend, 4);
    }
    return database_run(mend);
}

static enum status repair_contents(struct ledger *ledger, uint64_t batch, const struct slice pieces[WRITE_PIECES]) {
    struct header header;
    struct hash hash;
    struct item_cursor cursor;
    struct item item;
    struct slice bytes;
    enum status status;
    TRY(header_read(pieces[0], &ledger->chain, &header, &hash));
    TRY(items_open(pieces[1], header.count, &cursor));
    database_bind_number(ledger->statements[STATEMENT_UNSHARE_CONTENTS], 1, batch);
    TRY(database_run(ledger->statements[STATEMENT_UNSHARE_CONTENTS]));
    for (uint32_t i = 0; (status = items_next(&cursor, &item, &bytes)) == STATUS_OK; i++)
        if (item.kind == ITEM_TELL && item.tell.has_content)
            TRY(repair_content(ledger, batch, i, &item.tell.content, repair_content_of(pieces[2], i)));
    return status == STATUS_NOT_FOUND ? STATUS_OK : status;
}

enum status repair_batch(struct ledger *ledger, uint64_t id, const struct slice pieces[WRITE_PIECES]) {
    sqlite3_stmt *body = ledger->statements[STATEMENT_MEND_BODY];
    database_bind_number(body, 1, id);
    database_bind_bytes(body, 2, pieces[0]);
    database_bind_bytes(body, 3, pieces[1]);
    TRY(database_run(body));
    return repair_contents(ledger, id, pieces);
}

static enum status repair_known(struct ledger *ledger, const struct write *write) {
    sqlite3_stmt *batch = ledger->statements[STATEMENT_MEND_BATCH];
    uint64_t id = 0;
    TRY(find_id(ledger, &write->damage, &id));
    database_bind_number(batch, 1, id);
    database_bind_prefix_and_hash(batch, 2, &write->damage.hash);
    TRY(database_run(batch));
    return repair_batch(ledger, id, write->pieces);
}

/* Repairs an executed batch whose stored hash is damaged when it arrives again, recognising it by the hash prefix. */
enum status repair_twin(struct ledger *ledger, const struct damage *damage, const struct slice pieces[WRITE_PIECES]) {
    sqlite3_stmt *statement = ledger->statements[STATEMENT_READ_LANE];
    struct header header;
    struct hash kept, made;
    database_bind_number(statement, 1, damage->member);
    database_bind_number(statement, 2, damage->number);
    TRY(ledger_row(ledger, STATEMENT_READ_LANE));
    bool is_whole = column_hash(statement, 0, &kept) == STATUS_OK &&
                    header_read(column_bytes(statement, 2), &ledger->chain, &header, &made) == STATUS_OK &&
                    hash_equal(&kept, &made);
    bool is_it = !is_whole && database_prefix(&damage->hash) == column_number(statement, 1);
    ledger_release(ledger);
    if (!is_it) return STATUS_NOT_FOUND;
    const struct write write = {.damage = *damage, .pieces = {pieces[0], pieces[1], pieces[2]}};
    return repair_known(ledger, &write);
}

/* A row that has since been deleted needs no repair. */
enum status repair_row(struct ledger *ledger, const struct write *write) {
    enum status status = STATUS_OK;
    switch (write->damage.kind) {
    case DAMAGE_BATCH: status = repair_known(ledger, write); break;
    case DAMAGE_BLOCK: status = repair_numbered(ledger, STATEMENT_MEND_HEIGHT, write); break;
    case DAMAGE_LEAF: status = repair_numbered(ledger, STATEMENT_MEND_LEAF, write); break;
    case DAMAGE_PAGE: break; /* it comes as WRITE_PAGE */
    }
    return status == STATUS_NOT_FOUND ? STATUS_OK : status;
}
