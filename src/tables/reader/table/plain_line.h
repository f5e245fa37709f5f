/* A sheet is read from top to bottom, and unquoted in place. Most of its lines need neither, so this splits one of them by itself,
 * on any thread. */
#ifndef READER_PLAIN_LINE_H
#define READER_PLAIN_LINE_H

#include "reader/table/sheet.h"

/* Gives the fields of the row at `line` as sheet_next and sheet_trim would, and returns its length with the line's end. Returns 0
 * if it has another width, no end, a control character or a quote inside a field, or may be no row at all. `ret_is_ascii`: the
 * fields have only printable ASCII. */
size_t plain_line_split(const struct sheet *sheet, const char *line, struct slice *ret_fields, bool *ret_is_ascii);

#endif
