/* An SQLite VFS that gathers the writes to a WAL. SQLite makes two system calls for every page of a commit; with this
 * VFS a small commit takes one in all. The bytes in the file are the same. Private to this room.
 *
 * Invariant: gathered bytes reach the file before anything else is done with it. A failed write may therefore be
 * reported by the sync, with the write's error code, so connections must use synchronous=FULL. */
#ifndef LEDGER_GATHER_H
#define LEDGER_GATHER_H

/* Registers the VFS on top of the default one, once, and returns its name for sqlite3_open_v2. */
const char *gather_vfs(void);

#endif
