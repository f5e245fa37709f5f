/* Trials, and whether the bound of their track record holds. RUNS sets the number of simulated juries. */
#include "fit/trial.h"

#include <math.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "bench.h"
#include "verifier/accuracy.h"

static struct judges_bench bench;
static const struct trial_plan usual = {.share = 0.4, .decide_at = QUANTA_PER_NAT / 10, .min_support = 1, .seed = 1};

/* How often verdicts with these strengths are right, over all ways in which the bench can vote on two hypotheses. */
static double trial_test_accuracy(const int64_t *strengths, int64_t decide_at) {
    double right = 0, decided = 0;
    for (uint32_t correct = 0; correct < 1u << bench.judges; correct++) {
        double chances[2] = {100.0 - bench.misleading, bench.misleading};
        int64_t lead = 0;
        for (uint32_t j = 0; j < bench.judges; j++) {
            bool is_right = (correct >> j & 1) != 0;
            lead += is_right ? strengths[j] : -strengths[j];
            for (int kind = 0; kind < 2; kind++)
                chances[kind] *= is_right ? bench.right[kind][j] : 100 - bench.right[kind][j];
        }
        if (llabs(lead) >= decide_at) decided += chances[0] + chances[1];
        if (lead >= decide_at) right += chances[0] + chances[1];
    }
    return decided > 0 ? right / decided : 1;
}

/* The share of juries whose bound is above the true accuracy of their final terms. */
static double trial_test_misled(struct prng *prng, size_t count, struct trial_plan plan) {
    const char *given = getenv("RUNS");
    uint64_t runs = given != NULL ? strtoull(given, NULL, 10) : 200, misled = 0, tried = 0;
    double slack = 0;
    while (tried < runs) {
        struct trial_result trial;
        bench_draw_judges(&bench, prng, 2, (uint32_t)prng_between(prng, 4, BENCH_JUDGES_MAX));
        struct cases cases = bench_draw_cases(&bench, prng, count);
        if (trial_check(&cases, &plan) != TRIAL_CLEAR) continue;
        trial_run(&cases, &plan, &trial);
        double gap = trial_test_accuracy(trial.strengths, plan.decide_at) - accuracy_bound(trial.all.record) / 1e6;
        tried++;
        misled += gap < 0;
        slack += gap;
    }
    printf(
        "%zu answers, %zu held out, decide-at %.1f: the bound is too high for %.1f %%, and on average %.1f points lower\n",
        count, plan.held_out, (double)plan.decide_at / 1e9, 100 * (double)misled / (double)runs,
        100 * slack / (double)runs);
    /* A bound of 0 would always hold. */
    assert_true(slack / (double)runs < 0.25);
    /* Less two standard errors of the simulation. */
    return (double)misled / (double)runs - 2 * sqrt(0.05 * 0.95 / (double)runs);
}

static void the_bound_holds_for_95_juries_in_100(void **state) {
    (void)state;
    static const struct {
        size_t count, held_out;
        int64_t decide_at;
    } rows[] = {
        {30, 0, 100000000}, {100, 0, 100000000}, {100, 0, 1100000000}, {300, 0, 100000000}, {200, 100, 100000000}};
    struct prng prng = bench_prng();
    double worst = 0;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        struct trial_plan plan = usual;
        plan.held_out = rows[i].held_out;
        plan.decide_at = rows[i].decide_at;
        worst = fmax(worst, trial_test_misled(&prng, rows[i].count, plan));
    }
    assert_true(worst <= 0.05);
}

/* Counted on the fitted cases, these would be right about 62 times in 100. */
static void judges_who_guess_get_no_good_record(void **state) {
    (void)state;
    struct prng prng = bench_prng();
    double verdicts = 0, right = 0;
    bench = (struct judges_bench){.hypotheses = 2, .judges = 8, .right = {{50, 50, 50, 50, 50, 50, 50, 50}}};
    for (int run = 0; run < 100; run++) {
        struct trial_result trial;
        struct cases cases = bench_draw_cases(&bench, &prng, 40);
        trial_run(&cases, &usual, &trial);
        assert_int_equal(trial.judged, 40);
        verdicts += trial.all.record.verdicts;
        right += trial.all.record.right;
    }
    assert_true(right < 0.54 * verdicts);
}

static void a_smaller_share_buys_support(void **state) {
    (void)state;
    struct prng prng = bench_prng();
    struct trial_plan plan = usual;
    struct trial_result leaning, equal;
    bench = (struct judges_bench){.hypotheses = 3, .judges = 5, .right = {{100, 60, 60, 60, 60}}};
    struct cases cases = bench_draw_cases(&bench, &prng, 500);
    plan.share = 1;
    trial_run(&cases, &plan, &leaning);
    plan.share = 0.2;
    trial_run(&cases, &plan, &equal);
    assert_int_equal(leaning.all.record.right, 500);
    assert_int_equal(leaning.best_judge.right, 500);
    assert_int_equal(leaning.unturned, 0);
    assert_true(equal.unturned > 100 && equal.all.record.right < 480);
    assert_memory_equal(&equal.all.record, &equal.majority, sizeof equal.majority);
}

static void too_few_answers_or_one_class_are_refused(void **state) {
    (void)state;
    struct prng prng = bench_prng();
    struct trial_plan plan = usual;
    bench_draw_judges(&bench, &prng, 2, 4);
    struct cases cases = bench_draw_cases(&bench, &prng, TRIAL_CASES_MIN);
    for (size_t i = 0; i < cases.count; i++) bench.list[i].truth = i < TRIAL_RARER_MIN;
    assert_int_equal(trial_check(&cases, &plan), TRIAL_CLEAR);
    plan.held_out = 1;
    assert_int_equal(trial_check(&cases, &plan), TRIAL_TOO_FEW);
    bench.list[0].truth = 0;
    assert_int_equal(trial_check(&cases, &usual), TRIAL_ONE_CLASS);
    cases.count--;
    assert_int_equal(trial_check(&cases, &usual), TRIAL_TOO_FEW);
}

/* Whether any two judges can give the wrong answer its lead, also without the votes of any `removed`.
 * A jury rounds each strength to 1/65536 of the greatest (docs/trust/belief.md), which decides a lead of just decide-at. */
static bool trial_test_can_mislead(const struct known_case *one, const int64_t *strengths, uint32_t removed) {
    enum { STEPS = 65536 };
    int64_t greatest = 1, rounded[BENCH_JUDGES_MAX];
    for (uint32_t j = 0; j < BENCH_JUDGES_MAX; j++)
        if (strengths[j] > greatest) greatest = strengths[j];
    for (uint32_t j = 0; j < BENCH_JUDGES_MAX; j++)
        rounded[j] = llround((double)strengths[j] * STEPS / (double)greatest) * greatest;
    for (uint32_t liars = 0; liars < 1u << BENCH_JUDGES_MAX; liars++) {
        bool holds = __builtin_popcount(liars) == 2;
        for (uint32_t out = 0; out < 1u << BENCH_JUDGES_MAX && holds; out++) {
            int64_t lead = 0;
            if ((uint32_t)__builtin_popcount(out) > removed) continue;
            for (uint32_t j = 0; j < BENCH_JUDGES_MAX; j++)
                if ((out >> j & 1) == 0)
                    lead += (liars >> j & 1) != 0 || one->votes[j] != one->truth ? rounded[j] : -rounded[j];
            holds = lead >= usual.decide_at * STEPS;
        }
        if (holds) return true;
    }
    return false;
}

static void no_pair_of_judges_does_worse_than_the_worst(void **state) {
    (void)state;
    enum { COUNT = 200, HELD_OUT = 100 };
    struct prng prng = bench_prng();
    for (uint32_t run = 0; run < 20; run++) {
        struct trial_plan plan = usual;
        struct trial_result trial;
        struct known_case shuffled[COUNT] = {0};
        struct prng order = prng_seeded(plan.seed);
        size_t wrong = 0;
        plan.held_out = HELD_OUT;
        plan.seeks_worst = true;
        plan.min_support = run % 2 == 0 ? 1 : 3;
        bench_draw_judges(&bench, &prng, 2, BENCH_JUDGES_MAX);
        bench.abstaining = 0;
        struct cases cases = bench_draw_cases(&bench, &prng, COUNT);
        trial_run(&cases, &plan, &trial);
        /* The trial holds out the first of this order. */
        for (size_t i = 0; i < COUNT; i++) {
            size_t place = (size_t)prng_below(&order, i + 1);
            shuffled[i] = shuffled[place];
            shuffled[place] = cases.list[i];
        }
        for (size_t i = 0; i < HELD_OUT; i++)
            wrong += trial_test_can_mislead(&shuffled[i], trial.strengths, plan.min_support - 1);
        assert_int_equal(trial.worst_wrong, wrong);
        assert_int_equal(trial.worst_made == 0, plan.min_support > 1);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(no_pair_of_judges_does_worse_than_the_worst),
        cmocka_unit_test(the_bound_holds_for_95_juries_in_100),
        cmocka_unit_test(judges_who_guess_get_no_good_record),
        cmocka_unit_test(a_smaller_share_buys_support),
        cmocka_unit_test(too_few_answers_or_one_class_are_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
