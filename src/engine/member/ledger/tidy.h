/* Deletes what the ledger no longer needs, a bounded step at a time: unused pages, the blocks and batches before its
 * base and, if asked, the log before it. SQLite reuses the space.
 *
 * Invariants: after any step the ledger passes ledger/check.h, and every leaf that remains can be proven. So the
 * log keeps the nodes beside the paths of those leaves. */
#ifndef LEDGER_TIDY_H
#define LEDGER_TIDY_H

#include "base/bytes.h"
#include "base/status.h"

struct ledger;

/* Whether a leaf from before the base must stay. It must not use the ledger. */
typedef bool tidy_needs(void *context, uint64_t index, struct slice leaf);

/* One step, which the caller commits. It deletes more than was written since the last one. With `needs` NULL the log
 * stays whole. False if there was nothing to do. */
bool ledger_tidy(struct ledger *ledger, tidy_needs *needs, void *context);

/* What the ledger's files hold, without the space that is free for reuse. O(segments). */
uint64_t ledger_used_bytes(struct ledger *ledger);

/* The rest is private to this room. */
struct tidy {
    bool owes_marks;        /* snapshots were forgotten */
    bool is_due;            /* there may be pages, blocks or batches to delete */
    bool has_bodies_gone;   /* since the segments were last swept */
    uint64_t written_bytes; /* since the last step */
    uint64_t log_base;      /* up to which the log was last gone through */
    uint64_t kept_count;    /* leaves kept since the log was last gone through from its start */
    uint64_t dropped_count;
    uint64_t kept_leaf; /* the last one of those */
    /* For ledger/retention.h, as the present pass over the log began. */
    struct tidy_pass {
        uint64_t base, now_us, horizons;
    } pass;
};

/* Has the next pass look again at the leaves that were kept. */
void tidy_rewind(struct tidy *tidy);

struct write;
enum status tidy_rows(struct ledger *ledger, const struct write *write) MUST_USE;
enum status tidy_gap(struct ledger *ledger, const struct write *write) MUST_USE;
enum status tidy_move_base(struct ledger *ledger, const struct write *write) MUST_USE;

#endif
