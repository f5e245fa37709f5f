/* Parses SQLite's write-ahead log (https://www.sqlite.org/fileformat2.html, section 4) to find out how much of it
 * SQLite will accept, and whether any of it has been lost.
 *
 * A log is a header and frames, each a page of the file. The sum of a frame goes on from that of the frame before, so SQLite takes what
 * fits together from the beginning up to the last frame that ends a transaction, and silently leaves the rest. After a power loss
 * the rest is as a rule the end that was never synced, which nobody was promised. But a frame is written behind the end of a
 * transaction only once that one was synced. So an end with a frame that goes on from it, both whole, behind the place where SQLite stops,
 * says that synced bytes are damaged; an end that was never synced does not look like that, nor do older frames that were not overwritten
 * yet.
 *
 * What this can't see: a log that is gone, or that ends early. That takes a witness outside of it (ledger_reach). */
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
    bool is_big_endian; /* the words that are summed up */
    uint8_t salts[8];   /* of this log; older frames in the same file have others */
    uint32_t sums[2];   /* that the next frame goes on from */
    uint64_t frames;    /* seen */
    uint64_t taken;     /* of them by SQLite: up to the last end of a transaction before it stops */
    bool has_stopped;
    bool after_end; /* the frame before was whole, and the end of a transaction */
    bool is_damaged;
};

/* STATUS_CORRUPT: SQLite takes nothing of a log with this header. It is synced before the first frame is written, so when there is
 * anything behind it, that is damage. */
enum status wal_begin(struct wal *wal, const uint8_t header[WAL_HEADER_BYTES]) MUST_USE;
/* The next frame: `frame_bytes` bytes. Fewer at the end of a log are none. */
void wal_frame(struct wal *wal, const uint8_t *frame);

#endif
