/* An oracle that demands too much blames a correct list, and chance seldom reaches the reports that would show it. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "../../engine/machine/list_stage.h"
#include "oracle/list_oracle.h"

static void tell_oracle(struct list_oracle *oracle, uint32_t member, const char *subject, enum oracle_word word) {
    list_oracle_tell(oracle, slice_of_text(subject),
                     (struct oracle_report){.member = member, .word = word, .end_us = UINT64_MAX});
}

static uint64_t blamed_as_erased(struct list_oracle *oracle, struct stage *stage) {
    const struct list_promise promise = {.witnesses = 3};
    empty_block(stage, 0);
    const struct list_findings found =
        list_oracle_look(oracle, machine_of(stage), slice_of_text(TOPIC_THREATS), promise);
    assert_true(found.is_settled);
    return found.faults[LIST_ERASED];
}

static void an_exception_inside_an_objection_is_owed_an_entry_only_with_a_witness_of_its_own(void **state) {
    (void)state;
    const char *cover = "198.64.0.0/24", *inside = "198.64.0.1";
    struct stage stage = covers_test_roomy(RULES_NEWEST, 4);
    struct list_oracle *oracle = list_oracle_new();
    /* The machine hears nothing, so it lacks whatever is owed. */
    for (uint32_t m = 0; m < 3; m++) tell_oracle(oracle, m, cover, ORACLE_LISTING);
    tell_oracle(oracle, 3, cover, ORACLE_OBJECTION);
    tell_oracle(oracle, 3, inside, ORACLE_EXCEPTION);
    assert_int_equal(blamed_as_erased(oracle, &stage), 0);
    tell_oracle(oracle, 0, inside, ORACLE_LISTING);
    assert_int_equal(blamed_as_erased(oracle, &stage), 1);
    list_oracle_free(oracle);
    stage_end(&stage);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_exception_inside_an_objection_is_owed_an_entry_only_with_a_witness_of_its_own),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
