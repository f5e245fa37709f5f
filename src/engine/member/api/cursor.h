/* A cursor marks where the next page of a list begins. It is opaque to clients. */
#ifndef API_CURSOR_H
#define API_CURSOR_H

#include <stdint.h>

#include "base/status.h"
#include "text/text.h"
#include "wire/item.h"

/* Each list defines the meaning: an index, or a position in a lane. All zeros is the beginning. */
struct cursor {
    uint64_t major;
    uint64_t minor;
    uint64_t least;
};

/* For a walk through the subjects: the id of the last one that was looked at, and then 1. */
struct cursor cursor_of_id(const struct question_id *id);
/* False at the beginning. */
bool cursor_to_id(const struct cursor *cursor, struct question_id *ret_id);

/* A JSON string. */
void cursor_put(struct text *text, const struct cursor *cursor);
/* Only what cursor_put writes: STATUS_BAD_FORMAT. */
enum status cursor_read(const char *text, struct cursor *ret_cursor) MUST_USE;

#endif
