/* Looks for bytes in a stored batch (ledger/sift.h). */
#include "ledger/sift.h"

#include <string.h>

#include "ledger/database.h"

bool ledger_may_hold(struct ledger *ledger, uint32_t member, uint64_t seq, struct slice bytes) {
    ledger_release(ledger);
    sqlite3_stmt *statement = ledger->statements[STATEMENT_READ_LANE];
    database_bind_number(statement, 1, member);
    database_bind_number(statement, 2, seq);
    if (ledger_row(ledger, STATEMENT_READ_LANE) != STATUS_OK) return true;
    /* Items that can't be read at all are left to a read, which has them repaired. */
    const struct slice items = column_bytes(statement, 3);
    const bool may_hold = items.bytes == 0 || memmem(items.data, items.bytes, bytes.data, bytes.bytes) != NULL;
    ledger_release(ledger);
    return may_hold;
}
