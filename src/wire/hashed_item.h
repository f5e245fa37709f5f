/* A decoded item with the hash of its observation, so that everybody who handles the item shares one SHA-256. */
#ifndef WIRE_HASHED_ITEM_H
#define WIRE_HASHED_ITEM_H

#include "wire/item.h"

struct hashed_item {
    const struct item *item; /* valid; borrowed */
    struct slice bytes;      /* its encoding; borrowed */
    struct hash observation; /* SHA-256 of the observation of a tell or retract, otherwise of nothing */
};

struct hashed_item hashed_item_of(const struct item *item, struct slice bytes);

/* 64 bits, never 0, that two items of one member share when the second would be refused as a repetition. A collision (one in 2^44 at a
 * million items) makes a member refuse an item of its own client, and affects nobody else. */
uint64_t hashed_item_key(const struct hashed_item *hashed);
/* The key of a tell or retract. */
uint64_t hashed_key_of(enum item_kind kind, const struct question_id *question, const struct hash *observation);
/* The key of an item that a number sets apart from others of its kind. */
uint64_t hashed_key_of_number(enum item_kind kind, uint64_t number);
/* Tells items with the same key apart. */
uint64_t hashed_item_digest(const struct hashed_item *hashed);

/* Enough items for the processor to fetch their table slots side by side, and few enough for the stack. */
enum { HASHED_RUN_MAX = 16 };

struct hashed_run {
    uint32_t count;
    struct hashed_item hashed[HASHED_RUN_MAX];
    struct item items[HASHED_RUN_MAX];
};

/* The next items of a body that items_check has accepted. False at its end. */
bool hashed_run_next(struct item_cursor *cursor, struct hashed_run *ret_run);

#endif
