/* A decoded item with the hash of its observation, so that everybody who handles the item shares one SHA-256. */
#ifndef WIRE_HASHED_ITEM_H
#define WIRE_HASHED_ITEM_H

#include "wire/item.h"

struct hashed_item {
    const struct item *item; /* valid; borrowed */
    struct slice bytes;      /* its encoding; borrowed */
    struct hash observation; /* SHA-256 of the observation of a tell or retract */
};

struct hashed_item hashed_item_of(const struct item *item, struct slice bytes);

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
