/* Normalises text, so that names that look the same have the same bytes. */
#ifndef TEXT_PLAIN_H
#define TEXT_PLAIN_H

#include <stdbool.h>

#include "base/bytes.h"

/* Converts to Unicode NFC (Mac file names are decomposed), trims blanks, and replaces control characters with blanks.
 * Invalid UTF-8 is copied unchanged. Idempotent. The caller frees the result, which ends in a NUL that `ret_bytes`
 * doesn't count. */
char *plain_text(struct slice text, size_t *ret_bytes);

/* Only the first of these. */
char *plain_composed(struct slice text, size_t *ret_bytes);
/* For a search: in lower case, and without accents. Ends in a NUL, and the caller frees it. */
char *plain_folded(struct slice text);
/* Whether the text has control characters other than tabs and line ends, as left by terminals or fixed-width
 * fields. */
bool plain_has_controls(struct slice text);

#endif
