/* A CSV reader (RFC 4180), strict where that catches mistakes: a quote inside a bare field, text after a closing
 * quote, and rows of the wrong length are refused with their line number.
 *
 * Invariant: fields are returned exactly as written, unquoted; malformed input is never guessed at. */
#ifndef READER_CSV_H
#define READER_CSV_H

#include <stdbool.h>
#include <stdint.h>

#include "base/bytes.h"
#include "base/status.h"

enum { CSV_FIELDS_MAX = 256 };

/* The read position. Fields are unquoted in place, which modifies the text. */
struct csv {
    char *at;
    char *end;
    uint64_t line;   /* of the next record, from 1 */
    char separator;  /* a comma, unless changed before reading */
    bool is_padded;  /* if set, spaces may come before an opening quote */
    bool is_lenient; /* if set, a quote inside a bare field is a character like any other */
};

struct csv_record {
    uint64_t line; /* where it begins */
    uint32_t count;
    struct slice fields[CSV_FIELDS_MAX]; /* the first `count` are set */
};

/* `text` must outlive the records. */
struct csv csv_of(char *text, size_t bytes);
/* The next record; empty lines are skipped. STATUS_NOT_FOUND at the end. STATUS_BAD_FORMAT: a stray quote,
 * STATUS_TRUNCATED: a quote that is never closed, STATUS_TOO_MANY: fields; `csv->line` is then the record's line. */
enum status csv_next(struct csv *csv, struct csv_record *ret_record) MUST_USE;

#endif
