/* Fitted strengths, against the loss as it is defined. */
#include "fit/regression.h"

#include <math.h>
#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#include "bench.h"
#include "fit/judges.h"

static struct judges_bench bench;

static double regression_test_loss(const struct cases *cases, const double *strengths) {
    double loss = 0;
    for (uint32_t j = 0; j < cases->judges; j++) loss += REGRESSION_PENALTY / 2 * strengths[j] * strengths[j];
    for (const struct known_case *one = cases->list; one < cases->list + cases->count; one++) {
        double all = 0;
        for (uint32_t h = 0; h < cases->hypotheses; h++) {
            double score = 0;
            for (uint32_t j = 0; j < cases->judges; j++) score += one->votes[j] == h ? strengths[j] : 0;
            all += exp(score);
            loss -= h == one->truth ? score : 0;
        }
        loss += log(all);
    }
    return loss;
}

static bool regression_test_allows(const double *strengths, uint32_t judges, double share) {
    double total = 0;
    for (uint32_t j = 0; j < judges; j++) total += strengths[j];
    for (uint32_t j = 0; j < judges; j++)
        if (strengths[j] < 0 || strengths[j] > share * total + 1e-9) return false;
    return true;
}

/* The loss is convex and the allowed strengths are a cone, so it is enough that no step towards another allowed point
 * descends. */
static void no_allowed_strengths_explain_the_cases_better(void **state) {
    (void)state;
    struct prng prng = bench_prng();
    for (uint32_t run = 0; run < 60; run++) {
        uint32_t judges = (uint32_t)prng_between(&prng, 2, BENCH_JUDGES_MAX), parts = 1 + run % judges;
        double fitted[BENCH_JUDGES_MAX], near[BENCH_JUDGES_MAX];
        bench_draw_judges(&bench, &prng, 2 + run % 3, judges);
        bench.abstaining = 10 * (run % 4);
        struct cases cases = bench_draw_cases(&bench, &prng, 80);
        regression_fit(&cases, 1.0 / parts, fitted);
        assert_true(regression_test_allows(fitted, judges, 1.0 / parts));
        double least = regression_test_loss(&cases, fitted);
        for (uint32_t corner = 0; corner < 1u << judges; corner++) {
            if (corner != 0 && (uint32_t)__builtin_popcount(corner) != parts) continue;
            for (uint32_t j = 0; j < judges; j++)
                near[j] = corner == 0 ? 0.999 * fitted[j] : fitted[j] + 0.001 * (corner >> j & 1);
            assert_true(regression_test_loss(&cases, near) > least - 1e-6);
        }
    }
}

static void copies_share_what_one_judge_is_worth(void **state) {
    (void)state;
    struct prng prng = bench_prng();
    double strengths[4];
    bench = (struct judges_bench){.hypotheses = 2, .judges = 4, .right = {{80, 80, 80, 80}}};
    struct cases cases = bench_draw_cases(&bench, &prng, BENCH_CASES_MAX);
    for (size_t i = 0; i < cases.count; i++) bench.votes[i][3] = bench.votes[i][2] = bench.votes[i][1];
    regression_fit(&cases, 1, strengths);
    assert_true(fabs(strengths[0] - log(4)) < 0.3);
    for (uint32_t j = 1; j < 4; j++) assert_true(fabs(3 * strengths[j] - log(4)) < 0.3);
    assert_true(fabs(judges_pair(&cases, 1, 2).correlation - 1) < 1e-9);
    assert_true(fabs(judges_pair(&cases, 0, 1).correlation) < 0.1);
}

static void judges_worse_than_chance_get_nothing(void **state) {
    (void)state;
    struct prng prng = bench_prng();
    double strengths[3];
    bench = (struct judges_bench){.hypotheses = 2, .judges = 3, .right = {{0, 20, 30}}};
    struct cases cases = bench_draw_cases(&bench, &prng, 300);
    regression_fit(&cases, 1, strengths);
    assert_true(strengths[0] == 0 && strengths[1] == 0 && strengths[2] == 0);
    for (size_t i = 0; i < cases.count; i++) bench.votes[i][0] = bench.list[i].truth;
    regression_fit(&cases, 1, strengths);
    assert_true(strengths[0] > 3 && strengths[0] < 5 && strengths[1] + strengths[2] < 1e-6);
    assert_true(isnan(judges_pair(&cases, 0, 1).correlation));
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(no_allowed_strengths_explain_the_cases_better),
        cmocka_unit_test(copies_share_what_one_judge_is_worth),
        cmocka_unit_test(judges_worse_than_chance_get_nothing),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
