#include "ledger/mend.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

#include "ledger/commit.h"
#include "ledger/fold.h"

void ledger_raise_doubt(struct ledger *ledger, const char *text) {
    if (ledger->doubt[0] == '\0') (void)snprintf(ledger->doubt, sizeof ledger->doubt, "%s", text);
}

void mend_doubt(struct ledger *ledger, const char *text) {
    ledger_raise_doubt(ledger, text);
    ledger->owes_doubt = true;
}

/* A full disk may reject even an overwrite (btrfs, ZFS). The sync alone must then suffice. */
static bool mend_write_again(int file) {
    uint8_t block[REDO_BLOCK_BYTES];
    ssize_t got;
    for (off_t at = 0; (got = pread(file, block, sizeof block, at)) > 0; at += got)
        if (pwrite(file, block, (size_t)got, at) < 0 && errno != ENOSPC && errno != EDQUOT) return false;
    return got == 0 && fsync(file) == 0;
}

/* The first sync may report a leftover write error from the previous run, which says nothing about these bytes, so try
 * twice. */
static void mend_in_place(struct ledger *ledger, const char *name) {
    const int file = open(name, O_RDWR | O_CLOEXEC | O_NOFOLLOW);
    bool is_durable = false;
    if (file < 0) return; /* missing or not writable */
    for (int i = 0; i < 2 && !is_durable; i++) is_durable = mend_write_again(file);
    (void)close(file);
    if (!is_durable) mend_doubt(ledger, "its log can't be made durable");
}

void mend_log(struct ledger *ledger, const char *path) {
    char name[PATH_MAX];
    const bool is_alone = fold_keep_copies_away(ledger);
    const bool is_folded = is_alone && fold_and_truncate(ledger) == STATUS_OK;
    if (is_alone) fold_allow_copies(ledger);
    if (!is_folded && snprintf(name, sizeof name, "%s-wal", path) < PATH_MAX) mend_in_place(ledger, name);
}

/* --- the stored doubt --- */

const char *ledger_doubt(const struct ledger *ledger) { return ledger->doubt; }

void ledger_settle_doubt(struct ledger *ledger) {
    if (ledger->doubt[0] == '\0') return;
    /* Until that is stored the next start is in doubt again, which is harmless. */
    ledger->doubt[0] = '\0';
    ledger->owes_doubt = true;
}

enum status mend_store_doubt(struct ledger *ledger) {
    static const char TEXT[] = "INSERT OR REPLACE INTO meta (key, value) VALUES ('doubt', ?1)";
    sqlite3_stmt *statement = NULL;
    if (!ledger->owes_doubt) return STATUS_OK;
    if (ledger->doubt[0] == '\0') return database_execute(ledger->database, "DELETE FROM meta WHERE key = 'doubt'");
    TRY(database_status(ledger->database, sqlite3_prepare_v2(ledger->database, TEXT, -1, &statement, NULL)));
    (void)sqlite3_bind_text(statement, 1, ledger->doubt, -1, SQLITE_STATIC);
    enum status status = database_run(statement);
    (void)sqlite3_finalize(statement);
    return status;
}

bool mend_read_doubt(sqlite3 *database, char *ret_text, size_t capacity) {
    static const char TEXT[] = "SELECT value FROM meta WHERE key = 'doubt'";
    sqlite3_stmt *statement = NULL;
    if (sqlite3_prepare_v2(database, TEXT, -1, &statement, NULL) != SQLITE_OK) return false;
    const bool is_stored = database_row(statement) == STATUS_OK;
    if (is_stored) {
        const char *text = (const char *)sqlite3_column_text(statement, 0);
        (void)snprintf(ret_text, capacity, "%s", text != NULL && text[0] != '\0' ? text : "it was in doubt before");
    }
    (void)sqlite3_finalize(statement);
    return is_stored;
}

/* If the filing fails, this run knows of the doubt, and the next would rediscover it. */
void mend_finish(struct ledger *ledger) {
    if (ledger->doubt[0] == '\0') (void)mend_read_doubt(ledger->database, ledger->doubt, sizeof ledger->doubt);
    if (commit_settle(ledger) != STATUS_OK) mend_in_place(ledger, ledger->redo.path);
}
