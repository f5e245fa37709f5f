/* Checkers fill in their sample in a spreadsheet, which saves it as a workbook (.xlsx, ECMA-376). This turns its one filled sheet into CSV, for the
 * readers of tables. libzip and Expat read the containers.
 *
 * Invariant: each row has the line of its number, so a refusal names the row that the user sees. */
#ifndef READER_WORKBOOK_H
#define READER_WORKBOOK_H

#include <jansson.h>

#include "reader/field/guide.h"

/* Reads the sheet of this name, whatever its case; if it is NULL, the only filled one that is not hidden. The caller frees the text.
 * Its cells are read as `release` did, for a sample that this has drawn.
 * STATUS_NOT_FOUND: it is no workbook. Otherwise STATUS_BAD_FORMAT, STATUS_MISSING, STATUS_TOO_MANY,
 * or STATUS_TOO_LARGE if its parts together, or the table, are larger than TOKENS_BYTES_MAX. */
enum status workbook_read(struct slice file, const char *sheet, enum reading_release release, char **ret_text,
                          size_t *ret_bytes, struct blame *ret_blame) MUST_USE;
/* The names of its sheets that are not hidden, as a new array; empty if it is no workbook. */
json_t *workbook_list_sheets(struct slice file);

#endif
