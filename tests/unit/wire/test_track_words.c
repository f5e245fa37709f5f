/* A track record's sentences. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "wire/questions/track_words.h"

static const char *track_words_said(const struct track_words *words, const char *indent) {
    static char text[TRACK_WORDS_BYTES_MAX + 1];
    struct writer writer = writer_of(text, TRACK_WORDS_BYTES_MAX);
    track_words_put(&writer, words, indent);
    assert_int_equal(writer_status(&writer), STATUS_OK);
    text[writer.bytes] = '\0';
    return text;
}

static void test_words_say_the_condition_first_and_every_count(void **state) {
    (void)state;
    const struct slice names[] = {slice_of_text("empty"), slice_of_text("occupied"), slice_of_text("on fire")};
    const struct track_record record = {.since_us = UINT64_C(86400000000),
                                        .waiting = 1002003,
                                        .hypotheses_count = 3,
                                        .of = {{.answered = 1}, {.answered = 3778, .wrong = 4, .overdue = 1}}};
    const struct track_words words = {&record, names, 20, slice_of_text("m0"), 10};
    assert_string_equal(
        track_words_said(&words, "  "),
        "  If m0 answers truly, then at each verdict, at most 1 in 20 of the answered questions with each other truth had got a wrong verdict, and over four fifths of the calls for its outcome had been confirmed since their credit was last 0. That is a record, and no probability of any one verdict.\n"
        "  Of 1 answered question that was empty, 0 got a wrong verdict. With the overdue and forfeited verdicts, 1 of 2 counts as wrong.\n"
        "  Of 3,778 answered questions that were occupied, 4 got a wrong verdict.\n"
        "  No answer has been on fire, so the record says nothing of such questions. With the overdue and forfeited verdicts, 1 of 1 counts as wrong.\n"
        "  The record began at 1970-01-02T00:00:00Z. One question in 10 is drawn to be answered. 1,002,003 verdicts await their answers, and 1 is overdue.\n");
}

static void test_words_of_a_backtest_name_no_checker_and_no_date(void **state) {
    (void)state;
    const struct slice names[] = {slice_of_text("a"), slice_of_text("b")};
    const struct track_record record = {.hypotheses_count = 2};
    const char *text =
        track_words_said(&(struct track_words){.record = &record, .hypotheses = names, .one_in = 20}, "");
    assert_ptr_equal(strstr(text, "If the answers are true, then"), text);
    assert_non_null(strstr(text, "questions.\nNo verdict awaits its answer.\n"));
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
    (void)track_words_said(
        &(struct track_words){&record, names, UINT32_MAX, slice_of(name, MEMBER_NAME_BYTES_MAX), UINT32_MAX},
        "        ");
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_words_say_the_condition_first_and_every_count),
        cmocka_unit_test(test_words_of_a_backtest_name_no_checker_and_no_date),
        cmocka_unit_test(test_the_longest_words_fit),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
