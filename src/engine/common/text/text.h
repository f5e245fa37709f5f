/* A growing buffer for answers. If memory runs out or it exceeds TEXT_BYTES_MAX, it is marked as failed and ignores
 * further writes, so a request is refused rather than half answered. */
#ifndef TEXT_TEXT_H
#define TEXT_TEXT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/bytes.h"

/* The largest answer is a page of questions, or a certificate file. */
#define TEXT_BYTES_MAX ((size_t)64 * 1024 * 1024)

struct text {
    char *data; /* malloc'ed, not ended by a NUL */
    size_t bytes;
    size_t capacity;
    bool failed;
    bool is_unbounded; /* for a whole list, which the state's budget bounds */
};

void text_put(struct text *text, const void *data, size_t bytes);
void text_put_text(struct text *text, const char *data);
void text_format(struct text *text, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* A JSON string: quoted and escaped. The slice is UTF-8. */
void text_put_string(struct text *text, struct slice string);
/* For a number that another member chose. Many parsers refuse a whole answer for one integer above 2^63 - 1. */
static inline uint64_t text_readable(uint64_t value) { return value < INT64_MAX ? value : INT64_MAX; }
void text_put_whole(struct text *text, int64_t value);
/* The shortest decimal that reads back as the same number; finite ones only. */
void text_put_double(struct text *text, double value);
/* A quoted run of lower-case hex. */
void text_put_hex(struct text *text, const void *data, size_t bytes);
/* Frees and empties. */
void text_free(struct text *text);

#endif
