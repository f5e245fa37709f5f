/* The witness file records, outside the ledger, how far this member has signed. A ledger can't tell that its WAL was
 * lost or truncated, or that it is an old copy; but one that is behind the witness has lost data.
 *
 * It is written after each commit and before that step's output is sent, so it never claims more than is durable, and
 * an intact ledger is never behind it. To avoid a second sync per step, it is not synced:
 * - If the process is killed, the kernel still has the latest record.
 * - Writeback starts within WITNESS_WRITEBACK_MS, and is durable with the disk's next sync. So a power loss costs the
 *   last few steps, which matters only if the WAL is also damaged in some other way.
 *
 * The file has two one-page slots. One takes all records until its writeback starts, and then the other, so one is always at rest.
 * Fields are big-endian:
 *     "credimus/witness/1" || chain (32) || key (32) || count (8) || epoch (8) || view (8) || votes (4) || seq (8) ||
 *     height (8) || SHA-256 of all that (32)
 * The valid slot with the higher count wins. It applies only to the key and chain that it names. */
#ifndef LEDGER_WITNESS_H
#define LEDGER_WITNESS_H

#include "base/bytes.h"
#include "ledger/ledger.h"

#define WITNESS_FILE "witness"

/* The ledger's syncs queue behind a writeback, so several steps share one. */
enum { WITNESS_WRITEBACK_MS = 50 };

struct witness_record {
    struct hash chain;
    uint8_t key[KEY_BYTES];
    uint64_t count;
    struct ledger_reach reach;
};

struct witness {
    int file; /* -1: none could be made */
    struct witness_record last;
    unsigned place; /* of the next record */
};

/* Reads the previous run's record. STATUS_NOT_FOUND: no such file. STATUS_CORRUPT: unreadable or malformed. */
enum status witness_read(const char *directory, struct witness_record *ret_record) MUST_USE;
/* Durably replaces the file with this record and opens it. On failure any existing file is kept and used instead.
 * STATUS_IO, STATUS_TOO_LARGE. */
enum status witness_open(const char *directory, const struct witness_record *record,
                         struct witness *ret_witness) MUST_USE;
/* Records the current reach; does nothing if it is unchanged. True if a record was written. */
bool witness_note(struct witness *witness, const uint8_t key[KEY_BYTES], const struct ledger_reach *reach);
/* Starts to write the newest record to the disk, without waiting for it. Call it only after a record was written. */
void witness_write_back(struct witness *witness);
/* Synced. One that was never opened is ignored. */
void witness_close(struct witness *witness);

#endif
