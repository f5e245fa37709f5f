/* Erases an observation's contents from one ledger (docs/operate/backup.md, "Erasing content"). Signatures cover only a
 * content's hash, so the batch, its lane, the log and all certificates still verify.
 *
 * The bytes are removed from the file itself: freed space is overwritten (secure_delete), the file is rebuilt (VACUUM,
 * since moved rows can leave fragments), and the WAL is folded and truncated. This does not reach blocks retained by
 * the file system or disk, backups, or other members. */
#ifndef LEDGER_ERASE_H
#define LEDGER_ERASE_H

#include <stdbool.h>

#include "ledger/ledger.h"
#include "wire/item.h"

struct ledger_erasure {
    struct question_id question;
    struct slice observation;
    uint32_t member; /* whose tell; MEMBERS_MAX: anybody's */
};

struct ledger_erased {
    bool question_known;
    uint64_t tells;     /* of the observation */
    uint64_t contents;  /* erased now */
    uint64_t bytes;     /* of those */
    uint64_t before;    /* contents that had been erased already */
    uint64_t elsewhere; /* contents of other tells with the same bytes: they stay */
};

/* On STATUS_OK the erasure is durable and `ret_erased` is set, even if there was nothing to erase. The file is also
 * rebuilt if the contents were already erased, so repeating an interrupted call completes it.
 * STATUS_LOCKED: a backup is running. STATUS_CORRUPT, STATUS_DISK_FULL (rebuilding needs twice the file's size),
 * STATUS_IO: nothing was erased, or traces may remain in unused parts of the file; see ledger_error_text.
 * Reads and writes the whole ledger. There must be no uncommitted writes (CHECK). */
enum status ledger_erase(struct ledger *ledger, const struct ledger_erasure *erasure,
                         struct ledger_erased *ret_erased) MUST_USE;

#endif
