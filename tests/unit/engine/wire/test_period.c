/* The subjects of a topic with a period. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "wire/questions/period.h"

static const struct period SHIFT = {.length_s = 8 * 3600, .offset_s = 6 * 3600};
#define SHIFT_START_US ((UINT64_C(86400) + 6 * UINT64_C(3600)) * 1000000)

static void test_a_time_lies_in_the_period_that_the_offset_gives(void **state) {
    (void)state;
    uint64_t start_us;
    assert_int_equal(period_start_of(SHIFT, SHIFT_START_US + period_length_us(SHIFT) - 1, &start_us), STATUS_OK);
    assert_int_equal(start_us, SHIFT_START_US);
    assert_int_equal(period_start_of(SHIFT, SHIFT_START_US - 1, &start_us), STATUS_OK);
    assert_int_equal(start_us, SHIFT_START_US - period_length_us(SHIFT));
    assert_int_equal(period_start_of(SHIFT, 0, &start_us), STATUS_BAD_VALUE);
    assert_int_equal(period_start_of(SHIFT, UINT64_MAX, &start_us), STATUS_BAD_VALUE);
}

static void test_a_period_s_subject_reads_as_it_was_written(void **state) {
    (void)state;
    const char *const assets[] = {"", "pump-7", "hall/2/pump", "/"};
    for (size_t i = 0; i < sizeof assets / sizeof *assets; i++) {
        uint8_t bytes[SUBJECT_BYTES_MAX];
        struct writer writer = writer_of(bytes, sizeof bytes);
        struct slice asset;
        uint64_t start_us;
        period_subject_put(&writer, slice_of_text(assets[i]), SHIFT_START_US);
        assert_int_equal(period_subject_read(SHIFT, writer_slice(&writer), &asset, &start_us), STATUS_OK);
        assert_true(slice_equal(asset, slice_of_text(assets[i])));
        assert_int_equal(start_us, SHIFT_START_US);
    }
}

static void test_a_period_has_no_other_spelling(void **state) {
    (void)state;
    const char *const subjects[] = {"pump-7",
                                    "/1970-01-02T06:00:00Z",
                                    "pump 1970-01-02T06:00:00Z",
                                    "1970-01-02T07:00:00Z",
                                    "1970-01-02t06:00:00z",
                                    "1970-01-02T06:00:00.0Z",
                                    "1970-01-02T06:00:00+00:00",
                                    "1970-01-01T00:00:00Z"};
    struct slice asset;
    uint64_t start_us;
    for (size_t i = 0; i < sizeof subjects / sizeof *subjects; i++)
        assert_int_equal(period_subject_read(SHIFT, slice_of_text(subjects[i]), &asset, &start_us),
                         STATUS_BAD_FORMAT);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_time_lies_in_the_period_that_the_offset_gives),
        cmocka_unit_test(test_a_period_s_subject_reads_as_it_was_written),
        cmocka_unit_test(test_a_period_has_no_other_spelling),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
