/* What a station's file keeps of its reports when they pass its limit. */
#include "station/state_file.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <cmocka.h>

/* The file reckons with the size of its newest report. So many of the largest size would pass its limit. */
enum { STATE_TEST_REPORTS = 70000 };

static void state_test_add(struct state_file *file, uint32_t asset, size_t example_bytes) {
    static const uint8_t example[CREDIMUS_STATION_EXAMPLE_SIZE];
    struct credimus_station_report report = {.example = example, .example_size = example_bytes};
    (void)snprintf(report.subject, sizeof report.subject, "p%u/2026-03-02T00:00:00Z", asset);
    assert_int_equal(state_file_add_report(file, &report), STATUS_OK);
}

static size_t state_test_send_all(struct state_file *file) {
    static struct state_file_outbox outbox;
    for (size_t sent = 0;; sent += outbox.count) {
        assert_int_equal(state_file_read_outbox(file, &outbox), STATUS_OK);
        if (outbox.count == 0) return sent;
        assert_int_equal(state_file_mark_sent(file, &outbox), STATUS_OK);
    }
}

static void unsent_reports_pass_the_limit_then_all_are_still_sent(void **state) {
    const struct credimus_station_terms terms = {{realloc, free}, .hypotheses = 2, .period_s = 60};
    char folder[] = "/tmp/credimus-station-XXXXXX", path[64];
    struct credimus_station *station;
    struct state_file *file;
    (void)state;
    assert_non_null(mkdtemp(folder));
    (void)snprintf(path, sizeof path, "%s/station.db", folder);
    assert_int_equal(credimus_station_open(&terms, &station, NULL), 0);
    assert_int_equal(state_file_open(path, (struct state_file_owner){"a test", 2}, station, &file), STATUS_OK);

    for (uint32_t asset = 1; asset < STATE_TEST_REPORTS; asset++) state_test_add(file, asset, 0);
    assert_false(state_file_is_full(file));
    state_test_add(file, 0, CREDIMUS_STATION_EXAMPLE_SIZE);
    assert_true(state_file_is_full(file));
    assert_int_equal(state_file_commit(file, false), STATUS_OK);
    assert_int_equal(state_test_send_all(file), STATE_TEST_REPORTS);
    assert_false(state_file_is_full(file));

    state_file_close(file);
    credimus_station_close(station);
    assert_int_equal(unlink(path), 0);
    assert_int_equal(rmdir(folder), 0);
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(unsent_reports_pass_the_limit_then_all_are_still_sent)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
