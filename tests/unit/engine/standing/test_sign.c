#include "crowd.h"

#include "retired/detectors/sign.h"

enum { ONE = 65536 };

struct sign_test_fixture {
    struct test_crowd *crowd;
    struct sign sign;
    void *memory;
};

static struct sign_test_fixture sign_test_fixture_of(uint32_t members, uint32_t hypotheses, uint64_t seed) {
    struct sign_test_fixture fixture = {.crowd = crowd_new(members, hypotheses, SPREAD, seed)};
    fixture.memory = calloc(1, sign_bytes(members));
    sign_init(&fixture.sign, fixture.memory, members);
    return fixture;
}

static void sign_test_fixture_end(struct sign_test_fixture *fixture) {
    free(fixture->memory);
    free(fixture->crowd);
}

static uint32_t sign_test_ratio_of(const struct sign_test_fixture *fixture, uint32_t member) {
    return sign_ratio(&fixture->sign, member, false);
}

/* A panel of n members of whom those below `up` are a little above the others. */
static void split(struct sign_test_fixture *fixture, uint32_t up) {
    for (uint32_t i = 0; i < fixture->crowd->members; i++)
        crowd_tell(fixture->crowd, i, i < up ? SPREAD / 1000 : -SPREAD / 1000);
    sign_on_panel(&fixture->sign, crowd_speak(fixture->crowd));
}

static void sign_nothing_told_then_nothing_shown(void **state) {
    (void)state;
    struct sign_test_fixture fixture = sign_test_fixture_of(8, 2, 1);
    assert_int_equal(sign_test_ratio_of(&fixture, 7), 0);
    sign_test_fixture_end(&fixture);
}

/* Half of the group is up, so a hit is worth theta / 8 for the positive zero of exp(theta / 8) + exp(-7 theta / 8) = 2,
 * which is 5.51 (found by hand): 45162 with 16 fractional bits. h = ln 10^6 + ln 8 + ln 3. */
static void even_panels_then_a_run_of_the_length_of_the_binomial_tail(void **state) {
    (void)state;
    struct sign_test_fixture fixture = sign_test_fixture_of(8, 2, 1);
    uint32_t threshold = 905414 + 136279 + 71999;
    uint32_t panels = 0;
    while (sign_test_ratio_of(&fixture, 0) < ONE) {
        split(&fixture, 4);
        panels++;
        assert_true(panels < 100);
        if (panels == 1) assert_int_equal(sign_test_ratio_of(&fixture, 0), (uint64_t)45162 * ONE / threshold);
    }
    /* (1/2)^24 is below 1 / (10^6 * 24), (1/2)^25 what the rounding costs. */
    assert_int_equal(panels, 25);
    sign_test_fixture_end(&fixture);
}

static void one_miss_then_seven_hits_are_gone(void **state) {
    (void)state;
    struct sign_test_fixture fixture = sign_test_fixture_of(8, 2, 1);
    for (uint32_t panel = 0; panel < 20; panel++) split(&fixture, 4);
    uint32_t before = sign_test_ratio_of(&fixture, 0);
    for (uint32_t i = 0; i < 8; i++) crowd_tell(fixture.crowd, i, i < 4 ? -SPREAD / 1000 : SPREAD / 1000);
    sign_on_panel(&fixture.sign, crowd_speak(fixture.crowd));
    assert_in_range(sign_test_ratio_of(&fixture, 0), before * 12 / 20, before * 14 / 20);
    sign_test_fixture_end(&fixture);
}

static void all_on_one_side_or_exactly_there_then_nothing(void **state) {
    (void)state;
    struct sign_test_fixture fixture = sign_test_fixture_of(8, 2, 1);
    struct test_crowd *crowd = fixture.crowd;
    for (uint32_t panel = 0; panel < 100; panel++) {
        for (uint32_t i = 0; i < 8; i++) {
            int64_t told = panel % 2 == 0 ? 5 : 0;
            crowd->y[i][0] = told;
            crowd->y[i][1] = -told;
            crowd->without[i][0] = crowd->without[i][1] = 0;
            crowd->report[i] =
                (struct sealed_report){(uint16_t)i, SEALED_REPORT_ORIGINAL, 0, crowd->y[i], crowd->without[i]};
        }
        struct sealed_panel sealed = {.hypotheses = 2, .cap = SPREAD, .reports = 8, .report = crowd->report};
        sign_on_panel(&fixture.sign, &sealed);
        for (uint32_t i = 0; i < 8; i++) assert_int_equal(sign_test_ratio_of(&fixture, i), 0);
    }
    sign_test_fixture_end(&fixture);
}

static void drip_far_below_the_spread_then_alarmed(void **state) {
    (void)state;
    struct sign_test_fixture fixture = sign_test_fixture_of(16, 2, 2);
    struct test_crowd *crowd = fixture.crowd;
    for (uint32_t panel = 0; panel < 100; panel++) {
        (void)crowd_honest(crowd);
        /* The liar says what the others say, and one thousandth of a spread more. */
        int64_t others = crowd_location(crowd, 0, 3, 0);
        crowd_tell(crowd, 3, others + SPREAD / 1000);
        sign_on_panel(&fixture.sign, crowd_speak(crowd));
    }
    for (uint32_t i = 0; i < 16; i++)
        assert_true(i == 3 ? sign_test_ratio_of(&fixture, i) >= ONE : sign_test_ratio_of(&fixture, i) < ONE);
    sign_test_fixture_end(&fixture);
}

static void drip_of_five_in_sixteen_then_alarmed(void **state) {
    (void)state;
    struct sign_test_fixture fixture = sign_test_fixture_of(16, 2, 3);
    struct test_crowd *crowd = fixture.crowd;
    for (uint32_t panel = 0; panel < 200; panel++) {
        (void)crowd_honest(crowd);
        for (uint32_t i = 0; i < 5; i++) crowd->absent[i] = true;
        int64_t others = crowd_location(crowd, 0, MEMBERS_MAX, 0);
        for (uint32_t i = 0; i < 5; i++) {
            crowd->absent[i] = false;
            crowd_tell(crowd, i, others + SPREAD / 100);
        }
        sign_on_panel(&fixture.sign, crowd_speak(crowd));
    }
    for (uint32_t i = 0; i < 16; i++)
        assert_true(i < 5 ? sign_test_ratio_of(&fixture, i) >= ONE : sign_test_ratio_of(&fixture, i) < ONE);
    sign_test_fixture_end(&fixture);
}

static void sign_honest_groups_then_no_alarm(void **state) {
    (void)state;
    uint32_t permille[16];
    for (uint32_t i = 0; i < 16; i++) permille[i] = 800;
    for (uint32_t kind = 0; kind < 3; kind++) {
        struct sign_test_fixture fixture = sign_test_fixture_of(16, 2, 4 + kind);
        struct test_crowd *crowd = fixture.crowd;
        for (uint32_t panel = 0; panel < 4000; panel++) {
            int64_t truth = kind == 0 ? crowd_honest(crowd) : crowd_label(crowd, permille);
            /* The third kind: a question with one truth, so that right labels always have the same sign. */
            for (uint32_t i = 0; kind == 2 && i < 16; i++) crowd_tell(crowd, i, truth * crowd->y[i][0]);
            sign_on_panel(&fixture.sign, crowd_speak(crowd));
            for (uint32_t i = 0; i < 16; i++) assert_true(sign_test_ratio_of(&fixture, i) < ONE);
        }
        sign_test_fixture_end(&fixture);
    }
}

static void enhanced_then_a_smaller_threshold(void **state) {
    (void)state;
    struct sign_test_fixture fixture = sign_test_fixture_of(8, 2, 1);
    for (uint32_t panel = 0; panel < 10; panel++) split(&fixture, 4);
    assert_int_equal(sign_ratio(&fixture.sign, 0, true), (uint64_t)10 * 45162 * ONE / (603609 + 136279 + 71999));
    assert_true(sign_ratio(&fixture.sign, 0, true) > sign_test_ratio_of(&fixture, 0));
    sign_test_fixture_end(&fixture);
}

static void too_few_signs_then_nothing(void **state) {
    (void)state;
    struct sign_test_fixture fixture = sign_test_fixture_of(3, 2, 1);
    for (uint32_t panel = 0; panel < 100; panel++) split(&fixture, 1);
    for (uint32_t i = 0; i < 3; i++) assert_int_equal(sign_test_ratio_of(&fixture, i), 0);
    sign_test_fixture_end(&fixture);
}

static void always_against_the_outcome_then_alarmed_and_with_it_not(void **state) {
    (void)state;
    struct sign_test_fixture fixture = sign_test_fixture_of(16, 2, 8);
    struct test_crowd *crowd = fixture.crowd;
    bool was_alarmed = false; /* a miss takes the ratio below one again */
    for (uint32_t panel = 0; panel < 200; panel++) {
        int64_t truth = crowd_honest(crowd);
        crowd_tell(crowd, 1, crowd_location(crowd, 0, 1, 0) - truth * SPREAD / 10);
        crowd_tell(crowd, 2, crowd_location(crowd, 0, 2, 0) + truth * SPREAD / 10);
        sign_on_panel(&fixture.sign, crowd_speak(crowd));
        was_alarmed |= sign_test_ratio_of(&fixture, 1) >= ONE;
        assert_true(sign_test_ratio_of(&fixture, 2) < ONE);
    }
    assert_true(was_alarmed);
    sign_test_fixture_end(&fixture);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(sign_nothing_told_then_nothing_shown),
        cmocka_unit_test(even_panels_then_a_run_of_the_length_of_the_binomial_tail),
        cmocka_unit_test(one_miss_then_seven_hits_are_gone),
        cmocka_unit_test(all_on_one_side_or_exactly_there_then_nothing),
        cmocka_unit_test(drip_far_below_the_spread_then_alarmed),
        cmocka_unit_test(drip_of_five_in_sixteen_then_alarmed),
        cmocka_unit_test(sign_honest_groups_then_no_alarm),
        cmocka_unit_test(enhanced_then_a_smaller_threshold),
        cmocka_unit_test(too_few_signs_then_nothing),
        cmocka_unit_test(always_against_the_outcome_then_alarmed_and_with_it_not),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
