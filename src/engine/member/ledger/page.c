/* A page's bytes are the row of `chunk` with height 0 and the page's place as its index, after its leaf hash. A
 * snapshot's chunk holds that place. The table `page` finds it by the leaf, and still knows the leaf when the bytes
 * are lost. */
#include "ledger/page.h"

#include "base/check.h"
#include "ledger/database.h"
#include "ledger/snapshot.h"
#include "ledger/write.h"

struct page_entry {
    uint64_t place;
    uint64_t height; /* 0: unused */
    bool has_bytes;
};

static enum status page_find_entry(struct ledger *ledger, const struct hash *leaf, struct page_entry *ret_entry) {
    sqlite3_stmt *statement = ledger->statements[STATEMENT_FIND_PAGE];
    ledger_release(ledger);
    database_bind_hash(statement, 1, leaf);
    TRY(ledger_row(ledger, STATEMENT_FIND_PAGE));
    *ret_entry = (struct page_entry){column_number(statement, 0), column_number(statement, 1),
                                     column_number(statement, 2) != 0};
    ledger_release(ledger);
    return STATUS_OK;
}

/* Writes. */

/* Finds or makes the page's entry, and has it kept until a snapshot at `height` or later. Two leaves may begin alike;
 * then the second takes the next free place. */
static enum status page_enter(struct ledger *ledger, const struct hash *leaf, uint64_t height, uint64_t *ret_place) {
    struct page_entry entry = {.place = database_prefix(leaf)};
    TRY(ledger_migrate(ledger, SCHEMA_VERSION_PAGES));
    enum status status = page_find_entry(ledger, leaf, &entry);
    if (status != STATUS_OK && status != STATUS_NOT_FOUND) return status;
    sqlite3_stmt *enter = ledger->statements[STATEMENT_ENTER_PAGE];
    for (; entry.height < height; entry.place++) {
        database_bind_number(enter, 1, entry.place);
        database_bind_hash(enter, 2, leaf);
        database_bind_number(enter, 3, height);
        TRY(database_run(enter));
        if (sqlite3_changes(ledger->database) > 0) break;
    }
    *ret_place = entry.place;
    return STATUS_OK;
}

enum status page_keep(struct ledger *ledger, const struct write *write) {
    const struct slice leaf = write->pieces[0], bytes = write->pieces[1];
    uint64_t place;
    TRY(page_enter(ledger, &write->page.leaf, write->page.height, &place));
    if (bytes.bytes == 0) return STATUS_OK;
    CHECK(bytes.data == leaf.data + leaf.bytes); /* the copied pieces are contiguous (ledger/pending.h) */
    sqlite3_stmt *add = ledger->statements[STATEMENT_ADD_PAGE];
    database_bind_number(add, 1, place);
    database_bind_bytes(add, 2, slice_of(leaf.data, leaf.bytes + bytes.bytes));
    return database_run(add);
}

enum status page_keep_reference(struct ledger *ledger, const struct write *write) {
    sqlite3_stmt *add = ledger->statements[STATEMENT_ADD_CHUNK];
    uint64_t place;
    TRY(page_enter(ledger, &write->page.leaf, 1, &place));
    database_bind_number(add, 1, write->page.height);
    database_bind_number(add, 2, write->page.index);
    database_bind_number(add, 3, place);
    return database_run(add);
}

enum status page_drop(struct ledger *ledger, const struct write *write) {
    TRY(ledger_migrate(ledger, SCHEMA_VERSION_PAGES));
    database_bind_number(ledger->statements[STATEMENT_DROP_PAGE], 1, write->dropped);
    return database_run(ledger->statements[STATEMENT_DROP_PAGE]);
}

enum status page_mark_unused(struct ledger *ledger, const struct write *write) {
    uint64_t has_any = 1;
    (void)write;
    if (ledger->now.version < SCHEMA_VERSION_PAGES)
        TRY(database_number(ledger->database, "SELECT EXISTS (SELECT 1 FROM chunk WHERE height = 0)", &has_any));
    if (has_any == 0) return STATUS_OK;
    TRY(ledger_migrate(ledger, SCHEMA_VERSION_PAGES));
    ledger->tidy.is_due = true;
    return database_run(ledger->statements[STATEMENT_MARK_PAGES]);
}

/* The ports. */

bool ledger_persist_page(void *context, uint64_t height, const struct hash *leaf, struct slice bytes) {
    struct ledger *ledger = context;
    struct record_snapshot newest = {.height = 0};
    struct page_entry entry = {.height = 0};
    if (ledger->now.version >= SCHEMA_VERSION_PAGES && page_find_entry(ledger, leaf, &entry) != STATUS_OK)
        entry.height = 0;
    if (ledger_find_snapshot(ledger, INT64_MAX, &newest) != STATUS_OK) newest.height = 0;
    bool is_wanted = height >= newest.height || entry.height > 0;
    if (!is_wanted || (entry.has_bytes && entry.height > 0 && height <= newest.height)) return true;
    if (!entry.has_bytes && bytes.bytes == 0) return false;
    if (!entry.has_bytes && entry.height > 0) damage_settle(ledger, &(struct damage){DAMAGE_PAGE, 0, height, *leaf});
    ledger_persist(ledger, &(struct write){.kind = WRITE_PAGE,
                                           .page = {.height = height, .leaf = *leaf},
                                           .pieces = {slice_of(leaf->bytes, HASH_BYTES),
                                                      entry.has_bytes ? slice_of(NULL, 0) : bytes}});
    return true;
}

void ledger_persist_shared(void *context, const struct hash *leaf) {
    struct ledger *ledger = context;
    if (ledger->announced == 0) return;
    ledger_persist(ledger,
                   &(struct write){.kind = WRITE_SHARED, .page = {ledger->announced, ledger->next_chunk++, *leaf}});
}

/* Damage. */

static bool page_is_intact(struct slice row) {
    struct hash leaf;
    if (row.bytes <= HASH_BYTES) return false;
    merkle_leaf(slice_of(row.data + HASH_BYTES, row.bytes - HASH_BYTES), &leaf);
    return memcmp(leaf.bytes, row.data, HASH_BYTES) == 0;
}

static void page_note_damage(struct ledger *ledger, uint64_t place) {
    sqlite3_stmt *statement = ledger->statements[STATEMENT_NAME_PAGE];
    struct damage damage = {.kind = DAMAGE_PAGE};
    ledger_release(ledger);
    if (ledger->now.version < SCHEMA_VERSION_PAGES) return;
    database_bind_number(statement, 1, place);
    bool is_named =
        ledger_row(ledger, STATEMENT_NAME_PAGE) == STATUS_OK && column_hash(statement, 0, &damage.hash) == STATUS_OK;
    if (is_named && page_locate(ledger, &damage)) damage_found(ledger, &damage);
}

enum status page_read(struct ledger *ledger, uint64_t place, struct slice *ret_bytes) {
    sqlite3_stmt *statement = ledger->statements[STATEMENT_READ_STORED_CHUNK];
    ledger_release(ledger);
    database_bind_number(statement, 1, 0);
    database_bind_number(statement, 2, place);
    enum status status = ledger_row(ledger, STATEMENT_READ_STORED_CHUNK);
    if (status != STATUS_OK && status != STATUS_NOT_FOUND) return status;
    struct slice row = status == STATUS_OK ? column_bytes(statement, 0) : slice_of(NULL, 0);
    if (!page_is_intact(row)) {
        page_note_damage(ledger, place);
        return STATUS_CORRUPT;
    }
    *ret_bytes = slice_of(row.data + HASH_BYTES, row.bytes - HASH_BYTES);
    return STATUS_OK;
}

bool page_locate(struct ledger *ledger, struct damage *damage) {
    sqlite3_stmt *statement = ledger->statements[STATEMENT_LOCATE_PAGE];
    ledger_release(ledger);
    database_bind_hash(statement, 1, &damage->hash);
    if (ledger_row(ledger, STATEMENT_LOCATE_PAGE) != STATUS_OK) return false;
    damage->number = column_number(statement, 0);
    damage->member = (uint32_t)column_number(statement, 1);
    ledger_release(ledger);
    return true;
}

uint32_t ledger_drop_damaged_pages(struct ledger *ledger) {
    static const char TEXT[] = "SELECT idx, bytes FROM chunk WHERE height = 0 AND idx >= ?1 ORDER BY idx";
    sqlite3_stmt *statement = NULL;
    uint32_t dropped = 0;
    ledger_release(ledger);
    if (sqlite3_prepare_v2(ledger->database, TEXT, -1, &statement, NULL) != SQLITE_OK) return 0;
    (void)sqlite3_bind_int64(statement, 1, INT64_MIN);
    while (ledger->failure == STATUS_OK && database_row(statement) == STATUS_OK) {
        if (page_is_intact(column_bytes(statement, 1))) continue;
        uint64_t place = column_number(statement, 0);
        (void)sqlite3_reset(statement);
        ledger_persist(ledger, &(struct write){.kind = WRITE_DROP_PAGE, .dropped = place});
        database_bind_number(statement, 1, place);
        dropped++;
    }
    (void)sqlite3_finalize(statement);
    return dropped;
}
