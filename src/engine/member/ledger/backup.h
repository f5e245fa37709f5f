/* Backs up a ledger while its member keeps writing, and restores such a copy.
 *
 * The database file changes only when the WAL is folded into it. A backup holds a shared lock on the file, which makes
 * the member defer folding (ledger/fold.h) but never blocks it. The copy is therefore consistent, and includes every
 * commit that was durable when it began. This is not the lock that stops a member from running twice.
 *
 * The copy is written under a temporary name and checked row by row (ledger/check.h) before it gets its final name. An
 * existing file is never replaced, and a failure leaves nothing behind. */
#ifndef LEDGER_BACKUP_H
#define LEDGER_BACKUP_H

#include <stdbool.h>

#include "ledger/check.h"

struct ledger_copy {
    const char *source;       /* a ledger: in use, at rest, or a backup */
    const char *path;         /* destination; must not exist */
    const struct hash *chain; /* the expected chain; NULL: any */
    uint32_t member;          /* the expected member; MEMBERS_MAX: any */
    bool is_temporary;        /* the copy need not be durable */
    bool allows_loss;         /* a source that is not whole (ledger/loss.h) is copied too */
    void *context;
    /* After every step of at most 1 MiB or one batch; false ends the copying. May be NULL. */
    bool (*copied)(void *context, uint64_t done_bytes, uint64_t total_bytes);
    /* Called once the copy is checked, just before it gets its name; an error aborts it. May be NULL. */
    enum status (*ready)(void *context);
};

struct ledger_copied {
    uint64_t height; /* newest executed height */
    uint64_t bytes;
    uint32_t member; /* whose ledger it is */
    struct ledger_checked checked;
};

/* Mode 0600, durable when this returns STATUS_OK. Otherwise `ret_detail` gets an error message. STATUS_NOT_FOUND: no
 * source. STATUS_CONFLICT: the destination exists. STATUS_WRONG_CHAIN: of another chain or member. STATUS_BAD_FORMAT,
 * STATUS_VERSION: not a ledger, or of another version. STATUS_CORRUPT: a row does not match its hash or signature, or
 * the structure is damaged. STATUS_TRUNCATED: it is not whole. STATUS_STALE: the source was folded while it was copied, because its WAL grew too long.
 * STATUS_LOCKED: a fold or erasure keeps it locked. STATUS_UNAVAILABLE: `copied` returned false. STATUS_DISK_FULL,
 * STATUS_IO, or the status of `ready`. Reads the source once and the copy twice. */
enum status ledger_copy(const struct ledger_copy *copy, struct ledger_copied *ret_copied, char *ret_detail,
                        size_t detail_bytes) MUST_USE;

/* Whether a closed ledger has neither log beside it, so that it may be renamed alone. A full disk can leave either. */
bool ledger_is_one_file(const char *path);

#endif
