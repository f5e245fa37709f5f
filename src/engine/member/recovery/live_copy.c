/* The pair is consistent if the file has not changed meanwhile, or if its write-ahead log has not begun anew. In the second case
 * every page that was written to the file is also in the log, which is copied last. */
#include "recovery/live_copy.h"

#include <errno.h>
#include <fcntl.h>
#include <sqlite3.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

#include "home/interrupt.h"
#include "home/keys.h"
#include "home/owner.h"
#include "recovery/checked_copy.h"

/* A feed may write imports.db for some seconds on end. The log's header has the salts that change when it begins anew. */
enum { LIVE_COPY_TRIES = 40, LIVE_COPY_PAUSE_US = 250000, LIVE_COPY_HEADER_BYTES = 32 };
/* An empty file of this age is no longer taken for one that is being made. */
enum { LIVE_COPY_MAKING_S = 3 };

struct live_copy_look {
    struct stat file;
    bool has_log;
    uint8_t header[LIVE_COPY_HEADER_BYTES];
};

static int live_copy_open(const char *source, const char *suffix) {
    char path[2 * CONFIG_PATH_BYTES];
    (void)snprintf(path, sizeof path, "%s%s", source, suffix);
    return owner_open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
}

static void live_copy_look(const char *source, struct live_copy_look *ret_look) {
    int log = live_copy_open(source, "-wal");
    *ret_look = (struct live_copy_look){0};
    ret_look->has_log = log >= 0 && pread(log, ret_look->header, LIVE_COPY_HEADER_BYTES, 0) == LIVE_COPY_HEADER_BYTES;
    if (log >= 0) (void)close(log);
    (void)OWNER_CALL(source, stat(source, &ret_look->file));
}

static enum status live_copy_bytes(int from, FILE *to) {
    uint8_t step[1 << 16];
    struct stat about;
    ssize_t got;
    if (fstat(from, &about) != 0 || !S_ISREG(about.st_mode)) return STATUS_NOT_ALLOWED;
    while ((got = read(from, step, sizeof step)) > 0)
        if (fwrite(step, 1, (size_t)got, to) != (size_t)got) return STATUS_IO;
    return got < 0 ? STATUS_NOT_ALLOWED : fflush(to) == 0 ? STATUS_OK : STATUS_IO;
}

static enum status live_copy_part(const char *source, const char *target, const char *suffix) {
    char path[2 * CONFIG_PATH_BYTES];
    int from = live_copy_open(source, suffix);
    if (from < 0) return errno == ENOENT && suffix[0] != '\0' ? STATUS_OK : STATUS_NOT_ALLOWED;
    (void)snprintf(path, sizeof path, "%s%s", target, suffix);
    FILE *to = fopen(path, "wxe");
    enum status status = to != NULL ? live_copy_bytes(from, to) : STATUS_IO;
    int error = errno;
    if (to != NULL) (void)fclose(to);
    (void)close(from);
    errno = error;
    return status;
}

/* Opening recovers the copy, and the checkpoint folds its log in. */
static enum status live_copy_fold(const char *target) {
    sqlite3 *database = NULL;
    sqlite3_stmt *check = NULL;
    int code = sqlite3_open_v2(target, &database, SQLITE_OPEN_READWRITE | SQLITE_OPEN_NOMUTEX, NULL);
    if (code == SQLITE_OK)
        code =
            sqlite3_exec(database,
                         "PRAGMA locking_mode = EXCLUSIVE; PRAGMA trusted_schema = OFF; PRAGMA cell_size_check = ON;"
                         "PRAGMA synchronous = OFF; PRAGMA wal_checkpoint(TRUNCATE)",
                         NULL, NULL, NULL);
    if (code == SQLITE_OK) code = sqlite3_prepare_v2(database, "PRAGMA quick_check(1)", -1, &check, NULL);
    if (code == SQLITE_OK) code = sqlite3_step(check);
    bool is_sound = code == SQLITE_ROW && sqlite3_stricmp((const char *)sqlite3_column_text(check, 0), "ok") == 0;
    (void)sqlite3_finalize(check);
    (void)sqlite3_close(database);
    errno = code == SQLITE_FULL ? ENOSPC : EIO;
    return is_sound ? STATUS_OK : code == SQLITE_FULL || code == SQLITE_IOERR ? STATUS_IO : STATUS_CORRUPT;
}

static enum status live_copy_once(const char *source, const char *target) {
    struct live_copy_look before, after;
    checked_copy_remove(target);
    live_copy_look(source, &before);
    /* A file's date moves in ticks of up to 10 ms, so a write in the tick of that look would not show. */
    if (!before.has_log) (void)usleep(LIVE_COPY_PAUSE_US / 10);
    TRY(live_copy_part(source, target, ""));
    TRY(live_copy_part(source, target, "-wal"));
    TRY(live_copy_part(source, target, "-journal"));
    live_copy_look(source, &after);
    bool is_same_log =
        before.has_log == after.has_log && memcmp(before.header, after.header, sizeof after.header) == 0;
    bool is_consistent = is_same_log && (after.has_log || file_is_unchanged(&before.file, &after.file));
    return is_consistent ? live_copy_fold(target) : STATUS_BUSY;
}

/* SQLite makes a file before it writes the first page, and a restore would call an empty copy damaged. */
static bool live_copy_is_being_made(const char *source, const char *target) {
    struct stat copy, file;
    return stat(target, &copy) == 0 && copy.st_size == 0 && OWNER_CALL(source, stat(source, &file)) == 0 &&
           (file.st_size > 0 || time(NULL) - file.st_mtime < LIVE_COPY_MAKING_S);
}

enum status live_copy(const char *source, const char *target) {
    enum status status = live_copy_once(source, target);
    for (unsigned i = 1; i < LIVE_COPY_TRIES && !interrupt_seen(); i++) {
        if (status != STATUS_BUSY && (status != STATUS_OK || !live_copy_is_being_made(source, target))) break;
        (void)usleep(LIVE_COPY_PAUSE_US);
        status = live_copy_once(source, target);
    }
    return status;
}
