/* The claims of the checker's tabs, where a browser can't take them: after a crash, and beyond their number. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "labels_cli/spot/page/spot_claims.h"

static void tab_that_is_silent_loses_its_case_and_shares_it_when_it_is_back(void **state) {
    struct spot_claims claims = {.now_ms = 5};
    (void)state;
    spot_claims_take(&claims, 1, 7);
    claims.now_ms += SPOT_CLAIMS_PATIENCE_MS - 1;
    assert_true(spot_claims_is_taken(&claims, 2, 7));
    assert_false(spot_claims_is_taken(&claims, 1, 7));
    claims.now_ms++;
    assert_false(spot_claims_is_taken(&claims, 2, 7));
    spot_claims_take(&claims, 2, 7);
    spot_claims_take(&claims, 1, 7);
    assert_true(spot_claims_is_taken(&claims, 1, 7));
    assert_int_equal(spot_claims_count_others(&claims, 2, true), 1);
    spot_claims_forget_places(&claims);
    assert_int_equal(spot_claims_count_others(&claims, 2, true), 0);
    assert_int_equal(spot_claims_count_others(&claims, 2, false), 1);
}

static void tab_too_many_takes_no_other_tabs_claim(void **state) {
    struct spot_claims claims = {.now_ms = 5};
    (void)state;
    for (uint32_t tab = 1; tab <= SPOT_CLAIMS_MAX + 1; tab++) spot_claims_take(&claims, tab, tab);
    for (uint32_t place = 1; place <= SPOT_CLAIMS_MAX + 1; place++)
        assert_int_equal(spot_claims_is_taken(&claims, 0, place), place <= SPOT_CLAIMS_MAX);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(tab_that_is_silent_loses_its_case_and_shares_it_when_it_is_back),
        cmocka_unit_test(tab_too_many_takes_no_other_tabs_claim),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
