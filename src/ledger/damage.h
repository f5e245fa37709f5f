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

/* Whether a batch is what its hash says: header, items and contents. */
bool batch_is_whole(const struct ledger *ledger, const struct hash *hash, struct slice header, struct slice body,
                    struct slice contents);
/* Remembers it, once. */
void damage_found(struct ledger *ledger, const struct damage *damage);
/* Looks at it again: a leaf whose bytes or hash do not match each other. STATUS_OK: it is mended. STATUS_CORRUPT: it is
 * remembered. */
enum status damage_look_at_leaf(struct ledger *ledger, uint64_t index) MUST_USE;
/* The hash of the block of a height, as its state record has it: the last of the `size` leaves that there are after it. */
enum status damage_right_block(struct ledger *ledger, uint64_t height, uint64_t size, struct hash *ret_hash) MUST_USE;
/* Holds the root of a height against the log, and mends it. STATUS_CORRUPT: more than the root is damaged. */
enum status damage_settle_root(struct ledger *ledger, struct checkpoint *checkpoint) MUST_USE;
/* Writes the right hash of a node of the log; level 0 is that of a leaf. */
void damage_mend_node(struct ledger *ledger, uint32_t level, uint64_t index, const struct hash *hash);

/* Of a batch that waits, by its id: writes the right hash, or drops what can't be mended. It comes again if anybody needs it. */
void damage_mend_hash(struct ledger *ledger, uint64_t id, const struct damage *damage);
void damage_drop(struct ledger *ledger, uint64_t id, const struct damage *damage);

/* Ports (replica/ports.h); the context is the ledger. */
void damage_mend(void *context, const struct damage *damage, const struct slice pieces[3]);
void damage_recall_leaf(void *context, uint64_t index, struct slice bytes, const struct hash *leaf_hash);
enum status damage_read(void *context, uint32_t k, struct damage *ret_damage) MUST_USE;

#endif
