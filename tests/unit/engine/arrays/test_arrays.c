/* credimus/arrays.h against credimus_decide, and against bad arguments. The argument is another seed. */
#include "credimus/arrays.h"

#include <math.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "base/prng.h"
#include "credimus/evidence.h"

enum { CELLS_MAX = CREDIMUS_MEMBERS_MAX * CREDIMUS_HYPOTHESES_MAX };

static struct prng dice;

/* Ties, halves of a quantum, totals around the limit, and now and then no number. */
static double many_some_total(uint64_t kind, bool is_true) {
    static const double odd[] = {NAN, INFINITY, -INFINITY, -1e9, 1e300, 144115188.07585585, -144115188.0758559};
    if (prng_chance(&dice, 1, 200)) return odd[prng_below(&dice, sizeof odd / sizeof *odd)];
    if (kind == 0) return (double)prng_between(&dice, -1, 1);
    if (kind == 1) return (double)prng_between(&dice, -9000, 9000) / 1024;
    if (kind == 2) return ((double)prng_below(&dice, 9000000000) + 0.5) / 1e9 + 8 * is_true;
    return (double)prng_below(&dice, CREDIMUS_TOTAL_MAX) / (is_true ? 1e9 : -1e9);
}

/* As Python's `decide` reads a float. */
static bool many_read_as_text(double nats, int64_t *ret_quanta) {
    char text[400];
    (void)snprintf(text, sizeof text, "%.9f", nats);
    if (credimus_nats(text, ret_quanta) == 0 && llabs(*ret_quanta) <= CREDIMUS_TOTAL_MAX) return true;
    *ret_quanta = 0;
    return false;
}

static void many_compare(struct credimus_table table, const double *nats) {
    static int64_t totals[CELLS_MAX];
    uint32_t heard[CREDIMUS_MEMBERS_MAX];
    uint8_t unreadable[CREDIMUS_MEMBERS_MAX];
    int8_t answer, leader;
    int64_t lead;
    struct credimus_decision one;
    const struct credimus_decisions many = {&answer, &leader, &lead, unreadable};
    assert_int_equal(credimus_decide_many(&table, nats, 1, &many, NULL), 0);
    for (uint32_t m = 0, cell = 0; m < table.members; m++) {
        bool is_read = true;
        for (uint32_t j = 0; j < table.hypotheses; j++, cell++)
            is_read &= many_read_as_text(nats[cell], &totals[cell]);
        assert_int_equal(unreadable[m], !is_read);
        heard[m] = is_read * (table.weights != NULL ? table.weights[m] : CREDIMUS_WEIGHT_ONE);
    }
    table.totals = totals;
    table.weights = heard;
    assert_int_equal(credimus_decide(&table, &one, NULL), 0);
    assert_int_equal(lead, one.promise.lead);
    assert_true(leader == (int)one.promise.leader && answer == (one.is_decided ? leader : CREDIMUS_NO_ANSWER));
}

static void any_table_among_many_then_decided_as_alone(void **state) {
    (void)state;
    static double nats[CELLS_MAX];
    int64_t prior[CREDIMUS_HYPOTHESES_MAX];
    uint32_t weights[CREDIMUS_MEMBERS_MAX];
    for (uint32_t i = 0; i < 2000; i++) {
        struct credimus_table table = {.members = 1 + i % (i < 512 ? 256 : 12)};
        table.hypotheses = i % 255 == 0 ? 64 : (uint32_t)prng_between(&dice, 2, 5);
        table.is_independent = prng_chance(&dice, 1, 2);
        table.decide_at = prng_between(&dice, 0, 2) * 1000000000;
        if (prng_chance(&dice, 1, 3)) table.prior = prior;
        if (prng_chance(&dice, 1, 3)) table.weights = weights;
        const uint64_t kind = prng_below(&dice, 4), truth = prng_below(&dice, table.hypotheses);
        for (uint32_t j = 0; j < table.hypotheses; j++) prior[j] = prng_between(&dice, -2000000000, 0);
        for (uint32_t m = 0; m < table.members; m++)
            weights[m] = (uint32_t)prng_below(&dice, 8) * CREDIMUS_WEIGHT_ONE / 7;
        for (uint32_t cell = 0; cell < table.members * table.hypotheses; cell++)
            nats[cell] = many_some_total(kind, cell % table.hypotheses == truth);
        many_compare(table, nats);
    }
}

static void bad_arguments_of_a_jury_then_refused(void **state) {
    (void)state;
    const size_t size = credimus_calibration_size(3);
    struct credimus_calibration *calibration = test_malloc(size);
    const int8_t good[] = {0, 1, 1}, beyond[] = {0, 2, 1}, none[] = {1, CREDIMUS_NO_ANSWER, CREDIMUS_UNREADABLE};
    const struct credimus_guesses known = {none, NULL, 3}, strange = {beyond, NULL, 3};
    const struct credimus_ballots cast = {(int8_t[3]){0}, (uint32_t[3]){0}};
    const char *fault;
    assert_true(credimus_calibrate(&known, good, 2, 0, calibration, size - 1, NULL));
    assert_true(credimus_calibrate(&known, good, 65, 0, calibration, size, NULL));
    assert_true(credimus_calibrate(&strange, good, 2, 0, calibration, size, NULL));
    assert_true(credimus_calibrate(&known, beyond, 2, 0, calibration, size, NULL));
    assert_true(credimus_calibrate(&known, none, 2, 0, calibration, size, &fault));
    assert_string_equal(fault, "truths: one is not among the classes");
    assert_int_equal(credimus_calibrate(&known, (const int8_t[]){1, 1, 1}, 2, 0, calibration, size, NULL), 0);
    assert_true(credimus_cast(calibration, &strange, &cast, NULL));
    assert_int_equal(credimus_cast(calibration, &known, &cast, NULL), 0);
    assert_memory_equal(cast.answers, none, sizeof none);
    assert_true(cast.odds[0] == 3 && cast.odds[1] == 0 && cast.odds[2] == 0);
    assert_true(credimus_guess(NULL, 0, 1, 0, NULL, NULL, NULL));
    assert_true(credimus_combine(&cast, 0, 3, 2, &cast, NULL) && credimus_combine(&cast, 257, 3, 2, &cast, NULL));
    assert_true(credimus_combine(&cast, 1, 3, 0, &cast, NULL) && credimus_odds_needed(0, 20) == 0);
    test_free(calibration);
}

int main(int argc, char **argv) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(any_table_among_many_then_decided_as_alone),
        cmocka_unit_test(bad_arguments_of_a_jury_then_refused),
    };
    const unsigned long seed = argc > 1 ? strtoul(argv[1], NULL, 10) : 1;
    printf("seed %lu\n", seed);
    dice = prng_seeded(seed);
    return cmocka_run_group_tests(tests, NULL, NULL);
}
