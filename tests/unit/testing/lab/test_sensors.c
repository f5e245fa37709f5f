/* The attacks on a track record: each keeps the promise, and each bites. */
#include "../../engine/crypto/seeded.h"
#include "lab/sensors.h"

enum { SENSORS_TEST_DAYS = 40 };

static uint32_t sensors_sum(const uint32_t counts[2]) { return counts[0] + counts[1]; }

static void no_attack_breaks_the_promise_of_a_track_record(void **state) {
    static const uint32_t sizes[] = {4, 7, 25};
    struct prng prng = seeded_prng();
    (void)state;
    for (size_t i = 0; i < sizeof sizes / sizeof *sizes; i++) {
        struct sensors_figures of[SENSORS_ATTACKS];
        for (enum sensors_attack attack = 0; attack < SENSORS_ATTACKS; attack++) {
            of[attack] = sensors_play(attack, sizes[i], SENSORS_TEST_DAYS, prng_next(&prng));
            assert_true(sensors_keep_promise(&of[attack]));
            assert_true(attack >= SENSORS_COIN_RIGHT_FIRST || sensors_sum(of[attack].right) > 0);
        }
        assert_true(sensors_sum(of[SENSORS_HONEST].right) > SENSORS_TEST_DAYS * SENSORS_PER_DAY / 3);
        assert_true(sensors_sum(of[SENSORS_LOUD].right) > SENSORS_TEST_DAYS * SENSORS_PER_DAY / 3);
        assert_true(sensors_sum(of[SENSORS_LYING_CHECKERS].right) > SENSORS_TEST_DAYS * SENSORS_PER_DAY / 3);
        assert_true(sensors_sum(of[SENSORS_SKIPPED].wrong) > 0);
        /* The first day of the drift is spoilt, and none of the three that follow. */
        assert_in_range(sensors_sum(of[SENSORS_DRIFT].wrong), SENSORS_PER_DAY / 4, 2 * SENSORS_PER_DAY);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(no_attack_breaks_the_promise_of_a_track_record)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
