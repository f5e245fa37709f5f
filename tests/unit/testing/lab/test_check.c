/* What must hold under attack, in its short form: docs/trust/evaluation.md has the figures of the full one (make lab). */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "lab/check.h"
#include "lab/first_asker.h"
#include "verifier/bound.h"

static void every_bound_holds(void **state) {
    (void)state;
    assert_int_equal(check_run(stdout, false, NULL, NULL), 0);
}

static void a_shared_question_has_an_owner_then_the_checker_sees_its_ploys(void **state) {
    (void)state;
    const struct first_asker_plan plan = {false, MODE_MEDIAN, 4, false, 1};
    for (enum ploy ploy = 0; ploy < PLOYS; ploy++) {
        const struct first_asker_outcome outcome = first_asker_play(&plan, ploy);
        assert_int_equal(first_asker_is_foiled(&outcome), ploy == PLOY_TERMS || ploy == PLOY_WAITING);
    }
}

static void the_signers_tolerate_more_liars_than_were_allowed_for_then_the_demand_fails(void **state) {
    static struct verify_result result;
    uint8_t later[PROMISE_BYTES_MAX];
    struct writer writer = writer_of(later, sizeof later);
    (void)state;
    promise_put(&writer, &(struct promise){.members = 4, .places = 4}, 2);
    result.belief = (struct record_belief){.mode = MODE_MEDIAN,
                                           .hypotheses_count = 2,
                                           .status = QUESTION_DECIDED,
                                           .terms.decide_at = 5 * QUANTA_PER_NAT,
                                           .later = {1, writer_slice(&writer)}};
    for (result.roster.members = 3; result.roster.members <= 7; result.roster.members++)
        assert_int_equal(bound_judge(&result, 99, false),
                         result.roster.members < 7 ? BOUND_HOLDS : BOUND_FEWER_LIARS);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_bound_holds),
        cmocka_unit_test(the_signers_tolerate_more_liars_than_were_allowed_for_then_the_demand_fails),
        cmocka_unit_test(a_shared_question_has_an_owner_then_the_checker_sees_its_ploys)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
