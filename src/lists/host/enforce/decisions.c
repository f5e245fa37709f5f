/* A piece is stored as its family, its sixteen bytes and its length, so that those with one first address lie side by side. */
#include "enforce/decisions.h"

#include <limits.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/check.h"

enum { DECISIONS_VERSION = 1, DECISIONS_PIECE_BYTES = 18, DECISIONS_AT_ONCE = 256 };

static const char decisions_settings[] =
    "PRAGMA locking_mode = EXCLUSIVE; PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL;"
    "PRAGMA temp_store = MEMORY; PRAGMA journal_size_limit = 4194304";
static const char decisions_schema[] =
    "BEGIN;"
    "CREATE TABLE decisions (serial INTEGER PRIMARY KEY AUTOINCREMENT, piece BLOB NOT NULL UNIQUE, gone_s INTEGER);"
    "CREATE INDEX gone ON decisions (gone_s) WHERE gone_s IS NOT NULL;"
    "CREATE TABLE callers (key INTEGER, name TEXT, serial INTEGER, turn INTEGER, seen_s INTEGER, PRIMARY KEY (key, name));"
    "PRAGMA user_version = 1; COMMIT";

enum decisions_statement {
    DECISIONS_PUT,
    DECISIONS_REPEAT,
    DECISIONS_PRUNE,
    DECISIONS_LAST,
    DECISIONS_READ,
    DECISIONS_POSITION,
    DECISIONS_ADVANCE,
    DECISIONS_FORGET_SILENT,
    DECISIONS_FORGET_EXCESS,
    DECISIONS_STATEMENTS_COUNT,
};
_Static_assert((int)DECISIONS_STATEMENTS_COUNT == (int)DECISIONS_STATEMENTS, "there is room for each statement");

static const char *const decisions_texts[DECISIONS_STATEMENTS_COUNT] = {
    [DECISIONS_PUT] = "REPLACE INTO decisions (piece, gone_s) VALUES (?, ?)",
    [DECISIONS_REPEAT] =
        "REPLACE INTO decisions (piece) SELECT piece FROM decisions WHERE piece BETWEEN ? AND ? AND gone_s IS NULL",
    [DECISIONS_PRUNE] = "DELETE FROM decisions WHERE gone_s < ?",
    [DECISIONS_LAST] = "SELECT coalesce(max(seq), 0) FROM sqlite_sequence",
    [DECISIONS_READ] =
        "SELECT serial, piece, gone_s IS NOT NULL FROM decisions WHERE serial > ? ORDER BY serial LIMIT ?",
    [DECISIONS_POSITION] = "SELECT serial, turn FROM callers WHERE key = ? AND name = ?",
    [DECISIONS_ADVANCE] = "REPLACE INTO callers VALUES (?, ?, ?, ?, ?)",
    [DECISIONS_FORGET_SILENT] = "DELETE FROM callers WHERE seen_s < ?",
    [DECISIONS_FORGET_EXCESS] =
        "DELETE FROM callers WHERE rowid IN (SELECT rowid FROM callers WHERE key = ? ORDER BY rowid DESC LIMIT -1 OFFSET ?)",
};

static enum status decisions_fail(struct decisions *decisions, const char *why) {
    (void)snprintf(decisions->failure, sizeof decisions->failure, "%s", why);
    return STATUS_IO;
}

static enum status decisions_judge(struct decisions *decisions, int code) {
    if (code == SQLITE_OK || code == SQLITE_ROW || code == SQLITE_DONE) return STATUS_OK;
    /* Our statements are sound, so a plain error means that the tables are not ours. */
    decisions->is_damaged |= code == SQLITE_CORRUPT || code == SQLITE_NOTADB || code == SQLITE_ERROR;
    return decisions_fail(decisions, sqlite3_errmsg(decisions->db));
}

static enum status decisions_exec(struct decisions *decisions, const char *text) {
    return decisions_judge(decisions, sqlite3_exec(decisions->db, text, NULL, NULL, NULL));
}

/* Runs a statement for its first row, if any, and `count` numbers of that. */
static enum status decisions_run(struct decisions *decisions, sqlite3_stmt *statement, int64_t *ret_numbers,
                                 int count) {
    int code = sqlite3_step(statement);
    enum status status = decisions_judge(decisions, code);
    for (int i = 0; i < count; i++) ret_numbers[i] = code == SQLITE_ROW ? sqlite3_column_int64(statement, i) : 0;
    (void)sqlite3_reset(statement);
    (void)sqlite3_clear_bindings(statement);
    return status;
}

static enum status decisions_end(struct decisions *decisions, enum status status) {
    if (status == STATUS_OK) status = decisions_exec(decisions, "COMMIT");
    if (status != STATUS_OK) (void)sqlite3_exec(decisions->db, "ROLLBACK", NULL, NULL, NULL);
    return status;
}

/* Runs a statement for what is older than a lease, which no bouncer has any more. */
static enum status decisions_expire(struct decisions *decisions, enum decisions_statement which, uint64_t now_s) {
    (void)sqlite3_bind_int64(decisions->statements[which], 1, (int64_t)now_s - (int64_t)decisions->lease_s - 1);
    return decisions_run(decisions, decisions->statements[which], NULL, 0);
}

enum status decisions_open(struct decisions *decisions, const char *path, uint64_t lease_s) {
    sqlite3_stmt *statement = NULL;
    int64_t version = 0;
    *decisions = (struct decisions){.lease_s = lease_s};
    TRY(decisions_judge(decisions, sqlite3_open(path, &decisions->db)));
    TRY(decisions_exec(decisions, decisions_settings));
    TRY(decisions_judge(decisions, sqlite3_prepare_v2(decisions->db, "PRAGMA user_version", -1, &statement, NULL)));
    enum status status = decisions_run(decisions, statement, &version, 1);
    (void)sqlite3_finalize(statement);
    TRY(status);
    if (version > DECISIONS_VERSION) return decisions_fail(decisions, "a later release wrote it");
    if (version == 0) TRY(decisions_exec(decisions, decisions_schema));
    for (size_t i = 0; i < DECISIONS_STATEMENTS_COUNT; i++)
        TRY(decisions_judge(
            decisions, sqlite3_prepare_v2(decisions->db, decisions_texts[i], -1, &decisions->statements[i], NULL)));
    return STATUS_OK;
}

void decisions_close(struct decisions *decisions) {
    for (size_t i = 0; i < DECISIONS_STATEMENTS_COUNT; i++) (void)sqlite3_finalize(decisions->statements[i]);
    (void)sqlite3_close(decisions->db);
    memset(decisions->statements, 0, sizeof decisions->statements);
    decisions->db = NULL;
}

/* The log goes first, since it must not be applied to a new file. */
void decisions_remove(const char *path) {
    static const char *const endings[] = {"-wal", "-shm", "-journal", ""};
    char name[PATH_MAX + 16];
    for (size_t i = 0; i < sizeof endings / sizeof *endings; i++) {
        (void)snprintf(name, sizeof name, "%s%s", path, endings[i]);
        (void)unlink(name);
    }
}

/* Decisions. */

static void decisions_bind_piece(sqlite3_stmt *statement, int place, const struct prefix *piece, uint8_t bits) {
    uint8_t stored[DECISIONS_PIECE_BYTES] = {piece->is_v6, [DECISIONS_PIECE_BYTES - 1] = bits};
    memcpy(stored + 1, piece->bytes, sizeof piece->bytes);
    (void)sqlite3_bind_blob(statement, place, stored, sizeof stored,
                            SQLITE_TRANSIENT); /* NOLINT(performance-no-int-to-ptr) */
}

static bool decisions_take_row(sqlite3_stmt *statement, struct decision *ret_decision) {
    const uint8_t *stored = sqlite3_column_blob(statement, 1);
    if (sqlite3_column_bytes(statement, 1) != DECISIONS_PIECE_BYTES) return false;
    *ret_decision = (struct decision){.serial = sqlite3_column_int64(statement, 0),
                                      .piece = {.is_v6 = stored[0] != 0, .bits = stored[DECISIONS_PIECE_BYTES - 1]},
                                      .is_gone = sqlite3_column_int(statement, 2) != 0};
    memcpy(ret_decision->piece.bytes, stored + 1, sizeof ret_decision->piece.bytes);
    return stored[0] <= 1 && ret_decision->piece.bits <= (stored[0] == 1 ? 128 : 32);
}

enum status decisions_read(struct decisions *decisions, int64_t after, struct decision *ret_decisions,
                           size_t capacity, size_t *ret_count) {
    sqlite3_stmt *statement = decisions->statements[DECISIONS_READ];
    size_t count = 0;
    int code;
    (void)sqlite3_bind_int64(statement, 1, after);
    (void)sqlite3_bind_int64(statement, 2, (int64_t)capacity);
    while ((code = sqlite3_step(statement)) == SQLITE_ROW && decisions_take_row(statement, &ret_decisions[count]))
        count++;
    decisions->is_damaged |= code == SQLITE_ROW;
    enum status status =
        code == SQLITE_ROW ? decisions_fail(decisions, "it is damaged") : decisions_judge(decisions, code);
    (void)sqlite3_reset(statement);
    if (status == STATUS_OK) *ret_count = count;
    return status;
}

enum status decisions_last_serial(struct decisions *decisions, int64_t *ret_serial) {
    return decisions_run(decisions, decisions->statements[DECISIONS_LAST], ret_serial, 1);
}

/* Damage can make rows repeat, which the trie's arithmetic does not allow for. */
static enum status decisions_check(struct decisions *decisions) {
    sqlite3_stmt *statement = NULL;
    int64_t is_sound = 0;
    TRY(decisions_judge(decisions,
                        sqlite3_prepare_v2(decisions->db,
                                           "SELECT integrity_check = 'ok' FROM pragma_integrity_check LIMIT 1", -1,
                                           &statement, NULL)));
    enum status status = decisions_run(decisions, statement, &is_sound, 1);
    (void)sqlite3_finalize(statement);
    if (status != STATUS_OK || is_sound == 1) return status;
    decisions->is_damaged = true;
    return decisions_fail(decisions, "it is damaged");
}

static enum status decisions_compare(struct decisions *decisions, struct blocked *blocked) {
    struct decision some[DECISIONS_AT_ONCE];
    size_t count = 0;
    blocked_restate(blocked);
    TRY(decisions_check(decisions));
    for (int64_t after = 0;; after = some[count - 1].serial) {
        TRY(decisions_read(decisions, after, some, DECISIONS_AT_ONCE, &count));
        for (size_t i = 0; i < count; i++)
            if (!some[i].is_gone) blocked_assume(blocked, some[i].piece);
        if (count < DECISIONS_AT_ONCE) return STATUS_OK;
    }
}

/* CrowdSec's firewall bouncer, in its mode for nftables, takes a network for its first address. So when a piece goes, those that
 * begin at the same address are sent again. */
static enum status decisions_put(struct decisions *decisions, const struct blocked_change *change, uint64_t now_s) {
    sqlite3_stmt *put = decisions->statements[DECISIONS_PUT], *repeat = decisions->statements[DECISIONS_REPEAT];
    decisions_bind_piece(put, 1, &change->piece, change->piece.bits);
    if (change->step < 0) (void)sqlite3_bind_int64(put, 2, (int64_t)now_s);
    TRY(decisions_run(decisions, put, NULL, 0));
    if (change->step > 0) return STATUS_OK;
    decisions_bind_piece(repeat, 1, &change->piece, 0);
    decisions_bind_piece(repeat, 2, &change->piece, UINT8_MAX);
    return decisions_run(decisions, repeat, NULL, 0);
}

enum status decisions_update(struct decisions *decisions, struct blocked *blocked, bool is_in_step, uint64_t now_s) {
    if (!is_in_step) TRY(decisions_compare(decisions, blocked));
    struct blocked_changes changes = blocked_take(blocked);
    enum status status = decisions_exec(decisions, "BEGIN");
    for (size_t i = 0; i < changes.count && status == STATUS_OK; i++)
        status = decisions_put(decisions, &changes.at[i], now_s);
    if (status == STATUS_OK) status = decisions_expire(decisions, DECISIONS_PRUNE, now_s);
    free(changes.at);
    return decisions_end(decisions, status);
}

/* Callers. One that is forgotten gets everything again, so forgetting is safe. */

static sqlite3_stmt *decisions_for_caller(struct decisions *decisions, enum decisions_statement which,
                                          const struct decisions_caller *caller) {
    sqlite3_stmt *statement = decisions->statements[which];
    (void)sqlite3_bind_int64(statement, 1, caller->key);
    (void)sqlite3_bind_text(statement, 2, caller->name, -1, SQLITE_STATIC);
    return statement;
}

enum status decisions_position(struct decisions *decisions, const struct decisions_caller *caller,
                               struct decisions_position *ret_position) {
    int64_t numbers[2];
    TRY(decisions_run(decisions, decisions_for_caller(decisions, DECISIONS_POSITION, caller), numbers, 2));
    *ret_position = (struct decisions_position){numbers[0], numbers[1]};
    return STATUS_OK;
}

static enum status decisions_note_caller(struct decisions *decisions, const struct decisions_caller *caller,
                                         struct decisions_position position, uint64_t now_s) {
    sqlite3_stmt *advance = decisions_for_caller(decisions, DECISIONS_ADVANCE, caller);
    sqlite3_stmt *excess = decisions->statements[DECISIONS_FORGET_EXCESS];
    (void)sqlite3_bind_int64(advance, 3, position.serial);
    (void)sqlite3_bind_int64(advance, 4, position.turn);
    (void)sqlite3_bind_int64(advance, 5, (int64_t)now_s);
    TRY(decisions_run(decisions, advance, NULL, 0));
    (void)sqlite3_bind_int64(excess, 1, caller->key);
    (void)sqlite3_bind_int64(excess, 2, DECISIONS_CALLERS_MAX);
    TRY(decisions_run(decisions, excess, NULL, 0));
    return decisions_expire(decisions, DECISIONS_FORGET_SILENT, now_s);
}

/* A position that a power failure takes back only repeats an answer, so callers don't get to hold the loop up with syncs. */
enum status decisions_advance(struct decisions *decisions, const struct decisions_caller *caller,
                              struct decisions_position position, uint64_t now_s) {
    enum status status = decisions_exec(decisions, "PRAGMA synchronous = NORMAL; BEGIN");
    status = decisions_end(decisions,
                           status == STATUS_OK ? decisions_note_caller(decisions, caller, position, now_s) : status);
    TRY(decisions_exec(decisions, "PRAGMA synchronous = FULL"));
    return status;
}
