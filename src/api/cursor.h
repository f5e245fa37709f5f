/* A cursor marks where the next page of a list begins. It is opaque to clients. */
#ifndef API_CURSOR_H
#define API_CURSOR_H

#include <stdint.h>

#include "base/status.h"
#include "text/text.h"

/* Each list defines the meaning: an index, or a position in a lane. All zeros is the beginning. */
struct cursor {
    uint64_t major;
    uint64_t minor;
    uint64_t least;
};

/* A JSON string. */
void cursor_put(struct text *text, const struct cursor *cursor);
/* Only what cursor_put writes: STATUS_BAD_FORMAT. */
enum status cursor_read(const char *text, struct cursor *ret_cursor) MUST_USE;

#endif
