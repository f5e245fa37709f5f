/* Looks for bytes in stored batches (ledger/sift.h). */
#include "ledger/sift.h"

#include <string.h>

#include "ledger/database.h"

/* One call takes about a quarter of a millisecond. A row costs as much as so many bytes. */
enum { SIFT_WORK_MAX = 512 * 1024, SIFT_ROW_WORK = 4096 };

static const char sift_sql[] = "SELECT b.seq, " SEGMENT_ITEMS " FROM batch b JOIN body d ON d.batch = b.id "
                               "WHERE b.member = ?1 AND b.seq >= ?2 AND b.height IS NOT NULL ORDER BY b.seq";

/* Whatever can't be read here is left to a read, which has it repaired. */
bool ledger_sift(struct ledger *ledger, uint32_t member, struct slice bytes, uint64_t *seq) {
    sqlite3_stmt *statement;
    bool may_hold = true;
    ledger_release(ledger);
    if (sqlite3_prepare_v2(sqlite3_db_handle(ledger->statements[STATEMENT_READ_LANE]), sift_sql, -1, &statement,
                           NULL) != SQLITE_OK)
        return true;
    database_bind_number(statement, 1, member);
    database_bind_number(statement, 2, *seq);
    for (size_t work = 0; work < SIFT_WORK_MAX && database_row(statement) == STATUS_OK;) {
        const struct slice items = column_bytes(statement, 1);
        if (column_number(statement, 0) > *seq) *seq = column_number(statement, 0);
        may_hold = items.bytes == 0 || memmem(items.data, items.bytes, bytes.data, bytes.bytes) != NULL;
        if (may_hold) break;
        work += SIFT_ROW_WORK + items.bytes;
    }
    (void)sqlite3_finalize(statement);
    return may_hold;
}
