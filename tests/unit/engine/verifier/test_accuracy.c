/* The bound of a track record, against the binomial distribution in floating point. */
#include "verifier/accuracy.h"

#include <math.h>
#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#include "../wire/sample.h"

static double accuracy_test_chance(uint32_t n, uint32_t i, double p) {
    return exp(lgamma(n + 1.0) - lgamma(i + 1.0) - lgamma(n - i + 1.0) + i * log(p) + (n - i) * log1p(-p));
}

/* P(X >= right), for a p below right / verdicts. */
static double accuracy_test_tail(struct measured_accuracy record, uint32_t millionths) {
    double sum = 0, term = 1;
    for (uint32_t i = record.right; millionths > 0 && i <= record.verdicts && term > 1e-18; i++)
        sum += term = accuracy_test_chance(record.verdicts, i, millionths / 1e6);
    return sum;
}

static void the_bound_is_the_last_millionth_with_a_tail_of_a_twentieth(void **state) {
    (void)state;
    struct prng prng = sample_prng();
    for (int run = 0; run < 600; run++) {
        uint32_t most = run % 20 == 0 ? ACCURACY_VERDICTS_MAX : 400;
        struct measured_accuracy record = {.verdicts = run < 60 ? most : (uint32_t)prng_between(&prng, 1, most)};
        uint32_t rights[] = {(uint32_t)prng_between(&prng, 1, record.verdicts), record.verdicts, 1};
        record.right = rights[run % 3];
        uint32_t bound = accuracy_bound(record);
        assert_true(accuracy_test_tail(record, bound) <= 0.05 + 1e-8);
        assert_true(accuracy_test_tail(record, bound + 1) > 0.05 - 1e-8);
    }
}

static void the_bound_exceeds_the_true_accuracy_at_most_one_time_in_twenty(void **state) {
    (void)state;
    for (uint32_t verdicts = 1; verdicts <= 300; verdicts += 13)
        for (uint32_t truth = 500000; truth < ACCURACY_ONE; truth += 17000) {
            double misled = 0;
            for (uint32_t right = verdicts; accuracy_bound((struct measured_accuracy){verdicts, right}) > truth;
                 right--)
                misled += accuracy_test_chance(verdicts, right, truth / 1e6);
            assert_true(misled <= 0.05);
        }
}

static void sentences_round_down_and_admit_what_is_not_measured(void **state) {
    (void)state;
    char buffer[ACCURACY_SENTENCE_BYTES];
    assert_string_equal(
        accuracy_sentence((struct measured_accuracy){140, 124}, buffer),
        "Measured accuracy: of 140 such verdicts, 124 were right: at least 83.1 %, with 95 % confidence.");
    assert_non_null(
        strstr(accuracy_sentence((struct measured_accuracy){ACCURACY_VERDICTS_MAX, ACCURACY_VERDICTS_MAX}, buffer),
               "99.9 %"));
    assert_non_null(strstr(accuracy_sentence((struct measured_accuracy){9, 0}, buffer), "at least 0.0 %"));
    assert_non_null(strstr(accuracy_sentence((struct measured_accuracy){0, 0}, buffer),
                           "takes the members' word, and may miss errors"));
}

static void only_decimals_from_0_to_1_are_accuracies(void **state) {
    (void)state;
    static const char *const refused[] = {"1.000001", "-0.1", "0.1234567", "85%", ""};
    uint32_t accuracy = 0;
    assert_int_equal(accuracy_parse(slice_of_text("0.85"), &accuracy), STATUS_OK);
    assert_int_equal(accuracy, 850000);
    for (size_t i = 0; i < sizeof refused / sizeof refused[0]; i++)
        assert_int_not_equal(accuracy_parse(slice_of_text(refused[i]), &accuracy), STATUS_OK);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_bound_is_the_last_millionth_with_a_tail_of_a_twentieth),
        cmocka_unit_test(the_bound_exceeds_the_true_accuracy_at_most_one_time_in_twenty),
        cmocka_unit_test(sentences_round_down_and_admit_what_is_not_measured),
        cmocka_unit_test(only_decimals_from_0_to_1_are_accuracies),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
