/* The history of beliefs (index/timeline.h). A point's value is a sequence of CBOR integers: time, status, margin,
 * contributors, value, and the log-odds of each hypothesis. */
#include "index/timeline.h"

#include <inttypes.h>

#include "api/purpose.h"
#include "api/render.h"
#include "codec/cbor.h"

enum { POINT_TIME, POINT_STATUS, POINT_MARGIN, POINT_CONTRIBUTORS, POINT_VALUE, POINT_LOG_ODDS };
enum { POINT_NUMBERS_MAX = POINT_LOG_ODDS + HYPOTHESES_MAX };
_Static_assert(POINT_NUMBERS_MAX *CBOR_HEAD_BYTES_MAX <= CHUNK_VALUE_BYTES_MAX, "a point fits an entry");
/* Points that are thinned at once, and questions in one portion. */
enum { TIMELINE_THINNED_MAX = 1024, TIMELINE_PORTION = 16 };
enum { TIMELINE_ID_BYTES = 3 };

const struct sidecar_layout timeline_layout = {
    .file = "history.db",
    .has_runs = true,
    .crowd = TIMELINE_POINTS * 3 / 2,
    .setup = "PRAGMA journal_size_limit = 4194304",
};

/* Some bytes of the id keep the file of another group from being believed. */
static struct chunk_key timeline_key(uint64_t number, const struct record_belief *belief, uint64_t height) {
    struct chunk_key key = {.number = (int64_t)number, .step = (int64_t)height};
    for (int i = 0; i < TIMELINE_ID_BYTES; i++) key.part = key.part << 8 | belief->question.bytes[i];
    return key;
}

static void timeline_store(struct sidecar *timeline, struct chunk_key key, const int64_t *numbers, size_t count) {
    uint8_t bytes[CHUNK_VALUE_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    for (size_t i = 0; i < count; i++) cbor_put_int(&writer, numbers[i]);
    runs_put(timeline->runs, &(struct chunk_entry){key, writer_slice(&writer)});
}

/* The point from `*key` on, if it is about that question and not above `last`. Moves the key past it. Returns the count of
 * its numbers, of which those before the log-odds are always set; 0 if there is no point. */
static size_t timeline_next(struct sidecar *timeline, struct chunk_key *key, int64_t last,
                            int64_t ret_numbers[POINT_NUMBERS_MAX]) {
    struct chunk_entry entry;
    size_t count = 0;
    if (!runs_seek(timeline->runs, *key, &entry)) return 0;
    if (entry.key.number != key->number || entry.key.part != key->part || entry.key.step > last) return 0;
    struct reader reader = reader_of(entry.value);
    while (count < POINT_NUMBERS_MAX && cbor_take_int(&reader, &ret_numbers[count]) == STATUS_OK) count++;
    *key = chunk_key_after(entry.key);
    if (count >= POINT_LOG_ODDS) return count;
    (void)sidecar_check(timeline, SQLITE_CORRUPT);
    return 0;
}

/* Release 0.1 kept a row for each point, under the number and the id's bytes in one integer. */
static void timeline_convert(struct sidecar *timeline) {
    static const char POINTS[] = "SELECT time_us, status, flip_margin, contributors, value, log_odds,"
                                 " question >> 24, question & 0xffffff, height FROM point";
    sqlite3_stmt *row;
    if (sqlite3_prepare_v2(timeline->db, POINTS, -1, &row, NULL) != SQLITE_OK) return;
    while (sidecar_step(timeline, row)) {
        const struct chunk_key key = {sqlite3_column_int64(row, POINT_LOG_ODDS + 1),
                                      sqlite3_column_int64(row, POINT_LOG_ODDS + 2),
                                      sqlite3_column_int64(row, POINT_LOG_ODDS + 3)};
        const void *blob = sqlite3_column_blob(row, POINT_LOG_ODDS);
        struct reader odds = reader_of(slice_of(blob, (size_t)sqlite3_column_bytes(row, POINT_LOG_ODDS)));
        int64_t numbers[POINT_NUMBERS_MAX];
        size_t count = 0;
        for (; count < POINT_LOG_ODDS; count++) numbers[count] = sqlite3_column_int64(row, (int)count);
        while (count < POINT_NUMBERS_MAX && reader_u64(&odds, (uint64_t *)&numbers[count]) == STATUS_OK) count++;
        if (key.step >= 0 && key.step < INT64_MAX) timeline_store(timeline, key, numbers, count);
    }
    (void)sqlite3_finalize(row);
    (void)sidecar_run(timeline, "DROP TABLE point");
}

static bool timeline_begin(struct sidecar *timeline) {
    bool is_opening = timeline->db == NULL;
    if (sidecar_begin(timeline) && is_opening) timeline_convert(timeline);
    return timeline->error == SQLITE_OK;
}

void timeline_add(struct sidecar *timeline, uint64_t number, const struct record_belief *belief, uint64_t time_us) {
    int64_t numbers[POINT_NUMBERS_MAX];
    if (!timeline_begin(timeline)) return;
    numbers[POINT_TIME] = (int64_t)time_us;
    numbers[POINT_STATUS] = belief->status;
    numbers[POINT_MARGIN] = belief->flip_margin;
    numbers[POINT_CONTRIBUTORS] = belief->contributors;
    numbers[POINT_VALUE] = belief->value;
    for (uint32_t h = 0; h < belief->hypotheses_count; h++) numbers[POINT_LOG_ODDS + h] = belief->log_odds[h];
    timeline_store(timeline, timeline_key(number, belief, belief->height), numbers,
                   POINT_LOG_ODDS + belief->hypotheses_count);
}

bool timeline_sweep(struct sidecar *timeline, struct runs_place *place, struct runs_sieve sieve) {
    return sidecar_exists(timeline) && timeline_begin(timeline) && runs_sweep(timeline->runs, place, sieve);
}

bool timeline_flush(struct sidecar *timeline) {
    if (sidecar_commit(timeline)) return false;
    bool is_damaged = sidecar_is_damaged(timeline);
    (is_damaged ? sidecar_remove : sidecar_close)(timeline);
    return is_damaged;
}

/* Thinning. */

struct timeline_mark {
    int64_t height;
    uint64_t time_us;
    int64_t status;
};

struct timeline_marks {
    size_t count;
    struct timeline_mark marks[TIMELINE_THINNED_MAX];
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

static bool timeline_is_marked(void *context, const struct chunk_key *key) {
    const struct timeline_marks *kept = context;
    for (size_t i = 0; i < kept->count; i++)
        if (kept->marks[i].height == key->step) return true;
    return false;
}

/* Thins the question's points up to the key's height. */
static void timeline_thin(struct sidecar *timeline, struct chunk_key last) {
    const struct chunk_key first = {last.number, last.part, 0};
    struct chunk_key next = first;
    struct timeline_marks kept = {.count = 0};
    struct timeline_mark *marks = kept.marks;
    int64_t numbers[POINT_NUMBERS_MAX];
    bool has_dropped = false;
    for (bool is_more = true; is_more;) {
        while (kept.count < TIMELINE_THINNED_MAX &&
               (is_more = timeline_next(timeline, &next, last.step, numbers) > 0))
            marks[kept.count++] =
                (struct timeline_mark){next.step - 1, (uint64_t)numbers[POINT_TIME], numbers[POINT_STATUS]};
        for (; kept.count > TIMELINE_POINTS; kept.count--) {
            size_t at = timeline_least_missed(marks, kept.count);
            memmove(&marks[at], &marks[at + 1], (kept.count - at - 1) * sizeof *marks);
            has_dropped = true;
        }
    }
    if (has_dropped) runs_sift(timeline->runs, first, last, (struct runs_sieve){timeline_is_marked, &kept});
}

bool timeline_step(struct sidecar *timeline) {
    bool is_more = sidecar_merge(timeline);
    struct chunk_key key;
    for (unsigned i = 0; i < TIMELINE_PORTION; i++) {
        if (timeline->runs == NULL || !runs_take_crowded(timeline->runs, &key) || !sidecar_begin(timeline))
            return is_more;
        timeline_thin(timeline, (struct chunk_key){key.number, key.part, INT64_MAX});
    }
    return true;
}

/* Reading. */

/* Overwrites the numbers of `point`. False when they can't be a belief about this question. */
static bool timeline_read_point(const int64_t *numbers, size_t count, struct record_belief *point) {
    bool has_top = point->hypotheses_count == 0;
    if (count < (size_t)POINT_LOG_ODDS + point->hypotheses_count) return false;
    if (numbers[POINT_STATUS] < QUESTION_OPEN || numbers[POINT_STATUS] > QUESTION_UNDECIDED) return false;
    point->status = (enum question_status)numbers[POINT_STATUS];
    point->flip_margin = (uint32_t)numbers[POINT_MARGIN];
    point->contributors = (uint32_t)numbers[POINT_CONTRIBUTORS];
    point->value = numbers[POINT_VALUE];
    for (uint32_t h = 0; h < point->hypotheses_count; h++) {
        point->log_odds[h] = numbers[POINT_LOG_ODDS + h];
        if (point->log_odds[h] > 0) return false;
        has_top |= point->log_odds[h] == 0;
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
    struct chunk_key next = timeline_key(number, belief, 0);
    int64_t numbers[POINT_NUMBERS_MAX];
    if (!timeline_begin(timeline)) return 0;
    timeline_thin(timeline, timeline_key(number, belief, belief->height));
    for (size_t count; (count = timeline_next(timeline, &next, (int64_t)belief->height, numbers)) > 0;) {
        uint64_t time_us = (uint64_t)numbers[POINT_TIME];
        point.height = (uint64_t)next.step - 1;
        if (!timeline_read_point(numbers, count, &point)) continue;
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
    text_put_text(text, "[");
    timeline_put_point(text, belief, timeline_put_past(timeline, number, belief, text));
    text_put_text(text, "]");
}
