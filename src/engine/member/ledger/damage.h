/* SQLite has no page checksums, so each row is checked against its own hash before it is returned. A damaged row is
 * rebuilt at once if the rest of the ledger allows; otherwise it is listed here until the replica has refetched it
 * (replica/heal.c). Private to this room. */
#ifndef LEDGER_DAMAGE_H
#define LEDGER_DAMAGE_H

#include "ledger/ledger.h"

/* Further damage is not recorded; it is found again once these rows are repaired. */
enum { DAMAGES_MAX = 256 };

struct damages {
    struct damage rows[DAMAGES_MAX];
    uint32_t count;
    uint64_t mended; /* since the ledger was opened */
    struct damage last;
};

/* Whether a batch's header, items and contents match its hash. */
bool batch_is_whole(const struct ledger *ledger, const struct hash *hash, struct slice header, struct slice body,
                    struct slice contents);
/* Ignores duplicates. */
void damage_found(struct ledger *ledger, const struct damage *damage);
/* Rechecks a leaf whose bytes and hash disagree. STATUS_OK: repaired. STATUS_CORRUPT: listed as damaged. */
enum status damage_look_at_leaf(struct ledger *ledger, uint64_t index) MUST_USE;
/* A height's block hash according to its state record, the last of the log's `size` leaves at that height. */
enum status damage_right_block(struct ledger *ledger, uint64_t height, uint64_t size, struct hash *ret_hash) MUST_USE;
/* Checks a height's root against the log and repairs it. STATUS_CORRUPT: more than the root is damaged. */
enum status damage_settle_root(struct ledger *ledger, struct checkpoint *checkpoint) MUST_USE;
/* Writes the right hash of a node of the log; level 0 is that of a leaf. */
void damage_mend_node(struct ledger *ledger, uint32_t level, uint64_t index, const struct hash *hash);

/* Corrects the hash of an unexecuted batch, or drops one that is beyond repair; it is refetched if needed. */
void damage_mend_hash(struct ledger *ledger, uint64_t id, const struct damage *damage);
void damage_drop(struct ledger *ledger, uint64_t id, const struct damage *damage);

/* Ports (replica/ports.h); the context is the ledger. */
void damage_mend(void *context, const struct damage *damage, const struct slice pieces[3]);
void damage_recall_leaf(void *context, uint64_t index, struct slice bytes, const struct hash *leaf_hash);
enum status damage_read(void *context, uint32_t k, struct damage *ret_damage) MUST_USE;
/* Counts a repair that the caller writes. */
void damage_settle(struct ledger *ledger, const struct damage *damage);

#endif
