/* Gathered rows (index/inserts.h). */
#include "index/inserts.h"

#include <stdlib.h>

#include "base/check.h"

enum { INSERTS_COLUMNS_MAX = 12, INSERTS_BLOB_BYTES = 16384 };
/* There is a statement for each power of four. */
enum { INSERTS_STATEMENTS = 4, INSERTS_ROWS_MAX = 1 << 2 * (INSERTS_STATEMENTS - 1) };

struct inserts {
    sqlite3_stmt *statements[INSERTS_STATEMENTS];
    size_t columns;
    size_t rows;
    size_t blob_bytes;
    struct inserts_value values[INSERTS_ROWS_MAX * INSERTS_COLUMNS_MAX];
    uint8_t blobs[INSERTS_BLOB_BYTES];
};

static size_t inserts_rows_of(int statement) { return (size_t)1 << 2 * statement; }

static int inserts_prepare(sqlite3 *db, const struct inserts_table *table, size_t rows,
                           sqlite3_stmt **ret_statement) {
    sqlite3_str *text = sqlite3_str_new(db);
    sqlite3_str_appendf(text, "INSERT OR %s INTO %s VALUES ", table->on_conflict, table->name);
    for (size_t row = 0; row < rows; row++) {
        sqlite3_str_appendall(text, row > 0 ? ", (?" : "(?");
        for (size_t i = 1; i < table->columns; i++) sqlite3_str_appendall(text, ", ?");
        sqlite3_str_appendall(text, ")");
    }
    char *sql = sqlite3_str_finish(text);
    CHECK(sql != NULL);
    int result = sqlite3_prepare_v2(db, sql, -1, ret_statement, NULL);
    sqlite3_free(sql);
    return result;
}

int inserts_open(sqlite3 *db, const struct inserts_table *table, struct inserts **ret_inserts) {
    struct inserts *inserts = calloc(1, sizeof *inserts);
    int result = SQLITE_OK;
    CHECK(inserts != NULL && table->columns > 0 && table->columns <= INSERTS_COLUMNS_MAX);
    inserts->columns = table->columns;
    for (int i = 0; i < INSERTS_STATEMENTS && result == SQLITE_OK; i++)
        result = inserts_prepare(db, table, inserts_rows_of(i), &inserts->statements[i]);
    if (result == SQLITE_OK)
        *ret_inserts = inserts;
    else
        inserts_close(inserts);
    return result;
}

void inserts_close(struct inserts *inserts) {
    for (int i = 0; inserts != NULL && i < INSERTS_STATEMENTS; i++) (void)sqlite3_finalize(inserts->statements[i]);
    free(inserts);
}

size_t inserts_count(const struct inserts *inserts) { return inserts != NULL ? inserts->rows : 0; }

static int inserts_run(sqlite3_stmt *statement, const struct inserts_value *values, size_t count) {
    for (int i = 0; i < (int)count; i++) {
        if (values[i].blob.data != NULL)
            (void)sqlite3_bind_blob(statement, i + 1, values[i].blob.data, (int)values[i].blob.bytes, SQLITE_STATIC);
        else
            (void)sqlite3_bind_int64(statement, i + 1, values[i].number);
    }
    (void)sqlite3_step(statement);
    return sqlite3_reset(statement);
}

int inserts_flush(struct inserts *inserts) {
    const struct inserts_value *values = inserts->values;
    int result = SQLITE_OK;
    for (int i = INSERTS_STATEMENTS - 1; i >= 0; i--) {
        for (size_t rows = inserts_rows_of(i); inserts->rows >= rows; inserts->rows -= rows) {
            if (result == SQLITE_OK) result = inserts_run(inserts->statements[i], values, rows * inserts->columns);
            values += rows * inserts->columns;
        }
    }
    inserts->blob_bytes = 0;
    return result;
}

int inserts_add(struct inserts *inserts, const struct inserts_value *values, size_t count) {
    size_t bytes = 0;
    for (size_t i = 0; i < count; i++) bytes += values[i].blob.bytes;
    CHECK(count == inserts->columns && bytes <= INSERTS_BLOB_BYTES);
    bool is_full = inserts->rows == INSERTS_ROWS_MAX || inserts->blob_bytes + bytes > INSERTS_BLOB_BYTES;
    int result = is_full ? inserts_flush(inserts) : SQLITE_OK;
    struct inserts_value *row = &inserts->values[inserts->rows++ * count];
    for (size_t i = 0; i < count; i++) {
        row[i] = values[i];
        if (values[i].blob.data == NULL) continue;
        row[i].blob.data = memmove(inserts->blobs + inserts->blob_bytes, values[i].blob.data, values[i].blob.bytes);
        inserts->blob_bytes += values[i].blob.bytes;
    }
    return result;
}
