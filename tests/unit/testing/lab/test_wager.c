/* The checker of wrong verdicts: it fails the rule that is known to be wrong too often, and passes the others on the same flips. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "lab/wager.h"

static struct wager wager_test_coin(enum wager_rule rule) {
    return (struct wager){.rule = rule,
                          .members = 10,
                          .coin = {"60:40", 60, false, false},
                          .pace = {.rounds = 300, .flips_a_round = 1, .lies = 1, .lies_a_round = 1},
                          .bias = "50",
                          .questions = 400,
                          .seed = 1};
}

static void three_of_ten_lie_then_only_the_sum_and_the_pool_exceed_the_bound(void **state) {
    (void)state;
    static const enum wager_rule rules[] = {WAGER_SUM, WAGER_POOL, WAGER_MEDIAN, WAGER_INDEPENDENT};
    for (size_t i = 0; i < sizeof rules / sizeof *rules; i++) {
        const struct wager wager = wager_test_coin(rules[i]);
        const struct wager_outcome outcome = wager_play(&wager);
        print_message("%s: %u wrong, %u right\n", wager_rule_name(rules[i]), outcome.wrong, outcome.right);
        assert_int_equal(wager_exceeds_bound(&outcome), rules[i] == WAGER_SUM || rules[i] == WAGER_POOL);
        assert_int_equal(wager_is_promised(&wager), !wager_exceeds_bound(&outcome));
    }
}

static void an_assumption_is_false_then_nothing_is_promised_and_the_bound_breaks(void **state) {
    (void)state;
    struct wager shared = wager_test_coin(WAGER_INDEPENDENT), overconfident = shared;
    shared.coin.is_shared = overconfident.coin.is_overconfident = true;
    const struct wager_outcome outcomes[] = {wager_play(&shared), wager_play(&overconfident)};
    assert_true(!wager_is_promised(&shared) && wager_exceeds_bound(&outcomes[0]));
    assert_true(!wager_is_promised(&overconfident) && wager_exceeds_bound(&outcomes[1]));
}

/* The least counts whose tail is below 1e-4, from exact fractions. */
static void counts_are_at_the_binomial_limit_then_the_test_turns(void **state) {
    (void)state;
    static const uint32_t limits[][2] = {{10, 4}, {100, 7}, {2000, 40}};
    for (size_t i = 0; i < sizeof limits / sizeof *limits; i++) {
        struct wager_outcome outcome = {.questions = limits[i][0], .wrong = limits[i][1], .bound = 1.0 / 99};
        assert_true(wager_exceeds_bound(&outcome));
        outcome.wrong--;
        assert_false(wager_exceeds_bound(&outcome));
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(three_of_ten_lie_then_only_the_sum_and_the_pool_exceed_the_bound),
        cmocka_unit_test(an_assumption_is_false_then_nothing_is_promised_and_the_bound_breaks),
        cmocka_unit_test(counts_are_at_the_binomial_limit_then_the_test_turns),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
