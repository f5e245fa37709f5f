/* The one place where a file's bytes become text. Windows programs state a file's encoding in a byte order mark, and libunistring converts
 * what is marked as UTF-16. Nothing is guessed: any other file passes as it is, for its parser to validate. */
#ifndef HOME_ENCODING_H
#define HOME_ENCODING_H

#include "base/bytes.h"

/* The room that is always enough for the file as UTF-8. */
size_t encoding_room(struct slice file);
/* Converts in place, and drops the mark. Returns NULL, or a sentence that names the encoding and says why it is refused.
 * No copy stays in memory, so the text may be a secret. */
const char *encoding_decode(char *text, size_t capacity, size_t *bytes) MUST_USE;

#endif
