/* Decides when the WAL is folded into the database file (SQLite's checkpoint). Folding needs an exclusive lock, and a
 * running backup (ledger/backup.h) holds a shared one. Private to this room. */
#ifndef LEDGER_FOLD_H
#define LEDGER_FOLD_H

#include <stdbool.h>

#include "base/status.h"

struct ledger;

enum {
    /* The log is folded from this size on. A short one is overwritten in place, which syncs faster than a growing
     * file. */
    FOLD_BYTES = 2000 * 1024,
    /* Beyond this the WAL is folded even during a backup, which detects that and fails. */
    FOLD_BYTES_MAX = 1024 * 1024 * 1024,
};

/* fold_attend enables automatic folding under the lock; fold_neglect disables it. */
void fold_attend(struct ledger *ledger);
void fold_neglect(struct ledger *ledger);
/* Takes that lock on a ledger's file, as F_RDLCK or F_WRLCK, or gives it up with F_UNLCK. It never waits, and sets errno if it fails. */
bool fold_lock(int file, short type);
/* Locks out backups until fold_allow_copies. False if one is running. */
bool fold_keep_copies_away(struct ledger *ledger);
void fold_allow_copies(struct ledger *ledger);
/* Folds at once, and leaves an empty WAL. The caller keeps copies away. */
enum status fold_and_truncate(struct ledger *ledger);
/* Closing normally folds too. Call this first, so that the WAL is left in place during a backup. */
void fold_before_close(struct ledger *ledger);

#endif
