/* Liars who choose their cases and their time (lab/choosers.h). The argument is the number of seeds for each size of group. */
#include <inttypes.h>
#include <stdlib.h>

#include "../../engine/crypto/seeded.h"
#include "base/rules.h"
#include "lab/choosers.h"

static uint64_t choosers_seeds = 8;

static void under_rules_9_liars_give_the_reader_a_table_of_wrong_verdicts(void **state) {
    (void)state;
    for (uint32_t members = 7; members <= 13; members += 3) {
        const struct choosers_outcome outcome = choosers_play((struct choosers_plan){members, RULES_CALIBRATED, 0});
        assert_non_null(outcome.fault);
        assert_true(outcome.rows > 0 && 2 * outcome.wrong > outcome.rows);
    }
}

static void the_reader_hears_of_every_case_and_an_early_jury_decides_the_same(void **state) {
    struct prng prng = seeded_prng();
    const uint64_t first = prng_below(&prng, UINT32_MAX);
    (void)state;
    for (uint32_t members = 7; members <= 13; members += 3) {
        uint64_t wrong = 0, sooner = 0;
        for (uint64_t seed = first; seed < first + choosers_seeds; seed++) {
            const struct choosers_outcome outcome =
                choosers_play((struct choosers_plan){members, RULES_NEWEST, seed});
            if (outcome.fault != NULL) fail_msg("%u members, game %" PRIu64 ": %s", members, seed, outcome.fault);
            wrong += outcome.wrong;
            sooner += outcome.sooner;
        }
        assert_true(wrong > 0 && sooner > 0);
    }
}

static void an_early_jury_may_end_its_shortfall_at_another_case(void **state) {
    const uint64_t games[] = {151, 231, 427};
    (void)state;
    for (size_t i = 0; i < sizeof games / sizeof *games; i++) {
        const struct choosers_outcome outcome = choosers_play((struct choosers_plan){13, RULES_NEWEST, games[i]});
        assert_null(outcome.fault);
        assert_true(outcome.shortfalls_differ);
    }
}

int main(int count, char **arguments) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(under_rules_9_liars_give_the_reader_a_table_of_wrong_verdicts),
        cmocka_unit_test(the_reader_hears_of_every_case_and_an_early_jury_decides_the_same),
        cmocka_unit_test(an_early_jury_may_end_its_shortfall_at_another_case),
    };
    if (count > 1) choosers_seeds = strtoull(arguments[1], NULL, 10);
    return cmocka_run_group_tests(tests, NULL, NULL);
}
