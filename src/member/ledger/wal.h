/* Parses SQLite's write-ahead log (https://www.sqlite.org/fileformat2.html, section 4) to find out how much of it
 * SQLite will accept, and whether any of it has been lost.
 *
 * A WAL is a header followed by frames of one page each. Checksums are chained, so SQLite accepts the valid prefix up
 * to its last commit frame and silently ignores the rest. After a power loss, the rest is usually just the unsynced
 * tail. But a frame is written after a commit frame only once that was synced. So an intact commit frame with an intact
 * successor, beyond where SQLite stops, proves that synced bytes are damaged. Neither an unsynced tail nor stale frames
 * look like that.
 *
 * Detecting a missing or truncated WAL takes an external witness (ledger_reach). */
#ifndef LEDGER_WAL_H
#define LEDGER_WAL_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/status.h"

enum { WAL_HEADER_BYTES = 32, WAL_FRAME_HEADER_BYTES = 24, WAL_PAGE_BYTES_MAX = 65536 };
enum { WAL_FRAME_BYTES_MAX = WAL_FRAME_HEADER_BYTES + WAL_PAGE_BYTES_MAX };

struct wal {
    size_t frame_bytes;
    bool is_big_endian; /* checksum byte order */
    uint8_t salts[8];   /* of this log; older frames in the same file have others */
    uint32_t sums[2];   /* running checksum */
    uint64_t frames;    /* seen */
    uint64_t taken;     /* frames that SQLite accepts, up to the last valid commit */
    bool has_stopped;
    bool after_end; /* the previous frame was an intact commit frame */
    bool is_damaged;
};

/* STATUS_CORRUPT: SQLite ignores a WAL with this header. The header is synced before the first frame is written, so if
 * anything follows it, the WAL is damaged. */
enum status wal_begin(struct wal *wal, const uint8_t header[WAL_HEADER_BYTES]) MUST_USE;
/* Takes the next `frame_bytes` bytes. Don't pass a partial frame. */
void wal_frame(struct wal *wal, const uint8_t *frame);
/* The number of a frame's page, from 1. */
uint32_t wal_page(const uint8_t *frame);
/* The size of the database in pages if the frame ends a commit, or else 0. */
uint32_t wal_size(const uint8_t *frame);
/* Writes the header of the next frame, whose page is in place, and takes that frame. */
void wal_append(struct wal *wal, uint32_t page, uint32_t size, uint8_t *frame);

#endif
