/* Tests of credimus/decide.h at the edges of a table. tests/python/test_decide.py compares it with a model and with members. */
#include "credimus/decide.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

#define NATS(count) ((count)*INT64_C(1000000000))

static void one_liar_of_four_then_left_out(void **state) {
    (void)state;
    static const int64_t totals[] = {0, NATS(4), NATS(900), 0, 0, NATS(5), NATS(1), NATS(4)};
    struct credimus_table table = {.totals = totals, .members = 4, .hypotheses = 2, .is_independent = 1};
    struct credimus_decision got;
    assert_int_equal(credimus_decide(&table, &got, NULL), 0);
    assert_true(got.is_decided && got.promise.leader == 1 && got.promise.rival == 0);
    assert_int_equal(got.promise.lead, NATS(7) - 1098612289);
    assert_true(got.log_odds[0] == -got.promise.lead && got.log_odds[1] == 0);
    assert_true(got.promise.textbook[0] == 0 && got.promise.textbook[1] == NATS(-888));
    assert_string_equal(
        got.promise.text,
        "If likelihoods are true, which nobody has tested, at most 1 question in 99 gets a wrong verdict, even if 1 of 4 members lies.");
    static const uint32_t ascending[] = {1, 3, 0, 2};
    for (uint32_t i = 0; i < 4; i++) {
        assert_int_equal(got.promise.totals[i].member, ascending[i]);
        assert_int_equal(got.promise.totals[i].is_kept, i == 1 || i == 2);
    }
    table.weights = (const uint32_t[]){0, 0, 0, 0};
    assert_int_equal(credimus_decide(&table, &got, NULL), 0);
    assert_true(!got.is_decided && got.promise.totals_count == 0 && got.promise.members == 4);
}

static void largest_table_at_the_limit_then_nothing_overflows(void **state) {
    (void)state;
    static int64_t totals[CREDIMUS_MEMBERS_MAX * CREDIMUS_HYPOTHESES_MAX];
    int64_t prior[CREDIMUS_HYPOTHESES_MAX];
    struct credimus_table table = {totals, prior, NULL, CREDIMUS_TERM_MAX, 256, 64, 0};
    struct credimus_decision got;
    for (size_t i = 0; i < sizeof totals / sizeof *totals; i++) {
        totals[i] = i % 64 == 63 ? CREDIMUS_TOTAL_MAX : -CREDIMUS_TOTAL_MAX;
        prior[i % 64] = i % 64 == 63 ? -CREDIMUS_TERM_MAX : CREDIMUS_TERM_MAX;
    }
    assert_int_equal(credimus_decide(&table, &got, NULL), 0);
    /* The price is ln(171 / 44) + ln 63, which is 5.5006. */
    assert_in_range(2 * CREDIMUS_TOTAL_MAX - 2 * CREDIMUS_TERM_MAX - got.promise.lead, 5500600000, 5500700000);
    table.is_independent = 1;
    assert_int_equal(credimus_decide(&table, &got, NULL), 0);
    assert_true(got.is_decided && got.promise.leader == 63 && got.promise.liars == 85);
    assert_true(got.promise.lead == INT64_C(1) << 61 && got.promise.textbook[0] == -(INT64_C(1) << 61));
}

static void bad_table_then_refused_by_name_and_the_decision_untouched(void **state) {
    (void)state;
    static const int64_t zeros[257 * 65], above[] = {0, CREDIMUS_TOTAL_MAX + 1}, least[] = {INT64_MIN, 0};
    static const uint32_t heavy[] = {CREDIMUS_WEIGHT_ONE + 1};
    static const struct {
        struct credimus_table table;
        const char *field;
    } cases[] = {
        {{zeros, NULL, NULL, 0, 0, 2, 0}, "members: "},
        {{zeros, NULL, NULL, 0, 257, 2, 0}, "members: "},
        {{zeros, NULL, NULL, 0, 1, 1, 0}, "hypotheses: "},
        {{zeros, NULL, NULL, 0, 1, 65, 0}, "hypotheses: "},
        {{NULL, NULL, NULL, 0, 1, 2, 0}, "totals: "},
        {{above, NULL, NULL, 0, 1, 2, 0}, "totals: "},
        {{least, NULL, NULL, 0, 1, 2, 0}, "totals: "},
        {{zeros, least, NULL, 0, 1, 2, 0}, "prior: "},
        {{zeros, NULL, heavy, 0, 1, 2, 0}, "weights: "},
        {{zeros, NULL, NULL, -1, 1, 2, 0}, "decide_at: "},
        {{zeros, NULL, NULL, CREDIMUS_TERM_MAX + 1, 1, 2, 0}, "decide_at: "},
        {{zeros, NULL, NULL, 0, 1, 2, 2}, "is_independent: "},
    };
    struct credimus_decision got = {.is_decided = 77};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        const char *fault = "";
        assert_int_not_equal(credimus_decide(&cases[i].table, &got, &fault), 0);
        assert_int_equal(strncmp(fault, cases[i].field, strlen(cases[i].field)), 0);
    }
    assert_int_not_equal(credimus_decide(NULL, &got, NULL), 0);
    assert_int_not_equal(credimus_decide(&(struct credimus_table){zeros, NULL, NULL, 0, 1, 2, 0}, NULL, NULL), 0);
    assert_int_equal(got.is_decided, 77);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(one_liar_of_four_then_left_out),
        cmocka_unit_test(largest_table_at_the_limit_then_nothing_overflows),
        cmocka_unit_test(bad_table_then_refused_by_name_and_the_decision_untouched),
    };
    return cmocka_run_group_tests_name("decide", tests, NULL, NULL);
}
