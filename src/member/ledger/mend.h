/* Inspects the WAL after an unclean shutdown, before anything is written or signed. Private to this room.
 *
 * - Damage to synced bytes (ledger/wal.h) raises a doubt. It is stored in the ledger, because the next close folds the
 *   WAL and destroys the evidence.
 * - Linux never retries the pages of a failed sync, though reads still see them, and writes before a kill may be
 *   unsynced. So all of the WAL that SQLite accepts is rewritten and synced. This needs no failure marker, which a
 *   failing disk might reject too. It is quick: the WAL restarts every FOLD_BYTES, and a clean shutdown leaves
 *   none. */
#ifndef LEDGER_MEND_H
#define LEDGER_MEND_H

struct ledger;

/* Call right after opening the database, whose lock excludes other processes. */
void mend_log(struct ledger *ledger, const char *path);
/* Once the schema is checked: stores the doubt, or loads a stored one. */
void mend_keep_doubt(struct ledger *ledger);

#endif
