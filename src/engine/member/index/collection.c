/* Storing and finding the objects of the TAXII collection (index/collection.h). */
#include "index/collection.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "codec/rfc3339.h"

enum {
    COLLECTION_INSERT,
    COLLECTION_SUPERSEDE,
    COLLECTION_THIN,
    COLLECTION_HEIGHT,
    COLLECTION_MARK,
    COLLECTION_UNMARK,
    COLLECTION_LATEST,
    COLLECTION_NEXT_LIVE,
    COLLECTION_NEWEST,
    COLLECTION_NEXT_OLD,
    COLLECTION_FORGET
};

/* Commits are synced: an indicator that was served and then forgotten would never be revoked. */
const struct sidecar_layout collection_layout = {
    .file = "taxii.db",
    .is_synced = true,
    .setup = "CREATE TABLE IF NOT EXISTS object (added_us INTEGER PRIMARY KEY, id, version_us, is_first, is_last,"
             " question, height, json, UNIQUE (id, version_us));"
             "CREATE INDEX IF NOT EXISTS object_question ON object (question);"
             "CREATE INDEX IF NOT EXISTS object_version ON object (version_us);"
             "CREATE TEMP TABLE marked (question PRIMARY KEY) WITHOUT ROWID",
    .statements =
        {
            [COLLECTION_INSERT] =
                ("INSERT OR IGNORE INTO object VALUES ("
                 "(max(?6, coalesce((SELECT max(added_us) FROM object), 0)) / 1000 + 1) * 1000, ?1, ?2, "
                 "NOT EXISTS (SELECT 1 FROM object WHERE id = ?1), 1, ?3, ?4, ?5)"),
            [COLLECTION_SUPERSEDE] = "UPDATE object SET is_last = 0 WHERE id = ?1 AND version_us < ?2",
            [COLLECTION_THIN] = "DELETE FROM object WHERE id = ?1 AND version_us < ?2 AND NOT is_first",
            [COLLECTION_NEWEST] = "SELECT max(added_us) FROM object",
            [COLLECTION_HEIGHT] = "SELECT max(height) FROM object",
            [COLLECTION_MARK] = "INSERT OR IGNORE INTO marked VALUES (?)",
            [COLLECTION_UNMARK] = "DELETE FROM marked WHERE question = ?",
            [COLLECTION_LATEST] = "SELECT json, height FROM object WHERE question = ? ORDER BY added_us DESC LIMIT 1",
            [COLLECTION_NEXT_LIVE] = ("SELECT question FROM object WHERE question > ? AND is_last AND "
                                      "NOT instr(json, '\"revoked\":true') ORDER BY question LIMIT 1"),
            /* The newest object stays, since the next one must be added after it. */
            [COLLECTION_NEXT_OLD] = ("SELECT added_us, json FROM object WHERE added_us > ?1 AND added_us < ?2 AND "
                                     "added_us < (SELECT max(added_us) FROM object) ORDER BY added_us LIMIT 1"),
            [COLLECTION_FORGET] = "DELETE FROM object WHERE id = (SELECT id FROM object WHERE added_us = ?)",
        },
};

static struct slice collection_text(sqlite3_stmt *row, int column) {
    const unsigned char *text = sqlite3_column_text(row, column);
    return slice_of(text, (size_t)sqlite3_column_bytes(row, column));
}

static uint64_t collection_version_us(const json_t *object) {
    const char *modified = json_string_value(json_object_get(object, "modified"));
    uint64_t time_us;
    return modified != NULL && rfc3339_read_utc(slice_of_text(modified), &time_us) == STATUS_OK ? time_us : 0;
}

/* With id and version bound. */
static sqlite3_stmt *collection_statement(struct sidecar *collection, int name, const json_t *object) {
    sqlite3_stmt *statement = collection->statements[name];
    (void)sqlite3_bind_text(statement, 1, json_string_value(json_object_get(object, "id")), -1, SQLITE_STATIC);
    (void)sqlite3_bind_int64(statement, 2, (int64_t)collection_version_us(object));
    return statement;
}

void collection_add(struct sidecar *collection, const json_t *object, struct collection_origin origin,
                    uint64_t now_us) {
    char *json = json_dumps(object, JSON_COMPACT);
    CHECK(json != NULL);
    (void)sidecar_step(collection, collection_statement(collection, COLLECTION_SUPERSEDE, object));
    sqlite3_stmt *insert = collection_statement(collection, COLLECTION_INSERT, object);
    (void)sqlite3_bind_text(insert, 3, origin.question, -1, SQLITE_STATIC);
    (void)sqlite3_bind_int64(insert, 4, (int64_t)origin.height);
    (void)sqlite3_bind_text(insert, 5, json, -1, SQLITE_STATIC);
    (void)sqlite3_bind_int64(insert, 6, (int64_t)now_us);
    (void)sidecar_step(collection, insert);
    (void)sidecar_step(collection, collection_statement(collection, COLLECTION_THIN, object));
    free(json);
}

uint64_t collection_height(struct sidecar *collection) {
    sqlite3_stmt *row = collection->statements[COLLECTION_HEIGHT];
    if (!sidecar_step(collection, row)) return 0;
    uint64_t height = (uint64_t)sqlite3_column_int64(row, 0);
    (void)sqlite3_reset(row);
    return height;
}

bool collection_mark(struct sidecar *collection, const char *question, bool is_marked) {
    sqlite3_stmt *statement = collection->statements[is_marked ? COLLECTION_MARK : COLLECTION_UNMARK];
    (void)sqlite3_bind_text(statement, 1, question, -1, SQLITE_STATIC);
    (void)sidecar_step(collection, statement);
    return (sqlite3_changes(collection->db) > 0) != is_marked;
}

void collection_clear_marks(struct sidecar *collection) { (void)sidecar_run(collection, "DELETE FROM marked"); }

uint64_t collection_newest_us(struct sidecar *collection) {
    sqlite3_stmt *row = collection->statements[COLLECTION_NEWEST];
    uint64_t added_us = sidecar_step(collection, row) ? (uint64_t)sqlite3_column_int64(row, 0) : 0;
    (void)sqlite3_reset(row);
    return added_us;
}

bool collection_forget(struct sidecar *collection, uint64_t before_us, unsigned limit, uint64_t *added_us) {
    sqlite3_stmt *row = collection->statements[COLLECTION_NEXT_OLD],
                 *drop = collection->statements[COLLECTION_FORGET];
    for (; limit > 0; limit--) {
        (void)sqlite3_bind_int64(row, 1, (int64_t)*added_us);
        (void)sqlite3_bind_int64(row, 2, (int64_t)before_us);
        if (!sidecar_step(collection, row)) return false;
        *added_us = (uint64_t)sqlite3_column_int64(row, 0);
        struct slice text = collection_text(row, 1);
        json_t *object = json_loadb((const char *)text.data, text.bytes, 0, NULL);
        (void)sqlite3_reset(row);
        (void)sqlite3_bind_int64(drop, 1, (int64_t)*added_us);
        if (json_is_true(json_object_get(object, "revoked"))) (void)sidecar_step(collection, drop);
        json_decref(object);
    }
    return true;
}

bool collection_next_live(struct sidecar *collection, char question[COLLECTION_QUESTION_BYTES]) {
    sqlite3_stmt *row = collection->statements[COLLECTION_NEXT_LIVE];
    char after[COLLECTION_QUESTION_BYTES];
    memcpy(after, question, sizeof after);
    (void)sqlite3_bind_text(row, 1, after, -1, SQLITE_STATIC);
    if (!sidecar_step(collection, row)) return false;
    struct slice next = collection_text(row, 0);
    (void)snprintf(question, COLLECTION_QUESTION_BYTES, "%.*s", (int)next.bytes, (const char *)next.data);
    (void)sqlite3_reset(row);
    return strcmp(question, after) > 0;
}

json_t *collection_latest(struct sidecar *collection, const char *question, uint64_t *ret_height) {
    sqlite3_stmt *row = collection->statements[COLLECTION_LATEST];
    (void)sqlite3_bind_text(row, 1, question, -1, SQLITE_STATIC);
    if (!sidecar_step(collection, row)) return NULL;
    struct slice text = collection_text(row, 0);
    json_t *object = json_loadb((const char *)text.data, text.bytes, 0, NULL);
    *ret_height = (uint64_t)sqlite3_column_int64(row, 1);
    (void)sqlite3_reset(row);
    if (json_is_object(object)) return object;
    json_decref(object);
    (void)sidecar_check(collection, SQLITE_CORRUPT);
    return NULL;
}

/* Filters. */

/* Takes the first value off a list, which is NULL after the last one. */
static struct slice collection_next_value(const char **list) {
    struct slice value = slice_of(*list, strcspn(*list, ","));
    *list = (*list)[value.bytes] == ',' ? *list + value.bytes + 1 : NULL;
    return value;
}

static bool collection_lists(const char *list, struct slice wanted) {
    while (list != NULL)
        if (slice_equal(collection_next_value(&list), wanted)) return true;
    return false;
}

static bool collection_allows(const char *list, const char *value) {
    return list == NULL || collection_lists(list, slice_of_text(value));
}

/* "all" stands alone, and no value comes twice (3.4.1). */
bool collection_versions_valid(const char *versions) {
    if (strcmp(versions, "all") == 0) return true;
    while (versions != NULL) {
        struct slice value = collection_next_value(&versions);
        uint64_t time_us;
        if (collection_lists(versions, value)) return false;
        if (!collection_lists("first,last", value) && rfc3339_read_utc(value, &time_us) != STATUS_OK) return false;
    }
    return true;
}

static void collection_where_id(sqlite3_str *sql, const char *ids) {
    if (ids == NULL) return;
    sqlite3_str_appendall(sql, " AND id IN (''");
    while (ids != NULL) {
        struct slice id = collection_next_value(&ids);
        sqlite3_str_appendf(sql, ", %.*Q", (int)id.bytes, (const char *)id.data);
    }
    sqlite3_str_appendall(sql, ")");
}

static void collection_where_version(sqlite3_str *sql, const char *versions) {
    if (collection_allows(versions, "all")) return;
    sqlite3_str_appendf(sql, " AND (%s%sversion_us IN (-1",
                        collection_allows(versions, "first") ? "is_first OR " : "",
                        collection_allows(versions, "last") ? "is_last OR " : "");
    for (uint64_t time_us; versions != NULL;)
        if (rfc3339_read_utc(collection_next_value(&versions), &time_us) == STATUS_OK)
            sqlite3_str_appendf(sql, ", %lld", (long long)time_us);
    sqlite3_str_appendall(sql, "))");
}

/* A filter that few objects pass has an index. The plus keeps SQLite from using one where nearly all pass.
 * The limit lets it stop early where it has to sort; one more row shows whether there are more. */
static char *collection_query(const struct collection_filter *filter, uint64_t limit) {
    sqlite3_str *sql = sqlite3_str_new(NULL);
    sqlite3_str_appendf(sql, "SELECT added_us, version_us, id, json FROM object WHERE added_us > %lld",
                        (long long)filter->added_after_us);
    if (!collection_allows(filter->types, "indicator")) sqlite3_str_appendall(sql, " AND question IS NULL");
    if (!collection_allows(filter->types, "identity")) sqlite3_str_appendall(sql, " AND +question IS NOT NULL");
    collection_where_id(sql, filter->ids);
    collection_where_version(sql, filter->versions);
    sqlite3_str_appendf(sql, " ORDER BY added_us LIMIT %lld", (long long)limit + 1);
    return sqlite3_str_finish(sql);
}

bool collection_select(struct sidecar *collection, const struct collection_filter *filter, uint64_t limit,
                       collection_visit *visit, void *context) {
    sqlite3_stmt *row = NULL;
    if (!collection_allows(filter->spec_versions, "2.1")) return false;
    char *sql = collection_query(filter, limit);
    CHECK(sql != NULL);
    (void)sidecar_check(collection, sqlite3_prepare_v2(collection->db, sql, -1, &row, NULL));
    sqlite3_free(sql);
    bool has_row = sidecar_step(collection, row);
    for (; has_row && limit > 0; limit--) {
        visit(context, &(struct collection_entry){(uint64_t)sqlite3_column_int64(row, 0),
                                                  (uint64_t)sqlite3_column_int64(row, 1), collection_text(row, 2),
                                                  collection_text(row, 3)});
        has_row = sidecar_step(collection, row);
    }
    (void)sqlite3_finalize(row);
    return has_row;
}
