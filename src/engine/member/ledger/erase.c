/* Erasure (ledger/erase.h): scans all batches and queued items for the tell, clears its content in one transaction,
 * then purges the file and WAL. It scans because an index of observations would have no other use. */
#include "ledger/erase.h"

#include "base/check.h"
#include "ledger/commit.h"
#include "ledger/fold.h"

/* Unlike in a running member, large transactions may spill and temporary data goes to a file. */
static const char ERASE_SETTINGS[] = "PRAGMA secure_delete = ON; PRAGMA cache_spill = ON; PRAGMA temp_store = FILE;";

/* Where a content can be stored, and the steps to erase it. */
enum place { IN_BATCH, WAITING, PLACES };
enum step { UNSHARE, FIND, NOTE, ERASE, STEPS };

struct erase_search {
    struct ledger *ledger;
    const struct ledger_erasure *erasure;
    enum place places; /* excludes WAITING if that table does not exist */
    enum place place;  /* being searched */
    sqlite3_stmt *statements[PLACES][STEPS];
    struct ledger_erased erased;
};

/* The content of one tell. Without a row this member never had the bytes. */
static enum status erase_content(struct erase_search *search, uint64_t row, uint64_t item) {
    sqlite3_stmt *const *statements = search->statements[search->place];
    for (size_t i = 0; i < STEPS; i++) {
        database_bind_number(statements[i], 1, row);
        if (i != UNSHARE) database_bind_number(statements[i], 2, item);
    }
    TRY(database_run(statements[UNSHARE]));
    enum status status = database_row(statements[FIND]);
    uint64_t bytes = column_number(statements[FIND], 0);
    bool was_erased = status == STATUS_OK && sqlite3_column_type(statements[FIND], 0) == SQLITE_NULL;
    (void)sqlite3_reset(statements[FIND]);
    if (status == STATUS_NOT_FOUND) return STATUS_OK;
    TRY(status);
    search->erased.before += was_erased;
    if (was_erased) return STATUS_OK;
    TRY(database_run(statements[NOTE]));
    TRY(database_run(statements[ERASE]));
    search->erased.contents += 1;
    search->erased.bytes += bytes;
    return STATUS_OK;
}

static enum status look_at_tell(struct erase_search *search, uint64_t row, uint64_t index, uint32_t member,
                                const struct item_tell *tell) {
    const struct ledger_erasure *erasure = search->erasure;
    if (!question_id_equal(&tell->question, &erasure->question)) return STATUS_OK;
    search->erased.question_known = true;
    bool is_theirs = erasure->member == MEMBERS_MAX || erasure->member == member;
    if (!is_theirs || !slice_equal(tell->observation, erasure->observation)) return STATUS_OK;
    search->erased.tells += 1;
    return tell->has_content ? erase_content(search, row, index) : STATUS_OK;
}

static enum status look_at_item(struct erase_search *search, uint64_t row, uint64_t index, uint32_t member,
                                const struct item *item, struct slice bytes) {
    struct question_id asked;
    if (item->kind == ITEM_TELL) return look_at_tell(search, row, index, member, &item->tell);
    if (item->kind != ITEM_ASK) return STATUS_OK;
    item_question_id(member, bytes, &asked);
    search->erased.question_known |= question_id_equal(&asked, &search->erasure->question);
    return STATUS_OK;
}

/* Columns: id, member, items, body. */
static enum status look_through_batch(struct erase_search *search, sqlite3_stmt *batch) {
    struct item_cursor cursor;
    struct item item;
    struct slice bytes;
    uint64_t count = column_number(batch, 2);
    if (count > BATCH_ITEMS_MAX || items_open(column_bytes(batch, 3), (uint32_t)count, &cursor) != STATUS_OK)
        return STATUS_CORRUPT;
    for (uint64_t i = 0; i < count; i++) {
        if (items_next(&cursor, &item, &bytes) != STATUS_OK) return STATUS_CORRUPT;
        TRY(look_at_item(search, column_number(batch, 0), i, (uint32_t)column_number(batch, 1), &item, bytes));
    }
    return STATUS_OK;
}

/* Columns: id, item. */
static enum status look_at_waiting(struct erase_search *search, sqlite3_stmt *row) {
    struct slice bytes = column_bytes(row, 1);
    struct reader reader = reader_of(bytes);
    struct item item;
    if (item_take(&reader, &item, NULL) != STATUS_OK) return STATUS_CORRUPT;
    return look_at_item(search, column_number(row, 0), 0, search->ledger->member, &item, bytes);
}

static enum status look_through_all(struct erase_search *search) {
    static const struct {
        const char *text;
        enum status (*row)(struct erase_search *search, sqlite3_stmt *row);
    } TABLES[PLACES] = {
        [IN_BATCH] = {"SELECT b.id, b.member, b.items, " SEGMENT_ITEMS " FROM batch b JOIN body d ON d.batch = b.id",
                      look_through_batch},
        [WAITING] = {"SELECT id, item FROM waiting", look_at_waiting},
    };
    sqlite3 *database = search->ledger->database;
    enum status status = STATUS_OK;
    for (search->place = IN_BATCH; status == STATUS_OK && search->place < search->places; search->place++) {
        sqlite3_stmt *rows = NULL;
        status = database_status(database, sqlite3_prepare_v2(database, TABLES[search->place].text, -1, &rows, NULL));
        while (status == STATUS_OK && (status = database_row(rows)) == STATUS_OK)
            status = TABLES[search->place].row(search, rows);
        (void)sqlite3_finalize(rows);
        if (status == STATUS_NOT_FOUND) status = STATUS_OK;
    }
    return status;
}

/* Identical contents of other tells are not erased, only counted for the report. */
static enum status count_elsewhere(struct erase_search *search) {
    static const char *const TEXTS[PLACES] = {
        [IN_BATCH] = ("SELECT count(*) FROM content c WHERE bytes IS NOT NULL AND " CONTENT_COLUMN(
            "sha256") " IN temp.erased_now"),
        [WAITING] = "SELECT count(*) FROM waiting WHERE content IS NOT NULL AND sha256 IN temp.erased_now",
    };
    CHECK(search->places <= PLACES);
    for (enum place i = IN_BATCH; i < search->places; i++) {
        uint64_t count = 0;
        TRY(database_number(search->ledger->database, TEXTS[i], &count));
        search->erased.elsewhere += count;
    }
    return STATUS_OK;
}

static enum status erase_prepare(struct erase_search *search) {
    sqlite3 *database = search->ledger->database;
    /* Queued items have no index, so ?2 is 0, and they share nothing. */
    static const char *const TEXTS[PLACES][STEPS] = {
        [IN_BATCH] = {(CONTENT_UNSHARE), "SELECT length(bytes) FROM content WHERE batch = ?1 AND item = ?2",
                      "INSERT INTO temp.erased_now SELECT sha256 FROM content WHERE batch = ?1 AND item = ?2",
                      "UPDATE content SET bytes = NULL WHERE batch = ?1 AND item = ?2"},
        [WAITING] = {"SELECT ?1 WHERE 0",
                     "SELECT length(content) FROM waiting WHERE id = ?1 + ?2 AND sha256 IS NOT NULL",
                     "INSERT INTO temp.erased_now SELECT sha256 FROM waiting WHERE id = ?1 + ?2",
                     "UPDATE waiting SET content = NULL WHERE id = ?1 + ?2"},
    };
    TRY(database_execute(database, "CREATE TEMP TABLE IF NOT EXISTS erased_now (sha256 BLOB);"
                                   "DELETE FROM temp.erased_now"));
    for (size_t i = 0; i < search->places * STEPS; i++) {
        sqlite3_stmt **statement = &search->statements[i / STEPS][i % STEPS];
        TRY(database_status(database,
                            sqlite3_prepare_v2(database, TEXTS[i / STEPS][i % STEPS], -1, statement, NULL)));
    }
    return STATUS_OK;
}

static enum status erase_rows(struct erase_search *search) {
    sqlite3 *database = search->ledger->database;
    enum status status = erase_prepare(search);
    if (status == STATUS_OK) status = database_execute(database, "BEGIN IMMEDIATE");
    if (status == STATUS_OK) status = look_through_all(search);
    if (status == STATUS_OK) status = count_elsewhere(search);
    if (status == STATUS_OK) status = database_execute(database, "COMMIT");
    if (status != STATUS_OK) ledger_say(search->ledger, status, "erasing");
    if (sqlite3_get_autocommit(database) == 0) (void)sqlite3_exec(database, "ROLLBACK", NULL, NULL, NULL);
    for (size_t i = 0; i < PLACES * STEPS; i++) (void)sqlite3_finalize(search->statements[i / STEPS][i % STEPS]);
    return status;
}

/* Rebuilds the file and truncates the WAL. */
static enum status erase_rewrite(struct erase_search *search) {
    enum status status = database_execute(search->ledger->database, "VACUUM");
    if (status == STATUS_OK) status = fold_and_truncate(search->ledger);
    if (status != STATUS_OK) ledger_say(search->ledger, status, "writing the file anew");
    return status;
}

enum status ledger_erase(struct ledger *ledger, const struct ledger_erasure *erasure,
                         struct ledger_erased *ret_erased) {
    CHECK(!ledger->writing);
    struct erase_search search = {.ledger = ledger,
                                  .erasure = erasure,
                                  .places = ledger->now.version >= SCHEMA_VERSION_WAITING ? PLACES : WAITING};
    TRY(commit_settle(ledger)); /* the redo log has contents too */
    if (!fold_keep_copies_away(ledger)) return STATUS_LOCKED;
    fold_neglect(ledger); /* a fold would release the lock */
    enum status status = database_execute(ledger->database, ERASE_SETTINGS);
    if (status == STATUS_OK) status = erase_rows(&search);
    cache_clear(&ledger->cache);
    if (status == STATUS_OK && search.erased.contents + search.erased.before > 0) status = erase_rewrite(&search);
    fold_attend(ledger);
    fold_allow_copies(ledger);
    if (status == STATUS_OK) *ret_erased = search.erased;
    return status;
}
