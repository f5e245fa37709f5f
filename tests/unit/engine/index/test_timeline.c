/* Thinning the history of a belief, and converting an older file. tests/cluster/test_reading.py covers restarts and damage. */
#include "index/timeline.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdlib.h>
#include <unistd.h>

#include <cmocka.h>
#include <jansson.h>

enum { CHANGES = 5000, BRIEFLY_DECIDED = 1234 };

static void many_changes_then_evenly_thinned_and_the_turn_kept(void **state) {
    struct record_belief belief = {.hypotheses_count = 2};
    struct sidecar timeline;
    struct text text = {0};
    json_int_t before = 0, decided_at = 0;
    (void)state;
    sidecar_init(&timeline, &timeline_layout, NULL);
    while (belief.height < CHANGES) {
        belief.status = ++belief.height == BRIEFLY_DECIDED ? QUESTION_DECIDED : QUESTION_OPEN;
        timeline_add(&timeline, 7, &belief, belief.height * 1000);
        if (belief.height % 10 == 0) timeline_flush(&timeline);
        while (timeline_step(&timeline)) continue;
    }
    timeline_put(&timeline, 7, &belief, &text);
    json_t *points = json_loadb(text.data, text.bytes, 0, NULL);
    assert_int_equal(json_array_size(points), TIMELINE_POINTS);
    for (size_t i = 0; i < TIMELINE_POINTS; i++) {
        json_int_t height;
        const char *status;
        assert_int_equal(json_unpack(json_array_get(points, i), "{s:I, s:s}", "height", &height, "status", &status),
                         0);
        assert_in_range(height - before, 1, i == 0 ? 1 : 3 * CHANGES / TIMELINE_POINTS);
        if (strcmp(status, "decided") == 0) decided_at = height;
        before = height;
    }
    assert_int_equal(decided_at, BRIEFLY_DECIDED);
    assert_int_equal(before, CHANGES);
    json_decref(points);
    text_free(&text);
    sidecar_free(&timeline);
}

static void history_that_nobody_reads_stays_bounded(void **state) {
    struct record_belief belief = {.hypotheses_count = 2};
    struct chunk_entry entry = {.key = CHUNK_KEY_FIRST};
    struct sidecar timeline;
    size_t points = 0;
    (void)state;
    sidecar_init(&timeline, &timeline_layout, NULL);
    while (++belief.height <= 10 * CHANGES) {
        timeline_add(&timeline, 7, &belief, belief.height * 1000);
        if (belief.height % 10 == 0) timeline_flush(&timeline);
        while (timeline_step(&timeline)) continue;
    }
    while (runs_seek(timeline.runs, chunk_key_after(entry.key), &entry)) points++;
    assert_in_range(points, TIMELINE_POINTS, 12 * TIMELINE_POINTS);
    sidecar_free(&timeline);
}

static void the_points_of_release_0_1_are_kept(void **state) {
    static const char RELEASED[] =
        "CREATE TABLE point (question, height, time_us, status, flip_margin, contributors, value, log_odds,"
        " PRIMARY KEY (question, height)) WITHOUT ROWID;"
        "INSERT INTO point VALUES (0x07010203, 4, 4000, 0, 1, 2, 0, x'00000000000000000000000000000000'),"
        " (0x07010203, 6, 6000, 1, 3, 4, 0, x'0000000000000000ffff000000000000'),"
        " (0x07010204, 5, 5000, 0, 0, 0, 0, x'00000000000000000000000000000000')";
    static const char SHOWN[] =
        "[{\"height\": 4, \"time_us\": 4000, \"status\": \"open\", \"posterior\": [0.5, 0.5], \"value\": null,"
        " \"flip_margin\": 1, \"contributors\": 2}, {\"height\": 6, \"time_us\": 6000, \"status\": \"decided\","
        " \"posterior\": [1, 0], \"value\": null, \"flip_margin\": 3, \"contributors\": 4}, {\"height\": 9,";
    const struct record_belief belief = {.question = {{1, 2, 3}}, .hypotheses_count = 2, .height = 9};
    char folder[] = "timeline-XXXXXX";
    struct sidecar timeline;
    sqlite3 *db;
    (void)state;
    sidecar_init(&timeline, &timeline_layout, mkdtemp(folder));
    assert_int_equal(sqlite3_open(timeline.path, &db), SQLITE_OK);
    assert_int_equal(sqlite3_exec(db, RELEASED, NULL, NULL, NULL), SQLITE_OK);
    assert_int_equal(sqlite3_close(db), SQLITE_OK);
    /* The first conversion is not committed, as after a crash. */
    for (int opening = 0; opening < 3; opening++) {
        struct text text = {0};
        timeline_put(&timeline, 7, &belief, &text);
        assert_true(text.bytes > strlen(SHOWN));
        assert_memory_equal(text.data, SHOWN, strlen(SHOWN));
        text_free(&text);
        if (opening > 0) timeline_flush(&timeline);
        sidecar_close(&timeline);
    }
    sidecar_remove(&timeline);
    sidecar_free(&timeline);
    assert_int_equal(rmdir(folder), 0);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(many_changes_then_evenly_thinned_and_the_turn_kept),
        cmocka_unit_test(history_that_nobody_reads_stays_bounded),
        cmocka_unit_test(the_points_of_release_0_1_are_kept),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
