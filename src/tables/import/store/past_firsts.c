/* The first import of a list adds to five of the B-trees in imports.db for each entry. A statement for each row, in the
 * list's order, would cost several times all the rest of the import. So the rows are sorted by question, which makes every
 * insertion an append, and are written many to a statement. */
#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "import/store/past_sql.h"
#include "text/array.h"

/* Each statement has its shared values from ?1 on, and then those of so many rows. A short group repeats its last row, so
 * the statements must be idempotent. */
enum { FIRSTS_ROWS = 64 };
#define FIRSTS_4(row)  row "," row "," row "," row
#define FIRSTS_64(row) " FROM (VALUES " FIRSTS_4(FIRSTS_4(FIRSTS_4(row))) ")"

struct firsts_place {
    uint64_t prefix; /* of the question; the order only matters for speed */
    const struct past_first *first;
};

static int firsts_compare(const void *first, const void *second) {
    const struct firsts_place *a = first, *b = second;
    return (a->prefix > b->prefix) - (a->prefix < b->prefix);
}

static bool firsts_share_values(const struct past_report *a, const struct past_report *b) {
    return a->voice == b->voice && a->count == b->count && a->again_s == b->again_s && a->ends_s == b->ends_s;
}

static void firsts_bind_text(sqlite3_stmt *statement, int place, struct slice text) {
    MUST(sqlite3_bind_text(statement, place, (const char *)text.data, (int)text.bytes, SQLITE_STATIC));
}

static void firsts_write(struct past *past, struct slice id, int64_t height, const struct firsts_place *places,
                         size_t count) {
    const struct past_report *shared = &places[0].first->report;
    sqlite3_stmt *report = PAST_QUERY(
        past, "INSERT OR IGNORE INTO report SELECT ?1, column1, column2, ?2, ?3, 0, 1, ?4, ?5, 0" FIRSTS_64("(?, ?)"),
        PAST_TEXT(id), PAST_NUMBER(shared->voice), PAST_NUMBER(shared->count), PAST_NUMBER(shared->again_s),
        PAST_NUMBER(shared->ends_s));
    sqlite3_stmt *heard = PAST_QUERY(past, "REPLACE INTO heard SELECT column1, ?1, ?2" FIRSTS_64("(?)"),
                                     PAST_NUMBER(shared->voice), PAST_NUMBER(shared->count));
    sqlite3_stmt *compared = PAST_QUERY(past, "REPLACE INTO compared SELECT column1, column2, ?1" FIRSTS_64("(?, ?)"),
                                        PAST_NUMBER(height));
    for (int i = 0; i < FIRSTS_ROWS; i++) {
        const struct past_first *first = places[num_min_size((size_t)i, count - 1)].first;
        struct slice question = slice_of_text(first->question);
        firsts_bind_text(report, 6 + 2 * i, question);
        MUST(sqlite3_bind_int64(report, 7 + 2 * i, (sqlite3_int64)first->report.digest));
        firsts_bind_text(heard, 3 + i, question);
        firsts_bind_text(compared, 2 + 2 * i, question);
        firsts_bind_text(compared, 3 + 2 * i, first->subject);
    }
    (void)past_step(past, report);
    (void)past_step(past, heard);
    (void)past_step(past, compared);
}

void past_note_firsts(struct past *past, struct slice id, int64_t height, const struct past_first *firsts,
                      size_t count) {
    struct firsts_place *places = calloc(count + 1, sizeof *places);
    CHECK(places != NULL);
    for (size_t i = 0; i < count; i++) {
        const struct past_report *report = &firsts[i].report;
        struct reader reader = reader_of(slice_of_text(firsts[i].question));
        CHECK(report->is_told && report->revision == 0 && report->before == 0);
        if (reader_u64(&reader, &places[i].prefix) != STATUS_OK) places[i].prefix = 0;
        places[i].first = &firsts[i];
    }
    array_sort(places, count, sizeof *places, firsts_compare);
    for (size_t from = 0, to = 0; from < count; from = to) {
        while (to < count && to - from < FIRSTS_ROWS &&
               firsts_share_values(&places[from].first->report, &places[to].first->report))
            to++;
        firsts_write(past, id, height, places + from, to - from);
    }
    free(places);
}
