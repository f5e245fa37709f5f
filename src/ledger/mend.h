/* Inspects the WAL after an unclean shutdown, before anything is written or signed. Private to this room.
 *
 * - Bytes that were synced once and are damaged now are a doubt (ledger/wal.h). It is kept in the ledger itself, because whoever closes
 * it next folds the log and what it shows away.
 * - Linux never writes the pages of a failed sync again, though they are read from memory as if they were there, and what
 * was written before a kill may never have been synced at all. So all that SQLite will read of the log is written anew and synced. It
 * needs no mark that a sync has failed, which a disk that fails might refuse as well. A log is begun anew every FOLD_PAGES
 * pages, so this takes a moment; an orderly end leaves no log. */
#ifndef LEDGER_MEND_H
#define LEDGER_MEND_H

struct ledger;

/* Right behind the opening of the database, whose lock keeps everybody else away. */
void mend_log(struct ledger *ledger, const char *path);
/* When the tables are known: keeps the doubt, or finds the one that was kept. */
void mend_keep_doubt(struct ledger *ledger);

#endif
