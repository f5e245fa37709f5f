/* A decoded item with the hash of its observation, so that SHA-256 runs only once. */
#ifndef WIRE_HASHED_ITEM_H
#define WIRE_HASHED_ITEM_H

#include "wire/item.h"

struct hashed_item {
    const struct item *item; /* valid; borrowed */
    struct slice bytes;      /* its encoding; borrowed */
    struct hash observation; /* SHA-256 of the observation of a tell or retract, otherwise of nothing */
    uint64_t key;            /* hashed_item_key if it is known already, otherwise 0 */
};

struct hashed_item hashed_item_of(const struct item *item, struct slice bytes);

/* A nonzero 64-bit key, equal for two items of a member if the second would be refused as a duplicate. A collision
 * (one in 2^44 at a million items) only makes a member refuse its own client's item. */
uint64_t hashed_item_key(const struct hashed_item *hashed);
/* The key of a tell or retract. */
uint64_t hashed_key_of(enum item_kind kind, const struct question_id *question, const struct hash *observation);
/* The key of an item identified by its kind and a number. */
uint64_t hashed_key_of_number(enum item_kind kind, uint64_t number);
/* Tells items with the same key apart. */
uint64_t hashed_item_digest(const struct hashed_item *hashed);

/* Enough items to prefetch their table slots in parallel, and few enough for the stack. */
enum { HASHED_RUN_MAX = 16 };

struct hashed_run {
    uint32_t count;
    struct hashed_item hashed[HASHED_RUN_MAX];
    struct item items[HASHED_RUN_MAX];
};

/* The next items of a body that items_check has accepted. False at its end. */
bool hashed_run_next(struct item_cursor *cursor, struct hashed_run *ret_run);

#endif
