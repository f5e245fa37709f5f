/* A commit of SQLite writes a page for each table and index that it touches, and writes them again in a fold. So a small commit only
 * appends its writes to the **redo log**, `<ledger>-redo`, and the tables take many of those at once: a **filing** (ledger/commit.h).
 * Private to this room. credimus-storage(5) has the bytes.
 *
 * The first block has a mark, which counts the filings. Records follow, and begin anew after each filing. Each begins a block, so a
 * disk that spoils the blocks that it is writing harms no earlier one. Each is hashed with a key that the last filing has drawn and
 * stored, so it applies to that state of the tables alone, and no report's bytes can pass for a record. */
#ifndef LEDGER_REDO_H
#define LEDGER_REDO_H

#include <limits.h>

#include "ledger/pending.h"

#define REDO_SUFFIX "-redo"
enum {
    REDO_BLOCK_BYTES = 4096,
    REDO_RECORD_BYTES_MAX = 64 * 1024, /* a larger commit is worth its pages */
    REDO_BYTES_MAX = 1024 * 1024,
};

/* What a filing stores in the tables. All zeros before the first. */
struct redo_filing {
    uint64_t number;
    struct hash key;
};

struct redo {
    char path[PATH_MAX];
    int file; /* -1 unless this run appends to it */
    struct redo_filing filing;
    uint32_t records; /* since that filing */
    size_t end;
};

/* STATUS_TOO_LARGE: the path is. */
enum status redo_init(struct redo *redo, const char *ledger_path) MUST_USE;
/* Makes the file and its name durable, and keeps what it holds. STATUS_DISK_FULL, STATUS_IO. */
enum status redo_open(struct redo *redo) MUST_USE;
/* Once a filing is durable. The records are obsolete, and the next ones overwrite them. */
void redo_restart(struct redo *redo, const struct redo_filing *filing);
/* Makes these writes durable. STATUS_TOO_LARGE: they take a filing, for their size or kind or because the log is full, and nothing was
 * written. STATUS_DISK_FULL. STATUS_IO, which is final. */
enum status redo_append(struct redo *redo, const struct pending *writes) MUST_USE;
void redo_close(struct redo *redo);

/* Adds the writes of all records that follow `redo->filing`. STATUS_NOT_FOUND: there is no log. STATUS_CORRUPT: it shows that synced
 * commits are lost, its own or the tables'; the writes before the loss are added. STATUS_IO, STATUS_NO_SPACE. */
enum status redo_read(const struct redo *redo, struct pending *writes) MUST_USE;

#endif
