/* Turns a file's bytes into its text: undoes gzip or a ZIP archive of one file, and then its encoding (home/encoding.h). */
#ifndef READER_UNPACK_H
#define READER_UNPACK_H

#include "reader/tokens.h"

/* `*text` is on the heap and may be replaced; the caller frees it in any case. STATUS_TRUNCATED, STATUS_BAD_FORMAT, or
 * STATUS_TOO_LARGE if it would unpack to more than TOKENS_BYTES_MAX, which costs no memory. */
enum status unpack_text(char **text, size_t *bytes, struct blame *ret_blame) MUST_USE;
/* Only the last of those steps. */
enum status unpack_encoding(char **text, size_t *bytes, struct blame *ret_blame) MUST_USE;

#endif
