/* When a partition becomes an outage, for one member of sixteen whose group follows its judgement at once. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>

#include <cmocka.h>

#include "base/prng.h"
#include "partition/outage.h"

#define SECOND_US UINT64_C(1000000)
enum { HOUR_S = 3600, TICKS = 4, THREE = 0xe, FOUR = 0x1e, FIVE = 0x3e, OTHER_THREE = 0x700 };

struct outage_test {
    struct monitor monitor;
    struct outage outage;
    struct outage_terms terms;
    uint32_t run, longest_run; /* ticks at the raised threshold */
};

static void outage_test_start(struct outage_test *t, uint64_t raise_for_us) {
    *t = (struct outage_test){.terms.raise_for_us = raise_for_us};
    monitor_init(&t->monitor, 16, 0, MONITOR_REACH_US, 0);
    outage_init(&t->outage);
}

/* Returns for how many of the seconds the threshold was raised. */
static uint32_t outage_test_run(struct outage_test *t, uint32_t away, uint32_t seconds) {
    uint32_t raised = 0;
    for (uint32_t tick = 0; tick < TICKS * seconds; tick++) {
        uint64_t now_us = t->monitor.now_us + SECOND_US / TICKS;
        for (uint32_t m = 0; m < 16; m++)
            if ((away >> m & 1) == 0) monitor_heard(&t->monitor, m, now_us);
        (void)monitor_tick(&t->monitor, now_us);
        outage_tick(&t->outage, &t->monitor, t->terms);
        t->terms.is_raised = level_is_apart(t->monitor.level) && t->outage.left_us > 0;
        raised += t->terms.is_raised;
        t->run = t->terms.is_raised ? t->run + 1 : 0;
        if (t->run > t->longest_run) t->longest_run = t->run;
    }
    return (raised + TICKS - 1) / TICKS;
}

static void same_members_stay_away_then_raised_for_an_hour_and_again_for_others(void **state) {
    (void)state;
    struct outage_test t;
    outage_test_start(&t, HOUR_S * SECOND_US);
    assert_int_equal(outage_test_run(&t, THREE, 3 * HOUR_S), HOUR_S);
    assert_int_equal(outage_test_run(&t, FOUR, 2 * HOUR_S), HOUR_S);
    assert_int_equal(outage_test_run(&t, 0, 60), 0);
    assert_int_equal(outage_test_run(&t, OTHER_THREE, 2 * HOUR_S), HOUR_S);
    assert_int_equal(outage_test_run(&t, 0, 60), 0);
    assert_int_equal(outage_test_run(&t, THREE, 2 * HOUR_S), HOUR_S);
    assert_int_equal(outage_test_run(&t, 0, 600), 0);
    assert_in_range(outage_test_run(&t, THREE, HOUR_S), 600, 660);
}

static void no_quorum_is_heard_or_for_ever_then_no_outage(void **state) {
    (void)state;
    struct outage_test t;
    outage_test_start(&t, HOUR_S * SECOND_US);
    assert_true(outage_test_run(&t, FIVE, 2 * HOUR_S) >= 2 * HOUR_S - 11);
    assert_true(outage_test_run(&t, THREE, 2 * HOUR_S) >= HOUR_S);
    t.terms.raise_for_us = UINT64_MAX;
    assert_int_equal(outage_test_run(&t, THREE, 2 * HOUR_S), 2 * HOUR_S);
}

static void restart_in_an_outage_then_it_goes_on_for_those_not_heard_since(void **state) {
    (void)state;
    struct outage_test t;
    outage_test_start(&t, HOUR_S * SECOND_US);
    t.terms.is_told = true;
    assert_int_equal(outage_test_run(&t, THREE, 60), 0);
    assert_int_equal(outage_test_run(&t, FOUR, 2 * HOUR_S), HOUR_S);
}

static void members_show_up_just_before_the_hour_then_they_gain_nothing(void **state) {
    (void)state;
    struct outage_test t;
    uint32_t raised = 0;
    outage_test_start(&t, HOUR_S * SECOND_US);
    for (int i = 0; i < 10; i++) {
        raised += outage_test_run(&t, THREE, HOUR_S - 100);
        raised += outage_test_run(&t, 0, 20);
    }
    assert_in_range(raised, HOUR_S, HOUR_S + 2);
}

static void four_flap_at_random_then_never_raised_for_longer_than_their_allowances(void **state) {
    (void)state;
    struct outage_test t;
    for (uint64_t seed = 1; seed <= 10; seed++) {
        struct prng prng = prng_seeded(seed);
        print_message("seed %u\n", (unsigned)seed);
        outage_test_start(&t, 300 * SECOND_US);
        for (int i = 0; i < 100; i++) {
            uint32_t away = FOUR & ~(1u << prng_below(&prng, 5));
            (void)outage_test_run(&t, away, 1 + (uint32_t)prng_below(&prng, 30 * seed));
        }
        assert_in_range(t.longest_run / TICKS, 299, 4 * 300);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(same_members_stay_away_then_raised_for_an_hour_and_again_for_others),
        cmocka_unit_test(no_quorum_is_heard_or_for_ever_then_no_outage),
        cmocka_unit_test(restart_in_an_outage_then_it_goes_on_for_those_not_heard_since),
        cmocka_unit_test(members_show_up_just_before_the_hour_then_they_gain_nothing),
        cmocka_unit_test(four_flap_at_random_then_never_raised_for_longer_than_their_allowances),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
