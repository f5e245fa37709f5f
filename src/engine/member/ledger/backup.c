/* Copies a ledger (ledger/backup.h). Under the lock: copy the redo log, the file, and then the WAL, merge them, and add the
 * bodies from segments. A filing meanwhile voids the copied records, and is in the WAL. Then check the copy and give it its name.
 *
 * SQLite restarts the WAL in place after a complete fold. While the lock is held that can happen only once, for an
 * earlier fold; the header's salts then change, and the WAL is copied again. */
#include "ledger/backup.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/num.h"
#include "home/keys.h"
#include "home/owner.h"
#include "ledger/commit.h"
#include "ledger/fold.h"
#include "ledger/folder.h"

enum {
    STEP_BYTES = 1024 * 1024,
    NAME_BYTES = 4096,
    LOG_HEADER_BYTES = 32, /* the WAL header; its salts change when the WAL restarts */
    LOG_TRIES = 3,
    FILE_HEADER_BYTES = 100, /* the database header; holds the page size, big-endian */
    PAGE_BYTES_AT = 16,
    LOCK_TRIES = 100, /* 10 s in all; a fold is brief */
    LOCK_PAUSE_MS = 100,
    SCHEMA_TEXT_BYTES = 65536,
};

static const char EXISTS[] = "there is a file already, and it stays as it is";

struct backup_job {
    const struct ledger_copy *copy;
    const struct detail *detail;
    int source;
    int target;
    uint8_t *step; /* STEP_BYTES */
    uint64_t done_bytes;
    uint64_t total_bytes;
    struct loss_signs signs;
    char name[NAME_BYTES];      /* the copy's temporary name */
    char source_path[PATH_MAX]; /* without links: the ledger's other files lie beside it */
};

static enum status backup_explain_errno(const struct backup_job *copying, const char *what, int error) {
    bool full = error == ENOSPC || error == EDQUOT;
    enum status status = full ? STATUS_DISK_FULL : error == ENOENT ? STATUS_NOT_FOUND : STATUS_IO;
    return detail_explain(copying->detail, status, what, strerror(error));
}

static enum status backup_write_all(int file, const uint8_t *data, size_t bytes) {
    while (bytes > 0) {
        ssize_t written = write(file, data, bytes);
        if (written < 0 && errno == EINTR) continue;
        if (written <= 0) return STATUS_IO;
        data += written;
        bytes -= (size_t)written;
    }
    return STATUS_OK;
}

static enum status backup_report_progress(struct backup_job *copying, uint64_t bytes) {
    const struct ledger_copy *copy = copying->copy;
    copying->done_bytes += bytes;
    if (copying->done_bytes > copying->total_bytes) copying->total_bytes = copying->done_bytes;
    if (copy->copied == NULL || copy->copied(copy->context, copying->done_bytes, copying->total_bytes))
        return STATUS_OK;
    return detail_say(copying->detail, STATUS_UNAVAILABLE, "stopped before it was whole; nothing is left of it");
}

/* Appends all of `from` to `to`, including whatever is added meanwhile. */
static enum status copy_bytes(struct backup_job *copying, int from, int to) {
    for (uint64_t at = 0;;) {
        ssize_t got = pread(from, copying->step, STEP_BYTES, (off_t)at);
        if (got < 0 && errno == EINTR) continue;
        if (got < 0) return backup_explain_errno(copying, "reading the ledger", errno);
        if (got == 0) return STATUS_OK;
        if (backup_write_all(to, copying->step, (size_t)got) != STATUS_OK)
            return backup_explain_errno(copying, "writing the copy", errno);
        at += (uint64_t)got;
        TRY(backup_report_progress(copying, (uint64_t)got));
    }
}

/* Waits for a fold that is under way. */
static enum status backup_lock_source(const struct backup_job *copying) {
    const struct timespec pause = {.tv_nsec = LOCK_PAUSE_MS * 1000000L};
    for (int i = 0; i < LOCK_TRIES; i++) {
        if (fold_lock(copying->source, F_RDLCK)) return STATUS_OK;
        if (errno != EAGAIN && errno != EACCES && errno != EINTR)
            return backup_explain_errno(copying, "locking the ledger", errno);
        (void)nanosleep(&pause, NULL);
    }
    return detail_say(copying->detail, STATUS_LOCKED,
                      "somebody writes to the file itself, an erasure perhaps; try again later");
}

static enum status backup_create_file(const struct backup_job *copying, const char *name, int *ret_file) {
    int file = open(name, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC | O_NOFOLLOW, 0600);
    if (file < 0) return backup_explain_errno(copying, "creating the copy", errno);
    *ret_file = file;
    return STATUS_OK;
}

static enum status log_header(int log, uint8_t ret_header[LOG_HEADER_BYTES], size_t *ret_bytes) {
    ssize_t got = pread(log, ret_header, LOG_HEADER_BYTES, 0);
    if (got < 0) return STATUS_IO;
    *ret_bytes = (size_t)got;
    return STATUS_OK;
}

/* One attempt. `ret_same`: the WAL did not restart during it. */
static enum status copy_log_once(struct backup_job *copying, int from, int to, bool *ret_same) {
    uint8_t before[LOG_HEADER_BYTES], after[LOG_HEADER_BYTES];
    size_t before_bytes = 0, after_bytes = 0;
    if (ftruncate(to, 0) != 0 || lseek(to, 0, SEEK_SET) != 0)
        return backup_explain_errno(copying, "writing the copy", errno);
    if (log_header(from, before, &before_bytes) != STATUS_OK)
        return backup_explain_errno(copying, "reading the log", errno);
    TRY(copy_bytes(copying, from, to));
    if (log_header(from, after, &after_bytes) != STATUS_OK)
        return backup_explain_errno(copying, "reading the log", errno);
    *ret_same = before_bytes == after_bytes && memcmp(before, after, before_bytes) == 0;
    return STATUS_OK;
}

static enum status copy_open_log(struct backup_job *copying, int from, int to) {
    for (int i = 0; i < LOG_TRIES; i++) {
        bool same = false;
        TRY(copy_log_once(copying, from, to, &same));
        if (same) return STATUS_OK;
    }
    return detail_say(copying->detail, STATUS_STALE, "its log is begun anew all the time; try again");
}

/* A cleanly stopped member has none of these files. */
static enum status backup_copy_side_file(struct backup_job *copying, const char *suffix,
                                         enum status (*copy)(struct backup_job *copying, int from, int to)) {
    char name[NAME_BYTES + 16];
    int to = -1;
    (void)snprintf(name, sizeof name, "%s%s", copying->source_path, suffix);
    int from = OWNER_CALL(copying->copy->source, open(name, O_RDONLY | O_CLOEXEC | O_NOFOLLOW));
    if (from < 0) return errno == ENOENT ? STATUS_OK : backup_explain_errno(copying, "opening the log", errno);
    (void)snprintf(name, sizeof name, "%s%s", copying->name, suffix);
    enum status status = backup_create_file(copying, name, &to);
    if (status == STATUS_OK) status = copy(copying, from, to);
    if (to >= 0) (void)close(to);
    (void)close(from);
    return status;
}

static uint64_t size_of(int file) {
    struct stat found;
    return fstat(file, &found) == 0 && found.st_size > 0 ? (uint64_t)found.st_size : 0;
}

/* The member writes a record only after the one before it. So from the last block to the first, a log that grows meanwhile shows no gap. */
static enum status backup_copy_redo(struct backup_job *copying, int from, int to) {
    _Static_assert((int)REDO_BYTES_MAX <= (int)STEP_BYTES, "a step holds the redo log");
    const size_t blocks = (num_min_u64(size_of(from), REDO_BYTES_MAX) + REDO_BLOCK_BYTES - 1) / REDO_BLOCK_BYTES;
    memset(copying->step, 0, blocks * REDO_BLOCK_BYTES);
    for (size_t block = blocks; block-- > 0;)
        if (pread(from, copying->step + block * REDO_BLOCK_BYTES, REDO_BLOCK_BYTES,
                  (off_t)(block * REDO_BLOCK_BYTES)) < 0)
            return backup_explain_errno(copying, "reading the redo log", errno);
    if (backup_write_all(to, copying->step, blocks * REDO_BLOCK_BYTES) != STATUS_OK)
        return backup_explain_errno(copying, "writing the copy", errno);
    return backup_report_progress(copying, blocks * REDO_BLOCK_BYTES);
}

/* A run's first commit makes the log, and is a filing. If that came during the copy, the log is not lost, and holds only later commits. */
static enum status backup_note_new_redo(struct backup_job *copying) {
    char source[PATH_MAX + sizeof REDO_SUFFIX], name[NAME_BYTES + sizeof REDO_SUFFIX];
    int file = -1;
    (void)snprintf(source, sizeof source, "%s" REDO_SUFFIX, copying->source_path);
    (void)snprintf(name, sizeof name, "%s" REDO_SUFFIX, copying->name);
    if (access(name, F_OK) == 0 || OWNER_CALL(copying->copy->source, access(source, F_OK)) != 0) return STATUS_OK;
    TRY(backup_create_file(copying, name, &file));
    (void)close(file);
    return STATUS_OK;
}

/* SQLite would pad a partial last page with zeros. That might be right, but a truncated file is refused anyway. */
static enum status check_size(const struct backup_job *copying, uint64_t bytes) {
    uint8_t header[FILE_HEADER_BYTES];
    uint32_t page_bytes = 0;
    if (pread(copying->source, header, sizeof header, 0) == (ssize_t)sizeof header)
        page_bytes = (uint32_t)header[PAGE_BYTES_AT] << 8 | header[PAGE_BYTES_AT + 1];
    if (page_bytes == 1) page_bytes = 65536; /* too large for two bytes */
    bool whole = page_bytes >= 512 && bytes % page_bytes == 0;
    return detail_say(copying->detail, whole ? STATUS_OK : STATUS_CORRUPT,
                      "it is no database, or one that was cut short: it does not end with a page");
}

static enum status copy_both(struct backup_job *copying) {
    struct stat before, after;
    if (fstat(copying->source, &before) != 0) return backup_explain_errno(copying, "reading the ledger", errno);
    copying->total_bytes = size_of(copying->source);
    /* An interrupted rewrite has left a journal, and the file in any size. */
    TRY(backup_copy_side_file(copying, "-journal", copy_bytes));
    if (copying->done_bytes == 0) TRY(check_size(copying, copying->total_bytes));
    TRY(backup_copy_side_file(copying, REDO_SUFFIX, backup_copy_redo));
    TRY(copy_bytes(copying, copying->source, copying->target));
    TRY(backup_copy_side_file(copying, "-wal", copy_open_log));
    TRY(backup_note_new_redo(copying));
    if (fstat(copying->source, &after) != 0) return backup_explain_errno(copying, "reading the ledger", errno);
    bool still = before.st_mtim.tv_sec == after.st_mtim.tv_sec && before.st_mtim.tv_nsec == after.st_mtim.tv_nsec;
    return detail_say(copying->detail, still ? STATUS_OK : STATUS_STALE,
                      "the file itself was written to while it was copied; try again, to a faster disk");
}

/* Folds the WAL into the copy, leaving a single file. It is synced once, when it is finished. */
static enum status fold_copy(const struct backup_job *copying, struct ledger_copied *copied, bool *ret_is_lagging) {
    static const char TEXT[] =
        "PRAGMA locking_mode = EXCLUSIVE; PRAGMA trusted_schema = OFF; PRAGMA cell_size_check = ON;"
        "PRAGMA synchronous = OFF; PRAGMA journal_mode = DELETE;";
    sqlite3 *database = NULL;
    int code = sqlite3_open_v2(copying->name, &database, SQLITE_OPEN_READWRITE | SQLITE_OPEN_NOMUTEX, NULL);
    enum status status = database_status(database, code);
    uint64_t application = 0;
    uint32_t version;
    if (status == STATUS_OK) status = database_execute(database, TEXT);
    if (status == STATUS_OK) status = database_number(database, "PRAGMA application_id", &application);
    if (status == STATUS_OK && application != SCHEMA_APPLICATION_ID) status = STATUS_BAD_FORMAT;
    if (status == STATUS_OK) status = database_version(database, &version);
    if (status == STATUS_OK) status = database_is_lagging(database, ret_is_lagging);
    if (status == STATUS_OK)
        status = database_number(database, "SELECT coalesce(max(height), 0) FROM height", &copied->height);
    status = detail_explain(copying->detail, status, "reading the copy",
                            status == STATUS_BAD_FORMAT ? "another kind of file"
                            : status == STATUS_VERSION  ? ""
                                                        : sqlite3_errmsg(database));
    (void)sqlite3_close(database);
    return status;
}

/* Concatenates the schema's statements. */
static enum status schema_text(sqlite3 *database, char ret_text[SCHEMA_TEXT_BYTES]) {
    static const char TEXT[] = "SELECT type || ' ' || name || ' ' || coalesce(sql, '') FROM sqlite_schema "
                               "ORDER BY type, name";
    sqlite3_stmt *statement = NULL;
    size_t used = 0;
    enum status status = database_status(database, sqlite3_prepare_v2(database, TEXT, -1, &statement, NULL));
    while (status == STATUS_OK && (status = database_row(statement)) == STATUS_OK) {
        const char *text = (const char *)sqlite3_column_text(statement, 0);
        int length = snprintf(ret_text + used, SCHEMA_TEXT_BYTES - used, "%s\n", text != NULL ? text : "");
        if (length < 0 || (size_t)length >= SCHEMA_TEXT_BYTES - used) status = STATUS_TOO_LARGE;
        used += status == STATUS_OK ? (size_t)length : 0;
    }
    (void)sqlite3_finalize(statement);
    return status == STATUS_NOT_FOUND ? STATUS_OK : status;
}

/* The schema must match ledger/schema.c exactly: a trigger planted in a backup would run inside the member. */
static enum status same_schema(sqlite3 *database, bool *ret_same) {
    char *texts = calloc(2, SCHEMA_TEXT_BYTES);
    sqlite3 *fresh = NULL;
    if (texts == NULL) return STATUS_IO;
    uint32_t version = 0;
    enum status status = database_status(fresh, sqlite3_open(":memory:", &fresh));
    for (size_t i = 0; status == STATUS_OK && i < SCHEMA_TABLES_COUNT; i++)
        status = database_execute(fresh, SCHEMA_TABLES[i]);
    if (status == STATUS_OK) status = database_version(database, &version);
    if (status == STATUS_OK) status = database_migrate(fresh, SCHEMA_VERSION, version);
    if (status == STATUS_OK) status = schema_text(fresh, texts);
    if (status == STATUS_OK) status = schema_text(database, texts + SCHEMA_TEXT_BYTES);
    if (status == STATUS_OK) *ret_same = strcmp(texts, texts + SCHEMA_TEXT_BYTES) == 0;
    (void)sqlite3_close(fresh);
    free(texts);
    return status == STATUS_TOO_LARGE ? STATUS_BAD_FORMAT : status;
}

static enum status check_owner(const struct backup_job *copying, uint32_t *ret_member) {
    sqlite3 *database = NULL;
    uint64_t member = 0;
    bool same = false;
    enum status status =
        database_status(database, sqlite3_open_v2(copying->name, &database, SQLITE_OPEN_READONLY, NULL));
    if (status == STATUS_OK) status = same_schema(database, &same);
    if (status == STATUS_OK && !same) status = STATUS_BAD_FORMAT;
    if (status == STATUS_OK)
        status = database_number(database, "SELECT value FROM meta WHERE key = 'member'", &member);
    if (status == STATUS_OK && member >= MEMBERS_MAX) status = STATUS_CORRUPT;
    if (status == STATUS_OK) *ret_member = (uint32_t)member;
    bool theirs = status == STATUS_OK && copying->copy->member < MEMBERS_MAX && member != copying->copy->member;
    status = detail_explain(copying->detail, status, "reading the copy",
                            status == STATUS_BAD_FORMAT ? "its tables are not those of a ledger"
                                                        : sqlite3_errmsg(database));
    (void)sqlite3_close(database);
    if (!theirs) return status;
    return detail_say(copying->detail, STATUS_WRONG_CHAIN, "it is the ledger of another member");
}

#define BACKUP_IN_SEGMENTS "FROM body d JOIN batch b ON b.id = d.batch WHERE typeof(d.items) = 'integer'"

/* One body at a time, so that progress shows and the copy can be interrupted. */
static enum status backup_absorb_bodies(struct backup_job *copying, sqlite3 *database) {
    static const char NEXT[] =
        "UPDATE body SET items = segment_body(items, (SELECT bytes FROM batch WHERE id = batch)) "
        "WHERE batch = (SELECT d.batch " BACKUP_IN_SEGMENTS " AND d.batch > ?1 ORDER BY d.batch) "
        "RETURNING batch, length(items)";
    sqlite3_stmt *next = NULL;
    uint64_t bytes = 0, batch = 0;
    TRY(database_number(database, "SELECT total(b.bytes) " BACKUP_IN_SEGMENTS, &bytes));
    copying->total_bytes += bytes;
    enum status status = database_status(database, sqlite3_prepare_v2(database, NEXT, -1, &next, NULL));
    while (status == STATUS_OK) {
        database_bind_number(next, 1, batch);
        status = database_row(next);
        batch = column_number(next, 0);
        if (status == STATUS_OK) status = backup_report_progress(copying, column_number(next, 1));
        (void)sqlite3_reset(next);
    }
    (void)sqlite3_finalize(next);
    return status == STATUS_NOT_FOUND ? STATUS_OK : status;
}

#define BACKUP_SHARED "FROM content WHERE typeof(bytes) = 'integer'"

/* One batch at a time, for the same reason. */
static enum status backup_unshare_contents(struct backup_job *copying, sqlite3 *database) {
    static const char NEXT[] = "SELECT batch " BACKUP_SHARED " AND batch > ?1 ORDER BY batch LIMIT 1";
    sqlite3_stmt *next = NULL, *unshare = NULL;
    enum status status = database_status(database, sqlite3_prepare_v2(database, NEXT, -1, &next, NULL));
    if (status == STATUS_OK)
        status = database_status(database, sqlite3_prepare_v2(database, CONTENT_UNSHARE, -1, &unshare, NULL));
    for (uint64_t batch = 0; status == STATUS_OK;) {
        database_bind_number(next, 1, batch);
        status = database_row(next);
        batch = column_number(next, 0);
        (void)sqlite3_reset(next);
        database_bind_number(unshare, 1, batch);
        if (status == STATUS_OK) status = database_run(unshare);
        if (status == STATUS_OK) status = backup_report_progress(copying, 0);
    }
    (void)sqlite3_finalize(next);
    (void)sqlite3_finalize(unshare);
    return status == STATUS_NOT_FOUND ? STATUS_OK : status;
}

static enum status backup_absorb_into(struct backup_job *copying, sqlite3 *database) {
    uint64_t version = 0;
    TRY(database_number(database, "PRAGMA user_version", &version));
    if (version < SCHEMA_VERSION_SEGMENTS) return STATUS_OK;
    TRY(segment_attach(database, copying->source_path));
    TRY(database_execute(database,
                         "PRAGMA cell_size_check = ON; PRAGMA synchronous = OFF; PRAGMA journal_mode = OFF; BEGIN"));
    TRY(backup_absorb_bodies(copying, database));
    if (version >= SCHEMA_VERSION_SHARING) TRY(backup_unshare_contents(copying, database));
    return database_execute(database, "COMMIT");
}

/* A copy must be self-contained, so bodies move from segments into their rows, and each content gets its own bytes. Its schema was checked: no trigger
 * runs. */
static enum status backup_absorb_segments(struct backup_job *copying) {
    sqlite3 *database = NULL;
    int code = sqlite3_open_v2(copying->name, &database, SQLITE_OPEN_READWRITE | SQLITE_OPEN_NOMUTEX, NULL);
    enum status status = database_status(database, code);
    if (status == STATUS_OK) status = backup_absorb_into(copying, database);
    status = detail_explain(copying->detail, status, "copying the large batches", sqlite3_errmsg(database));
    (void)sqlite3_close(database);
    return status;
}

/* Only the first finding is reported. */
static void take_finding(void *context, const char *table, int64_t row, const char *what) {
    char text[512];
    (void)snprintf(text, sizeof text, "table %s, row %lld: %s", table, (long long)row, what);
    (void)detail_explain(((struct backup_job *)context)->detail, STATUS_CORRUPT, "checking the copy", text);
}

static enum status check_copy(struct backup_job *copying, struct ledger_copied *copied) {
    char text[sizeof LOSS_SAID + LOSS_TEXT_BYTES];
    enum status status = ledger_check_with_signs(copying->name, copying->copy->chain, &copying->signs, take_finding,
                                                 copying, &copied->checked);
    if (status == STATUS_WRONG_CHAIN)
        return detail_say(copying->detail, status, "it is of another chain: its chain id is not that of the genesis");
    TRY(detail_explain(copying->detail, status, "checking the copy", ""));
    if (copied->checked.loss[0] == '\0' || copying->copy->allows_loss) return STATUS_OK;
    (void)snprintf(text, sizeof text, LOSS_SAID "%s", copied->checked.loss);
    return detail_say(copying->detail, STATUS_TRUNCATED, text);
}

static enum status give_name(const struct backup_job *copying) {
    const struct ledger_copy *copy = copying->copy;
    if (copy->ready != NULL)
        TRY(detail_explain(copying->detail, copy->ready(copy->context), "finishing the copy", ""));
    if (!file_rename_new(copying->name, copy->path)) {
        if (errno == EEXIST) return detail_say(copying->detail, STATUS_CONFLICT, EXISTS);
        return backup_explain_errno(copying, "naming the copy", errno);
    }
    int error = copy->is_temporary ? 0 : folder_sync(copy->path);
    if (error == 0) return STATUS_OK;
    (void)unlink(copy->path);
    return backup_explain_errno(copying, "naming the copy", error);
}

static enum status backup_copy_and_merge(struct backup_job *copying, struct ledger_copied *copied) {
    bool is_lagging = false;
    TRY(copy_both(copying));
    TRY(fold_copy(copying, copied, &is_lagging));
    TRY(check_owner(copying, &copied->member));
    if (is_lagging) {
        TRY(ledger_file_copy(copying->name, copying->detail));
        TRY(fold_copy(copying, copied, &is_lagging));
    }
    return backup_absorb_segments(copying);
}

static enum status backup_make_copy(struct backup_job *copying, struct ledger_copied *copied) {
    loss_look_beside(&copying->signs, copying->copy->source);
    TRY(backup_lock_source(copying));
    const enum status status = backup_copy_and_merge(copying, copied);
    (void)fold_lock(copying->source, F_UNLCK);
    TRY(status);
    TRY(check_copy(copying, copied));
    TRY(backup_report_progress(copying, 0));
    if (!copying->copy->is_temporary && fsync(copying->target) != 0)
        return backup_explain_errno(copying, "writing the copy", errno);
    copied->bytes = size_of(copying->target);
    return give_name(copying);
}

static void remove_leftovers(const struct backup_job *copying) {
    static const char *const SUFFIXES[] = {"", "-wal", "-shm", "-journal", REDO_SUFFIX};
    char name[NAME_BYTES + 16];
    for (size_t i = 0; i < sizeof SUFFIXES / sizeof SUFFIXES[0]; i++) {
        (void)snprintf(name, sizeof name, "%s%s", copying->name, SUFFIXES[i]);
        (void)unlink(name);
    }
}

static enum status name_files(struct backup_job *copying) {
    const struct ledger_copy *copy = copying->copy;
    struct stat found;
    int length = snprintf(copying->name, sizeof copying->name, "%s.%ld.part", copy->path, (long)getpid());
    if (length < 0 || length >= NAME_BYTES || strlen(copy->source) >= NAME_BYTES)
        return backup_explain_errno(copying, "copying the ledger", ENAMETOOLONG);
    if (lstat(copy->path, &found) == 0) return detail_say(copying->detail, STATUS_CONFLICT, EXISTS);
    return STATUS_OK;
}

static enum status backup_copy_ledger(struct backup_job *copying, struct ledger_copied *copied) {
    TRY(name_files(copying));
    copying->source = owner_open(copying->copy->source, O_RDONLY | O_CLOEXEC);
    if (copying->source < 0) return backup_explain_errno(copying, "opening the ledger", errno);
    if (OWNER_CALL(copying->copy->source, realpath(copying->copy->source, copying->source_path) == NULL))
        return backup_explain_errno(copying, "opening the ledger", errno);
    TRY(backup_create_file(copying, copying->name, &copying->target));
    enum status status = backup_make_copy(copying, copied);
    (void)close(copying->target);
    remove_leftovers(copying);
    return status;
}

enum status ledger_copy(const struct ledger_copy *copy, struct ledger_copied *ret_copied, char *ret_detail,
                        size_t detail_bytes) {
    struct detail detail = {ret_detail, detail_bytes};
    if (detail_bytes > 0) ret_detail[0] = '\0';
    struct ledger_copied copied = {0};
    struct backup_job *copying = calloc(1, sizeof *copying);
    uint8_t *step = malloc(STEP_BYTES);
    enum status status = STATUS_IO;
    if (copying != NULL && step != NULL) {
        *copying = (struct backup_job){.copy = copy, .detail = &detail, .source = -1, .target = -1, .step = step};
        owner_enter(copy->path);
        status = backup_copy_ledger(copying, &copied);
        owner_leave();
        if (copying->source >= 0) (void)close(copying->source);
    }
    free(step);
    free(copying);
    if (status == STATUS_OK) *ret_copied = copied;
    return status;
}

bool ledger_is_one_file(const char *path) {
    static const char *const SUFFIXES[] = {"-wal", REDO_SUFFIX};
    char name[NAME_BYTES + 16];
    struct stat found;
    for (size_t i = 0; i < sizeof SUFFIXES / sizeof SUFFIXES[0]; i++) {
        (void)snprintf(name, sizeof name, "%s%s", path, SUFFIXES[i]);
        if (lstat(name, &found) == 0) return false;
    }
    return true;
}
