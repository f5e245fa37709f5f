/* The parts of a saved question's format that save.c and load.c share. */
#ifndef BELIEF_SAVE_H
#define BELIEF_SAVE_H

#include "belief/panel.h"

/* Without what is there only while an observation is open, and without what an item says. */
enum { OBSERVATION_BYTES = HASH_BYTES + 1, ITEM_BYTES = HASH_BYTES + 5 };

/* With the mode: a lifetime follows. */
enum { SAVED_STANDING = 0x80 };

/* Whether entries come and go: they are saved by their queues, and what follows from them isn't. */
static inline bool question_is_queued(const struct question *question) {
    return question_is_standing(question) || question_is_number(&question->parameters);
}

/* The largest size of an entry in a page, and the number of such entries. */
uint32_t question_entry_bytes(const struct question *question);
uint32_t question_page_entries(const struct question *question);

#endif
