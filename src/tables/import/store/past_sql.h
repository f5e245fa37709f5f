/* Statements on imports.db, for the files that keep tables in it. A failure ends the process. */
#ifndef IMPORT_PAST_SQL_H
#define IMPORT_PAST_SQL_H

#include <sqlite3.h>

#include "import/store/past.h"

struct past_value {
    bool is_text;
    struct slice text;
    uint64_t number;
};
#define PAST_TEXT(slice)   ((struct past_value){.is_text = true, .text = (slice)})
#define PAST_NUMBER(whole) ((struct past_value){.number = (uint64_t)(whole)})

/* The statement, reset, with the values as ?1, ?2 and so on. `sql` is a constant, since its address names it. */
sqlite3_stmt *past_bind(struct past *past, const char *sql, const struct past_value *values, size_t count);
#define PAST_VALUES(...)                                                                                             \
    (const struct past_value[]){__VA_ARGS__},                                                                        \
        sizeof((const struct past_value[]){__VA_ARGS__}) / sizeof(struct past_value)
#define PAST_QUERY(past, sql, ...) past_bind(past, sql, PAST_VALUES(__VA_ARGS__))
#define PAST_RUN(past, sql, ...)   ((void)past_step(past, PAST_QUERY(past, sql, __VA_ARGS__)))

/* Whether there is a further row. */
bool past_step(const struct past *past, sqlite3_stmt *statement);

/* Valid until the next step. */
static inline struct slice past_text_at(sqlite3_stmt *row, int column) {
    const unsigned char *text = sqlite3_column_text(row, column);
    return slice_of(text, (size_t)sqlite3_column_bytes(row, column));
}

static inline uint64_t past_number_at(sqlite3_stmt *row, int column) {
    return (uint64_t)sqlite3_column_int64(row, column);
}

#endif
