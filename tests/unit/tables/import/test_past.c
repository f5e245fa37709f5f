/* The past of imports: kept only when it is said to be, and forgotten as evidence ages. */
#include "import/store/past.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

#include "base/limits.h"

static char folder[] = "/tmp/credimus-past-XXXXXX";
static char path[PAST_PATH_BYTES];
static const struct hash chain = {{1}};
static const struct hash other_chain = {{2}};
static const char question[] = "00112233445566778899aabbccddeeff";

static int past_test_make_folder(void **state) {
    (void)state;
    return mkdtemp(folder) != NULL && past_path(folder, &chain, 0, path) ? 0 : 1;
}

static int past_test_remove_folder(void **state) {
    (void)state;
    (void)unlink(path);
    return rmdir(folder);
}

static struct past *open_past(const struct hash *of) {
    bool is_kept = false;
    struct past *past = past_open(path, of, &is_kept);
    assert_non_null(past);
    assert_true(is_kept);
    return past;
}

static void past_test_note(struct past *past, const char *id, uint64_t count, bool is_told, int64_t ends_s) {
    const struct past_report report = {.digest = UINT64_MAX,
                                       .voice = UINT64_C(1) << 63,
                                       .count = count,
                                       .revision = 2,
                                       .is_told = is_told,
                                       .again_s = 5,
                                       .ends_s = ends_s};
    past_note(past, question, slice_of_text(id), &report);
}

static uint64_t heard(struct past *past) { return past_heard(past, question, UINT64_C(1) << 63); }

static void only_what_is_kept_is_there_the_next_time(void **state) {
    struct past_report report;
    (void)state;
    struct past *past = open_past(&chain);
    past_test_note(past, "a", 3, true, PAST_NEVER);
    past_keep(past);
    past_close(past);
    past = open_past(&chain);
    past_test_note(past, "b", 4, true, PAST_NEVER);
    assert_int_equal(heard(past), 7);
    past_close(past);
    past = open_past(&chain);
    assert_int_equal(heard(past), 3);
    assert_true(past_find(past, question, slice_of_text("a"), &report));
    assert_true(report.digest == UINT64_MAX && report.ends_s == PAST_NEVER && report.revision == 2 && report.is_told);
    assert_false(past_find(past, question, slice_of_text("b"), &report));
    past_close(past);
    past = open_past(&other_chain);
    assert_int_equal(heard(past), 0);
    past_close(past);
}

static void voices_count_what_stands(void **state) {
    (void)state;
    struct past *past = open_past(&chain);
    past_forget_aged(past, PAST_NEVER - 1);
    uint64_t before = heard(past);
    past_test_note(past, "c", 3, true, 100);
    past_test_note(past, "c", 5, true, 100); /* in its place */
    past_test_note(past, "d", 7, true, 200);
    assert_int_equal(heard(past) - before, 12);
    past_forget_aged(past, 100);
    assert_int_equal(heard(past) - before, 7);
    past_test_note(past, "d", 7, false, PAST_NEVER);
    assert_int_equal(heard(past) - before, 0);
    past_close(past);
}

static void a_report_that_moved_is_found_where_it_was(void **state) {
    char found[33];
    (void)state;
    struct past *past = open_past(&chain);
    past_test_note(past, "e", 1, true, PAST_NEVER);
    past_set_question(past, slice_of_text("north.example"), question);
    assert_false(past_find_elsewhere(past, slice_of_text("e"), slice_of_text("north.example"), "", found));
    assert_false(past_find_elsewhere(past, slice_of_text("e"), slice_of_text("south.example"), question, found));
    assert_true(past_find_elsewhere(past, slice_of_text("e"), slice_of_text("south.example"), "", found));
    assert_string_equal(found, question);
    past_close(past);
}

static void what_an_id_stood_for_is_known(void **state) {
    char subject[SUBJECT_BYTES_MAX + 1];
    struct report_traits traits;
    (void)state;
    struct past *past = open_past(&chain);
    assert_false(past_explain(past, slice_of_text("indicator--1"), subject, &traits));
    past_set_thing(past, slice_of_text("indicator--1"), slice_of_text("a.example"), (struct report_traits){0}, 1);
    past_set_thing(past, slice_of_text("indicator--1"), slice_of_text("b.example"),
                   (struct report_traits){true, MARKING_RED, FATE_WITHDRAWN, 7}, 2);
    assert_true(past_explain(past, slice_of_text("indicator--1"), subject, &traits));
    assert_string_equal(subject, "b.example");
    assert_true(traits.is_benign && traits.marking == MARKING_RED && traits.fate == FATE_WITHDRAWN &&
                traits.until_us == 7);
    past_close(past);
}

static void without_a_place_nothing_is_kept(void **state) {
    bool is_kept = true;
    (void)state;
    struct past *past = past_open("/nonexistent/imports.db", &chain, &is_kept);
    assert_non_null(past);
    assert_false(is_kept);
    past_test_note(past, "a", 3, true, PAST_NEVER);
    assert_int_equal(heard(past), 3);
    past_close(past);
}

/* More than fit one statement, and of two sorts that can't share one. */
static void first_reports_are_noted_as_any_other(void **state) {
    enum { COUNT = 200 };
    static char questions[COUNT][33];
    struct past_first firsts[COUNT];
    struct past_report found;
    char elsewhere[33];
    struct slice id = slice_of_text("listed");
    bool is_kept;
    (void)state;
    struct past *past = past_open("/nonexistent/imports.db", &chain, &is_kept);
    for (unsigned i = 0; i < COUNT; i++) {
        (void)snprintf(questions[i], sizeof questions[i], "%08x%024x", i * 2654435761u, i);
        firsts[i] = (struct past_first){questions[i],
                                        slice_of_text("subject"),
                                        {.digest = UINT64_MAX - i,
                                         .voice = 7,
                                         .count = 1,
                                         .is_told = true,
                                         .again_s = 5,
                                         .ends_s = i % 90 ? 20 : 10}};
    }
    past_set_compared(past, questions[1], slice_of_text("other"), 3);
    assert_false(past_has_reports(past) || past_has_id(past, id) || past_has_question(past, questions[1]));
    past_note_firsts(past, id, 9, firsts, COUNT);
    assert_true(past_has_reports(past) && past_has_id(past, id) && past_has_question(past, questions[1]));
    assert_false(past_find_elsewhere(past, id, slice_of_text("subject"), "", elsewhere));
    past_forget_aged(past, 10);
    for (unsigned i = 0; i < COUNT; i++) {
        bool stands = i % 90 != 0;
        assert_int_equal(past_compared(past, questions[i]), 9);
        assert_int_equal(past_heard(past, questions[i], 7), stands);
        assert_int_equal(past_find(past, questions[i], id, &found), stands);
        if (!stands) continue;
        assert_true(found.digest == UINT64_MAX - i && found.voice == 7 && found.count == 1 && found.is_told);
        assert_true(found.before == 0 && found.revision == 0 && found.again_s == 5 && found.ends_s == 20);
    }
    past_close(past);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_what_is_kept_is_there_the_next_time),
        cmocka_unit_test(voices_count_what_stands),
        cmocka_unit_test(a_report_that_moved_is_found_where_it_was),
        cmocka_unit_test(what_an_id_stood_for_is_known),
        cmocka_unit_test(without_a_place_nothing_is_kept),
        cmocka_unit_test(first_reports_are_noted_as_any_other),
    };
    return cmocka_run_group_tests(tests, past_test_make_folder, past_test_remove_folder);
}
