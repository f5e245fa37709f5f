/* What an unclean shutdown has left is made durable or doubted, before anything is written or signed. Private to this room.
 *
 * - A loss of synced commits (ledger/redo.h) raises a doubt. It is stored in the ledger, because the next filing destroys the evidence.
 * - Linux never retries the pages of a failed sync, though reads still see them, and writes before a kill may be unsynced. So a start
 *   writes both logs into the database. Where it can't, as on a full disk, it writes them again in place. This needs no failure marker,
 *   which a failing disk might reject too. */
#ifndef LEDGER_MEND_H
#define LEDGER_MEND_H

#include <sqlite3.h>
#include <stdbool.h>
#include <stddef.h>

#include "base/status.h"

struct ledger;

/* Call right after opening the database, whose lock excludes other processes. */
void mend_log(struct ledger *ledger, const char *path);
/* Raises a doubt that outlasts this run. */
void mend_doubt(struct ledger *ledger, const char *text);
/* Within a filing. */
enum status mend_store_doubt(struct ledger *ledger) MUST_USE;
/* False if none is stored. */
bool mend_read_doubt(sqlite3 *database, char *ret_text, size_t capacity);
/* Once the redo log is applied: loads a stored doubt, and files that log. */
void mend_finish(struct ledger *ledger);

#endif
