/* The checkers have to find what rules 6 allow a minority, and nothing under rules 7. The move between them is among
 * the bounds (test_check.c).
 *
 * usage: test_lab_sieges MEMBERS */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "base/rules.h"
#include "lab/lists.h"

static uint32_t sieges_members;

static struct list_figures sieges_test_run(const char *attack, uint32_t rules) {
    const struct list_config config = {list_attack_find(attack), sieges_members, rules, .seed = 1};
    struct list_figures figures = {0};
    assert_non_null(config.attack);
    lists_run(&config, rules >= RULES_BUDGETS ? stderr : NULL, &figures);
    assert_true(figures.owed > 500);
    return figures;
}

/* Returns what rules 6 make of it. */
static struct list_figures sieges_test_withstood(const char *attack) {
    const struct list_figures now = sieges_test_run(attack, RULES_BUDGETS);
    assert_int_equal(list_figures_faults(&now), 0);
    assert_int_equal(now.delay, 0);
    return sieges_test_run(attack, RULES_WITNESSES);
}

static void only_rules_6_let_liars_free_wide_networks(void **state) {
    (void)state;
    assert_true(sieges_test_withstood("free").faults[LIST_FREED] > 0);
}

/* Four members are too few to outweigh one. */
static void only_rules_6_let_liars_overrule_an_unblock(void **state) {
    (void)state;
    assert_int_equal(sieges_test_withstood("overrule").faults[LIST_OVERRULED] > 0, sieges_members > 4);
}

static void only_rules_6_let_liars_swell_the_list(void **state) {
    (void)state;
    static const char *const attacks[] = {"riddle", "erode", "burrow", "swell"};
    for (size_t i = 0; i < sizeof attacks / sizeof *attacks; i++)
        assert_true(sieges_test_withstood(attacks[i]).faults[LIST_SWOLLEN] > 0);
}

static void only_rules_6_let_liars_take_all_room(void **state) {
    (void)state;
    assert_true(sieges_test_withstood("fill").refused > 0);
    if (sieges_members > 4) assert_true(sieges_test_withstood("fill-slyly").refused > 0);
}

static void only_rules_6_let_one_report_delay_a_network(void **state) {
    (void)state;
    assert_true(sieges_test_withstood("stall").delay > 1);
}

int main(int argc, char **argv) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_rules_6_let_liars_free_wide_networks),
        cmocka_unit_test(only_rules_6_let_liars_overrule_an_unblock),
        cmocka_unit_test(only_rules_6_let_liars_swell_the_list),
        cmocka_unit_test(only_rules_6_let_liars_take_all_room),
        cmocka_unit_test(only_rules_6_let_one_report_delay_a_network),
    };
    sieges_members = argc > 1 ? (uint32_t)strtoul(argv[1], NULL, 10) : MEMBERS_MIN;
    return cmocka_run_group_tests(tests, NULL, NULL);
}
