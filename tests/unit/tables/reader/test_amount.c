/* Numbers as people write them. */
#include "reader/field/amount.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

static void amount_test_check(const char *written, bool has_decimal_comma, const char *expected) {
    char number[AMOUNT_BYTES_MAX + 1];
    enum status status = amount_read(slice_of_text(written), has_decimal_comma, number);
    if (status != (expected != NULL ? STATUS_OK : STATUS_BAD_VALUE)) fail_msg("%s: %s", written, status_name(status));
    if (expected != NULL) assert_string_equal(number, expected);
}

static void spellings_of_a_number_become_one(void **state) {
    (void)state;
    amount_test_check("1.85", false, "1.85");
    amount_test_check(" 1.85\xc2\xa0", false, "1.85");
    amount_test_check("\xe2\x88\x92"
                      "0.4",
                      false, "-0.4");
    amount_test_check("-0,4", false, "-0.4");
    amount_test_check("-0,4", true, "-0.4");
    amount_test_check("1,234", true, "1.234");
    amount_test_check("1.234,5", true, "1234.5");
    amount_test_check("1,234.5", false, "1234.5");
    amount_test_check("1,234,567", false, "1234567");
    amount_test_check("1'234.5", false, "1234.5");
    amount_test_check("90 %", false, "0.9");
    amount_test_check("12,5%", true, "0.125");
    amount_test_check("2e-3", false, "2e-3");
}

static void a_comma_that_may_be_either_is_refused(void **state) {
    (void)state;
    amount_test_check("1,234", false, NULL);
    amount_test_check("-12,000", false, NULL);
}

static void what_is_no_number_stays_as_it_is(void **state) {
    (void)state;
    amount_test_check("n/a", false, "n/a");
    amount_test_check("-", false, "-");
    amount_test_check("", false, "");
    amount_test_check("pass 1", false, "pass 1");
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(spellings_of_a_number_become_one),
        cmocka_unit_test(a_comma_that_may_be_either_is_refused),
        cmocka_unit_test(what_is_no_number_stays_as_it_is),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
