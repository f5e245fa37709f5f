/* Copies into the WAL the pages that share a block of the disk with one that is about to be folded. Private to this room.
 *
 * A disk that loses power while it writes a block may spoil all of it. Recovery writes again whatever is in the WAL, so
 * with these copies it restores every block that the fold has touched, however small the pages are.
 *
 * The copies follow the last commit as one more, in SQLite's format, which changes nothing. The open connection does not
 * know of it: its next commit begins the WAL anew or, if the fold has failed, overwrites the copies. */
#ifndef LEDGER_NEIGHBOURS_H
#define LEDGER_NEIGHBOURS_H

#include <sqlite3.h>
#include <stdint.h>

#include "base/status.h"

/* Call it right before a fold, which syncs the WAL first. `frames` is the number that the connection has committed to
 * the WAL. STATUS_CONFLICT: the file has another number, and stays as it is. After any error the WAL is still valid. */
enum status neighbours_copy(sqlite3 *database, uint32_t frames) MUST_USE;

#endif
