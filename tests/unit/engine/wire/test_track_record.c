/* A track record's encodings: the record, the checker's item, a docket's row, and the test of a verdict at its edges. */
#include "../crypto/seeded.h"
#include "wire/juries/docket.h"

static const struct track_record good = {
    .since_height = 3,
    .since_us = 5,
    .waiting = 9,
    .hypotheses_count = 2,
    .of = {{.answered = 900, .wrong = 4, .right = 800, .mistaken = 2, .overdue = 1, .forfeited = 2, .credit = 50},
           {.answered = 97, .wrong = 2, .right = 30, .mistaken = 4, .credit = 100}}};

static enum status track_test_read_back(const struct track_record *record) {
    const struct track_terms terms = {{1, slice_of_text("\x62m0")},
                                      .answers_needed = 1,
                                      .check_one_in = 10,
                                      .waiting_max = 1000,
                                      .answer_within_us = TRACK_ANSWER_WITHIN_MIN_US};
    uint8_t bytes[TRACK_RECORD_BYTES_MAX], again[TRACK_RECORD_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes), twin = writer_of(again, sizeof again);
    struct track_terms read_terms;
    struct track_record read;
    track_record_put(&writer, &terms, record);
    struct reader reader = reader_of(writer_slice(&writer));
    TRY(track_record_take(&reader, 4, &read_terms, &read));
    track_record_put(&twin, &read_terms, &read);
    assert_true(reader.bytes == 0 && slice_equal(writer_slice(&writer), writer_slice(&twin)));
    return STATUS_OK;
}

static void counts_that_no_answers_could_make_are_refused(void **state) {
    struct track_record bad[6];
    (void)state;
    for (size_t i = 0; i < 6; i++) bad[i] = good;
    bad[0].of[0].wrong--;
    bad[1].of[1].right = 96;
    bad[2].of[0].overdue = 10;
    bad[3].of[1].credit = 101;
    bad[4].since_height = 0;
    bad[5].of[0].forfeited = UINT64_MAX;
    assert_int_equal(track_test_read_back(&good), STATUS_OK);
    for (size_t i = 0; i < 6; i++) assert_int_equal(track_test_read_back(&bad[i]), STATUS_BAD_VALUE);
}

/* Under the second truth, 2 wrong and 3 unconfirmed verdicts are 5 in 100. */
static void each_condition_of_a_verdict_holds_exactly_to_its_edge(void **state) {
    struct track_record record = good;
    (void)state;
    assert_int_equal(track_record_judge(&record, 20, 10, 0), REASON_NONE);
    assert_int_equal(track_record_judge(&record, 21, 10, 0), REASON_OVER_BOUND);
    assert_int_equal(track_record_judge(&record, 21, 10, 1), REASON_NONE);
    assert_int_equal(track_record_judge(&record, 20, 9, 0), REASON_TOO_MANY_WAITING);
    record.of[0].credit--;
    assert_int_equal(track_record_judge(&record, 20, 10, 0), REASON_LOW_CREDIT);
    record.of[1].answered--;
    assert_int_equal(track_record_judge(&record, 20, 10, 0), REASON_OVER_BOUND);
}

static const struct track_record staked = {.since_height = 3,
                                           .waiting = 3,
                                           .hypotheses_count = 2,
                                           .of = {{.answered = 900,
                                                   .right = 800,
                                                   .mistaken = 1,
                                                   .overdue = 1,
                                                   .forfeited = 1,
                                                   .credit = 24,
                                                   .awaited = 2,
                                                   .excused = 4,
                                                   .confirmed = 40,
                                                   .staked = 5},
                                                  {.answered = 58, .wrong = 1, .credit = -7, .staked = 7}},
                                           .has_stakes = true,
                                           .listed = 1000,
                                           .trusted = {1, {(const uint8_t *)"\x62m0", 3}}};

static void each_condition_of_a_staked_verdict_holds_exactly_to_its_edge(void **state) {
    struct track_record short_of[5];
    const enum track_reason reasons[] = {REASON_TOO_MANY_WAITING, REASON_LOW_CREDIT, REASON_TOO_MANY_WAITING,
                                         REASON_LOW_CREDIT, REASON_OVER_BOUND};
    (void)state;
    for (size_t i = 0; i < 5; i++) short_of[i] = staked;
    short_of[0].of[0].confirmed--;
    short_of[1].of[0].confirmed = 31;
    short_of[2].of[0].credit--;
    short_of[3].of[0].credit = 19;
    short_of[4].of[1].answered--;
    assert_int_equal(track_record_judge(&staked, 20, 0, 0), REASON_NONE);
    for (size_t i = 0; i < 5; i++) assert_int_equal(track_record_judge(&short_of[i], 20, 0, 0), reasons[i]);
    struct track_record unseen = {
        .hypotheses_count = 2, .of = {{.credit = 20, .confirmed = 4}, {.answered = 20}}, .has_stakes = true};
    assert_int_equal(track_record_judge(&unseen, 20, 0, 0), REASON_NONE);
    assert_int_equal(track_record_judge(&unseen, 21, 0, 0), REASON_UNSEEN_RIVAL);
}

static void a_staked_record_names_its_lone_checker_and_adds_up(void **state) {
    struct track_record bad[4];
    (void)state;
    for (size_t i = 0; i < 4; i++) bad[i] = staked;
    bad[0].trusted = (struct name_list){0};
    bad[1].waiting++;
    bad[2].of[1].credit--;
    bad[3].of[0].staked = 1;
    assert_int_equal(track_test_read_back(&staked), STATUS_OK);
    for (size_t i = 0; i < 4; i++) assert_int_equal(track_test_read_back(&bad[i]), STATUS_BAD_VALUE);
}

static void a_truth_reads_back_and_no_draw_is_a_correction(void **state) {
    (void)state;
    for (int32_t value = TRUTH_OUTAGE - 1; value <= TRACK_HYPOTHESES_MAX; value++) {
        for (int corrects = 0; corrects < 2; corrects++) {
            const struct item item = {.kind = ITEM_TRUTH, .truth = {{{7}}, value, corrects == 1}};
            const bool is_valid =
                value >= TRUTH_OUTAGE && !(corrects && truth_is_draw(value)) && value < TRACK_HYPOTHESES_MAX;
            uint8_t bytes[32];
            struct writer writer = writer_of(bytes, sizeof bytes);
            struct item read;
            assert_int_equal(item_valid(&item) == STATUS_OK, is_valid);
            if (!is_valid) continue;
            item_put(&writer, &item);
            assert_int_equal(item_take(&(struct reader){bytes, writer.bytes}, &read, NULL), STATUS_OK);
            assert_true(read.truth.value == value && read.truth.is_correction == corrects &&
                        read.truth.question.bytes[0] == 7);
            assert_int_equal(item_rules(&read), value == TRUTH_OUTAGE ? 14 : 13);
        }
    }
}

static void a_row_has_an_outcome_or_a_reason_and_never_both(void **state) {
    static const char *const taken[] = {"q\t1\t-\t6\t7\t20\t9", "q\t-\tover_bound\t6\t7\t20\t9"};
    static const char *const refused[] = {"q\t1\tover_bound\t6\t7\t20\t9", "q\t-\t-\t6\t7\t20\t9",
                                          "q\t-\tbored\t6\t7\t20\t9", "q\t1\t\t6\t7\t20\t9"};
    struct docket_row row;
    (void)state;
    for (size_t i = 0; i < sizeof refused / sizeof *refused; i++)
        assert_int_not_equal(docket_row_read(slice_of_text(refused[i]), &row), STATUS_OK);
    for (size_t i = 0; i < sizeof taken / sizeof *taken; i++) {
        uint8_t line[DOCKET_ROW_BYTES_MAX];
        struct writer writer = writer_of(line, sizeof line);
        assert_int_equal(docket_row_read(slice_of_text(taken[i]), &row), STATUS_OK);
        docket_row_put(&writer, &row);
        assert_true(row.is_tracked && row.is_decided == (i == 0) &&
                    slice_equal(writer_slice(&writer), slice_of_text(taken[i])));
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(counts_that_no_answers_could_make_are_refused),
        cmocka_unit_test(each_condition_of_a_verdict_holds_exactly_to_its_edge),
        cmocka_unit_test(each_condition_of_a_staked_verdict_holds_exactly_to_its_edge),
        cmocka_unit_test(a_staked_record_names_its_lone_checker_and_adds_up),
        cmocka_unit_test(a_truth_reads_back_and_no_draw_is_a_correction),
        cmocka_unit_test(a_row_has_an_outcome_or_a_reason_and_never_both),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
