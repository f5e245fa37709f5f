/* The record of earlier imports, in SQLite. */
#include "import/store/past.h"

#include <errno.h>
#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/check.h"
#include "base/num.h"
#include "import/store/past_sql.h"
#include "subject/subject.h"

enum { BUSY_TIMEOUT_MS = 60000, QUESTION_BYTES = 33, VERSION = 3, PAST_BOUND_MAX = 48 };

/* The group that the imports went to. */
static const char chain_schema[] = "CREATE TABLE IF NOT EXISTS chain (id TEXT NOT NULL, version INTEGER NOT NULL);";

static const char schema[] =
    /* One row per report and question; a report may concern several. */
    "CREATE TABLE IF NOT EXISTS report (id TEXT, question TEXT, digest INTEGER, voice INTEGER, count INTEGER, "
    "revision INTEGER, told INTEGER, again INTEGER, ends INTEGER,"
    " PRIMARY KEY (id, question)) WITHOUT ROWID;"
    "CREATE TABLE IF NOT EXISTS heard (question TEXT, voice INTEGER, count INTEGER, PRIMARY KEY (question, voice)) "
    "WITHOUT ROWID;"
    "CREATE TABLE IF NOT EXISTS subject (text TEXT PRIMARY KEY, question TEXT) WITHOUT ROWID;"
    "CREATE INDEX IF NOT EXISTS subject_question ON subject (question);"
    "CREATE INDEX IF NOT EXISTS report_ends ON report (ends) WHERE told;"
    "CREATE TABLE IF NOT EXISTS thing (id TEXT PRIMARY KEY, subject TEXT) WITHOUT ROWID;";

/* From version 2, above, to version 3. */
static const char past_upgrade[] =
    "ALTER TABLE report ADD COLUMN heard_before INTEGER DEFAULT -1;"
    "ALTER TABLE thing ADD COLUMN benign INTEGER DEFAULT 0;"
    "ALTER TABLE thing ADD COLUMN marking INTEGER DEFAULT 0;"
    "DROP TABLE IF EXISTS sighting; DROP TABLE IF EXISTS listed; DROP TABLE IF EXISTS feed;"
    "CREATE TABLE sighting (question TEXT, summary TEXT, PRIMARY KEY (question, summary)) WITHOUT ROWID;"
    "CREATE TABLE feed (id TEXT PRIMARY KEY, bookmark TEXT) WITHOUT ROWID;";

/* Additions that older releases can ignore, and that therefore need no version. */
static const char past_additions[] =
    "CREATE TABLE IF NOT EXISTS compared (question TEXT PRIMARY KEY, subject TEXT, height INTEGER) WITHOUT ROWID;"
    "CREATE INDEX IF NOT EXISTS report_question ON report (question, id);"
    /* The rest of a thing. */
    "CREATE TABLE IF NOT EXISTS fate (id TEXT PRIMARY KEY, fate, until, version) WITHOUT ROWID;"
    /* The mirror. `due` is an `until` that is still to come, and `kept` the second at which a row may be dropped. */
    "CREATE TABLE IF NOT EXISTS said (id TEXT, object TEXT, about TEXT, subject TEXT, source TEXT, kind, count,"
    " confidence, at, version, marking, summary, withdrawn, scope INTEGER, until, widest, turn, kept, due,"
    " UNIQUE (id, scope));"
    "CREATE INDEX IF NOT EXISTS said_subject ON said (subject, scope);"
    "CREATE INDEX IF NOT EXISTS said_about ON said (about);"
    "CREATE INDEX IF NOT EXISTS said_kept ON said (kept);"
    "CREATE INDEX IF NOT EXISTS said_due ON said (scope, due) WHERE due IS NOT NULL;"
    "CREATE TABLE IF NOT EXISTS unsettled (scope INTEGER, subject TEXT, id TEXT, doubted,"
    " PRIMARY KEY (scope, subject, id)) WITHOUT ROWID;"
    "CREATE TABLE IF NOT EXISTS served (id TEXT, feed INTEGER, part TEXT, stamp INTEGER, seen,"
    " PRIMARY KEY (id, feed)) WITHOUT ROWID;"
    "CREATE TABLE IF NOT EXISTS part (feed INTEGER, name TEXT, stamp INTEGER, PRIMARY KEY (feed, name)) WITHOUT ROWID;"
    "CREATE TABLE IF NOT EXISTS memory (since INTEGER);"
    "CREATE TABLE IF NOT EXISTS pause (address INTEGER PRIMARY KEY, paused INTEGER, pause INTEGER);"
    "CREATE TABLE IF NOT EXISTS polled (feed TEXT PRIMARY KEY, at INTEGER) WITHOUT ROWID;"
    "CREATE TABLE IF NOT EXISTS list_copy (feed INTEGER, address INTEGER, entries, success, first, served, peak, peaked,"
    " failure TEXT, condition TEXT, changed, PRIMARY KEY (feed, address)) WITHOUT ROWID;"
    "CREATE TABLE IF NOT EXISTS list_text (feed INTEGER, address INTEGER, text TEXT, PRIMARY KEY (feed, address));"
    "CREATE TABLE IF NOT EXISTS list_note (feed INTEGER, address INTEGER, settings, notice TEXT,"
    " PRIMARY KEY (feed, address)) WITHOUT ROWID;"
    "CREATE TRIGGER IF NOT EXISTS list_note_gone AFTER DELETE ON list_copy"
    " BEGIN DELETE FROM list_note WHERE feed = old.feed AND address = old.address; END;"
    "CREATE TRIGGER IF NOT EXISTS list_gone AFTER DELETE ON list_copy"
    " BEGIN DELETE FROM list_text WHERE feed = old.feed AND address = old.address; END;"
    "CREATE TRIGGER IF NOT EXISTS said_gone AFTER DELETE ON said WHEN NOT EXISTS (SELECT 1 FROM said WHERE id = old.id)"
    " BEGIN DELETE FROM served WHERE id = old.id; END;";

enum query {
    FIND,
    NOTE,
    HEARD,
    HEAR,
    NEXT_TOLD,
    COMPARED,
    SET_COMPARED,
    SET_QUESTION,
    ELSEWHERE,
    AGED,
    FORGET,
    BOOKMARK,
    SET_BOOKMARK,
    QUERIES,
};

static const char *const queries[QUERIES] = {
    [FIND] = ("SELECT digest, voice, count, revision, told, again, ends, heard_before FROM report"
              " WHERE id = ?1 AND question = ?2"),
    [NOTE] = "REPLACE INTO report VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10)",
    [HEARD] = "SELECT count FROM heard WHERE question = ?1 AND voice = ?2",
    [HEAR] =
        "INSERT INTO heard (question, voice, count) VALUES (?1, ?2, ?3) ON CONFLICT DO UPDATE SET count = count + ?3",
    [NEXT_TOLD] = ("SELECT digest, voice, count, revision, told, again, ends, heard_before, id FROM report"
                   " WHERE question = ?1 AND id > ?2 AND told ORDER BY id LIMIT 1"),
    [COMPARED] = "SELECT height FROM compared WHERE question = ?1",
    [SET_COMPARED] = "REPLACE INTO compared VALUES (?1, ?2, ?3)",
    [SET_QUESTION] = "REPLACE INTO subject (text, question) VALUES (?1, ?2)",
    [ELSEWHERE] =
        ("SELECT r.question FROM report r LEFT JOIN subject s USING (question) LEFT JOIN compared c USING (question)"
         " WHERE r.id = ?1 AND r.told AND coalesce(c.subject, s.text) <> ?2 AND r.question <> ?3 LIMIT 1"),
    [AGED] = "SELECT question, voice, count FROM report WHERE told AND ends <= ?1",
    [FORGET] = "DELETE FROM report WHERE told AND ends <= ?1",
    [BOOKMARK] = "SELECT bookmark FROM feed WHERE id = ?1",
    [SET_BOOKMARK] = "REPLACE INTO feed VALUES (?1, ?2)",
};

struct past {
    sqlite3 *database;
    sqlite3_stmt *statements[QUERIES + PAST_BOUND_MAX];
    const char *bound[PAST_BOUND_MAX]; /* the texts of those after the queries */
};

/* Statements. A failure means a broken disk or file. Nothing has been submitted yet, and continuing would submit
 * duplicates. */

/* Empties a file that `code` shows to be damaged. SQLite does that in place and under its lock, so it takes no further right. */
static bool past_mend(sqlite3 *database, int code) {
    if (code != SQLITE_CORRUPT && code != SQLITE_NOTADB) return false;
    for (sqlite3_stmt *each = NULL; (each = sqlite3_next_stmt(database, each)) != NULL;) (void)sqlite3_reset(each);
    (void)sqlite3_exec(database, "ROLLBACK", NULL, NULL, NULL);
    (void)sqlite3_db_config(database, SQLITE_DBCONFIG_RESET_DATABASE, 1, NULL);
    return sqlite3_exec(database, "VACUUM", NULL, NULL, NULL) == SQLITE_OK;
}

static void past_check_sqlite(const struct past *past, int code) {
    if (code == SQLITE_OK || code == SQLITE_ROW || code == SQLITE_DONE) return;
    (void)fprintf(stderr, "credimus: imports.db, the record of earlier imports: %s; ",
                  sqlite3_errmsg(past->database));
    (void)fputs(past_mend(past->database, code) ? "it was made anew, so run this again\n"
                                                : "if it is damaged, delete it\n",
                stderr);
    exit(1);
}

static void past_execute_sql(const struct past *past, const char *sql) {
    past_check_sqlite(past, sqlite3_exec(past->database, sql, NULL, NULL, NULL));
}

static sqlite3_stmt *past_begin_query(struct past *past, enum query query) {
    sqlite3_stmt **statement = &past->statements[query];
    if (*statement == NULL)
        past_check_sqlite(past, sqlite3_prepare_v2(past->database, queries[query], -1, statement, NULL));
    (void)sqlite3_reset(*statement);
    return *statement;
}

static void bind_text(sqlite3_stmt *statement, int place, struct slice text) {
    MUST(sqlite3_bind_text(statement, place, (const char *)text.data, (int)text.bytes, SQLITE_TRANSIENT));
}

static void bind_number(sqlite3_stmt *statement, int place, uint64_t number) {
    MUST(sqlite3_bind_int64(statement, place, (sqlite3_int64)number));
}

sqlite3_stmt *past_bind(struct past *past, const char *sql, const struct past_value *values, size_t count) {
    size_t at = 0;
    while (at < PAST_BOUND_MAX && past->bound[at] != NULL && past->bound[at] != sql) at++;
    CHECK(at < PAST_BOUND_MAX);
    sqlite3_stmt **statement = &past->statements[QUERIES + at];
    if (*statement == NULL) past_check_sqlite(past, sqlite3_prepare_v2(past->database, sql, -1, statement, NULL));
    past->bound[at] = sql;
    (void)sqlite3_reset(*statement);
    for (size_t i = 0; i < count; i++) {
        if (values[i].is_text)
            bind_text(*statement, (int)i + 1, values[i].text.bytes > 0 ? values[i].text : slice_of_text(""));
        else
            bind_number(*statement, (int)i + 1, values[i].number);
    }
    return *statement;
}

bool past_step(const struct past *past, sqlite3_stmt *statement) {
    int code = sqlite3_step(statement);
    past_check_sqlite(past, code);
    return code == SQLITE_ROW;
}

static void past_copy_text(sqlite3_stmt *statement, int column, char *ret_text, size_t capacity) {
    const char *text = (const char *)sqlite3_column_text(statement, column);
    (void)snprintf(ret_text, capacity, "%s", text != NULL ? text : "");
}

/* Opening. */

/* The user's state directory (XDG Base Directory Specification). */
static bool put_state_folder(char ret_path[PAST_PATH_BYTES]) {
    const char *state = getenv("XDG_STATE_HOME");
    const char *home = getenv("HOME");
    int bytes = state != NULL && state[0] == '/' ? snprintf(ret_path, PAST_PATH_BYTES, "%s/credimus", state)
                : home != NULL && home[0] == '/'
                    ? snprintf(ret_path, PAST_PATH_BYTES, "%s/.local/state/credimus", home)
                    : PAST_PATH_BYTES;
    if (bytes >= PAST_PATH_BYTES - 64) return false;
    for (char *slash = strchr(ret_path + 1, '/'); slash != NULL; slash = strchr(slash + 1, '/')) {
        *slash = '\0';
        (void)mkdir(ret_path, 0700);
        *slash = '/';
    }
    return mkdir(ret_path, 0700) == 0 || errno == EEXIST;
}

static past_finder *past_delegated;

void past_delegate(past_finder *finder) { past_delegated = finder; }

bool past_path(const char *directory, const struct hash *chain, uint32_t member, char ret_path[PAST_PATH_BYTES]) {
    enum { CHAIN_BYTES = 8 };
    char hex[2 * CHAIN_BYTES + 1];
    if (past_delegated != NULL) return past_delegated(chain, member, ret_path);
    if (directory != NULL) return snprintf(ret_path, PAST_PATH_BYTES, "%s/imports.db", directory) < PAST_PATH_BYTES;
    if (!put_state_folder(ret_path)) return false;
    size_t bytes = strlen(ret_path);
    bytes_to_hex(chain->bytes, CHAIN_BYTES, hex);
    (void)snprintf(ret_path + bytes, PAST_PATH_BYTES - bytes, "/imports-%s-%u.db", hex, (unsigned)member);
    return true;
}

static int open_file(struct past *past, const char *path) {
    int code = sqlite3_open_v2(path, &past->database,
                               SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE | SQLITE_OPEN_NOMUTEX, NULL);
    if (code != SQLITE_OK || sqlite3_db_readonly(past->database, "main") != 0) return SQLITE_CANTOPEN;
    (void)sqlite3_busy_timeout(past->database, BUSY_TIMEOUT_MS);
    return sqlite3_exec(past->database, "PRAGMA temp_store = MEMORY; PRAGMA cache_size = -16384; BEGIN IMMEDIATE",
                        NULL, NULL, NULL);
}

/* Another group's record does not apply. */
static void begin_chain(struct past *past, const struct hash *chain) {
    char sql[256];
    char hex[2 * HASH_BYTES + 1];
    sqlite3_stmt *statement;
    bytes_to_hex(chain->bytes, HASH_BYTES, hex);
    past_execute_sql(past, chain_schema);
    (void)snprintf(sql, sizeof sql, "SELECT version FROM chain WHERE id = '%s'", hex);
    past_check_sqlite(past, sqlite3_prepare_v2(past->database, sql, -1, &statement, NULL));
    int version = past_step(past, statement) ? sqlite3_column_int(statement, 0) : 0;
    (void)sqlite3_finalize(statement);
    if (version == VERSION) return;
    if (version != 2) {
        past_execute_sql(past,
                         "DROP TABLE IF EXISTS report; DROP TABLE IF EXISTS heard; DROP TABLE IF EXISTS subject;"
                         "DROP TABLE IF EXISTS thing; DROP TABLE IF EXISTS compared; DROP TABLE IF EXISTS fate;"
                         "DROP TABLE IF EXISTS said; DROP TABLE IF EXISTS unsettled; DROP TABLE IF EXISTS served;"
                         "DROP TABLE IF EXISTS part");
        past_execute_sql(past, schema);
    }
    past_execute_sql(past, past_upgrade);
    (void)snprintf(sql, sizeof sql, "DELETE FROM chain; INSERT INTO chain VALUES ('%s', %d)", hex, VERSION);
    past_execute_sql(past, sql);
}

struct past *past_open(const char *path, const struct hash *chain, bool *ret_is_kept) {
    struct past *past = calloc(1, sizeof *past);
    CHECK(past != NULL);
    int code = open_file(past, path);
    if (past_mend(past->database, code)) {
        (void)fputs("credimus: imports.db, the record of earlier imports, was damaged and is made anew\n", stderr);
        (void)sqlite3_close(past->database);
        code = open_file(past, path);
    }
    if (code == SQLITE_BUSY) {
        past_close(past);
        return NULL;
    }
    *ret_is_kept = code == SQLITE_OK;
    if (code != SQLITE_OK) {
        (void)sqlite3_close(past->database);
        MUST(sqlite3_open(":memory:", &past->database));
        past_execute_sql(past, "PRAGMA temp_store = MEMORY; BEGIN");
    }
    begin_chain(past, chain);
    past_execute_sql(past, past_additions);
    return past;
}

void past_close(struct past *past) {
    if (past == NULL) return;
    for (unsigned i = 0; i < QUERIES + PAST_BOUND_MAX; i++) (void)sqlite3_finalize(past->statements[i]);
    (void)sqlite3_close(past->database); /* which rolls back */
    free(past);
}

void past_keep(struct past *past) {
    for (unsigned i = 0; i < QUERIES + PAST_BOUND_MAX; i++) (void)sqlite3_reset(past->statements[i]);
    past_execute_sql(past, "COMMIT");
}

void past_keep_so_far(struct past *past) {
    past_execute_sql(past, "PRAGMA locking_mode = EXCLUSIVE");
    past_keep(past);
    past_execute_sql(past, "BEGIN IMMEDIATE");
}

/* No topic's terms have the height -2, so its subjects are compared again. Feeds are read from their beginning. */
void past_heed_memory(struct past *past, uint64_t since_us) {
    static const char doubt[] = "UPDATE report SET again = 0; UPDATE compared SET height = -2; DELETE FROM feed";
    _Static_assert(PAST_DOUBTED == 0, "the statement sets it");
    sqlite3_stmt *row = PAST_QUERY(past, "SELECT since = ?1 FROM memory", PAST_NUMBER(since_us));
    bool is_known = past_step(past, row), is_same = is_known && past_number_at(row, 0) != 0;
    (void)sqlite3_reset(row);
    if (is_same) return;
    if (is_known) past_execute_sql(past, doubt);
    PAST_RUN(past, "REPLACE INTO memory (rowid, since) VALUES (1, ?1)", PAST_NUMBER(since_us));
}

/* Reports. */

void past_set_times(struct past_report *report, int64_t told_s, int64_t lifetime_s) {
    report->again_s = lifetime_s > 0 ? told_s + lifetime_s / 2 : PAST_NEVER;
    report->ends_s = lifetime_s > 0 ? told_s + lifetime_s : PAST_NEVER;
}

void past_name_revision(struct slice id, uint32_t revision, char ret_name[OBSERVATION_BYTES_MAX + 1]) {
    char suffix[16] = "";
    if (revision > 0) (void)snprintf(suffix, sizeof suffix, "~%u", (unsigned)revision + 1);
    size_t suffix_bytes = strlen(suffix), bytes = num_min_size(id.bytes, OBSERVATION_BYTES_MAX - suffix_bytes);
    if (bytes > 0) memcpy(ret_name, id.data, bytes);
    memcpy(ret_name + bytes, suffix, suffix_bytes + 1);
}

static void take_report(sqlite3_stmt *statement, struct past_report *ret_report) {
    *ret_report = (struct past_report){.digest = (uint64_t)sqlite3_column_int64(statement, 0),
                                       .voice = (uint64_t)sqlite3_column_int64(statement, 1),
                                       .count = (uint64_t)sqlite3_column_int64(statement, 2),
                                       .revision = (uint32_t)sqlite3_column_int64(statement, 3),
                                       .is_told = sqlite3_column_int(statement, 4) != 0,
                                       .again_s = sqlite3_column_int64(statement, 5),
                                       .ends_s = sqlite3_column_int64(statement, 6),
                                       .before = (uint64_t)sqlite3_column_int64(statement, 7)};
}

bool past_find(struct past *past, const char *question, struct slice id, struct past_report *ret_report) {
    sqlite3_stmt *statement = past_begin_query(past, FIND);
    bind_text(statement, 1, id);
    bind_text(statement, 2, slice_of_text(question));
    if (!past_step(past, statement)) return false;
    take_report(statement, ret_report);
    return true;
}

static void past_count_voice(struct past *past, const char *question, uint64_t voice, int64_t count) {
    sqlite3_stmt *statement = past_begin_query(past, HEAR);
    bind_text(statement, 1, slice_of_text(question));
    bind_number(statement, 2, voice);
    bind_number(statement, 3, (uint64_t)count);
    (void)past_step(past, statement);
}

void past_note(struct past *past, const char *question, struct slice id, const struct past_report *report) {
    struct past_report before;
    if (past_find(past, question, id, &before) && before.is_told)
        past_count_voice(past, question, before.voice, -(int64_t)before.count);
    if (report->is_told) past_count_voice(past, question, report->voice, (int64_t)report->count);
    sqlite3_stmt *statement = past_begin_query(past, NOTE);
    const uint64_t numbers[] = {report->digest,           report->voice,   report->count,
                                report->revision,         report->is_told, (uint64_t)report->again_s,
                                (uint64_t)report->ends_s, report->before};
    bind_text(statement, 1, id);
    bind_text(statement, 2, slice_of_text(question));
    for (int i = 0; i < 8; i++) bind_number(statement, 3 + i, numbers[i]);
    (void)past_step(past, statement);
}

bool past_has_reports(struct past *past) { return past_step(past, past_bind(past, "SELECT 1 FROM report", NULL, 0)); }

bool past_has_question(struct past *past, const char *question) {
    return past_step(
        past, PAST_QUERY(past, "SELECT 1 FROM report WHERE question = ?1", PAST_TEXT(slice_of_text(question))));
}

bool past_has_id(struct past *past, struct slice id) {
    return past_step(past, PAST_QUERY(past, "SELECT 1 FROM report WHERE id = ?1", PAST_TEXT(id)));
}

void past_unsay(struct past *past, const char *question, struct slice id) {
    struct past_report report;
    if (!past_find(past, question, id, &report)) return;
    report.is_told = false;
    report.digest = 0;
    past_note(past, question, id, &report);
}

void past_adopt(struct past *past, const char *question, struct slice id) {
    struct past_report report = {.again_s = PAST_NEVER, .ends_s = PAST_NEVER};
    if (past_find(past, question, id, &report) && report.is_told) return;
    report.is_told = true;
    report.digest = report.count = 0;
    past_note(past, question, id, &report);
}

bool past_next_told(struct past *past, const char *question, char id[OBSERVATION_BYTES_MAX + 1],
                    struct past_report *ret_report) {
    sqlite3_stmt *statement = past_begin_query(past, NEXT_TOLD);
    bind_text(statement, 1, slice_of_text(question));
    bind_text(statement, 2, slice_of_text(id));
    if (!past_step(past, statement)) return false;
    take_report(statement, ret_report);
    past_copy_text(statement, 8, id, OBSERVATION_BYTES_MAX + 1);
    return true;
}

void past_forget_aged(struct past *past, int64_t now_s) {
    char question[QUESTION_BYTES];
    sqlite3_stmt *aged = past_begin_query(past, AGED);
    bind_number(aged, 1, (uint64_t)now_s);
    while (past_step(past, aged)) {
        past_copy_text(aged, 0, question, sizeof question);
        past_count_voice(past, question, (uint64_t)sqlite3_column_int64(aged, 1), -sqlite3_column_int64(aged, 2));
    }
    PAST_RUN(past, "DELETE FROM said WHERE id IN (SELECT id FROM report WHERE told AND ends <= ?1)",
             PAST_NUMBER(now_s));
    sqlite3_stmt *forget = past_begin_query(past, FORGET);
    bind_number(forget, 1, (uint64_t)now_s);
    (void)past_step(past, forget);
    PAST_RUN(past,
             "UPDATE said SET kept = (SELECT max(ends) FROM report WHERE id = said.id AND told)"
             " WHERE kept <= ?1 AND EXISTS (SELECT 1 FROM report WHERE id = said.id AND told)",
             PAST_NUMBER(now_s));
    PAST_RUN(past, "DELETE FROM said WHERE kept <= ?1", PAST_NUMBER(now_s));
}

uint64_t past_heard(struct past *past, const char *question, uint64_t voice) {
    sqlite3_stmt *statement = past_begin_query(past, HEARD);
    bind_text(statement, 1, slice_of_text(question));
    bind_number(statement, 2, voice);
    return past_step(past, statement) ? (uint64_t)sqlite3_column_int64(statement, 0) : 0;
}

/* Subjects. */

static bool find_text(struct past *past, enum query query, struct slice key, char *ret_text, size_t capacity) {
    sqlite3_stmt *statement = past_begin_query(past, query);
    bind_text(statement, 1, key);
    if (!past_step(past, statement)) return false;
    past_copy_text(statement, 0, ret_text, capacity);
    return true;
}

static void set_text(struct past *past, enum query query, struct slice key, struct slice text) {
    sqlite3_stmt *statement = past_begin_query(past, query);
    bind_text(statement, 1, key);
    bind_text(statement, 2, text);
    (void)past_step(past, statement);
}

int64_t past_compared(struct past *past, const char *question) {
    sqlite3_stmt *statement = past_begin_query(past, COMPARED);
    bind_text(statement, 1, slice_of_text(question));
    return past_step(past, statement) ? sqlite3_column_int64(statement, 0) : -1;
}

void past_set_compared(struct past *past, const char *question, struct slice subject, int64_t height) {
    bind_number(past_begin_query(past, SET_COMPARED), 3, (uint64_t)height);
    set_text(past, SET_COMPARED, slice_of_text(question), subject);
}

void past_set_question(struct past *past, struct slice subject, const char *question) {
    set_text(past, SET_QUESTION, subject, slice_of_text(question));
}

bool past_find_elsewhere(struct past *past, struct slice id, struct slice subject, const char *question,
                         char ret_question[QUESTION_BYTES]) {
    sqlite3_stmt *statement = past_begin_query(past, ELSEWHERE);
    bind_text(statement, 1, id);
    bind_text(statement, 2, subject);
    bind_text(statement, 3, slice_of_text(question));
    if (!past_step(past, statement)) return false;
    past_copy_text(statement, 0, ret_question, QUESTION_BYTES);
    return true;
}

bool past_thing(struct past *past, struct slice id, struct past_thing *ret_thing) {
    sqlite3_stmt *row = PAST_QUERY(
        past,
        "SELECT subject, benign, marking, fate, until, version FROM thing LEFT JOIN fate USING (id) WHERE id = ?1",
        PAST_TEXT(id));
    if (!past_step(past, row)) return false;
    past_copy_text(row, 0, ret_thing->subject, sizeof ret_thing->subject);
    ret_thing->traits =
        (struct report_traits){.is_benign = past_number_at(row, 1) != 0,
                               .marking = past_marking(past_number_at(row, 2)),
                               .fate = (enum report_fate)num_min_u64(past_number_at(row, 3), FATE_VANISHED),
                               .until_us = past_number_at(row, 4)};
    ret_thing->version_us = past_number_at(row, 5);
    return true;
}

bool past_explain(void *past, struct slice id, char *ret_subject, struct report_traits *ret_traits) {
    struct past_thing thing;
    if (!past_thing(past, id, &thing)) return false;
    memcpy(ret_subject, thing.subject, sizeof thing.subject);
    *ret_traits = thing.traits;
    return true;
}

void past_set_thing(struct past *past, struct slice id, struct slice subject, struct report_traits traits,
                    uint64_t version_us) {
    PAST_RUN(past, "REPLACE INTO thing VALUES (?1, ?2, ?3, ?4)", PAST_TEXT(id), PAST_TEXT(subject),
             PAST_NUMBER(traits.is_benign), PAST_NUMBER(traits.marking));
    PAST_RUN(past, "REPLACE INTO fate VALUES (?1, ?2, ?3, ?4)", PAST_TEXT(id), PAST_NUMBER(traits.fate),
             PAST_NUMBER(traits.until_us), PAST_NUMBER(version_us));
}

/* Feeds. */

bool past_bookmark(struct past *past, const char *feed, char ret_bookmark[PAST_BOOKMARK_BYTES]) {
    return find_text(past, BOOKMARK, slice_of_text(feed), ret_bookmark, PAST_BOOKMARK_BYTES);
}

void past_set_bookmark(struct past *past, const char *feed, const char *bookmark) {
    set_text(past, SET_BOOKMARK, slice_of_text(feed), slice_of_text(bookmark));
}
