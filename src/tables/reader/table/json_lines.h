/* A program that writes a million lines of JSON gives each the same keys in the same order. Such a text is a table in disguise. This compares each line
 * with the first, instead of parsing it, and writes only the values, as CSV without a header.
 *
 * Invariant: it takes only what reader/table/records.h would read to the same rows in the same lines. One thing differs: a line feed within a
 * text becomes a carriage return. */
#ifndef READER_JSON_LINES_H
#define READER_JSON_LINES_H

#include "base/bytes.h"

/* The first line must be known to be valid JSON with so many fields. Returns NULL if any line is unlike it. The caller frees the table. */
char *json_lines_as_table(struct slice text, uint32_t fields, size_t *ret_bytes);

#endif
