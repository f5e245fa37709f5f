/* SQLite changes the page size only in a VACUUM under a rollback journal, so the ledger leaves WAL mode for that long. It
 * keeps its exclusive lock. After a crash, the next opening rolls the journal back and returns to WAL mode. */
#include "ledger/repage.h"

#include <sys/statvfs.h>

#include "ledger/database.h"
#include "ledger/fold.h"
#include "ledger/folder.h"

/* In sizes of the file: for the journal, for rows that fit their new pages badly, and to spare. */
enum { REPAGE_ROOM_FACTOR = 4 };

static bool repage_is_due(struct ledger *ledger) {
    uint64_t pages = 0, page_bytes = 0;
    struct statvfs disk;
    if (ledger->has_transaction || ledger->doubt[0] != '\0' ||
        database_number(ledger->database, "PRAGMA page_count", &pages) != STATUS_OK ||
        database_number(ledger->database, "PRAGMA page_size", &page_bytes) != STATUS_OK ||
        fstatvfs(ledger->file, &disk) != 0)
        return false;
    uint64_t bytes = pages * page_bytes, room_bytes = (uint64_t)disk.f_bavail * disk.f_frsize;
    return page_bytes != REPAGE_PAGE_BYTES && bytes <= REPAGE_FILE_BYTES_MAX &&
           room_bytes >= REPAGE_ROOM_FACTOR * bytes + FOLD_BYTES;
}

/* Fails only for a sync. After any other error SQLite has rolled back, and the old file is as good as it was. */
static enum status repage_rewrite(struct ledger *ledger) {
    enum status status = fold_and_truncate(ledger);
    if (status == STATUS_OK) status = database_execute(ledger->database, "PRAGMA journal_mode = TRUNCATE");
    /* The old WAL must be gone for good before the pages change, or a recovery would apply it to the new ones. */
    if (status == STATUS_OK && folder_sync(ledger->segment.ledger_path) != 0) return STATUS_IO;
    if (status == STATUS_OK)
        status = database_execute(ledger->database, REPAGE_SETTINGS "PRAGMA cache_spill = ON; VACUUM");
    return status != STATUS_OK && database_sync_failed(ledger->database) ? STATUS_IO : STATUS_OK;
}

static enum status repage_resume(struct ledger *ledger, bool *ret_is_rewritten) {
    uint64_t is_logged = 0, page_bytes = 0;
    TRY(database_execute(ledger->database, "PRAGMA cache_spill = OFF; PRAGMA journal_mode = WAL"));
    TRY(database_number(ledger->database, "SELECT journal_mode = 'wal' FROM pragma_journal_mode", &is_logged));
    TRY(database_number(ledger->database, "PRAGMA page_size", &page_bytes));
    if (is_logged != 1) return STATUS_IO;
    fold_attend(ledger);
    *ret_is_rewritten = page_bytes == REPAGE_PAGE_BYTES;
    return STATUS_OK;
}

enum status ledger_repage(struct ledger *ledger, bool *ret_is_rewritten) {
    ledger_release(ledger);
    if (!repage_is_due(ledger) || !fold_keep_copies_away(ledger)) {
        *ret_is_rewritten = false;
        return STATUS_OK;
    }
    enum status status = repage_rewrite(ledger);
    if (status == STATUS_OK) status = repage_resume(ledger, ret_is_rewritten);
    if (status != STATUS_OK) ledger_fail(ledger, status, "rewriting the ledger with larger pages");
    fold_allow_copies(ledger);
    return status;
}
