/* Rewrites a ledger with the page size of a new one. Any size is safe, and every release can use it. But smaller pages
 * than the disk's blocks are written a block at a time all the same, and make large rows and backups slower. */
#ifndef LEDGER_REPAGE_H
#define LEDGER_REPAGE_H

#include <stdbool.h>

#include "base/status.h"

struct ledger;

/* The second pragma keeps the limit of a file with pages of 1 KiB at 4 TiB. */
#define REPAGE_SETTINGS "PRAGMA page_size = 4096; PRAGMA max_page_count = 4294967294;"
enum {
    REPAGE_PAGE_BYTES = 4096,
    /* The copy is made in memory, and the member is absent meanwhile. */
    REPAGE_FILE_BYTES_MAX = 64 * 1024 * 1024,
};

/* Call it right after ledger_open. It is one transaction, which survives any crash whole or not at all. The ledger stays
 * as it is if it is too large, in doubt, damaged or being copied, or if the disk is short of room. After an error the ledger
 * must be closed; ledger_error_text says why. */
enum status ledger_repage(struct ledger *ledger, bool *ret_is_rewritten) MUST_USE;

#endif
