/* Defers WAL checkpoints while the file is being copied (ledger/fold.h). That costs only disk space: commits are
 * durable in the WAL, and the next commit tries again. */
#include "ledger/fold.h"

#include <fcntl.h>
#include <limits.h>

#include "disk/gather.h"
#include "ledger/database.h"

/* NFS turns an flock into a lock on all bytes, which SQLite's own, at 1 GiB, would conflict with. So this one is on the first byte. */
bool fold_lock(int file, short type) {
    return fcntl(file, F_OFD_SETLK, &(struct flock){.l_type = type, .l_whence = SEEK_SET, .l_len = 1}) == 0;
}

bool fold_keep_copies_away(struct ledger *ledger) { return fold_lock(ledger->file, F_WRLCK); }

void fold_allow_copies(struct ledger *ledger) { (void)fold_lock(ledger->file, F_UNLCK); }

static enum status fold_now(struct ledger *ledger, int mode) {
    return database_status(ledger->database, sqlite3_wal_checkpoint_v2(ledger->database, "main", mode, NULL, NULL));
}

enum status fold_and_truncate(struct ledger *ledger) { return fold_now(ledger, SQLITE_CHECKPOINT_TRUNCATE); }

/* SQLite's commit hook. Folding errors don't fail the commit; they will come up again. */
static int on_commit(void *context, sqlite3 *database, const char *name, int pages) {
    struct ledger *ledger = context;
    (void)database;
    (void)name;
    if (pages < ledger->fold_pages) return SQLITE_OK;
    bool alone = fold_keep_copies_away(ledger);
    if (!alone && pages < ledger->fold_pages_max) return SQLITE_OK;
    (void)fold_now(ledger, SQLITE_CHECKPOINT_PASSIVE);
    if (alone) fold_allow_copies(ledger);
    return SQLITE_OK;
}

void fold_attend(struct ledger *ledger) {
    uint64_t page_bytes = 0;
    if (database_number(ledger->database, "PRAGMA page_size", &page_bytes) != STATUS_OK)
        page_bytes = GATHER_BLOCK_BYTES;
    ledger->fold_pages = (int)(FOLD_BYTES / page_bytes);
    ledger->fold_pages_max = (int)(FOLD_BYTES_MAX / page_bytes);
    (void)sqlite3_wal_hook(ledger->database, on_commit, ledger);
}

void fold_neglect(struct ledger *ledger) { ledger->fold_pages = INT_MAX; }

void fold_before_close(struct ledger *ledger) {
    if (ledger->database == NULL || ledger->file < 0) return;
    if (!fold_keep_copies_away(ledger))
        (void)sqlite3_db_config(ledger->database, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, NULL);
}
