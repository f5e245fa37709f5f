/* The calibrated jury's promise is a count, so it is tested exactly. Leave out each row of a table in turn, and calibrate on the
 * others: whoever lies, at most 1 row in K can be made wrong. The argument is another seed. */
#include "conformal/conformal.h"

#include <math.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "base/prng.h"

enum { ROWS_MAX = 60, JURORS_MAX = 10, CLASSES_MAX = 4 };

static struct prng dice;

static uint32_t exam_draw(uint32_t bound) { return (uint32_t)prng_below(&dice, bound); }

struct exam {
    uint32_t rows, members, classes;
    bool is_by_class;
    uint32_t truths[ROWS_MAX];
    struct conformal_guess guesses[ROWS_MAX][JURORS_MAX];
    struct conformal_ballot ballots[ROWS_MAX][JURORS_MAX];
};

static struct conformal_ballot exam_leave_out(const struct exam *table, uint32_t left_out, uint32_t member) {
    struct conformal_step steps[ROWS_MAX];
    struct conformal_calibration calibration;
    conformal_begin(steps, table->classes, &calibration);
    for (uint32_t row = 0; row < table->rows; row++)
        if (row != left_out) conformal_add(&calibration, table->guesses[row][member], table->truths[row]);
    conformal_finish(&calibration, table->is_by_class);
    return conformal_cast(&calibration, table->guesses[left_out][member]);
}

/* In a hard row, just enough members err together for the liars to make a majority. */
static void exam_invent(struct exam *table) {
    *table = (struct exam){.rows = 8 + exam_draw(ROWS_MAX - 7)};
    table->members = 1 + exam_draw(JURORS_MAX);
    table->classes = 2 + exam_draw(CLASSES_MAX - 1);
    table->is_by_class = exam_draw(2);
    const uint32_t n = table->members, erring = n / 2 + 1 - (n - 1) / 3, gaps = exam_draw(2) ? 4 : 1000;
    for (uint32_t row = 0; row < table->rows; row++) {
        const uint32_t truth = table->truths[row] = exam_draw(table->classes), first = exam_draw(n);
        const uint32_t gap = exam_draw(gaps), is_hard = exam_draw(2);
        for (uint32_t m = 0; m < n; m++) {
            uint32_t answer = is_hard && (first + m) % n < erring ? (truth + 1) % table->classes : truth;
            if (exam_draw(20) == 0) answer = exam_draw(table->classes);
            table->guesses[row][m] = conformal_guess_confident((int32_t)answer, gap + exam_draw(2));
        }
    }
    for (uint32_t row = 0; row < table->rows; row++)
        for (uint32_t m = 0; m < n; m++) table->ballots[row][m] = exam_leave_out(table, row, m);
}

/* The highest odds that these liars can give a wrong answer. */
static uint32_t exam_worst_odds(const struct exam *table, uint32_t row, uint32_t liars) {
    uint32_t worst = 0;
    for (int32_t lie = 0; lie < (int32_t)table->classes; lie++) {
        struct conformal_ballot cast[JURORS_MAX] = {0};
        for (uint32_t m = 0; m < table->members; m++)
            cast[m] = liars >> m & 1 ? (struct conformal_ballot){lie, UINT32_MAX} : table->ballots[row][m];
        const struct conformal_ballot leader = conformal_leader(cast, table->members, table->members);
        if (leader.answer != (int32_t)table->truths[row] && leader.odds > worst) worst = leader.odds;
    }
    return worst;
}

/* Returns whether the bound is reached. */
static bool exam_check_bound(const struct exam *table, uint32_t liars) {
    uint32_t rows[CLASSES_MAX] = {0}, wrong[CLASSES_MAX][ROWS_MAX + 2] = {0};
    bool is_reached = false;
    for (uint32_t row = 0; row < table->rows; row++) {
        const uint32_t part = table->is_by_class ? table->truths[row] : 0, odds = exam_worst_odds(table, row, liars);
        rows[part]++;
        for (uint32_t one_in = 2; one_in <= odds && one_in <= ROWS_MAX + 1; one_in++) wrong[part][one_in]++;
    }
    for (uint32_t part = 0; part < CLASSES_MAX; part++)
        for (uint32_t one_in = 2; one_in <= ROWS_MAX + 1; one_in++) {
            if (wrong[part][one_in] * one_in > rows[part])
                fail_msg("%u of %u rows can be made wrong at 1 in %u", wrong[part][one_in], rows[part], one_in);
            is_reached |= rows[part] > 0 && wrong[part][one_in] * one_in == rows[part];
        }
    return is_reached;
}

static void each_row_left_out_then_no_liars_pass_the_bound(void **state) {
    (void)state;
    static struct exam table;
    bool is_reached = false;
    for (int i = 0; i < 200; i++) {
        exam_invent(&table);
        for (uint32_t liars = 0; liars < 1U << table.members; liars++)
            if ((uint32_t)__builtin_popcount(liars) == (table.members - 1) / 3)
                is_reached |= exam_check_bound(&table, liars) && liars != 0;
    }
    assert_true(is_reached);
}

static uint32_t exam_count_odds(const struct exam *table, uint32_t left_out) {
    const struct conformal_guess guess = table->guesses[left_out][0];
    uint32_t least = UINT32_MAX;
    for (uint32_t part = 0; part < table->classes; part++) {
        uint32_t cases = 1, mistakes = 1;
        for (uint32_t row = 0; row < table->rows; row++) {
            if (row == left_out || (table->is_by_class && table->truths[row] != part)) continue;
            cases++;
            mistakes += table->guesses[row][0].answer != (int32_t)table->truths[row] &&
                        table->guesses[row][0].gap >= guess.gap;
        }
        if ((int32_t)part != guess.answer && cases / mistakes < least) least = cases / mistakes;
    }
    return guess.gap > 0 ? least : 0;
}

static void any_known_cases_then_the_odds_are_a_plain_count(void **state) {
    (void)state;
    static struct exam table;
    for (int i = 0; i < 100; i++) {
        exam_invent(&table);
        for (uint32_t row = 0; row < table.rows; row++)
            assert_int_equal(table.ballots[row][0].odds, exam_count_odds(&table, row));
    }
}

static void any_group_then_a_verdict_takes_a_majority_at_the_needed_odds(void **state) {
    (void)state;
    assert_int_equal(conformal_odds_needed(7, 20), 50);
    for (uint32_t i = 0; i < 20 * MEMBERS_MAX; i++) {
        const uint32_t members = 1 + i % MEMBERS_MAX, count = members - exam_draw(members / 4 + 2),
                       one_in = 2 + exam_draw(1000000);
        const uint32_t needed = (uint32_t)conformal_odds_needed(members, one_in);
        struct conformal_ballot cast[MEMBERS_MAX] = {0};
        uint32_t backers = 0;
        for (uint32_t m = 0; m < count; m++) {
            cast[m].answer = exam_draw(4) ? 63 : (int32_t)exam_draw(3) - 2;
            cast[m].odds = exam_draw(9) ? needed - 1 + exam_draw(4) : UINT32_MAX;
            backers += cast[m].answer == 63 && cast[m].odds >= needed;
        }
        const struct conformal_ballot leader = conformal_leader(cast, count, members);
        assert_int_equal(leader.answer == 63 && leader.odds >= one_in, 2 * backers > members);
        assert_true(leader.answer >= 0 || (leader.answer == -1 && leader.odds == 0));
    }
}

static void scores_at_their_edges_then_a_gap_or_unreadable(void **state) {
    (void)state;
    static const struct {
        enum conformal_scale scale;
        double scores[3];
        struct conformal_guess guess;
    } rows[] = {
        {CONFORMAL_PROBABILITIES, {0.25, 0.75, 0}, {1.098612, 1}},
        {CONFORMAL_PROBABILITIES, {0, -0.0, 1}, {INFINITY, 2}},
        {CONFORMAL_PROBABILITIES, {1, 0x1p-1074, 0}, {744.440072, 0}},
        {CONFORMAL_PROBABILITIES, {0, 0.5, 0.5}, {0, 1}},
        {CONFORMAL_PROBABILITIES, {0, 0, 0}, {0, -1}},
        {CONFORMAL_PROBABILITIES, {1, 0, -0.1}, {0, -1}},
        {CONFORMAL_PROBABILITIES, {1, INFINITY, 0}, {0, -1}},
        {CONFORMAL_LOGARITHMS, {0.1, 0.3, -INFINITY}, {0.2, 1}},
        {CONFORMAL_LOGARITHMS, {-1e308, 0, -1e308}, {1e308, 1}},
        {CONFORMAL_LOGARITHMS, {INFINITY, INFINITY, 0}, {0, 0}},
        {CONFORMAL_LOGARITHMS, {-INFINITY, -INFINITY, -INFINITY}, {0, -1}},
        {CONFORMAL_LOGARITHMS, {0, 1, NAN}, {0, -1}},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        const struct conformal_guess guess = conformal_guess_scores(rows[i].scores, 3, rows[i].scale);
        if (guess.answer != rows[i].guess.answer || guess.gap != rows[i].guess.gap) fail_msg("row %zu", i);
    }
}

static void a_gap_near_a_half_then_rounded_as_its_text(void **state) {
    (void)state;
    for (int i = 0; i < 20000; i++) {
        const double gap = ((double)(prng_next(&dice) >> (8 + i % 56)) + 0.5) / 1e6;
        char text[400];
        (void)snprintf(text, sizeof text, "%.6f", gap);
        assert_true(conformal_guess_confident(0, gap).gap == strtod(text, NULL));
    }
}

int main(int argc, char **argv) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_row_left_out_then_no_liars_pass_the_bound),
        cmocka_unit_test(any_known_cases_then_the_odds_are_a_plain_count),
        cmocka_unit_test(any_group_then_a_verdict_takes_a_majority_at_the_needed_odds),
        cmocka_unit_test(scores_at_their_edges_then_a_gap_or_unreadable),
        cmocka_unit_test(a_gap_near_a_half_then_rounded_as_its_text),
    };
    const unsigned long seed = argc > 1 ? strtoul(argv[1], NULL, 10) : 1;
    printf("seed %lu\n", seed);
    dice = prng_seeded(seed);
    return cmocka_run_group_tests(tests, NULL, NULL);
}
