/* The checkers of lists have to find what rules 5 allow. That they find nothing under the newest is among the bounds
 * (test_check.c). */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/rules.h"
#include "lab/common_sources.h"
#include "lab/lists.h"

static struct list_figures lists_test_run(const char *attack, uint32_t members, uint32_t rules) {
    const struct list_config config = {list_attack_find(attack), members, rules, .seed = 1};
    struct list_figures figures = {0};
    assert_non_null(config.attack);
    lists_run(&config, NULL, &figures);
    assert_int_equal(figures.faults[LIST_MISREAD], 0);
    assert_true(figures.owed > 500);
    return figures;
}

static void lists_test_only_before(const char *attack, uint32_t members, enum list_fault fault) {
    assert_true(lists_test_run(attack, members, RULES_TOPICS).faults[fault] > 0);
    assert_int_equal(lists_test_run(attack, members, RULES_WITNESSES).faults[fault], 0);
}

static void three_of_ten_pad_then_rules_5_block_what_they_like(void **state) {
    (void)state;
    lists_test_only_before("pad", 10, LIST_ADDED);
}

static void six_of_sixteen_lie_then_they_add_to_common_sources(void **state) {
    (void)state;
    const struct common_figures figures = common_sources_run(COMMON_LIARS_BORNE + 1, 1);
    assert_true(figures.invented > 0);
}

static void two_of_seven_pad_then_rules_5_hold(void **state) {
    (void)state;
    const struct list_figures figures = lists_test_run("pad", 7, RULES_TOPICS);
    for (uint32_t fault = 0; fault < LIST_FAULTS; fault++) assert_int_equal(figures.faults[fault], 0);
}

static void a_key_changes_then_rules_5_lose_entries(void **state) {
    (void)state;
    lists_test_only_before("new-key", 7, LIST_ERASED);
}

static void five_of_sixteen_object_then_rules_5_lose_entries(void **state) {
    (void)state;
    lists_test_only_before("object", 16, LIST_ERASED);
}

static void one_objects_to_everything_then_only_rules_6_stop_at_its_budget(void **state) {
    (void)state;
    assert_true(lists_test_run("object-alone", 7, RULES_TOPICS).faults[LIST_OVERHELD] > 0);
    assert_in_range(lists_test_run("object-alone", 7, RULES_WITNESSES).held, 250, 256);
}

static void one_stays_ahead_of_the_sweep_then_rules_5_never_settle(void **state) {
    (void)state;
    const struct list_figures figures = lists_test_run("outrun", 7, RULES_TOPICS);
    assert_true(figures.faults[LIST_STALLED] > 0);
    assert_int_equal(figures.unsettled, 1);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(three_of_ten_pad_then_rules_5_block_what_they_like),
        cmocka_unit_test(six_of_sixteen_lie_then_they_add_to_common_sources),
        cmocka_unit_test(two_of_seven_pad_then_rules_5_hold),
        cmocka_unit_test(a_key_changes_then_rules_5_lose_entries),
        cmocka_unit_test(five_of_sixteen_object_then_rules_5_lose_entries),
        cmocka_unit_test(one_objects_to_everything_then_only_rules_6_stop_at_its_budget),
        cmocka_unit_test(one_stays_ahead_of_the_sweep_then_rules_5_never_settle),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
