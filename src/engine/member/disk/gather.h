/* An SQLite VFS that gathers adjacent writes to a database and its WAL. SQLite makes two system calls for every page of a
 * commit, and one more when it folds the WAL; with this VFS a small commit takes one in all, and adjacent pages of a WAL are
 * read together too. The bytes in the files are the same.
 *
 * It also tells SQLite that a power cut may spoil the whole of each block that is being written. SQLite then pads each commit to the
 * end of a block, and logs all pages that share one (https://www.sqlite.org/psow.html).
 *
 * Invariant: gathered bytes reach the file before anything else is done with it. A failed write may therefore be
 * reported by the sync, with the write's error code. So connections must use synchronous=FULL, and locking_mode=EXCLUSIVE,
 * under which every fold is complete and ends in a sync. */
#ifndef DISK_GATHER_H
#define DISK_GATHER_H

#include <sqlite3.h>
#include <stdbool.h>

/* What file systems and disks write as a whole. */
enum { GATHER_BLOCK_BYTES = 4096 };

/* Registers the VFS on top of the default one, once, and returns its name for sqlite3_open_v2. */
const char *gather_vfs(void);
/* In place of synchronous=OFF, for a connection with this VFS: a sync then writes, but doesn't wait for the disk. */
void gather_skip_syncs(sqlite3 *db, bool skips);

#endif
