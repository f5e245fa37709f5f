/* The questions that this member has asked, of which the state names only the first asker. It is a cache in memory, so it may forget any of them. */
#ifndef HTTP_JOINED_H
#define HTTP_JOINED_H

#include "wire/item.h"

enum { JOINED_SLOTS = 4096 };

struct joined {
    struct question_id ids[JOINED_SLOTS];
};

static inline size_t joined_slot(const struct question_id *id) {
    return ((size_t)id->bytes[0] << 8 | id->bytes[1]) % JOINED_SLOTS;
}

static inline void joined_add(struct joined *joined, const struct question_id *id) {
    joined->ids[joined_slot(id)] = *id;
}

static inline bool joined_has(const struct joined *joined, const struct question_id *id) {
    return question_id_equal(&joined->ids[joined_slot(id)], id);
}

#endif
