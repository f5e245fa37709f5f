/* The queue for this member's lane: accepted items not yet in a batch, in order, plus the keys of all its unexecuted
 * (in-flight) items, so that duplicates are refused on submission (docs/trust/protocol.md 2).
 *
 * Items normally leave at the end of the turn, in as many batches as the limits require. If the lane is full or
 * temporarily unwritable, they stay queued and are persisted. Until then the queue can be rewound to a mark, which
 * makes submissions atomic. */
#ifndef REPLICA_OWN_H
#define REPLICA_OWN_H

#include <stdbool.h>

#include "base/bytes.h"
#include "base/limits.h"
#include "replica/replica.h"
#include "wire/hashed_item.h"

/* Queue space reserved for the member's level items and challenge answers. */
enum { OWN_SAID_ITEMS = 16, OWN_SAID_BYTES = 1024 };
/* Limit on our items in flight. */
#define OWN_KEYS_MAX (1u << 20)

struct own_item {
    uint16_t bytes; /* of its encoding */
    bool is_change; /* of the roster */
    uint32_t content_bytes;
    uint64_t key;
    uint64_t number; /* ascending; its key in the ledger */
};

struct own {
    uint8_t *body;
    uint8_t *contents;
    struct own_item *items;
    struct replica_mark filled; /* usage of the three arrays */
    uint64_t number;            /* of the next item, from 1 */
    uint64_t kept;              /* items with lower numbers are in the ledger */
    uint64_t *keys;             /* open addressing, 0: free */
    uint32_t keys_count;
    uint32_t keys_width; /* slots of the table that is in use */
    /* At most what the items in flight add to this member's account. It is exact only when there are none. */
    uint64_t promised_bytes;
};

/* For items whose price is not known. */
#define OWN_PROMISED_UNKNOWN (UINT64_C(1) << 62)

size_t own_bytes(void);
void own_init(struct own *own, void *memory, size_t bytes);
/* The lane restarts: forgets the items in batches and keeps the queued ones. */
void own_forget_emitted(struct own *own);
/* Appends a well-formed item under its hashed_item_key. `ret_batch` (from 0) and `ret_index` give its queue position.
 * A duplicate of an in-flight item gets the status that execution would give it, such as
 * STATUS_DUPLICATE_OBSERVATION, STATUS_UNKNOWN_OBSERVATION (a retract), STATUS_QUESTION_EXISTS or
 * STATUS_QUESTION_CLOSED. STATUS_BUSY at a limit. */
enum status own_append(struct own *own, enum item_kind kind, uint64_t key, struct slice bytes, struct slice content,
                       uint32_t *ret_batch, uint32_t *ret_index) MUST_USE;
/* Whether a tell for this observation is in flight and not yet retracted. */
bool own_has_told(const struct own *own, const struct question_id *question, struct slice observation);
/* Restores an earlier `filled`. Nothing may have been emitted or persisted since. */
void own_rewind(struct own *own, struct replica_mark mark);

/* Dequeues the first batch as a body (an array of items) and a contents array, and returns its item count. The ledger
 * can drop queued items numbered below `ret_forget`, which is 0 if it holds none of them. */
uint32_t own_take_batch(struct own *own, struct writer *ret_body, struct writer *ret_contents, uint64_t *ret_forget);
/* Persists the queued items not yet in the ledger. */
void own_keep(struct own *own, const struct replica_storage *storage);
/* Requeues a persisted item, in ascending order, unless it is already in flight. Statuses as own_append, or
 * STATUS_CORRUPT. */
enum status own_restore(struct own *own, uint64_t number, const struct item *item, struct slice bytes,
                        struct slice content) MUST_USE;
/* Removes the items that `judge` refuses and closes the gaps. `moved` learns of each item from the first gap on, with
 * seqs that count batches from 0; for a removed one, `to` is the next free position. The ledger can drop items below
 * the number returned. */
typedef enum status own_judge(const void *context, const struct hashed_item *item);
typedef void own_moved(void *context, const struct hashed_item *item, struct replica_place from,
                       struct replica_place to, enum status verdict);
uint64_t own_sift(struct own *own, own_judge *judge, own_moved *moved, void *context);
/* Visits the queue in order; `batch` and `index` as in own_append. */
typedef void own_item_visit(void *context, uint32_t batch, uint32_t index, struct slice bytes);
void own_each(const struct own *own, own_item_visit *visit, void *context);

/* Whether an equivalent item of ours is in flight. */
bool own_knows(const struct own *own, const struct item *item, struct slice bytes);
/* Adds the in-flight keys of batches that bypassed the queue, and removes those of executed ones. */
void own_remember(struct own *own, const struct item *item, struct slice bytes);
void own_forget(struct own *own, const struct hashed_run *run);
/* Prefetches the slot of a key that is about to be appended. */
void own_foresee(const struct own *own, uint64_t key);

#endif
