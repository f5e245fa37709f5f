/* The history of beliefs (index/timeline.h). */
#include "index/timeline.h"

#include <inttypes.h>

#include "api/purpose.h"
#include "api/render.h"

enum { TIMELINE_TABLE };
enum { TIMELINE_SELECT, TIMELINE_DELETE, TIMELINE_FORGET, TIMELINE_AFTER };
enum { POINT_HEIGHT, POINT_TIME, POINT_STATUS, POINT_MARGIN, POINT_CONTRIBUTORS, POINT_VALUE, POINT_LOG_ODDS };
/* A restart postpones thinning, so a question can have more points than one round adds. */
enum { TIMELINE_THINNED_MAX = 1024 };
enum { TIMELINE_SWEPT_MAX = 1024 };
enum { TIMELINE_ID_BYTES = 3 };

const struct sidecar_layout timeline_layout = {
    .file = "history.db",
    .setup = "PRAGMA synchronous = OFF;"
             "CREATE TABLE IF NOT EXISTS point (question, height, time_us, status, flip_margin, contributors,"
             " value, log_odds, PRIMARY KEY (question, height)) WITHOUT ROWID",
    .tables = {[TIMELINE_TABLE] = {"point", "REPLACE", 8}},
    .statements =
        {
            [TIMELINE_SELECT] = ("SELECT height, time_us, status, flip_margin, contributors, value, log_odds "
                                 "FROM point WHERE question = ? AND height <= ? ORDER BY height"),
            [TIMELINE_DELETE] = "DELETE FROM point WHERE question = ? AND height = ?",
            [TIMELINE_FORGET] = "DELETE FROM point WHERE question = ? AND height <= ?",
            [TIMELINE_AFTER] = "SELECT question, height FROM point WHERE (question, height) > (?, ?) ORDER BY 1, 2",
        },
};

/* The number keeps new questions together on the disk; some bytes of the id keep the file of another group from being
 * believed. */
static int64_t timeline_key(uint64_t number, const struct record_belief *belief) {
    for (int i = 0; i < TIMELINE_ID_BYTES; i++) number = number << 8 | belief->question.bytes[i];
    return (int64_t)number;
}

/* With question and height bound. */
static sqlite3_stmt *timeline_statement(struct sidecar *timeline, int name, uint64_t number,
                                        const struct record_belief *belief) {
    sqlite3_stmt *statement = timeline->statements[name];
    (void)sqlite3_bind_int64(statement, 1, timeline_key(number, belief));
    (void)sqlite3_bind_int64(statement, 2, (int64_t)belief->height);
    return statement;
}

void timeline_add(struct sidecar *timeline, uint64_t number, const struct record_belief *belief, uint64_t time_us) {
    uint8_t odds[sizeof belief->log_odds];
    struct writer writer = writer_of(odds, sizeof odds);
    if (!sidecar_begin(timeline)) return;
    for (uint32_t h = 0; h < belief->hypotheses_count; h++) writer_put_u64(&writer, (uint64_t)belief->log_odds[h]);
    SIDECAR_INSERT(timeline, TIMELINE_TABLE, {.number = timeline_key(number, belief)},
                   {.number = (int64_t)belief->height}, {.number = (int64_t)time_us}, {.number = belief->status},
                   {.number = belief->flip_margin}, {.number = belief->contributors}, {.number = belief->value},
                   {.blob = writer_slice(&writer)});
}

void timeline_forget(struct sidecar *timeline, uint64_t number, const struct record_belief *belief) {
    if (sidecar_begin(timeline))
        (void)sidecar_step(timeline, timeline_statement(timeline, TIMELINE_FORGET, number, belief));
}

static sqlite3_stmt *timeline_at(struct sidecar *timeline, int name, struct timeline_place place) {
    (void)sqlite3_bind_int64(timeline->statements[name], 1, place.question);
    (void)sqlite3_bind_int64(timeline->statements[name], 2, place.height);
    return timeline->statements[name];
}

bool timeline_sweep(struct sidecar *timeline, struct timeline_place *place,
                    bool (*keeps)(void *context, uint64_t number, uint64_t height), void *context) {
    struct timeline_place points[TIMELINE_SWEPT_MAX];
    size_t count = 0;
    if (!sidecar_exists(timeline) || !sidecar_begin(timeline)) return false;
    sqlite3_stmt *row = timeline_at(timeline, TIMELINE_AFTER, *place);
    while (count < TIMELINE_SWEPT_MAX && sidecar_step(timeline, row))
        points[count++] = (struct timeline_place){sqlite3_column_int64(row, 0), sqlite3_column_int64(row, 1)};
    (void)sqlite3_reset(row);
    for (size_t i = 0; i < count; i++) {
        *place = points[i];
        if (!keeps(context, (uint64_t)place->question >> 8 * TIMELINE_ID_BYTES, (uint64_t)place->height))
            (void)sidecar_step(timeline, timeline_at(timeline, TIMELINE_DELETE, *place));
    }
    return count == TIMELINE_SWEPT_MAX;
}

void timeline_flush(struct sidecar *timeline) {
    if (sidecar_commit(timeline)) return;
    if (timeline->error == SQLITE_CORRUPT || timeline->error == SQLITE_NOTADB)
        sidecar_remove(timeline);
    else
        sidecar_close(timeline);
}

/* Thinning. */

struct timeline_mark {
    int64_t height;
    uint64_t time_us;
    int status;
};

/* The inner point whose removal leaves the smallest gap. */
static size_t timeline_least_missed(const struct timeline_mark *marks, size_t count) {
    size_t least = 1;
    uint64_t least_cost = UINT64_MAX;
    for (size_t i = 1; i + 1 < count; i++) {
        uint64_t cost = marks[i + 1].time_us - marks[i - 1].time_us;
        if (marks[i].status != marks[i - 1].status) cost |= UINT64_C(1) << 63;
        if (cost >= least_cost) continue;
        least = i;
        least_cost = cost;
    }
    return least;
}

void timeline_thin(struct sidecar *timeline, uint64_t number, const struct record_belief *belief) {
    struct timeline_mark marks[TIMELINE_THINNED_MAX];
    size_t count = 0;
    if (!sidecar_begin(timeline)) return;
    sqlite3_stmt *row = timeline_statement(timeline, TIMELINE_SELECT, number, belief);
    while (count < TIMELINE_THINNED_MAX && sidecar_step(timeline, row))
        marks[count++] = (struct timeline_mark){sqlite3_column_int64(row, POINT_HEIGHT),
                                                (uint64_t)sqlite3_column_int64(row, POINT_TIME),
                                                sqlite3_column_int(row, POINT_STATUS)};
    (void)sqlite3_reset(row);
    sqlite3_stmt *drop = timeline_statement(timeline, TIMELINE_DELETE, number, belief);
    for (; count > TIMELINE_POINTS; count--) {
        size_t at = timeline_least_missed(marks, count);
        (void)sqlite3_bind_int64(drop, 2, marks[at].height);
        (void)sidecar_step(timeline, drop);
        memmove(&marks[at], &marks[at + 1], (count - at - 1) * sizeof *marks);
    }
}

/* Reading. */

/* Overwrites the numbers of `point`. False when the row can't be a belief about this question. */
static bool timeline_read_point(sqlite3_stmt *row, struct record_belief *point) {
    const void *blob = sqlite3_column_blob(row, POINT_LOG_ODDS);
    struct reader reader = reader_of(slice_of(blob, (size_t)sqlite3_column_bytes(row, POINT_LOG_ODDS)));
    int status = sqlite3_column_int(row, POINT_STATUS);
    bool has_top = point->hypotheses_count == 0;
    if (status < QUESTION_OPEN || status > QUESTION_UNDECIDED) return false;
    point->status = (enum question_status)status;
    point->height = (uint64_t)sqlite3_column_int64(row, POINT_HEIGHT);
    point->flip_margin = (uint32_t)sqlite3_column_int(row, POINT_MARGIN);
    point->contributors = (uint32_t)sqlite3_column_int(row, POINT_CONTRIBUTORS);
    point->value = sqlite3_column_int64(row, POINT_VALUE);
    for (uint32_t h = 0; h < point->hypotheses_count; h++) {
        uint64_t odds;
        if (reader_u64(&reader, &odds) != STATUS_OK || (int64_t)odds > 0) return false;
        point->log_odds[h] = (int64_t)odds;
        has_top |= odds == 0;
    }
    return has_top;
}

/* `time_us` 0: unknown. */
static void timeline_put_point(struct text *text, const struct record_belief *point, uint64_t time_us) {
    text_format(text, "{\"height\": %" PRIu64 ", \"time_us\": ", point->height);
    if (time_us > 0)
        text_format(text, "%" PRIu64, time_us);
    else
        text_put_text(text, "null");
    render_word(text, "status", render_status_name(point->status));
    render_probabilities(text, "posterior", point);
    text_put_text(text, ", \"value\": ");
    if (point->about.is_number && point->contributors > 0)
        purpose_put_value(text, &point->about, point->value);
    else
        text_put_text(text, "null");
    text_format(text, ", \"flip_margin\": %" PRIu32 ", \"contributors\": %" PRIu32 "}", point->flip_margin,
                point->contributors);
}

/* Puts the points before `belief`, and returns the time of its own. */
static uint64_t timeline_put_past(struct sidecar *timeline, uint64_t number, const struct record_belief *belief,
                                  struct text *text) {
    struct record_belief point = *belief;
    uint64_t present_us = 0;
    if (!sidecar_begin(timeline)) return 0;
    sqlite3_stmt *row = timeline_statement(timeline, TIMELINE_SELECT, number, belief);
    while (sidecar_step(timeline, row)) {
        uint64_t time_us = (uint64_t)sqlite3_column_int64(row, POINT_TIME);
        if (!timeline_read_point(row, &point)) continue;
        if (point.height == belief->height) {
            present_us = time_us;
        } else {
            timeline_put_point(text, &point, time_us);
            text_put_text(text, ", ");
        }
    }
    return present_us;
}

void timeline_put(struct sidecar *timeline, uint64_t number, const struct record_belief *belief, struct text *text) {
    timeline_thin(timeline, number, belief);
    text_put_text(text, "[");
    timeline_put_point(text, belief, timeline_put_past(timeline, number, belief, text));
    text_put_text(text, "]");
}
