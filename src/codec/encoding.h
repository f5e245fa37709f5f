/* Converts text files to UTF-8: strips a byte-order mark and decodes UTF-16, both common on Windows. Any other input
 * passes through unchanged for the parser to validate. */
#ifndef CODEC_ENCODING_H
#define CODEC_ENCODING_H

#include <stdbool.h>

#include "base/bytes.h"

enum encoding_kind { ENCODING_UNKNOWN, ENCODING_UTF8, ENCODING_UTF16_LITTLE, ENCODING_UTF16_BIG };

/* All zeros is the beginning of a text. */
struct encoding {
    enum encoding_kind kind;
};

/* What must be read before the kind is known, unless the text is shorter; and the most that one call may leave in `text`
 * because the rest of a character is missing. */
enum { ENCODING_BYTES_AHEAD = 4 };

/* Moves what there is from `text` to the writer, as UTF-8, as long as there is room for 4 bytes more. STATUS_BAD_FORMAT: half a
 * character of UTF-16, which stays in `text`. `is_last`: nothing comes after `text`. */
enum status encoding_decode(struct encoding *encoding, struct reader *text, bool is_last,
                            struct writer *writer) MUST_USE;

/* All of a text. STATUS_TOO_LARGE: it does not fit into the capacity. */
enum status encoding_decode_all(struct slice text, char *ret_text, size_t capacity, size_t *ret_bytes) MUST_USE;

#endif
