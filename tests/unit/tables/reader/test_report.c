/* Lists of reports: repetitions and versions dropped, order, what came before. */
#include "reader/report.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>

#include <cmocka.h>

static struct reports reports;

static void report_test_add(const char *id, const char *subject, const char *source, enum report_kind kind,
                            uint64_t count, uint64_t at_us, uint64_t version_us) {
    struct report report = {.kind = kind,
                            .confidence = CONFIDENCE_FULL,
                            .count = count,
                            .at_us = at_us,
                            .version_us = version_us,
                            .line = reports.count + 1};
    assert_int_equal(reports_keep(&reports, slice_of_text(id), &report.id), STATUS_OK);
    assert_int_equal(reports_keep(&reports, slice_of_text(subject), &report.subject), STATUS_OK);
    report.about = report.subject;
    assert_int_equal(reports_keep(&reports, slice_of_text(source), &report.source), STATUS_OK);
    assert_int_equal(reports_add(&reports, &report), STATUS_OK);
}

static void report_test_check(uint32_t index, const char *id, uint64_t before) {
    assert_true(index < reports.count);
    assert_true(slice_equal(reports_text(&reports, reports.list[index].id), slice_of_text(id)));
    assert_true(reports.list[index].before == before);
}

static int report_test_tear_down(void **state) {
    (void)state;
    reports_free(&reports);
    return 0;
}

static void reports_of_one_group_count_on_in_the_order_of_time(void **state) {
    uint64_t line = 0;
    (void)state;
    report_test_add("r3", "x", "s", REPORT_SEEN, 5, 30, 0);
    report_test_add("r1", "x", "s", REPORT_SEEN, 2, 10, 0);
    report_test_add("r2", "x", "t", REPORT_SEEN, 7, 20, 0);
    report_test_add("r4", "x", "s", REPORT_FALSE_POSITIVE, 9, 5, 0);
    report_test_add("r5", "w", "s", REPORT_SEEN, 1, 40, 0);
    report_test_add("r0", "x", "s", REPORT_SEEN, 1, 30, 0);
    assert_int_equal(reports_order(&reports, &line), STATUS_OK);
    report_test_check(0, "r5", 0);
    report_test_check(1, "r1", 0);
    report_test_check(2, "r0", 2);
    report_test_check(3, "r3", 3);
    report_test_check(4, "r4", 0);
    report_test_check(5, "r2", 0);
}

static void newest_version_of_an_id_stands(void **state) {
    uint64_t line = 0;
    (void)state;
    report_test_add("r1", "x", "s", REPORT_SEEN, 1, 10, 1);
    report_test_add("r1", "x", "s", REPORT_SEEN, 8, 10, 3);
    report_test_add("r1", "x", "s", REPORT_SEEN, 4, 10, 2);
    assert_int_equal(reports_order(&reports, &line), STATUS_OK);
    assert_int_equal(reports.count, 1);
    assert_int_equal(reports.list[0].count, 8);
}

static void same_report_twice_counts_once(void **state) {
    uint64_t line = 0;
    (void)state;
    report_test_add("r1", "x", "s", REPORT_SEEN, 4, 10, 2);
    report_test_add("r1", "x", "s", REPORT_SEEN, 4, 10, 2);
    assert_int_equal(reports_order(&reports, &line), STATUS_OK);
    assert_int_equal(reports.count, 1);
}

static void same_version_with_another_content_is_refused_by_line(void **state) {
    uint64_t line = 0;
    (void)state;
    report_test_add("r0", "x", "s", REPORT_SEEN, 4, 10, 2);
    report_test_add("r1", "x", "s", REPORT_SEEN, 4, 10, 2);
    report_test_add("r1", "x", "s", REPORT_SEEN, 5, 10, 2);
    assert_int_equal(reports_order(&reports, &line), STATUS_CONFLICT);
    assert_true(line == 2 || line == 3);
}

static void one_id_about_two_subjects_is_two_reports(void **state) {
    uint64_t line = 0;
    (void)state;
    report_test_add("o1", "x", "s", REPORT_AGREE, 1, 10, 2);
    report_test_add("o1", "y", "s", REPORT_AGREE, 1, 10, 2);
    assert_int_equal(reports_order(&reports, &line), STATUS_OK);
    assert_int_equal(reports.count, 2);
}

static void newest_version_says_what_an_id_stands_for(void **state) {
    uint64_t line;
    (void)state;
    for (unsigned i = 0; i < 20; i++) {
        struct report_subject row = {.version_us = i};
        char text[16];
        (void)snprintf(text, sizeof text, "id-%u", i % 10);
        assert_int_equal(reports_keep(&reports, slice_of_text(text), &row.id), STATUS_OK);
        (void)snprintf(text, sizeof text, "%u", i);
        assert_int_equal(reports_keep(&reports, slice_of_text(text), &row.subject), STATUS_OK);
        assert_int_equal(reports_add_subject(&reports, &row), STATUS_OK);
    }
    report_test_add("r1", "", "s", REPORT_SEEN, 1, 10, 1);
    assert_int_equal(reports_keep(&reports, slice_of_text("id-7"), &reports.list[0].about), STATUS_OK);
    assert_int_equal(reports_order(&reports, &line), STATUS_OK);
    assert_int_equal(reports.subjects_count, 10);
    assert_true(slice_equal(reports_text(&reports, reports.list[0].subject), slice_of_text("17")));
    assert_null(reports_find_subject(&reports, slice_of_text("id-")));
    assert_null(reports_find_subject(&reports, slice_of_text("zzz")));
}

/* As an earlier file would have it. */
static bool explain(void *context, struct slice id, char *ret_subject, struct report_traits *ret_traits) {
    *ret_traits = (struct report_traits){0};
    (void)strcpy(ret_subject, context);
    return slice_equal(id, slice_of_text("known"));
}

static void unexplained_id_is_asked_for_and_else_stands_for_itself(void **state) {
    static char subject[] = "shop.example";
    uint64_t line;
    (void)state;
    reports.explain = explain;
    reports.explain_context = subject;
    report_test_add("r1", "", "s", REPORT_SEEN, 1, 10, 1);
    report_test_add("r2", "", "s", REPORT_SEEN, 1, 10, 1);
    assert_int_equal(reports_keep(&reports, slice_of_text("known"), &reports.list[0].about), STATUS_OK);
    assert_int_equal(reports_keep(&reports, slice_of_text("other"), &reports.list[1].about), STATUS_OK);
    assert_int_equal(reports_order(&reports, &line), STATUS_OK);
    assert_true(slice_equal(reports_text(&reports, reports.list[0].subject), slice_of_text("other")));
    assert_true(slice_equal(reports_text(&reports, reports.list[1].subject), slice_of_text("shop.example")));
}

static void list_and_texts_are_bounded(void **state) {
    static char text[1 << 20];
    struct report report = {.count = 1};
    struct report_text kept;
    enum status status = STATUS_OK;
    uint32_t added = 0;
    (void)state;
    while (reports_add(&reports, &report) == STATUS_OK) added++;
    assert_int_equal(added, REPORTS_MAX);
    for (added = 0; status == STATUS_OK; added++) status = reports_keep(&reports, slice_of(text, sizeof text), &kept);
    assert_int_equal(status, STATUS_TOO_LARGE);
    assert_int_equal(added - 1, REPORTS_TEXT_BYTES_MAX / sizeof text);
}

static void kind_is_found_by_its_name_only(void **state) {
    enum report_kind kind;
    (void)state;
    for (unsigned i = 0; i < REPORT_KINDS_COUNT; i++) {
        assert_int_equal(report_kind_find(slice_of_text(report_kind_name((enum report_kind)i)), &kind), STATUS_OK);
        assert_int_equal(kind, i);
    }
    assert_int_equal(report_kind_find(slice_of_text("seen "), &kind), STATUS_NOT_FOUND);
    assert_int_equal(report_kind_find(slice_of_text(""), &kind), STATUS_NOT_FOUND);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_teardown(reports_of_one_group_count_on_in_the_order_of_time, report_test_tear_down),
        cmocka_unit_test_teardown(newest_version_of_an_id_stands, report_test_tear_down),
        cmocka_unit_test_teardown(same_report_twice_counts_once, report_test_tear_down),
        cmocka_unit_test_teardown(same_version_with_another_content_is_refused_by_line, report_test_tear_down),
        cmocka_unit_test_teardown(one_id_about_two_subjects_is_two_reports, report_test_tear_down),
        cmocka_unit_test_teardown(newest_version_says_what_an_id_stands_for, report_test_tear_down),
        cmocka_unit_test_teardown(unexplained_id_is_asked_for_and_else_stands_for_itself, report_test_tear_down),
        cmocka_unit_test_teardown(list_and_texts_are_bounded, report_test_tear_down),
        cmocka_unit_test(kind_is_found_by_its_name_only),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
