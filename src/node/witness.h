/* The witness file records, outside the ledger, how far this member has signed. A ledger can't tell that its WAL was
 * lost or truncated, or that it is an old copy; but one that is behind the witness has lost data.
 *
 * It is written after each commit and before anything of that step leaves, so it never claims more than what was durable: whatever ends a
 * member, a crash or the power, no sound ledger is ever behind it. It isn't synced then, which would cost a second sync for
 * each step:
 * - A process that is killed leaves it to the system, exact to the last step.
 * - When the power goes it may be as old as the last sync of the disk after the system began to write it, and that is asked for at once: as a rule
 * it lacks the last step or two. That matters only when the log is damaged by more than the power loss at the same time.
 *
 * The file has two places of a page each, written in turn, so that one of them is whole at any moment. In each, fixed width and
 * big-endian:
 *     "credimus/witness/1" || chain (32) || key (32) || count (8) || epoch (8) || view (8) || votes (4) || seq (8) ||
 *     height (8) || SHA-256 of all that (32)
 * The valid one with the higher count is right. It is about one key in one chain: with another one nothing can have been
 * forgotten. */
#ifndef NODE_WITNESS_H
#define NODE_WITNESS_H

#include "base/bytes.h"
#include "ledger/ledger.h"

#define WITNESS_FILE "witness"

struct witness_record {
    struct hash chain;
    uint8_t key[KEY_BYTES];
    uint64_t count;
    struct ledger_reach reach;
};

struct witness {
    int file; /* -1: none could be made */
    struct witness_record last;
};

/* Reads the previous run's record. STATUS_NOT_FOUND: no such file. STATUS_CORRUPT: unreadable or malformed. */
enum status witness_read(const char *directory, struct witness_record *ret_record) MUST_USE;
/* Durably replaces the file with this record and opens it. On failure any existing file is kept and used instead.
 * STATUS_IO, STATUS_TOO_LARGE. */
enum status witness_open(const char *directory, const struct witness_record *record,
                         struct witness *ret_witness) MUST_USE;
/* Records the current reach; does nothing if it is unchanged. */
void witness_note(struct witness *witness, const uint8_t key[KEY_BYTES], const struct ledger_reach *reach);
/* Synced. One that was never opened is ignored. */
void witness_close(struct witness *witness);

#endif
