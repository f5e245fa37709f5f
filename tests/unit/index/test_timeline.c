/* Thinning the history of a belief. tests/cluster/test_reading.py covers restarts and damage. */
#include "index/timeline.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>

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
        if (belief.height % TIMELINE_THIN_EVERY == 0) timeline_thin(&timeline, 7, &belief);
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

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(many_changes_then_evenly_thinned_and_the_turn_kept)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
