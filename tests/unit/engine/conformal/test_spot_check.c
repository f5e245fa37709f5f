/* A spot check's promises are counts over its draws, so they are tested exactly: on every draw of small tables. Each must hold even
 * for a fixed first half. */
#include "conformal/spot_check.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#include "../../seed.h"
#include "base/prng.h"
#include "conformal/urn.h"

enum { CENSUS_ROWS_MAX = 9, CENSUS_MEMBERS_MAX = 12, CENSUS_CLASSES_MAX = 3, CENSUS_TABLES = 30 };

static struct prng census_dice;

static uint32_t census_between(uint32_t least, uint32_t most) {
    return least + (uint32_t)prng_below(&census_dice, most - least + 1);
}

struct census {
    int8_t answers[CENSUS_MEMBERS_MAX][CENSUS_ROWS_MAX], truths[CENSUS_ROWS_MAX];
    double gaps[CENSUS_MEMBERS_MAX][CENSUS_ROWS_MAX];
    uint16_t ballots[CENSUS_ROWS_MAX];
    uint32_t ties[CENSUS_ROWS_MAX];
    struct credimus_guesses members[CENSUS_MEMBERS_MAX];
    struct opinion_known sample[CENSUS_ROWS_MAX];
    struct credimus_votes votes;
    struct spot_check check;
    void *memory;
};

/* Over all second halves. The parts are the true classes if the bound is by class. */
struct census_counts {
    uint32_t draws, over_limit, over_bound, confidence;
    uint32_t unchecked[CENSUS_CLASSES_MAX], wrong[CENSUS_CLASSES_MAX];
};

/* Members that guess are the hardest case: their weights can fit any answers. */
static void census_make(struct census *table, struct credimus_spot_terms terms) {
    const uint32_t rows = census_between(7, CENSUS_ROWS_MAX), members = census_between(1, CENSUS_MEMBERS_MAX);
    const uint32_t classes = census_between(2, CENSUS_CLASSES_MAX), size = census_between(3, rows - 2),
                   levels = census_between(1, 4);
    const uint32_t reach = spot_reach(rows, size, terms.confidence);
    for (uint32_t row = 0; row < rows; row++) {
        const bool is_blank = !terms.is_by_class && census_between(0, 7) == 0;
        table->truths[row] = (int8_t)(is_blank ? CREDIMUS_NO_ANSWER : (int)census_between(0, classes - 1));
        table->ties[row] = census_between(0, 3) << 30;
        table->ballots[row] = (uint16_t)members;
        for (uint32_t m = 0; m < members; m++) {
            table->answers[m][row] = (int8_t)census_between(0, classes - 1);
            table->gaps[m][row] = census_between(0, 9) > 0 ? census_between(1, levels) : 0;
            table->members[m] = (struct credimus_guesses){table->answers[m], table->gaps[m], rows};
        }
    }
    terms.one_in = reach >= 3 ? census_between(2, 3) : 2;
    table->votes = (struct credimus_votes){
        .members = table->members, .rows = rows, .members_count = members, .classes_count = classes};
    table->check = (struct spot_check){&table->votes, table->ballots, table->ties,       table->sample,
                                       size,          rows,           (members + 2) / 3, .terms = terms};
    table->memory = malloc(spot_bytes(members, size));
}

/* Puts the rows of a set into the sample, if they are that many. */
static bool census_choose(struct census *table, uint32_t set, uint32_t from, uint32_t to) {
    if ((uint32_t)__builtin_popcount(set) != to - from) return false;
    for (uint32_t row = 0; row < table->check.cases; row++)
        if (set >> row & 1) table->sample[from++] = (struct opinion_known){row, table->truths[row]};
    return true;
}

static void census_count(const struct census *table, struct census_counts *counts) {
    const struct spot_check *check = &table->check;
    struct credimus_spot_report report;
    uint8_t fates[CENSUS_ROWS_MAX];
    int8_t answers[CENSUS_ROWS_MAX];
    uint32_t odds[CENSUS_ROWS_MAX], wrong = 0;
    spot_decide(check, table->memory, fates, &(struct credimus_ballots){answers, odds}, &report);
    assert_int_equal(report.rows[CREDIMUS_SPOT_CHECKED], check->size);
    for (uint32_t row = 0; row < check->cases; row++) {
        const uint8_t part = check->terms.is_by_class ? (uint8_t)table->truths[row] : 0;
        const bool is_decided = fates[row] == CREDIMUS_SPOT_DECIDED,
                   is_wrong = is_decided && answers[row] != table->truths[row];
        uint32_t backers = 0;
        for (uint32_t m = 0; m < table->votes.members_count; m++)
            backers += table->answers[m][row] == answers[row] && table->gaps[m][row] > 0;
        assert_true(!is_decided || backers >= check->witnesses);
        counts->unchecked[part] += fates[row] != CREDIMUS_SPOT_CHECKED;
        counts->wrong[part] += is_wrong;
        wrong += is_wrong;
    }
    counts->draws++;
    counts->confidence = report.confidence;
    counts->over_limit += wrong > report.wrong_at_most;
    counts->over_bound += wrong * check->terms.one_in > check->cases - check->size;
}

/* Returns whether over half of what the promise allows was used. */
static bool census_judge(const struct credimus_spot_terms *terms, const struct census_counts *counts) {
    const uint32_t allowed = (100 - counts->confidence) * counts->draws;
    assert_in_range(100 * counts->over_limit, 0, allowed);
    if (terms->confidence > 0) {
        assert_in_range(100 * counts->over_bound, 0, allowed);
        return 200 * counts->over_bound > allowed;
    }
    for (uint32_t part = 0; part < CENSUS_CLASSES_MAX; part++)
        assert_in_range(counts->wrong[part] * terms->one_in, 0, counts->unchecked[part]);
    return 2 * counts->wrong[0] * terms->one_in > counts->unchecked[0];
}

/* A rule that decided nothing would keep any promise, so some tables must come close. */
static void census_take(struct credimus_spot_terms terms) {
    uint32_t close = 0;
    for (int i = 0; i < CENSUS_TABLES; i++) {
        struct census table;
        census_make(&table, terms);
        const uint32_t sets = 1u << table.check.cases, size = table.check.size;
        for (uint32_t first = 0; first < sets; first++) {
            struct census_counts counts = {0};
            if (!census_choose(&table, first, 0, size / 2)) continue;
            for (uint32_t second = 0; second < sets; second++)
                if ((first & second) == 0 && census_choose(&table, second, size / 2, size))
                    census_count(&table, &counts);
            close += census_judge(&table.check.terms, &counts);
        }
        free(table.memory);
    }
    assert_true(close > 0);
}

static void all_draws_together_keep_the_bound(void **state) {
    (void)state;
    census_take((struct credimus_spot_terms){0});
}

static void all_draws_together_keep_it_in_each_class(void **state) {
    (void)state;
    census_take((struct credimus_spot_terms){.is_by_class = true});
}

static void few_draws_break_a_bound_with_confidence(void **state) {
    (void)state;
    census_take((struct credimus_spot_terms){.confidence = 75});
}

/* Auditors' tables have 59 cases without a mistake for 5 % at 95 %, and 93 with one. The last chances are far too small for a double. */
static void a_large_urn_gives_the_published_sizes(void **state) {
    (void)state;
    static const uint32_t depths[][2] = {{58, 0}, {59, 1}, {92, 1}, {93, 2}, {50000, 2420}};
    for (size_t i = 0; i < sizeof depths / sizeof *depths; i++)
        assert_int_equal(urn_depth((struct urn){depths[i][0], 2000000000, 0.05}, 100000000), depths[i][1]);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(all_draws_together_keep_the_bound),
        cmocka_unit_test(all_draws_together_keep_it_in_each_class),
        cmocka_unit_test(few_draws_break_a_bound_with_confidence),
        cmocka_unit_test(a_large_urn_gives_the_published_sizes),
    };
    census_dice = prng_seeded(seed_of_run());
    return cmocka_run_group_tests(tests, NULL, NULL);
}
