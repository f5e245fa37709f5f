/* The lab's attacks on pools do what they say. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "lab/pools.h"

static struct pools_outcome pools_test_run(enum pools_attack attack, uint32_t liars) {
    return pools_run(&(struct pools_play){.attack = attack,
                                          .members = 7,
                                          .liars = liars,
                                          .hypotheses = 2,
                                          .questions = 60,
                                          .rounds = POOLS_ROUNDS,
                                          .seed = 1});
}

static void liars_then_canaries_and_challenges_take_their_weight(void **state) {
    (void)state;
    const struct pools_outcome idle = pools_test_run(POOLS_IDLE, 2);
    assert_true(idle.right == 60 && idle.liars_weight > 0.9 && pools_outcome_holds(&idle));
    assert_true(pools_test_run(POOLS_GROSS_LIE, 2).liars_weight < 0.75);
    assert_true(pools_test_run(POOLS_COPIED_ANSWERS, 2).liars_weight == 0);
}

static void false_canaries_then_their_victims_keep_a_fifth(void **state) {
    (void)state;
    const struct pools_outcome outcome = pools_test_run(POOLS_FALSE_CANARIES, 2);
    assert_true(outcome.loaded > 0 && outcome.lowest_honest < 2 * POOLS_WEIGHT_MIN && pools_outcome_holds(&outcome));
}

static void no_cap_then_a_flood_turns_the_sum_around(void **state) {
    (void)state;
    const struct pools_outcome outcome = pools_run(&(struct pools_play){.attack = POOLS_FLOOD,
                                                                        .members = 7,
                                                                        .liars = 3,
                                                                        .hypotheses = 2,
                                                                        .questions = 4,
                                                                        .rounds = POOLS_ROUNDS,
                                                                        .is_uncapped = true});
    assert_true(outcome.lead < 0 && outcome.unlike_sum == 0);
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(liars_then_canaries_and_challenges_take_their_weight),
                                       cmocka_unit_test(false_canaries_then_their_victims_keep_a_fifth),
                                       cmocka_unit_test(no_cap_then_a_flood_turns_the_sum_around)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
