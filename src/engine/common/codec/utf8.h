/* UTF-8 (RFC 3629): the one check of text that comes from outside. */
#ifndef CODEC_UTF8_H
#define CODEC_UTF8_H

#include <stdbool.h>

#include "base/bytes.h"

/* True when the bytes are well-formed UTF-8: nothing overlong, no surrogates, nothing above U+10FFFF. The empty text
 * and U+0000 are well formed. */
bool utf8_valid(struct slice text);

/* Whether valid UTF-8 text is empty or has only whitespace and invisible characters. */
bool utf8_blank(struct slice text);

/* Whether the text begins with a character that can reorder or break the line that it is shown in, its neighbours
 * included: overrides, embeddings and isolates of direction (U+202A to U+202E, U+2066 to U+2069), and the separators
 * U+2028 and U+2029. All take three bytes. */
bool utf8_reorders(struct slice text);

/* The text without the byte order marks at its start. A file that was converted carelessly has several. */
static inline struct slice utf8_unmarked(struct slice text) {
    while (text.bytes >= 3 && memcmp(text.data, "\xef\xbb\xbf", 3) == 0)
        text = slice_of(text.data + 3, text.bytes - 3);
    return text;
}

static inline bool utf8_is_marked_as_utf16(struct slice file) {
    return file.bytes >= 2 && (memcmp(file.data, "\xff\xfe", 2) == 0 || memcmp(file.data, "\xfe\xff", 2) == 0);
}

#endif
