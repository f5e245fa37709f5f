/* Times. The expected numbers are from `date -u -d ... +%s`. */
#include "reader/field/moment.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#include "codec/rfc3339.h"

static enum status rfc(const char *text, uint64_t *ret_us) { return rfc3339_read_utc(slice_of_text(text), ret_us); }
static enum status epoch(const char *text, uint64_t *ret_us) {
    return moment_from_epoch(slice_of_text(text), ret_us);
}

static void timestamps_of_stix_become_microseconds(void **state) {
    static const struct {
        const char *text;
        uint64_t us;
    } rows[] = {
        {"1970-01-01T00:00:00Z", 0},
        {"2017-02-27T21:37:11.213Z", UINT64_C(1488231431213000)},
        {"2000-02-29T23:59:59.9Z", UINT64_C(951868799900000)},
        {"2100-03-01T00:00:00Z", UINT64_C(4107542400000000)},
        {"9999-12-31T23:59:59.999999Z", UINT64_C(253402300799999999)},
        {"2017-02-27T21:37:11.2130009999Z", UINT64_C(1488231431213000)}, /* finer than microseconds is cut */
    };
    uint64_t us;
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        assert_int_equal(rfc(rows[i].text, &us), STATUS_OK);
        assert_true(us == rows[i].us);
    }
}

static void other_texts_are_no_timestamps(void **state) {
    static const char *const texts[] = {
        "",
        "2017-02-27",
        "2017-02-27T21:37:11",
        "2017-02-27T21:37:11+01:00",
        "2017-02-27t21:37:11Z",
        "2017-02-27T21:37:11.Z",
        "2017-02-27T21:37:11.1Zx",
        "2017-02-29T00:00:00Z",
        "1900-02-29T00:00:00Z",
        "1969-12-31T23:59:59Z",
        "2017-13-01T00:00:00Z",
        "2017-04-31T00:00:00Z",
        "2017-04-30T24:00:00Z",
        "2017-04-30T23:60:00Z",
        "2017-04-30T23:59:60Z",
        "2017-04-30T23:59:5Z",
        "17-04-30T23:59:50Z",
    };
    uint64_t us = 7;
    (void)state;
    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) assert_int_not_equal(rfc(texts[i], &us), STATUS_OK);
    assert_int_equal(us, 7);
}

static void seconds_are_whole_and_end_with_the_year_9999(void **state) {
    uint64_t us;
    (void)state;
    assert_int_equal(epoch("1603642925", &us), STATUS_OK);
    assert_true(us == UINT64_C(1603642925000000));
    assert_int_equal(epoch("253402300799", &us), STATUS_OK);
    assert_int_equal(epoch("253402300800", &us), STATUS_BAD_VALUE);
    assert_int_equal(epoch("99999999999999999999", &us), STATUS_BAD_VALUE);
    assert_int_equal(epoch("-1", &us), STATUS_BAD_FORMAT);
    assert_int_equal(epoch("1e9", &us), STATUS_BAD_FORMAT);
    assert_int_equal(epoch("1.5", &us), STATUS_BAD_FORMAT);
    assert_int_equal(epoch("", &us), STATUS_BAD_FORMAT);
}

static void times_of_people_and_loggers_are_understood(void **state) {
    static const struct {
        const char *text;
        uint64_t us;
    } rows[] = {
        {"2026-03-01 12:00", UINT64_C(1772366400000000)},
        {"2026-03-01", UINT64_C(1772323200000000)},
        {"2026/03/01T12:00:05+01:00", UINT64_C(1772362805000000)},
        {"1.3.2026 12:00:05,5", UINT64_C(1772366405500000)},
        {"01.03.2026, 12:00 UTC", UINT64_C(1772366400000000)},
        {"3/25/2026 1:05 PM", UINT64_C(1774443900000000)},
        {"25/3/2026 12:05 am", UINT64_C(1774397100000000)},
        {"3/3/2026", UINT64_C(1772496000000000)},
        {"01-Mar-2026 06:00-0530", UINT64_C(1772364600000000)},
        {"1 march 2026", UINT64_C(1772323200000000)},
        {"20260301", UINT64_C(1772323200000000)},
        {"202603011200", UINT64_C(1772366400000000)},
        {"20260301120005", UINT64_C(1772366405000000)},
        {"1740992880", UINT64_C(1740992880000000)},
        {"1740992880.25", UINT64_C(1740992880250000)},
        {"1740992880250", UINT64_C(1740992880250000)},
        {"1740992880250000", UINT64_C(1740992880250000)},
        {"0", UINT64_C(0)},
    };
    uint64_t us = 1;
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        enum status status = moment_from_text(slice_of_text(rows[i].text), &us);
        if (status != STATUS_OK || us != rows[i].us)
            fail_msg("%s: %s %llu", rows[i].text, status_name(status), (unsigned long long)us);
    }
}

static void times_that_may_be_two_are_refused(void **state) {
    static const struct {
        const char *text;
        enum status status;
    } rows[] = {
        {"46097", STATUS_BAD_VALUE},
        {"46097.5", STATUS_BAD_VALUE},
        {"20261301", STATUS_BAD_VALUE},
        {"1/2/2026", STATUS_BAD_VALUE},
        {"03-01-2026 12:00", STATUS_BAD_VALUE},
        {"25-03-2026 12:00", STATUS_OK},
        {"03-25-2026 12:00", STATUS_OK},
        {"2026-02-30", STATUS_BAD_VALUE},
        {"13/13/2026", STATUS_BAD_VALUE},
        {"2026-03-01 25:00", STATUS_BAD_VALUE},
        {"12:30", STATUS_BAD_FORMAT},
        {"1.3.26", STATUS_BAD_FORMAT},
        {"yesterday", STATUS_BAD_FORMAT},
        {"", STATUS_BAD_FORMAT},
        {"2026-03-01 12:00 CET", STATUS_BAD_FORMAT},
        {"2026-03-01 12:00+1:2", STATUS_BAD_FORMAT},
        {"1 mar", STATUS_BAD_FORMAT},
        {"99999999999999999999", STATUS_BAD_VALUE},
    };
    uint64_t us;
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++)
        if (moment_from_text(slice_of_text(rows[i].text), &us) != rows[i].status) fail_msg("%s", rows[i].text);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(timestamps_of_stix_become_microseconds),
        cmocka_unit_test(other_texts_are_no_timestamps),
        cmocka_unit_test(seconds_are_whole_and_end_with_the_year_9999),
        cmocka_unit_test(times_of_people_and_loggers_are_understood),
        cmocka_unit_test(times_that_may_be_two_are_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
