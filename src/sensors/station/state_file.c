#include "station/state_file.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <sqlite3.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/check.h"
#include "base/num.h"
#include "codec/rfc3339.h"
#include "home/keys.h"
#include "learning/stored.h"
#include "wire/questions/period.h"

enum { STATE_FILE_VERSION = 1, STATE_FILE_APPLICATION = 0x43725374 /* "CrSt" */ };
/* The model is saved after so many lessons. So many of those are kept, for corrections. */
enum { STATE_FILE_LESSONS_PER_MODEL = 5000, STATE_FILE_LESSONS_MAX = 50000 };
/* Of reports without an answer. The oldest ones that are sent go first, so that the file stays under a gigabyte or so. */
#define STATE_FILE_WAITING_BYTES_MAX (INT64_C(512) << 20)
/* As a lesson's truth: the model was fitted at this point. */
enum { STATE_FILE_FIT = -2 };

/* A report's id ascends with its period. A lesson's is the order in which it was learned. */
static const char state_file_schema[] =
    "CREATE TABLE station (owner TEXT NOT NULL, until_us INTEGER NOT NULL, position TEXT NOT NULL,"
    " last_report INTEGER NOT NULL, last_sent INTEGER NOT NULL, last_lesson INTEGER NOT NULL, last_in_model INTEGER NOT NULL) STRICT;"
    "CREATE TABLE parts (part INTEGER PRIMARY KEY, bytes BLOB NOT NULL) STRICT;"
    "CREATE TABLE reports (id INTEGER PRIMARY KEY, key TEXT NOT NULL UNIQUE, logliks BLOB NOT NULL, example BLOB) STRICT;"
    "CREATE TABLE lessons (id INTEGER PRIMARY KEY, key TEXT, example BLOB, truth INTEGER NOT NULL) STRICT;"
    "CREATE INDEX lessons_by_key ON lessons (key);";

#define STATE_FILE_STATEMENTS(X)                                                                                           \
    X(READ_STATION,                                                                                                        \
      "SELECT owner, until_us, position, last_report, last_sent, last_lesson, last_in_model FROM station")                 \
    X(WRITE_STATION,                                                                                                       \
      "UPDATE station SET until_us = ?, position = ?, last_report = ?, last_sent = ?, last_lesson = ?, last_in_model = ?") \
    X(READ_PARTS, "SELECT bytes FROM parts ORDER BY part")                                                                 \
    X(WRITE_PART, "REPLACE INTO parts VALUES (?, ?)")                                                                      \
    X(ADD_REPORT, "REPLACE INTO reports VALUES (?, ?, ?, ?)")                                                              \
    X(READ_OUTBOX, "SELECT id, key, logliks FROM reports WHERE id > ? ORDER BY id")                                        \
    X(DROP_EMPTY, "DELETE FROM reports WHERE id > ? AND id <= ? AND example IS NULL")                                      \
    X(DROP_OLD, "DELETE FROM reports WHERE key < ? AND +id <= ?")                                                          \
    X(DROP_AHEAD, "DELETE FROM reports WHERE key >= ?")                                                                    \
    X(DROP_FIRST, "DELETE FROM reports WHERE id <= min(?, ?)")                                                             \
    X(AWAITS, "SELECT 1 FROM reports WHERE key >= ? LIMIT 1")                                                              \
    X(TAKE_REPORT, "DELETE FROM reports WHERE key = ? RETURNING example")                                                  \
    X(FIND_LESSON, "SELECT example FROM lessons WHERE key = ? LIMIT 1")                                                    \
    X(ADD_LESSON, "INSERT INTO lessons VALUES (?, ?, ?, ?)")                                                               \
    X(READ_LESSONS, "SELECT example, truth FROM lessons WHERE id > ? ORDER BY id")                                         \
    X(DROP_LESSONS, "DELETE FROM lessons WHERE id <= ?")

enum state_file_statement {
#define STATE_FILE_NAME(name, sql) STATE_FILE_##name,
    STATE_FILE_STATEMENTS(STATE_FILE_NAME)
#undef STATE_FILE_NAME
        STATE_FILE_STATEMENTS_COUNT
};

struct state_file {
    const char *path;
    uint32_t hypotheses_count;
    struct credimus_station *station;
    sqlite3 *database;
    sqlite3_stmt *statements[STATE_FILE_STATEMENTS_COUNT];
    struct state_file_marks marks;
    int64_t last_report, last_sent, last_lesson, last_in_model;
    int64_t report_bytes; /* about those of the last report */
    bool has_unfitted;    /* a lesson has come since the last report */
    bool has_new_reports; /* since the last commit */
    char error[PATH_MAX + 512];
};

/* Errors. */

__attribute__((format(printf, 3, 4))) static enum status state_file_fail(struct state_file *file, enum status status,
                                                                         const char *format, ...) {
    const int used = snprintf(file->error, PATH_MAX, "%.*s: ", PATH_MAX - 3, file->path);
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(file->error + used, sizeof file->error - (size_t)used, format, arguments);
    va_end(arguments);
    return status;
}

static enum status state_file_fail_damaged(struct state_file *file, const char *why) {
    return state_file_fail(
        file, STATUS_CORRUPT,
        "this station's file is damaged (%s). Put a copy back, or move it away; then the station learns anew", why);
}

static enum status state_file_check(struct state_file *file, int code) {
    const char *why = file->database != NULL ? sqlite3_errmsg(file->database) : sqlite3_errstr(code);
    switch (code & 0xff) {
    case SQLITE_OK:
    case SQLITE_ROW:
    case SQLITE_DONE: return STATUS_OK;
    case SQLITE_BUSY: return state_file_fail(file, STATUS_LOCKED, "another station is using this file");
    case SQLITE_FULL: return state_file_fail(file, STATUS_DISK_FULL, "the disk is full");
    case SQLITE_CORRUPT:
    case SQLITE_NOTADB:
    case SQLITE_CONSTRAINT:
    case SQLITE_ERROR: return state_file_fail_damaged(file, why);
    default: return state_file_fail(file, STATUS_IO, "%s", why);
    }
}

const char *state_file_error(const struct state_file *file) { return file->error; }

struct state_file_marks *state_file_marks(struct state_file *file) {
    return &file->marks;
}

/* Statements. */

static enum status state_file_execute(struct state_file *file, const char *sql) {
    return state_file_check(file, sqlite3_exec(file->database, sql, NULL, NULL, NULL));
}

/* Binds a value for each letter: i for an int64_t, t for a text, b for a struct slice. The last two may be NULL, and are borrowed. */
static sqlite3_stmt *state_file_bind(const struct state_file *file, enum state_file_statement which,
                                     const char *kinds, ...) {
    sqlite3_stmt *statement = file->statements[which];
    va_list values;
    (void)sqlite3_reset(statement);
    va_start(values, kinds);
    for (int i = 0; kinds[i] != '\0'; i++) {
        if (kinds[i] == 'i') MUST(sqlite3_bind_int64(statement, i + 1, va_arg(values, int64_t)));
        if (kinds[i] == 't')
            MUST(sqlite3_bind_text(statement, i + 1, va_arg(values, const char *), -1, SQLITE_STATIC));
        if (kinds[i] != 'b') continue;
        const struct slice blob = va_arg(values, struct slice);
        MUST(sqlite3_bind_blob64(statement, i + 1, blob.bytes > 0 ? blob.data : NULL, blob.bytes, SQLITE_STATIC));
    }
    va_end(values);
    return statement;
}

/* STATUS_NOT_FOUND after the last row. */
static enum status state_file_step(struct state_file *file, sqlite3_stmt *statement) {
    const int code = sqlite3_step(statement);
    return code == SQLITE_DONE ? STATUS_NOT_FOUND : state_file_check(file, code);
}

static enum status state_file_run(struct state_file *file, sqlite3_stmt *statement) {
    const enum status status = state_file_step(file, statement);
    return status == STATUS_NOT_FOUND ? STATUS_OK : status;
}

static struct slice state_file_column(sqlite3_stmt *statement, int column) {
    const void *data = sqlite3_column_blob(statement, column);
    return slice_of(data != NULL ? data : "", (size_t)sqlite3_column_bytes(statement, column));
}

/* A key is a subject with its time first, so that new ones are added at the index's end. */
static void state_file_key_of(const char *subject, char ret_key[CREDIMUS_SUBJECT_SIZE]) {
    const size_t bytes = strlen(subject), time_at = bytes - num_min_size(bytes, PERIOD_TIME_BYTES);
    (void)snprintf(ret_key, CREDIMUS_SUBJECT_SIZE, "%s%.*s", subject + time_at, (int)time_at, subject);
}

static void state_file_key_at(uint64_t start_us, char ret_key[RFC3339_BYTES]) {
    (void)rfc3339_put(start_us, RFC3339_SECONDS, ret_key);
}

/* Opening. */

/* Under another name first, so that a file with this one is never empty or half made. A killed station leaves its log, which
 * SQLite would apply to a new file with the same name. */
static enum status state_file_create(struct state_file *file, const char *owner) {
    char part[PATH_MAX + sizeof ".part"];
    (void)snprintf(part, sizeof part, "%s-wal", file->path);
    (void)unlink(part);
    (void)snprintf(part, sizeof part, "%s.part", file->path);
    const int made = open(part, O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0600);
    if (made < 0) return state_file_fail(file, STATUS_IO, "%s; name another file with --state", strerror(errno));
    (void)close(made);
    char *sql =
        sqlite3_mprintf("PRAGMA journal_mode = OFF; BEGIN; PRAGMA application_id = %d; PRAGMA user_version = %d; %s"
                        "INSERT INTO station VALUES (%Q, 0, '', 0, 0, 0, 0); COMMIT",
                        STATE_FILE_APPLICATION, STATE_FILE_VERSION, state_file_schema, owner);
    CHECK(sql != NULL);
    enum status status = state_file_check(file, sqlite3_open_v2(part, &file->database, SQLITE_OPEN_READWRITE, NULL));
    if (status == STATUS_OK) status = state_file_execute(file, sql);
    sqlite3_free(sql);
    (void)sqlite3_close(file->database);
    file->database = NULL;
    if (status == STATUS_OK && (rename(part, file->path) != 0 || file_sync_name(file->path) != STATUS_OK))
        return state_file_fail(file, STATUS_IO, "%s", strerror(errno));
    return status;
}

static int state_file_keep_first(void *text, int count, char **values, char **names) {
    (void)names;
    if (count > 0 && values[0] != NULL && *(char *)text == '\0') (void)snprintf(text, NAME_MAX, "%s", values[0]);
    return 0;
}

static enum status state_file_ask(struct state_file *file, const char *sql, char ret_answer[NAME_MAX]) {
    ret_answer[0] = '\0';
    return state_file_check(file, sqlite3_exec(file->database, sql, state_file_keep_first, ret_answer, NULL));
}

/* The exclusive lock lasts until the file is closed, and with it the log needs no shared memory. */
static enum status state_file_connect(struct state_file *file) {
    static const char *const texts[STATE_FILE_STATEMENTS_COUNT] = {
#define STATE_FILE_TEXT(name, sql) sql,
        STATE_FILE_STATEMENTS(STATE_FILE_TEXT)
#undef STATE_FILE_TEXT
    };
    char answer[NAME_MAX];
    TRY(state_file_check(
        file, sqlite3_open_v2(file->path, &file->database, SQLITE_OPEN_READWRITE | SQLITE_OPEN_NOMUTEX, NULL)));
    TRY(state_file_ask(file, "PRAGMA locking_mode = EXCLUSIVE", answer));
    TRY(state_file_ask(file, "PRAGMA application_id", answer));
    if (strtol(answer, NULL, 10) != STATE_FILE_APPLICATION)
        return state_file_fail_damaged(file, "it is empty, or no station's");
    TRY(state_file_ask(file, "PRAGMA user_version", answer));
    if (strtol(answer, NULL, 10) != STATE_FILE_VERSION)
        return state_file_fail(file, STATUS_VERSION, "a later release has written this file");
    TRY(state_file_execute(
        file, "PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; PRAGMA journal_size_limit = 16777216;"
              "PRAGMA cache_size = -8192; PRAGMA temp_store = MEMORY; BEGIN IMMEDIATE"));
    TRY(state_file_ask(file, "PRAGMA quick_check(1)", answer));
    if (strcmp(answer, "ok") != 0) return state_file_fail_damaged(file, "SQLite finds it malformed");
    for (size_t i = 0; i < STATE_FILE_STATEMENTS_COUNT; i++)
        TRY(state_file_check(file, sqlite3_prepare_v3(file->database, texts[i], -1, SQLITE_PREPARE_PERSISTENT,
                                                      &file->statements[i], NULL)));
    return STATUS_OK;
}

static enum status state_file_load_marks(struct state_file *file, const char *owner) {
    sqlite3_stmt *row = state_file_bind(file, STATE_FILE_READ_STATION, "");
    const enum status status = state_file_step(file, row);
    if (status != STATUS_OK)
        return status == STATUS_NOT_FOUND ? state_file_fail_damaged(file, "its first table is empty") : status;
    const struct slice found = state_file_column(row, 0), position = state_file_column(row, 2);
    if (!slice_equal(found, slice_of_text(owner)))
        return state_file_fail(
            file, STATUS_CONFLICT,
            "this is the file of a station for %.*s, not for %.200s. Move it away, or name another with --state",
            (int)num_min_size(found.bytes, 200), (const char *)found.data, owner);
    file->marks.until_us = (uint64_t)sqlite3_column_int64(row, 1);
    (void)snprintf(file->marks.position, sizeof file->marks.position, "%.*s", (int)position.bytes,
                   (const char *)position.data);
    int64_t *lasts[] = {&file->last_report, &file->last_sent, &file->last_lesson, &file->last_in_model};
    for (int i = 0; i < 4; i++) *lasts[i] = sqlite3_column_int64(row, 3 + i);
    return state_file_check(file, sqlite3_reset(row));
}

static enum status state_file_load_station(struct state_file *file) {
    const char *fault;
    enum status status;
    sqlite3_stmt *rows = state_file_bind(file, STATE_FILE_READ_PARTS, "");
    int parts = 0;
    for (; (status = state_file_step(file, rows)) == STATUS_OK; parts++) {
        const struct slice part = state_file_column(rows, 0);
        if (credimus_station_load(file->station, part.data, part.bytes, &fault) != 0)
            return state_file_fail_damaged(file, fault);
    }
    if (status != STATUS_NOT_FOUND) return status;
    if (parts < (file->last_report > 0) + (file->last_in_model > 0))
        return state_file_fail_damaged(file, "a part is missing");
    rows = state_file_bind(file, STATE_FILE_READ_LESSONS, "i", file->last_in_model);
    while ((status = state_file_step(file, rows)) == STATUS_OK) {
        const struct slice example = state_file_column(rows, 0);
        const int truth = sqlite3_column_int(rows, 1);
        file->has_unfitted = truth != STATE_FILE_FIT;
        if (truth == STATE_FILE_FIT)
            credimus_station_fit(file->station);
        else if (credimus_station_learn(file->station, example.data, example.bytes, truth, NULL) != 0)
            return state_file_fail_damaged(file, "an example is malformed");
    }
    /* The saved model may be owed a fit. */
    file->has_unfitted |= file->last_lesson == file->last_in_model;
    return status == STATUS_NOT_FOUND ? STATUS_OK : status;
}

enum status state_file_open(const char *path, struct state_file_owner owner, struct credimus_station *station,
                            struct state_file **ret_file) {
    struct state_file *file = *ret_file = malloc(sizeof *file);
    CHECK(file != NULL);
    *file = (struct state_file){path, owner.hypotheses_count, .station = station};
    if (access(path, F_OK) != 0 && errno == ENOENT) TRY(state_file_create(file, owner.text));
    TRY(state_file_connect(file));
    TRY(state_file_load_marks(file, owner.text));
    return state_file_load_station(file);
}

void state_file_close(struct state_file *file) {
    if (file == NULL) return;
    for (size_t i = 0; i < STATE_FILE_STATEMENTS_COUNT; i++) (void)sqlite3_finalize(file->statements[i]);
    (void)sqlite3_close(file->database);
    free(file);
}

/* Committing. */

static enum status state_file_save_part(struct state_file *file, uint32_t part) {
    const size_t bytes = credimus_station_save(file->station, part, NULL, 0);
    uint8_t *saved = malloc(bytes);
    CHECK(saved != NULL);
    (void)credimus_station_save(file->station, part, saved, bytes);
    const enum status status = state_file_run(
        file, state_file_bind(file, STATE_FILE_WRITE_PART, "ib", (int64_t)part, slice_of(saved, bytes)));
    free(saved);
    return status;
}

/* The model may be wider than the saved trends, so those go with it. */
enum status state_file_commit(struct state_file *file, bool has_new_model) {
    has_new_model |= file->last_lesson - file->last_in_model >= STATE_FILE_LESSONS_PER_MODEL;
    if (has_new_model || file->has_new_reports) TRY(state_file_save_part(file, CREDIMUS_STATION_TRENDS));
    if (has_new_model) {
        TRY(state_file_save_part(file, CREDIMUS_STATION_MODEL));
        file->last_in_model = file->last_lesson;
        TRY(state_file_run(
            file, state_file_bind(file, STATE_FILE_DROP_LESSONS, "i", file->last_lesson - STATE_FILE_LESSONS_MAX)));
    }
    if (file->has_new_reports)
        TRY(state_file_run(file,
                           state_file_bind(file, STATE_FILE_DROP_FIRST, "ii", file->last_sent,
                                           file->last_report - STATE_FILE_WAITING_BYTES_MAX / file->report_bytes)));
    file->has_new_reports = false;
    TRY(state_file_run(file, state_file_bind(file, STATE_FILE_WRITE_STATION, "itiiii", (int64_t)file->marks.until_us,
                                             file->marks.position, file->last_report, file->last_sent,
                                             file->last_lesson, file->last_in_model)));
    return state_file_execute(file, "COMMIT; BEGIN IMMEDIATE");
}

/* Reports. */

static enum status state_file_add_lesson(struct state_file *file, const char *key, struct slice example, int truth) {
    file->has_unfitted = truth != STATE_FILE_FIT;
    return state_file_run(file, state_file_bind(file, STATE_FILE_ADD_LESSON, "itbi", ++file->last_lesson, key,
                                                example, (int64_t)truth));
}

enum status state_file_add_report(struct state_file *file, const struct credimus_station_report *report) {
    uint8_t logliks[sizeof report->loglik];
    char key[CREDIMUS_SUBJECT_SIZE];
    struct writer writer = writer_of(logliks, sizeof logliks);
    if (file->has_unfitted) TRY(state_file_add_lesson(file, NULL, slice_of(NULL, 0), STATE_FILE_FIT));
    for (uint32_t h = 0; h < file->hypotheses_count; h++) stored_put_double(&writer, report->loglik[h]);
    state_file_key_of(report->subject, key);
    file->has_new_reports = true;
    file->report_bytes = (int64_t)(2 * strlen(key) + writer.bytes + report->example_size);
    return state_file_run(file,
                          state_file_bind(file, STATE_FILE_ADD_REPORT, "itbb", ++file->last_report, key,
                                          writer_slice(&writer), slice_of(report->example, report->example_size)));
}

bool state_file_is_full(const struct state_file *file) {
    return (file->last_report - file->last_sent) * file->report_bytes > STATE_FILE_WAITING_BYTES_MAX;
}

static bool state_file_take_report(const struct state_file *file, sqlite3_stmt *row, char *ret_subject,
                                   double *ret_logliks) {
    const struct slice key = state_file_column(row, 1);
    struct reader reader = reader_of(state_file_column(row, 2));
    bool is_sound = key.bytes >= PERIOD_TIME_BYTES && key.bytes < CREDIMUS_SUBJECT_SIZE;
    for (uint32_t h = 0; h < file->hypotheses_count && is_sound; h++)
        is_sound = stored_take_double(&reader, &ret_logliks[h]) == STATUS_OK;
    if (is_sound)
        (void)snprintf(ret_subject, CREDIMUS_SUBJECT_SIZE, "%.*s%.*s", (int)(key.bytes - PERIOD_TIME_BYTES),
                       (const char *)key.data + PERIOD_TIME_BYTES, PERIOD_TIME_BYTES, (const char *)key.data);
    return is_sound;
}

enum status state_file_read_outbox(struct state_file *file, struct state_file_outbox *ret_outbox) {
    enum status status = STATUS_OK;
    char *text = ret_outbox->texts;
    CHECK(!file->has_new_reports);
    ret_outbox->count = 0;
    if (file->last_sent == file->last_report) return STATUS_OK;
    sqlite3_stmt *rows = state_file_bind(file, STATE_FILE_READ_OUTBOX, "i", file->last_sent);
    for (size_t at = 0; at < STATE_FILE_OUTBOX_MAX && (status = state_file_step(file, rows)) == STATUS_OK; at++) {
        if (!state_file_take_report(file, rows, text, ret_outbox->logliks + at * file->hypotheses_count))
            return state_file_fail_damaged(file, "a report is malformed");
        ret_outbox->subjects[ret_outbox->count++] = text;
        ret_outbox->last = sqlite3_column_int64(rows, 0);
        text += strlen(text) + 1;
    }
    (void)sqlite3_reset(rows);
    return status == STATUS_NOT_FOUND ? STATUS_OK : status;
}

enum status state_file_mark_sent(struct state_file *file, const struct state_file_outbox *outbox) {
    TRY(state_file_run(file, state_file_bind(file, STATE_FILE_DROP_EMPTY, "ii", file->last_sent, outbox->last)));
    file->last_sent = outbox->last;
    return STATUS_OK;
}

enum status state_file_awaits(struct state_file *file, uint64_t start_us, bool *ret_awaits) {
    char key[RFC3339_BYTES];
    state_file_key_at(start_us, key);
    sqlite3_stmt *row = state_file_bind(file, STATE_FILE_AWAITS, "t", key);
    const enum status status = state_file_step(file, row);
    (void)sqlite3_reset(row);
    *ret_awaits = status == STATUS_OK;
    return status == STATUS_NOT_FOUND ? STATUS_OK : status;
}

enum status state_file_forget_before(struct state_file *file, uint64_t start_us) {
    char key[RFC3339_BYTES];
    state_file_key_at(start_us, key);
    return state_file_run(file, state_file_bind(file, STATE_FILE_DROP_OLD, "ti", key, file->last_sent));
}

enum status state_file_turn_back(struct state_file *file, uint64_t start_us) {
    char key[RFC3339_BYTES];
    state_file_key_at(start_us, key);
    file->marks.until_us = num_min_u64(file->marks.until_us, start_us);
    TRY(state_file_run(file, state_file_bind(file, STATE_FILE_DROP_AHEAD, "t", key)));
    return state_file_commit(file, true);
}

/* Answers. */

/* STATUS_NOT_FOUND if neither a report nor an earlier lesson has it. */
static enum status state_file_find_example(struct state_file *file, const char *key, struct writer *ret_example) {
    enum status status = STATUS_NOT_FOUND;
    for (enum state_file_statement which = STATE_FILE_TAKE_REPORT;
         which <= STATE_FILE_FIND_LESSON && status == STATUS_NOT_FOUND; which++) {
        sqlite3_stmt *row = state_file_bind(file, which, "t", key);
        status = state_file_step(file, row);
        if (status != STATUS_OK) continue;
        const struct slice example = state_file_column(row, 0);
        writer_put(ret_example, example.data, example.bytes);
        status = state_file_check(file, sqlite3_reset(row));
    }
    return status;
}

enum status state_file_take_answer(struct state_file *file, const char *subject, int truth, bool *ret_is_learned) {
    uint8_t room[CREDIMUS_STATION_EXAMPLE_SIZE];
    char key[CREDIMUS_SUBJECT_SIZE];
    struct writer example = writer_of(room, sizeof room);
    state_file_key_of(subject, key);
    *ret_is_learned = false;
    const enum status status = state_file_find_example(file, key, &example);
    if (status != STATUS_OK || (example.bytes == 0 && !example.overflowed))
        return status == STATUS_NOT_FOUND ? STATUS_OK : status;
    if (credimus_station_learn(file->station, room, example.bytes, truth, NULL) != 0)
        return state_file_fail_damaged(file, "an example is malformed");
    *ret_is_learned = truth >= 0;
    return state_file_add_lesson(file, key, writer_slice(&example), truth);
}
