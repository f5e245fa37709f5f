/* What a cluster is too slow to show of a list's benefit: the days pass, also for years, and a host claims any number. */
#include "../../engine/crypto/seeded.h"
#include "sightings/benefit.h"

#define BENEFIT_TEST_DAY_S UINT64_C(86400)

static void a_count_lasts_14_days_and_then_takes_no_room(void **state) {
    const struct slice threats = slice_of_text("threats"), other = slice_of_text("other");
    struct benefit benefit;
    uint64_t now_s = 20000 * BENEFIT_TEST_DAY_S;
    (void)state;
    benefit_open(&benefit, NULL);
    benefit_add(&benefit, other, BENEFIT_DROPPED, 5, now_s);
    for (uint64_t day = 1; day <= 3650; day++, now_s += BENEFIT_TEST_DAY_S) {
        benefit_add(&benefit, threats, BENEFIT_DROPPED, 1, now_s);
        benefit_add(&benefit, threats, BENEFIT_DROPPED, 2, now_s + BENEFIT_TEST_DAY_S - 1);
        assert_int_equal(benefit_sum(&benefit, threats, BENEFIT_DROPPED, now_s), 3 * (day < 14 ? day : 14));
        assert_int_equal(benefit_sum(&benefit, other, BENEFIT_DROPPED, now_s), day <= 14 ? 5 : 0);
    }
    assert_int_equal(benefit.count, 14);
    assert_int_equal(benefit_sum(&benefit, threats, BENEFIT_BANS, now_s), 0);
    assert_int_equal(benefit_sum(&benefit, threats, BENEFIT_DROPPED, now_s + 13 * BENEFIT_TEST_DAY_S), 0);
    benefit_close(&benefit);
}

static void any_claim_leaves_a_sum_that_json_can_hold(void **state) {
    struct benefit benefit;
    (void)state;
    benefit_open(&benefit, NULL);
    for (uint64_t half = 0; half < 28; half++)
        benefit_add(&benefit, slice_of_text("threats"), BENEFIT_DROPPED, UINT64_MAX, half * BENEFIT_TEST_DAY_S / 2);
    assert_in_range(benefit_sum(&benefit, slice_of_text("threats"), BENEFIT_DROPPED, 13 * BENEFIT_TEST_DAY_S),
                    UINT64_C(1) << 40, UINT64_C(1) << 53);
    benefit_close(&benefit);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_count_lasts_14_days_and_then_takes_no_room),
        cmocka_unit_test(any_claim_leaves_a_sum_that_json_can_hold),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
