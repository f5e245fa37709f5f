/* Whose clock is wrong, by what batches are dated: the own one, one of the others', or nobody's. */
#include "partition/clocks.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

#include "base/prng.h"

#define SECOND_US INT64_C(1000000)
#define EPOCH_US  INT64_C(1700000000000000)

/* Seven others, whose clocks are ahead by `ahead_us`; this member's by `own_us`. */
struct clocks_test_bench {
    struct clocks clocks;
    struct member_set others;
    uint64_t mono_us;
    int64_t own_us;
    int64_t ahead_us[8];
};

static struct clocks_test_bench clocks_test_bench_of(uint32_t members) {
    struct clocks_test_bench bench = {.mono_us = 77};
    for (uint32_t m = 1; m < members; m++) member_set_add(&bench.others, m);
    return bench;
}

/* Each writes a batch, which takes `delay_us` to come. */
static void write_all(struct clocks_test_bench *bench, int64_t delay_us) {
    bench->mono_us += (uint64_t)SECOND_US;
    for (uint32_t m = member_set_next(&bench->others, 0); m < MEMBERS_MAX;
         m = member_set_next(&bench->others, m + 1)) {
        int64_t dated_us = EPOCH_US + (int64_t)bench->mono_us - delay_us + bench->ahead_us[m];
        clocks_heard(&bench->clocks, m, (uint64_t)dated_us, bench->mono_us);
    }
}

static int64_t ahead_us(const struct clocks_test_bench *bench) {
    int64_t ahead_us = INT64_MIN;
    uint64_t wall_us = (uint64_t)(EPOCH_US + (int64_t)bench->mono_us + bench->own_us);
    assert_true(clocks_ahead_us(&bench->clocks, &bench->others, bench->mono_us, wall_us, &ahead_us));
    return ahead_us;
}

static void own_clock_is_wrong_then_by_how_much(void **state) {
    (void)state;
    static const int64_t wrong_us[] = {-3600 * SECOND_US, -SECOND_US, 0, SECOND_US, 3600 * SECOND_US};
    for (size_t i = 0; i < sizeof wrong_us / sizeof wrong_us[0]; i++) {
        struct clocks_test_bench bench = clocks_test_bench_of(4);
        bench.own_us = wrong_us[i];
        write_all(&bench, 2000);
        assert_int_equal(ahead_us(&bench), wrong_us[i] + 2000);
        /* Set right, it is right at once. */
        bench.own_us = 0;
        assert_int_equal(ahead_us(&bench), 2000);
    }
}

static void fewer_than_half_are_wrong_then_the_own_clock_is_right(void **state) {
    (void)state;
    struct clocks_test_bench bench = clocks_test_bench_of(8);
    for (uint32_t m = 1; m <= 3; m++) bench.ahead_us[m] = m == 2 ? -3600 * SECOND_US : 3600 * SECOND_US;
    write_all(&bench, 2000);
    assert_int_equal(ahead_us(&bench), 2000);
    /* Any date that fits, and those that no clock says. */
    clocks_heard(&bench.clocks, 1, 0, bench.mono_us);
    clocks_heard(&bench.clocks, 2, UINT64_MAX, bench.mono_us);
    clocks_heard(&bench.clocks, 3, UINT64_C(1) << 61, bench.mono_us);
    assert_int_equal(ahead_us(&bench), 2000);
}

static void one_batch_is_late_then_the_one_before_it_counts_for_a_minute(void **state) {
    (void)state;
    struct clocks_test_bench bench = clocks_test_bench_of(4);
    write_all(&bench, 2000);
    write_all(&bench, 30 * SECOND_US);
    assert_int_equal(ahead_us(&bench), 2000);
    bench.mono_us += CLOCKS_SPAN_US;
    write_all(&bench, 30 * SECOND_US);
    assert_int_equal(ahead_us(&bench), 30 * SECOND_US);
    write_all(&bench, 1000);
    assert_int_equal(ahead_us(&bench), 1000);
}

static void fewer_than_half_have_written_then_nothing_is_known(void **state) {
    (void)state;
    int64_t ahead_us = 5;
    for (uint32_t members = 1; members <= 8; members++) {
        struct clocks_test_bench bench = clocks_test_bench_of(members);
        for (uint32_t wrote = 0; wrote < members; wrote++) {
            if (wrote > 0) clocks_heard(&bench.clocks, wrote, (uint64_t)EPOCH_US, 77);
            bool is_known = clocks_ahead_us(&bench.clocks, &bench.others, 77, (uint64_t)EPOCH_US + 1, &ahead_us);
            assert_int_equal(is_known, wrote > 0 && 2 * wrote >= members - 1);
            assert_int_equal(ahead_us, is_known ? 1 : 5);
            ahead_us = 5;
        }
    }
}

/* By definition: no more than half of those who wrote are on the far side of the answer. */
static void some_clocks_are_behind_then_a_quorum_takes_what_the_last_of_it_takes(void **state) {
    (void)state;
    struct clocks clocks = {0};
    struct member_set others = {{0xfe}};                            /* of eight, six have to take it */
    assert_true(clocks_taken_us(&clocks, &others, 6) == INT64_MAX); /* nothing speaks against any date */
    for (uint32_t m = 1; m < 8; m++) clocks_heard(&clocks, m, 1000 * m, 500);
    assert_int_equal(clocks_taken_us(&clocks, &others, 6), 3000 - 500);
    assert_int_equal(clocks_taken_us(&clocks, &others, 8), 1000 - 500);
    assert_true(clocks_taken_us(&clocks, &others, 1) == INT64_MAX); /* this member has taken it */
    member_set_remove(&others, 7);
    member_set_remove(&others, 6); /* two are silent: everybody else has to */
    assert_int_equal(clocks_taken_us(&clocks, &others, 6), 1000 - 500);
    member_set_remove(&clocks.known, 1); /* may take anything, so four of the known have to */
    assert_int_equal(clocks_taken_us(&clocks, &others, 6), 2000 - 500);
}

static void random_clocks_then_the_middle_one(void **state) {
    (void)state;
    uint64_t seed = (uint64_t)rand();
    struct prng prng = prng_seeded(seed);
    print_message("seed %llu\n", (unsigned long long)seed);
    for (int run = 0; run < 1000; run++) {
        struct clocks_test_bench bench = clocks_test_bench_of(2 + (uint32_t)prng_below(&prng, 7));
        uint32_t count = member_set_count(&bench.others), further = 0, nearer = 0;
        for (uint32_t m = 1; m <= count; m++) bench.ahead_us[m] = (int64_t)prng_below(&prng, 21) - 10;
        write_all(&bench, 0);
        int64_t answer_us = ahead_us(&bench);
        for (uint32_t m = 1; m <= count; m++) {
            further += -bench.ahead_us[m] > answer_us;
            nearer += -bench.ahead_us[m] < answer_us;
        }
        assert_true(2 * further <= count && 2 * nearer <= count);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(own_clock_is_wrong_then_by_how_much),
        cmocka_unit_test(fewer_than_half_are_wrong_then_the_own_clock_is_right),
        cmocka_unit_test(one_batch_is_late_then_the_one_before_it_counts_for_a_minute),
        cmocka_unit_test(fewer_than_half_have_written_then_nothing_is_known),
        cmocka_unit_test(some_clocks_are_behind_then_a_quorum_takes_what_the_last_of_it_takes),
        cmocka_unit_test(random_clocks_then_the_middle_one),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
