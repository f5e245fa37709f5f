/* What feeds have served (feeds/store/served.h). Its tables are defined in past.c. */
#include "feeds/store/served.h"

#include <stdlib.h>

#include "base/check.h"
#include "import/store/past_sql.h"

/* A feed that has not served a report for several rescans is taken to be abandoned. */
enum { SERVED_TRUSTED_S = 30 * 86400 };

/* For the row `s` of the feed ?1, at the time ?2. */
#define SERVED_IS_MISSING                                                                                            \
    " NOT EXISTS (SELECT 1 FROM served o JOIN part p ON (p.feed, p.name, p.stamp) = (o.feed, o.part, o.stamp)"       \
    " WHERE o.id = s.id AND (o.feed = ?1 OR o.seen > ?2))"

void served_note(struct past *past, const struct served_place *place, struct slice id, int64_t now_s) {
    if (place->feed == 0) return;
    PAST_RUN(past, "REPLACE INTO served VALUES (?1, ?2, ?3, ?4, ?5)", PAST_TEXT(id), PAST_NUMBER(place->feed),
             PAST_TEXT(slice_of_text(place->part)), PAST_NUMBER(place->stamp), PAST_NUMBER(now_s));
}

void served_forget(struct past *past, uint64_t feed, struct slice id) {
    PAST_RUN(past, "DELETE FROM served WHERE id = ?1 AND feed = ?2", PAST_TEXT(id), PAST_NUMBER(feed));
}

uint64_t served_stamp(struct past *past, uint64_t feed, const char *part) {
    sqlite3_stmt *row = PAST_QUERY(past, "SELECT stamp FROM part WHERE feed = ?1 AND name = ?2", PAST_NUMBER(feed),
                                   PAST_TEXT(slice_of_text(part)));
    return past_step(past, row) ? past_number_at(row, 0) : 0;
}

void served_set_stamp(struct past *past, const struct served_place *place) {
    PAST_RUN(past, "REPLACE INTO part VALUES (?1, ?2, ?3)", PAST_NUMBER(place->feed),
             PAST_TEXT(slice_of_text(place->part)), PAST_NUMBER(place->stamp));
}

void served_keep_parts(struct past *past, uint64_t feed, const json_t *parts) {
    sqlite3_stmt *row = PAST_QUERY(past, "SELECT name FROM part WHERE feed = ?1", PAST_NUMBER(feed));
    while (past_step(past, row)) {
        struct slice name = past_text_at(row, 0);
        /* Jansson 2.13, as in Ubuntu 22.04, takes only keys that end with a NUL. */
        char *key = strndup(name.bytes > 0 ? (const char *)name.data : "", name.bytes);
        CHECK(key != NULL);
        bool is_gone = json_object_get(parts, key) == NULL;
        free(key);
        if (is_gone)
            PAST_RUN(past, "DELETE FROM part WHERE feed = ?1 AND name = ?2", PAST_NUMBER(feed), PAST_TEXT(name));
    }
}

struct served_counts served_count(struct past *past, uint64_t feed, int64_t now_s) {
    sqlite3_stmt *row = PAST_QUERY(past, "SELECT count(*), sum(" SERVED_IS_MISSING ") FROM served s WHERE feed = ?1",
                                   PAST_NUMBER(feed), PAST_NUMBER(now_s - SERVED_TRUSTED_S));
    (void)past_step(past, row);
    return (struct served_counts){past_number_at(row, 0), past_number_at(row, 1)};
}

json_t *served_missing(struct past *past, uint64_t feed, const char *after, size_t most, int64_t now_s) {
    json_t *missing = json_object();
    sqlite3_stmt *row = PAST_QUERY(
        past,
        "SELECT s.id, object, about FROM served s JOIN said USING (id) WHERE feed = ?1 AND s.id > ?3 AND" SERVED_IS_MISSING
        " GROUP BY s.id ORDER BY s.id LIMIT ?4",
        PAST_NUMBER(feed), PAST_NUMBER(now_s - SERVED_TRUSTED_S), PAST_TEXT(slice_of_text(after)), PAST_NUMBER(most));
    while (past_step(past, row))
        (void)json_object_set_new(missing, (const char *)sqlite3_column_text(row, 0),
                                  json_pack("[ss]", sqlite3_column_text(row, 1), sqlite3_column_text(row, 2)));
    return missing;
}
