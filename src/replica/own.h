/* The queue for this member's lane: accepted items that are not in a batch yet, in order, and the keys of its
 * unexecuted items, so that duplicates are refused on submission (docs/protocol.md 2).
 *
 * Mostly they leave at the end of the turn in which they came, in one batch, or several when they pass its limits. When the
 * lane has no place for them, or can't be signed in for the moment, they stay, and the ledger keeps them. What came last can be
 * taken back (marks) until the ledger has it: a submission is taken whole or not at all. */
#ifndef REPLICA_OWN_H
#define REPLICA_OWN_H

#include <stdbool.h>

#include "base/bytes.h"
#include "base/limits.h"
#include "replica/replica.h"
#include "wire/hashed_item.h"

/* What only the member itself can use of the room for own items, for its level and its answers to challenges. */
enum { OWN_SAID_ITEMS = 16, OWN_SAID_BYTES = 1024 };
/* Own items that may be on their way at one time. */
#define OWN_KEYS_MAX (1u << 20)

struct own_item {
    uint32_t bytes; /* of its encoding */
    uint32_t content_bytes;
    uint64_t key;
    uint64_t number; /* ascending; under it the ledger keeps it */
};

struct own {
    uint8_t *body;
    uint8_t *contents;
    struct own_item *items;
    struct replica_mark filled; /* how much of these three waits */
    uint64_t number;            /* of the next item, from 1 */
    uint64_t kept;              /* items with lower numbers are in the ledger */
    uint64_t *keys;             /* open addressing, 0: free */
    uint32_t keys_count;
    uint32_t keys_width; /* slots of the table that is in use */
};

size_t own_bytes(void);
void own_init(struct own *own, void *memory, size_t bytes);
/* The lane begins again: what is in batches is no longer on its way, what waits stays. */
void own_forget_emitted(struct own *own);
/* Appends an item whose form was checked, under its hashed_item_key. `ret_batch` (from 0) and `ret_index`: where it will be among those that wait. When
 * the same one is on its way, what execution would say to the second: STATUS_DUPLICATE_OBSERVATION, STATUS_UNKNOWN_OBSERVATION (a
 * retract), STATUS_QUESTION_EXISTS, STATUS_QUESTION_CLOSED. STATUS_BUSY when one of the limits above is reached. */
enum status own_append(struct own *own, enum item_kind kind, uint64_t key, struct slice bytes, struct slice content,
                       uint32_t *ret_batch, uint32_t *ret_index) MUST_USE;
/* Whether what this retract takes back is on its way and not taken back yet. */
bool own_has_told(const struct own *own, const struct question_id *question, struct slice observation);
/* Back to what `filled` was, when nothing has left and nothing was kept since. */
void own_rewind(struct own *own, struct replica_mark mark);

/* Takes the first batch out of what waits: its body (an array of items) and its contents array. Returns how many items it
 * has. `ret_forget`: what the ledger keeps under lower numbers is in a batch now; 0 when it keeps none of them. */
uint32_t own_take_batch(struct own *own, struct writer *ret_body, struct writer *ret_contents, uint64_t *ret_forget);
/* Hands the ledger what waits and is not in it yet. */
void own_keep(struct own *own, const struct replica_storage *storage);
/* Appends what the ledger kept, numbers ascending; passed over when it is in a batch that is on its way. As own_append, or
 * STATUS_CORRUPT. */
enum status own_restore(struct own *own, uint64_t number, const struct item *item, struct slice bytes,
                        struct slice content) MUST_USE;
/* Leaves out what `is_new` denies; all others follow each other as if it had never come. Returns the number below which the ledger needs to
 * keep nothing. */
typedef bool own_judge(const void *context, const struct item *item, struct slice bytes);
uint64_t own_sift(struct own *own, own_judge *is_new, const void *context);
/* All that waits, in order; `batch` and `index` as own_append says. */
typedef void own_visit(void *context, uint32_t batch, uint32_t index, struct slice bytes);
void own_each(const struct own *own, own_visit *visit, void *context);

/* Whether the same item of this member is on its way. */
bool own_knows(const struct own *own, const struct item *item, struct slice bytes);
/* Keys of items on their way: remember is for batches that come from elsewhere, forget for executed ones. */
void own_remember(struct own *own, const struct item *item, struct slice bytes);
void own_forget(struct own *own, const struct hashed_run *run);
/* A hint for the processor's cache: this key is about to be appended. */
void own_foresee(const struct own *own, uint64_t key);

#endif
