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

enum { NAME_BYTES = 4096 };

void ledger_raise_doubt(struct ledger *ledger, const char *text) {
    if (ledger->doubt[0] == '\0') (void)snprintf(ledger->doubt, sizeof ledger->doubt, "%s", text);
}

/* As many bytes as there are, up to `bytes`; -1: they can't be read. */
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

/* A disk without room may refuse even bytes that have their place (btrfs, ZFS). Then a sync has to do. */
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

/* Reads the log to its end. What SQLite takes of it is written again where it stands, the same bytes, so that nothing is worse when the
 * power goes meanwhile. */
static enum status go_through(int file, struct wal *wal, uint8_t *frame) {
    uint8_t header[WAL_HEADER_BYTES];
    uint64_t at = sizeof header;
    ssize_t got = mend_read_at(file, header, sizeof header, 0);
    *wal = (struct wal){0};
    if (got < 0) return STATUS_IO;
    if (got < (ssize_t)sizeof header) return STATUS_OK; /* the power went before there was anything in it */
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

/* The first sync may still tell of a write of the last life that failed when nobody asked; what it says then of these bytes is
 * worth nothing, so they are written once more. */
static enum status mend_rewrite_frame(int file, struct wal *wal, uint8_t *frame) {
    for (int i = 0; i < 2; i++) {
        TRY(go_through(file, wal, frame));
        if (fsync(file) == 0) return STATUS_OK;
    }
    return STATUS_IO;
}

void mend_log(struct ledger *ledger, const char *path) {
    char name[NAME_BYTES], text[LEDGER_ERROR_BYTES];
    struct wal wal = {0};
    int length = snprintf(name, sizeof name, "%s-wal", path);
    if (length < 0 || (size_t)length >= sizeof name) return;
    int file = open(name, O_RDWR | O_CLOEXEC | O_NOFOLLOW);
    if (file < 0) return; /* there is none, or nobody here may write */
    uint8_t *frame = malloc(WAL_FRAME_BYTES_MAX);
    enum status status = frame != NULL ? mend_rewrite_frame(file, &wal, frame) : STATUS_NO_SPACE;
    free(frame);
    (void)close(file);
    (void)snprintf(text, sizeof text, "its log is damaged, and only the first %" PRIu64 " pages of it can be used",
                   wal.taken);
    if (wal.is_damaged) ledger_raise_doubt(ledger, text);
    if (status != STATUS_OK) ledger_raise_doubt(ledger, "its log can't be made durable");
}

/* --- the doubt in the ledger --- */

const char *ledger_doubt(const struct ledger *ledger) { return ledger->doubt; }

void ledger_settle_doubt(struct ledger *ledger) {
    if (ledger->doubt[0] == '\0') return;
    /* If it stays, the next start is one in doubt again, which is no harm. */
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

/* A disk that takes neither the note nor the folding is none of its business: the doubt is known to this life, and found again by the
 * next. */
void mend_keep_doubt(struct ledger *ledger) {
    if (ledger->doubt[0] == '\0') {
        read_doubt(ledger);
        return;
    }
    if (write_doubt(ledger) != STATUS_OK) return;
    /* The damage goes with the log that has it; else the next start would find it again. */
    if (!fold_keep_copies_away(ledger)) return;
    (void)sqlite3_wal_checkpoint_v2(ledger->database, NULL, SQLITE_CHECKPOINT_TRUNCATE, NULL, NULL);
    fold_allow_copies(ledger);
}
