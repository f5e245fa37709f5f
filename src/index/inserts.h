/* New rows of one SQLite table, gathered so that one statement writes many. Starting and ending a statement costs more
 * than a row does. The functions return SQLite's codes. */
#ifndef INDEX_INSERTS_H
#define INDEX_INSERTS_H

#include <sqlite3.h>

#include "base/bytes.h"

struct inserts_table {
    const char *name;
    const char *on_conflict; /* as in INSERT OR ... */
    size_t columns;
};

struct inserts_value {
    int64_t number;
    struct slice blob; /* counts instead, unless its data is NULL */
};

struct inserts;

int inserts_open(sqlite3 *db, const struct inserts_table *table, struct inserts **ret_inserts);
/* Drops what is gathered. NULL is ignored. */
void inserts_close(struct inserts *inserts);

/* One value for each column (checked). They are copied. */
int inserts_add(struct inserts *inserts, const struct inserts_value *values, size_t count);
/* Writes what is gathered, in its order. */
int inserts_flush(struct inserts *inserts);
/* 0 for NULL. */
size_t inserts_count(const struct inserts *inserts);

#endif
