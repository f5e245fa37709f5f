/* Segments: append-only files beside a ledger, `<ledger>-bodies-<number>`, that hold the items of large batches. SQLite
 * would write them twice, page by page. In their place `body.items` has an integer: the segment's number times 2^32,
 * plus the offset.
 *
 * Invariants: a body is durable before the commit that refers to it. A committed body's disk blocks are never written
 * again, and each run starts a segment of its own, so a crash leaves nothing to recover. A segment is removed only when
 * no committed row refers to it. */
#ifndef LEDGER_SEGMENT_H
#define LEDGER_SEGMENT_H

#include <sqlite3.h>
#include <stdbool.h>

#include "base/bytes.h"

enum {
    SEGMENT_BLOCK_BYTES = 4096, /* each commit starts on a new one, so that a torn write can't harm an earlier one */
    SEGMENT_BODY_BYTES_MIN = 64 * 1024,    /* smaller bodies aren't worth the additional sync */
    SEGMENT_DIRECT_BYTES_MIN = 256 * 1024, /* smaller ones aren't worth waiting for the disk one by one */
    SEGMENT_BYTES = 16 * 1024 * 1024,      /* the first commit beyond this size closes a segment */
};

/* The items of `batch b JOIN body d` wherever they are, on a connection given to segment_attach. Empty if they are
 * lost. */
#define SEGMENT_ITEMS "CASE typeof(d.items) WHEN 'integer' THEN segment_body(d.items, b.bytes) ELSE d.items END"

/* The segment being written. */
struct segment {
    const char *ledger_path;
    size_t body_bytes_min;
    uint64_t bytes_max;
    int file; /* -1 until a body needs one */
    uint32_t number;
    uint64_t end;
    uint64_t committed_end;
    /* The committed size of every segment that should exist. */
    struct segment_size {
        uint32_t number;
        uint64_t bytes;
    } * sizes;
    size_t sizes_count;
};

/* Lets this connection read the segments of `ledger_path`. */
enum status segment_attach(sqlite3 *database, const char *ledger_path) MUST_USE;

/* The path is borrowed until segment_close. */
void segment_init(struct segment *segment, const char *ledger_path);
/* False if the body is small or can't be written, for instance on a full disk: then it belongs in its row. */
bool segment_append(struct segment *segment, struct slice body, uint64_t *ret_place);
/* Before a commit. STATUS_IO, which is final. */
enum status segment_sync(const struct segment *segment) MUST_USE;
void segment_committed(struct segment *segment);
void segment_roll_back(struct segment *segment);
/* Removes the segments that no row refers to. Everything must be committed and durable. */
void segment_sweep(struct segment *segment, sqlite3 *database);
/* Calls `on_lost`, once, for each segment that has vanished or shrunk since it was written or first seen here. */
void segment_recount(struct segment *segment, void (*on_lost)(void *context, uint32_t number), void *context);
void segment_close(struct segment *segment);
void segment_free(struct segment *segment);

/* The size of all of a ledger's segments. */
uint64_t segment_total_bytes(const char *ledger_path);

/* For renaming a closed ledger. Linking gives each segment a second name, beside `other_path`; STATUS_IO. */
enum status segment_link_all(const char *ledger_path, const char *other_path) MUST_USE;
void segment_remove_all(const char *ledger_path);

#endif
