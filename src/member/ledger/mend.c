#include "ledger/mend.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "ledger/database.h"
#include "ledger/fold.h"
#include "ledger/wal.h"

enum { MEND_NAME_BYTES = 4096 };

void ledger_raise_doubt(struct ledger *ledger, const char *text) {
    if (ledger->doubt[0] == '\0') (void)snprintf(ledger->doubt, sizeof ledger->doubt, "%s", text);
}

/* Reads up to `bytes`, stopping at end of file; -1 on error. */
static ssize_t mend_read_at(int file, void *data, size_t bytes, uint64_t at) {
    size_t got = 0;
    while (got < bytes) {
        ssize_t more = pread(file, (uint8_t *)data + got, bytes - got, (off_t)(at + got));
        if (more < 0 && errno == EINTR) continue;
        if (more < 0) return -1;
        if (more == 0) break;
        got += (size_t)more;
    }
    return (ssize_t)got;
}

/* A full disk may reject even an overwrite (btrfs, ZFS). The sync alone must then suffice. */
static enum status write_again(int file, const uint8_t *data, size_t bytes, uint64_t at) {
    while (bytes > 0) {
        ssize_t written = pwrite(file, data, bytes, (off_t)at);
        if (written < 0 && errno == EINTR) continue;
        if (written < 0 && (errno == ENOSPC || errno == EDQUOT)) return STATUS_OK;
        if (written <= 0) return STATUS_IO;
        data += written;
        bytes -= (size_t)written;
        at += (uint64_t)written;
    }
    return STATUS_OK;
}

/* Scans the WAL and rewrites the part that SQLite accepts. The bytes and offsets are unchanged, so a power loss
 * meanwhile does no harm. */
static enum status go_through(int file, struct wal *wal, uint8_t *frame) {
    uint8_t header[WAL_HEADER_BYTES];
    uint64_t at = sizeof header;
    ssize_t got = mend_read_at(file, header, sizeof header, 0);
    *wal = (struct wal){0};
    if (got < 0) return STATUS_IO;
    if (got < (ssize_t)sizeof header) return STATUS_OK; /* power was lost before it had any data */
    if (wal_begin(wal, header) != STATUS_OK) {
        wal->is_damaged = mend_read_at(file, frame, 1, at) != 0;
        return STATUS_OK;
    }
    TRY(write_again(file, header, sizeof header, 0));
    while ((got = mend_read_at(file, frame, wal->frame_bytes, at)) == (ssize_t)wal->frame_bytes) {
        wal_frame(wal, frame);
        if (!wal->has_stopped) TRY(write_again(file, frame, wal->frame_bytes, at));
        at += wal->frame_bytes;
    }
    return got < 0 ? STATUS_IO : STATUS_OK;
}

/* The first sync may report a leftover write error from the previous run, which says nothing about these bytes, so try
 * twice. */
static enum status mend_rewrite_frame(int file, struct wal *wal, uint8_t *frame) {
    for (int i = 0; i < 2; i++) {
        TRY(go_through(file, wal, frame));
        if (fsync(file) == 0) return STATUS_OK;
    }
    return STATUS_IO;
}

void mend_log(struct ledger *ledger, const char *path) {
    char name[MEND_NAME_BYTES], text[LEDGER_ERROR_BYTES];
    struct wal wal = {0};
    int length = snprintf(name, sizeof name, "%s-wal", path);
    if (length < 0 || (size_t)length >= sizeof name) return;
    int file = open(name, O_RDWR | O_CLOEXEC | O_NOFOLLOW);
    if (file < 0) return; /* missing or not writable */
    uint8_t *frame = malloc(WAL_FRAME_BYTES_MAX);
    enum status status = frame != NULL ? mend_rewrite_frame(file, &wal, frame) : STATUS_NO_SPACE;
    free(frame);
    (void)close(file);
    (void)snprintf(text, sizeof text, "its log is damaged, and only the first %" PRIu64 " pages of it can be used",
                   wal.taken);
    ledger->log_pages = (int)wal.taken;
    if (wal.is_damaged) ledger_raise_doubt(ledger, text);
    if (status != STATUS_OK) ledger_raise_doubt(ledger, "its log can't be made durable");
}

/* --- the stored doubt --- */

const char *ledger_doubt(const struct ledger *ledger) { return ledger->doubt; }

void ledger_settle_doubt(struct ledger *ledger) {
    if (ledger->doubt[0] == '\0') return;
    /* On failure the next start is in doubt again, which is harmless. */
    (void)sqlite3_exec(ledger->database, "DELETE FROM meta WHERE key = 'doubt'", NULL, NULL, NULL);
    ledger->doubt[0] = '\0';
}

static enum status write_doubt(struct ledger *ledger) {
    static const char TEXT[] = "INSERT OR REPLACE INTO meta (key, value) VALUES ('doubt', ?1)";
    sqlite3_stmt *statement = NULL;
    TRY(database_status(ledger->database, sqlite3_prepare_v2(ledger->database, TEXT, -1, &statement, NULL)));
    (void)sqlite3_bind_text(statement, 1, ledger->doubt, -1, SQLITE_STATIC);
    enum status status = database_run(statement);
    (void)sqlite3_finalize(statement);
    return status;
}

static void read_doubt(struct ledger *ledger) {
    static const char TEXT[] = "SELECT value FROM meta WHERE key = 'doubt'";
    sqlite3_stmt *statement = NULL;
    if (sqlite3_prepare_v2(ledger->database, TEXT, -1, &statement, NULL) != SQLITE_OK) return;
    if (database_row(statement) == STATUS_OK) {
        const char *text = (const char *)sqlite3_column_text(statement, 0);
        ledger_raise_doubt(ledger, text != NULL && text[0] != '\0' ? text : "it was in doubt before");
    }
    (void)sqlite3_finalize(statement);
}

/* Write and fold errors are ignored: this run knows of the doubt, and the next would rediscover it. */
void mend_keep_doubt(struct ledger *ledger) {
    if (ledger->doubt[0] == '\0') {
        read_doubt(ledger);
        return;
    }
    if (write_doubt(ledger) != STATUS_OK) return;
    /* Truncate the damaged WAL, or the next start would find the damage again. */
    if (!fold_keep_copies_away(ledger)) return;
    (void)fold_and_truncate(ledger);
    fold_allow_copies(ledger);
}
