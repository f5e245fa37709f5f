/* The parts of a saved question's format that save.c and load.c share. */
#ifndef BELIEF_SAVE_H
#define BELIEF_SAVE_H

#include "belief/questions/panel.h"

/* Excluding an open observation's extra fields and an item's values. */
enum { OBSERVATION_BYTES = HASH_BYTES + 1, ITEM_BYTES = HASH_BYTES + 5 };

/* Flags in the mode: a lifetime follows; it tracks support, and min_support follows; it waits for all; it has no owner; it has
 * weights of its own. */
enum {
    SAVED_STANDING = 0x80,
    SAVED_SUPPORT = 0x40,
    SAVED_WAITING = 0x20,
    SAVED_OWNERLESS = 0x10,
    SAVED_OWN_WEIGHTS = 0x08
};

/* Whether entries can expire. They are then saved in queue order, without derived data. */
static inline bool question_is_queued(const struct question *question) {
    return question_is_standing(question) || question_is_number(&question->parameters);
}

/* The largest size of an entry in a page, and the number of such entries. */
uint32_t question_entry_bytes(const struct question *question);
uint32_t question_page_entries(const struct question *question);

#endif
