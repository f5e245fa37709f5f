/* No reputations and suspicions give fewer than a third of the members half of the weight. */
#include "standing/penalties.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "base/prng.h"
#include "base/rules.h"
#include "standing/standing.h"

enum { WHOLE = 65536, FOUR_FIFTHS = 52428 };

/* The ends of a range are where the bounds are tight. */
static uint32_t penalties_test_draw(struct prng *prng, uint32_t low, uint32_t high) {
    if (prng_chance(prng, 1, 5)) return (uint32_t)prng_between(prng, low, high);
    return prng_chance(prng, 1, 2) ? low : high;
}

static int penalties_test_heavier(const void *a, const void *b) {
    return (int)((const struct penalty_case *)b)->weight - (int)((const struct penalty_case *)a)->weight;
}

static bool penalties_test_holds(uint64_t seed) {
    struct prng prng = prng_seeded(seed);
    struct penalty_case cases[MEMBERS_MAX];
    uint32_t before[MEMBERS_MAX], heads = (uint32_t)prng_between(&prng, 1, seed % 100 == 0 ? MEMBERS_MAX : 16);
    uint32_t most = (heads - 1) / 3, proven = penalties_test_draw(&prng, 0, most), count = heads - proven;
    uint32_t losers = 0, all = 0, liars = 0;
    for (uint32_t i = 0; i < count; i++) {
        uint32_t suspicion = penalties_test_draw(&prng, 0, FOUR_FIFTHS);
        before[i] = penalties_test_draw(&prng, WHOLE / 2, WHOLE);
        cases[i] = (struct penalty_case){i, before[i], penalties_test_draw(&prng, 1, WHOLE), suspicion, suspicion};
    }
    penalties_apply(cases, count, heads);
    qsort(cases, count, sizeof *cases, penalties_test_heavier);
    for (uint32_t i = 0; i < count; i++) {
        uint32_t had = before[cases[i].member];
        if (cases[i].weight > had || cases[i].weight < had / 5) return false;
        losers += cases[i].weight < had;
        all += cases[i].weight;
        if (i + proven < most) liars += cases[i].weight;
    }
    return losers <= most && 2 * liars < all;
}

static void fewer_than_a_third_never_hold_half_of_the_weight(void **state) {
    (void)state;
    for (unsigned seed = 1; seed <= 50000; seed++)
        if (!penalties_test_holds(seed)) fail_msg("seed %u", seed);
}

static void a_liar_under_alarm_loses_weight_before_the_victim_of_its_canaries(void **state) {
    (void)state;
    struct penalty_case cases[] = {
        {0, WHOLE, 1, 0, 0}, {1, WHOLE, WHOLE, 0, 0}, {2, WHOLE, WHOLE, 0, 0}, {3, WHOLE, WHOLE, FOUR_FIFTHS, WHOLE}};
    penalties_apply(cases, 4, 4);
    assert_int_equal(cases[0].weight, WHOLE);
    assert_int_equal(cases[3].weight, PENALTIES_SHARE_MIN);
}

/* The first three members fail 72 canaries, which leaves a tenth of a reputation. Release it with free. */
static struct standing *penalties_test_ruined(uint32_t members, uint32_t rules) {
    void *memory = calloc(1, standing_bytes(members));
    struct standing *standing = standing_init(memory, standing_bytes(members), members);
    assert_ptr_equal(standing, memory);
    standing_begin_epoch(standing, rules);
    for (uint32_t i = 0; i < 3 * 72; i++) standing_on_canary(standing, i % 3, -WHOLE);
    standing_end_block(standing, STANDING_REPUTATION_INTERVAL, false);
    return standing;
}

static void captured_weight_comes_back_with_the_new_rules(void **state) {
    (void)state;
    struct standing *standing = penalties_test_ruined(4, RULES_FEW_PENALTIES - 1);
    for (uint32_t m = 0; m < 3; m++) assert_int_equal(standing_weight(standing, m), WHOLE / 10);
    standing_begin_epoch(standing, RULES_FEW_PENALTIES);
    for (uint32_t m = 0; m < 4; m++) assert_int_equal(standing_weight(standing, m), WHOLE);
    free(standing);
}

static void a_group_that_shrinks_has_fewer_penalties_in_its_first_block(void **state) {
    (void)state;
    struct standing *standing = penalties_test_ruined(10, RULES_FEW_PENALTIES);
    for (uint32_t m = 0; m < 3; m++) assert_int_equal(standing_weight(standing, m), PENALTIES_SHARE_MIN);
    for (uint32_t m = 4; m < 10; m++) standing_vacate(standing, m);
    standing_begin_epoch(standing, RULES_FEW_PENALTIES);
    for (uint32_t m = 0; m < 4; m++) assert_int_equal(standing_weight(standing, m), WHOLE);
    free(standing);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(fewer_than_a_third_never_hold_half_of_the_weight),
        cmocka_unit_test(a_liar_under_alarm_loses_weight_before_the_victim_of_its_canaries),
        cmocka_unit_test(captured_weight_comes_back_with_the_new_rules),
        cmocka_unit_test(a_group_that_shrinks_has_fewer_penalties_in_its_first_block),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
