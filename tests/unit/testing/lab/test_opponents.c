/* The lab's liars against the count of dissent. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "base/rules.h"
#include "lab/opponents.h"

static void every_row_keeps_its_bounds(void **state) {
    (void)state;
    assert_int_equal(opponents_print_table(stdout, 4, false, 1), 0);
    assert_int_equal(opponents_print_table(stdout, 7, false, 1), 0);
}

/* Otherwise the rows would show nothing. */
static void the_same_liars_win_under_older_rules(void **state) {
    struct opponents_plan plan = {.conduct = OPPONENTS_LOUD,
                                  .mode = MODE_INDEPENDENT,
                                  .correlation = 0.5,
                                  .members = 7,
                                  .warm_up = 50,
                                  .questions = 350,
                                  .seed = 1};
    (void)state;
    plan.rules = RULES_DISSENT - 1;
    const struct opponents_outcome before = opponents_play(&plan);
    plan.rules = RULES_DISSENT;
    const struct opponents_outcome after = opponents_play(&plan);
    assert_true(before.wrong > 30 && before.named_after == 0);
    assert_true(after.wrong < 10 && after.named_after > 0);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_row_keeps_its_bounds),
        cmocka_unit_test(the_same_liars_win_under_older_rules),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
