/* A track record's sentences. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "wire/questions/track_words.h"

static const char *track_words_text(const struct track_words *words, const char *indent) {
    static char text[TRACK_WORDS_BYTES_MAX + 1];
    struct writer writer = writer_of(text, TRACK_WORDS_BYTES_MAX);
    track_words_put(&writer, words, indent);
    assert_int_equal(writer_status(&writer), STATUS_OK);
    text[writer.bytes] = '\0';
    return text;
}

static void test_words_first_say_how_often_the_outcome_was_wrong(void **state) {
    (void)state;
    const struct slice names[] = {slice_of_text("empty"), slice_of_text("occupied")};
    const struct track_record record = {
        .waiting = 25,
        .hypotheses_count = 2,
        .has_stakes = true,
        .of = {{.answered = 3000, .wrong = 20},
               {.answered = 555, .right = 137, .mistaken = 20, .awaited = 22, .excused = 3}},
        .trusted = {2, slice_of_text("\x62m0\x63lab")}};
    const struct track_words words = {
        &record, names, 20, .period_s = 60, .has_outcome = true, .outcome = 1, .as_of_us = 60000000};
    assert_string_equal(
        track_words_text(&words, ""),
        "It has said \"occupied\" 182 times: 137 were right, 20 wrong, and 25 are not checked.\n"
        "Of 555 checked minutes that were occupied, it called 0 empty.\n"
        "Of 3,000 checked minutes that were empty, it called 20 occupied.\n"
        "The bound on wrong verdicts is 1 in 20 for each truth. All this holds if m0 and lab answer truly.\n"
        "These are its counts as of 1970-01-01T00:01:00Z. 25 verdicts await their answers, and 0 are overdue.\n");
}

static void test_words_without_an_outcome_have_every_count(void **state) {
    (void)state;
    const struct slice names[] = {slice_of_text("empty"), slice_of_text("occupied"), slice_of_text("on fire")};
    const struct track_record record = {.since_us = UINT64_C(86400000000),
                                        .waiting = 1002003,
                                        .hypotheses_count = 3,
                                        .of = {{.answered = 1}, {.answered = 3778, .wrong = 4, .overdue = 1}}};
    const struct track_words words = {&record, names, 20, slice_of_text("m0"), .check_one_in = 10};
    assert_string_equal(
        track_words_text(&words, "  "),
        "  No verdict of \"empty\" is checked yet.\n"
        "  Of 1 checked question that was empty, it called 0 something else. With the overdue and forfeited verdicts, 1 of 2 counts as wrong.\n"
        "  It has said \"occupied\" at least 1 time: 0 were right, 0 wrong, and 1 is not checked.\n"
        "  Of 3,778 checked questions that were occupied, it called 4 something else.\n"
        "  No verdict of \"on fire\" is checked yet.\n"
        "  No checked question was on fire. With the overdue and forfeited verdicts, 1 of 1 counts as wrong.\n"
        "  The bound on wrong verdicts is 1 in 20 for each truth. All this holds if m0 answers truly.\n"
        "  The record began at 1970-01-02T00:00:00Z. It covers only the one question in 10 that is drawn to be answered. 1,002,003 verdicts await their answers, and 1 is overdue.\n");
}

static void test_words_of_a_backtest_name_no_checker_and_no_date(void **state) {
    (void)state;
    const struct slice names[] = {slice_of_text("a"), slice_of_text("b")};
    const struct track_record record = {.hypotheses_count = 2};
    const char *text =
        track_words_text(&(struct track_words){.record = &record, .hypotheses = names, .one_in = 20}, "");
    assert_ptr_equal(strstr(text, "It has not said \"a\" yet.\n"), text);
    assert_non_null(strstr(text, "if the answers are true.\nNo verdict awaits its answer.\n"));
}

static void test_the_longest_words_fit(void **state) {
    (void)state;
    static const uint8_t name[HYPOTHESIS_BYTES_MAX + MEMBER_NAME_BYTES_MAX];
    const uint64_t most = UINT64_C(1) << 53;
    struct slice names[TRACK_HYPOTHESES_MAX];
    struct track_record record = {1, UINT64_MAX, most, .hypotheses_count = TRACK_HYPOTHESES_MAX};
    for (size_t h = 0; h < TRACK_HYPOTHESES_MAX; h++) {
        names[h] = slice_of(name, HYPOTHESIS_BYTES_MAX);
        record.of[h] = (struct track_counts){most, most, most, most, most, most, .credit = 0};
    }
    (void)track_words_text(&(struct track_words){&record, names, UINT32_MAX, slice_of(name, MEMBER_NAME_BYTES_MAX),
                                                 .check_one_in = UINT32_MAX},
                           "        ");
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_words_first_say_how_often_the_outcome_was_wrong),
        cmocka_unit_test(test_words_without_an_outcome_have_every_count),
        cmocka_unit_test(test_words_of_a_backtest_name_no_checker_and_no_date),
        cmocka_unit_test(test_the_longest_words_fit),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
