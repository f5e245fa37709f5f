/* Opening and closing. SQLite's exclusive locking mode ensures that a member never runs, and so signs, twice. Opening
 * also checks the file's structure, and the newest root against its leaves.
 *
 * Durability: a commit is one sync, of the redo log or of the WAL (ledger/commit.h). ledger/fold.h says when the WAL is folded back. */
#include "ledger/ledger.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "disk/gather.h"
#include "ledger/commit.h"
#include "ledger/detail.h"
#include "ledger/fold.h"
#include "ledger/folder.h"
#include "ledger/mend.h"
#include "ledger/reach.h"
#include "ledger/repage.h"
#include "ledger/tree.h"

enum {
    BUSY_TIMEOUT_MS = 1000, /* time for a member that was just stopped to release the file */
    /* Files up to this size are fully checked on opening; in larger ones, only the small tables are. */
    WHOLE_CHECK_BYTES_MAX = 64 * 1024 * 1024,
};

static const char SETTINGS[] =
    "PRAGMA locking_mode = EXCLUSIVE;" REPAGE_SETTINGS /* a file that has tables keeps its page size */
    "PRAGMA journal_mode = WAL;"
    "PRAGMA synchronous = FULL;"
    "PRAGMA foreign_keys = OFF;"
    "PRAGMA cache_size = -4096;" /* KiB; more would only fill with what nobody reads again */
    /* Nothing is written before the commit, so a full disk shows there and nowhere else. */
    "PRAGMA cache_spill = OFF;"
    "PRAGMA journal_size_limit = 67108864;"
    "PRAGMA temp_store = MEMORY;"
    "PRAGMA trusted_schema = OFF;"
    "PRAGMA cell_size_check = ON;";

static enum status ledger_explain_errno(const struct detail *detail, const char *what, int error) {
    bool full = error == ENOSPC || error == EDQUOT;
    return detail_explain(detail, full ? STATUS_DISK_FULL : STATUS_IO, what, strerror(error));
}

/* SQLite would create the file world-readable. The WAL inherits its mode. */
static enum status create_file(const char *path, const struct detail *detail) {
    int file = open(path, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC | O_NOFOLLOW, 0600);
    if (file < 0) return errno == EEXIST ? STATUS_OK : ledger_explain_errno(detail, "creating the ledger", errno);
    (void)close(file);
    int error = folder_sync(path);
    return error == 0 ? STATUS_OK : ledger_explain_errno(detail, "creating the ledger", error);
}

/* The descriptor for the backup lock. Closing it would drop SQLite's locks, so it must outlive the connection. */
static enum status open_lock(struct ledger *ledger, const char *path, const struct detail *detail) {
    ledger->file = open(path, O_RDWR | O_CLOEXEC);
    return ledger->file >= 0 ? STATUS_OK : ledger_explain_errno(detail, "opening the ledger", errno);
}

static enum status connect_database(struct ledger *ledger, const char *path, const struct detail *detail) {
    int code = sqlite3_open_v2(path, &ledger->database, SQLITE_OPEN_READWRITE | SQLITE_OPEN_NOMUTEX, gather_vfs());
    if (ledger->database == NULL) return detail_explain(detail, STATUS_IO, "opening the ledger", "out of memory");
    (void)sqlite3_extended_result_codes(ledger->database, 1);
    (void)sqlite3_busy_timeout(ledger->database, BUSY_TIMEOUT_MS);
    enum status status = database_status(ledger->database, code);
    if (status == STATUS_OK) status = database_execute(ledger->database, SETTINGS);
    if (status == STATUS_OK) status = redo_init(&ledger->redo, sqlite3_db_filename(ledger->database, "main"));
    segment_init(&ledger->segment, sqlite3_db_filename(ledger->database, "main"));
    if (status == STATUS_OK) status = segment_attach(ledger->database, ledger->segment.ledger_path);
    return detail_explain(detail, status, "opening the ledger", sqlite3_errmsg(ledger->database));
}

static enum status set_meta(sqlite3 *database, const char *key, const struct hash *hash, uint64_t number) {
    sqlite3_stmt *statement = NULL;
    int code = sqlite3_prepare_v2(database, "INSERT INTO meta (key, value) VALUES (?1, ?2)", -1, &statement, NULL);
    TRY(database_status(database, code));
    (void)sqlite3_bind_text(statement, 1, key, -1, SQLITE_STATIC);
    if (hash != NULL) {
        database_bind_hash(statement, 2, hash);
    } else {
        database_bind_number(statement, 2, number);
    }
    enum status status = database_run(statement);
    (void)sqlite3_finalize(statement);
    return status;
}

static enum status fill_tables(struct ledger *ledger) {
    char text[128];
    TRY(database_execute(ledger->database, "BEGIN IMMEDIATE"));
    for (size_t i = 0; i < SCHEMA_TABLES_COUNT; i++) TRY(database_execute(ledger->database, SCHEMA_TABLES[i]));
    TRY(set_meta(ledger->database, "chain", &ledger->chain, 0));
    TRY(set_meta(ledger->database, "member", NULL, ledger->member));
    (void)snprintf(text, sizeof text, "PRAGMA application_id = %d; PRAGMA user_version = %d", SCHEMA_APPLICATION_ID,
                   SCHEMA_VERSION);
    TRY(database_execute(ledger->database, text));
    return database_execute(ledger->database, "COMMIT");
}

/* Creates the tables in an empty file; otherwise checks that it is a ledger. */
static enum status ledger_recognize_file(struct ledger *ledger, const struct detail *detail) {
    sqlite3 *database = ledger->database;
    uint64_t objects = 0, application = 0;
    enum status status = database_number(database, "SELECT count(*) FROM sqlite_schema", &objects);
    if (status == STATUS_OK) status = database_number(database, "PRAGMA application_id", &application);
    if (status != STATUS_OK) return detail_explain(detail, status, "reading the ledger", sqlite3_errmsg(database));
    ledger->is_new = objects == 0;
    ledger->now.version = SCHEMA_VERSION;
    if (ledger->is_new)
        return detail_explain(detail, fill_tables(ledger), "creating the tables", sqlite3_errmsg(database));
    if (application != SCHEMA_APPLICATION_ID)
        return detail_explain(detail, STATUS_BAD_FORMAT, "reading the ledger", "another kind of database");
    status = database_version(database, &ledger->now.version);
    return detail_explain(detail, status, "reading the ledger",
                          status == STATUS_VERSION ? "" : sqlite3_errmsg(database));
}

/* Runs SQLite's structural check and reports its first finding. */
static enum status quick_check(sqlite3 *database, const char *text, const struct detail *detail) {
    sqlite3_stmt *statement = NULL;
    enum status status = database_status(database, sqlite3_prepare_v2(database, text, -1, &statement, NULL));
    if (status == STATUS_OK) status = database_row(statement);
    if (status == STATUS_OK) {
        const char *said = (const char *)sqlite3_column_text(statement, 0);
        if (said == NULL || strcmp(said, "ok") != 0)
            status = detail_explain(detail, STATUS_CORRUPT, "checking the ledger", said != NULL ? said : "");
    }
    (void)detail_explain(detail, status, "checking the ledger", sqlite3_errmsg(database));
    (void)sqlite3_finalize(statement);
    return status;
}

static enum status check_structure(struct ledger *ledger, const struct detail *detail) {
    static const char *const SMALL_TABLES[] = {
        "PRAGMA quick_check('meta')",  "PRAGMA quick_check('vote')",      "PRAGMA quick_check('certificate')",
        "PRAGMA quick_check('block')", "PRAGMA quick_check('certified')", "PRAGMA quick_check('proof')",
    };
    uint64_t pages = 0, page_bytes = 0;
    enum status status = database_number(ledger->database, "PRAGMA page_count", &pages);
    if (status == STATUS_OK) status = database_number(ledger->database, "PRAGMA page_size", &page_bytes);
    if (status != STATUS_OK)
        return detail_explain(detail, status, "checking the ledger", sqlite3_errmsg(ledger->database));
    if (pages <= WHOLE_CHECK_BYTES_MAX / page_bytes)
        return quick_check(ledger->database, "PRAGMA quick_check(1)", detail);
    for (size_t i = 0; i < sizeof SMALL_TABLES / sizeof SMALL_TABLES[0]; i++)
        TRY(quick_check(ledger->database, SMALL_TABLES[i], detail));
    return ledger->now.version >= SCHEMA_VERSION_WAITING
               ? quick_check(ledger->database, "PRAGMA quick_check('waiting')", detail)
               : STATUS_OK;
}

static enum status check_meta(struct ledger *ledger, const struct detail *detail) {
    struct hash chain;
    uint32_t member;
    TRY(detail_explain(detail, database_owner(ledger->database, &chain, &member), "reading the ledger's meta table",
                       ""));
    if (!hash_equal(&chain, &ledger->chain))
        return detail_explain(detail, STATUS_WRONG_CHAIN, "reading the ledger",
                              "its chain id is not that of the genesis");
    if (member != ledger->member)
        return detail_explain(detail, STATUS_WRONG_CHAIN, "reading the ledger", "it is the ledger of another member");
    return STATUS_OK;
}

static enum status ledger_prepare_all(struct ledger *ledger, const struct detail *detail) {
    enum status status = ledger_prepare(ledger);
    return detail_explain(detail, status, "reading the tables", sqlite3_errmsg(ledger->database));
}

/* The frontier over the kept leaves: its peaks are complete nodes. A missing one is a damaged ledger. */
static enum status load_frontier(struct ledger *ledger, uint64_t leaves) {
    struct merkle_frontier *frontier = &ledger->now.frontier;
    merkle_frontier_init(frontier);
    frontier->count = leaves;
    for (uint32_t level = 0; level < MERKLE_LEVELS_MAX; level++) {
        if ((leaves >> level & 1) == 0) continue;
        enum status status = tree_kept(ledger, level, (leaves >> level) - 1, &frontier->peaks[level]);
        if (status != STATUS_OK) return status == STATUS_NOT_FOUND ? STATUS_CORRUPT : status;
    }
    return STATUS_OK;
}

/* The newest height, as its row says. */
static enum status read_newest(struct ledger *ledger, struct checkpoint *ret_checkpoint) {
    database_bind_number(ledger->statements[STATEMENT_READ_CHECKPOINT], 1, ledger->now.height);
    TRY(ledger_row(ledger, STATEMENT_READ_CHECKPOINT));
    enum status status = column_checkpoint(ledger->statements[STATEMENT_READ_CHECKPOINT], 0, ret_checkpoint);
    ledger_release(ledger);
    return status;
}

/* The log's size and root must match the newest height. Before the first height it holds at most the genesis. */
static enum status ledger_check_position(struct ledger *ledger) {
    const struct ledger_position *now = &ledger->now;
    if (now->height == 0) return now->frontier.count <= 1 ? STATUS_OK : STATUS_CORRUPT;
    struct checkpoint checkpoint;
    struct hash block;
    TRY(read_newest(ledger, &checkpoint));
    if (checkpoint.size != now->frontier.count) return STATUS_CORRUPT;
    enum status status = tree_settle_peaks(ledger, &checkpoint.root);
    /* The root itself is damaged; it is repaired when read. */
    if (status == STATUS_CONFLICT) status = damage_right_block(ledger, now->height, checkpoint.size, &block);
    return status;
}

static enum status load_position(struct ledger *ledger, const struct detail *detail) {
    sqlite3 *database = ledger->database;
    uint64_t leaves = 0;
    enum status status =
        database_number(database, "SELECT coalesce(max(height), 0) FROM height", &ledger->now.height);
    if (status == STATUS_OK)
        status = database_number(
            database,
            "SELECT coalesce(min(height), 0) FROM height WHERE height >= "
            "coalesce((SELECT value FROM meta WHERE key = 'base' AND value IN (SELECT height FROM snapshot)), 0)",
            &ledger->now.base);
    if (status == STATUS_OK)
        status = database_number(database, "SELECT coalesce(max(idx) + 1, 0) FROM leaf", &leaves);
    if (status == STATUS_OK) status = load_frontier(ledger, leaves);
    if (status == STATUS_OK) status = ledger_check_position(ledger);
    if (status == STATUS_OK) status = reach_load(ledger);
    if (status == STATUS_OK) status = scrub_load(ledger);
    ledger->committed = ledger->filed = ledger->now;
    return detail_explain(detail, status, "loading the log", "the leaves do not give the root of the newest height");
}

static enum status ledger_connect(const char *path, const struct detail *detail, struct ledger **ret_ledger) {
    struct ledger *ledger = *ret_ledger = calloc(1, sizeof *ledger);
    if (ledger == NULL) return detail_explain(detail, STATUS_IO, "opening the ledger", "out of memory");
    ledger->file = ledger->segment.file = ledger->redo.file = -1;
    TRY(create_file(path, detail));
    TRY(open_lock(ledger, path, detail));
    return connect_database(ledger, path, detail);
}

static enum status ledger_load(struct ledger *ledger, const struct detail *detail) {
    TRY(ledger_prepare_all(ledger, detail));
    ledger->replay_bans++;
    TRY(load_position(ledger, detail));
    ledger->replay_bans--;
    return detail_explain(detail, commit_recover(ledger), "reading the redo log", "");
}

static void ledger_free(struct ledger *ledger) {
    if (ledger == NULL) return;
    for (size_t i = 0; i < STATEMENT_COUNT; i++) (void)sqlite3_finalize(ledger->statements[i]);
    segment_free(&ledger->segment);
    redo_close(&ledger->redo);
    fold_before_close(ledger);
    (void)sqlite3_close(ledger->database);
    if (ledger->file >= 0) (void)close(ledger->file);
    cache_clear(&ledger->cache);
    pending_clear(&ledger->pending);
    pending_clear(&ledger->unfiled);
    free(ledger->contents.data);
    free(ledger);
}

static enum status ledger_start(struct ledger *ledger, const char *path, const struct detail *detail) {
    mend_log(ledger, path);
    fold_attend(ledger);
    TRY(ledger_recognize_file(ledger, detail));
    TRY(check_structure(ledger, detail));
    TRY(check_meta(ledger, detail));
    TRY(ledger_load(ledger, detail));
    mend_finish(ledger);
    /* The last run may have been cut short. */
    ledger->tidy = (struct tidy){.is_due = true, .has_bodies_gone = ledger->now.base > 1};
    return STATUS_OK;
}

enum status ledger_open(const char *path, const struct hash *chain, uint32_t member, struct ledger **ret_ledger,
                        char *ret_detail, size_t detail_bytes) {
    struct detail detail = {ret_detail, detail_bytes};
    struct ledger *ledger;
    if (detail_bytes > 0) ret_detail[0] = '\0';
    enum status status = ledger_connect(path, &detail, &ledger);
    if (status == STATUS_OK) {
        ledger->chain = *chain;
        ledger->member = member;
        status = ledger_start(ledger, path, &detail);
    }
    if (status == STATUS_OK)
        *ret_ledger = ledger;
    else
        ledger_free(ledger);
    return status;
}

/* A doubt is stored, and the check of the copy finds it. */
static enum status ledger_file_connected(struct ledger *ledger, const struct detail *detail) {
    gather_skip_syncs(ledger->database, true);
    TRY(ledger_recognize_file(ledger, detail));
    TRY(detail_explain(detail, database_owner(ledger->database, &ledger->chain, &ledger->member),
                       "reading the ledger's meta table", ""));
    TRY(ledger_load(ledger, detail));
    const enum status status = commit_settle(ledger);
    return detail_explain(detail, status, "filing the redo log", ledger->error);
}

enum status ledger_file_copy(const char *path, const struct detail *detail) {
    struct ledger *ledger;
    enum status status = ledger_connect(path, detail, &ledger);
    if (status == STATUS_OK) status = ledger_file_connected(ledger, detail);
    ledger_free(ledger);
    return status;
}

void ledger_drop_cache(struct ledger *ledger) { (void)sqlite3_db_release_memory(ledger->database); }

/* After an error the redo log stays, for the next start. */
void ledger_close(struct ledger *ledger) {
    const enum status status = ledger != NULL ? commit_settle(ledger) : STATUS_OK;
    (void)status;
    ledger_free(ledger);
}

bool ledger_is_new(const struct ledger *ledger) { return ledger->is_new; }

const char *ledger_error_text(const struct ledger *ledger) { return ledger->error; }
