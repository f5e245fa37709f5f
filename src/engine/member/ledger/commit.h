/* How writes become durable. Private to this room.
 *
 * Every write goes into SQLite's open transaction at once, so reads see it. A small commit appends its writes to the redo log
 * (ledger/redo.h), and leaves that transaction open. Any other commit is a filing: it commits the transaction, with all that the log
 * holds. The first commit of a run is one too, and marks the file as lagging, which an earlier release refuses to open.
 *
 * Invariants: the open transaction holds `unfiled` and then `pending`. After a failure nothing more is written, and reads see the last
 * commit. A full disk is no failure: SQLite rolls back, and all writes are replayed at once. So reads never lag the replica, and only
 * whole steps become durable. Nor is an error in a read, after which SQLite rolls back, or, if a page was damaged, refuses all writes of
 * that transaction with STATUS_CORRUPT. All writes are replayed then too. */
#ifndef LEDGER_COMMIT_H
#define LEDGER_COMMIT_H

#include "ledger/database.h"
#include "ledger/detail.h"

/* Adds a copy to `pending`, and applies it. Errors as write_apply. */
enum status commit_take_write(struct ledger *ledger, const struct write *write) MUST_USE;
/* Puts the writes back, if SQLite has rolled back by itself. */
void commit_keep_transaction(struct ledger *ledger);

/* At a start, once the position is loaded: applies what the last run has left in the redo log. A loss raises a doubt. STATUS_IO,
 * STATUS_NO_SPACE: the log can't be read. */
enum status commit_recover(struct ledger *ledger) MUST_USE;
/* Drops uncommitted writes, files the rest, and removes the redo log, so that the database has everything. Errors as ledger_commit.
 * Nothing is lost by one: the log stays. */
enum status commit_settle(struct ledger *ledger) MUST_USE;

/* ledger.c: files the redo log of a ledger's copy, whose schema has been checked. Nothing is synced. */
enum status ledger_file_copy(const char *path, const struct detail *detail) MUST_USE;

#endif
