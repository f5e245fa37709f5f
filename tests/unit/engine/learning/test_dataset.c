/* A dataset: how truths become those of periods, what happens to disordered readings, and when answers arrive. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "../../seed.h"
#include "base/prng.h"
#include "learning/dataset.h"

/* Seconds after 2026-03-02T00:00:00Z. */
static uint64_t at_second(uint64_t number) { return (UINT64_C(1772409600) + number) * 1000000; }

static const struct credimus_dataset_terms by_minute = {{realloc, free}, .period_s = 60};

/* Truths. */

struct written_truth {
    uint64_t start_s, end_s; /* an end of 0 makes it a moment */
    int32_t truth;
    double number;
};

/* A character for each of the first eight minutes: a hypothesis, "-" for none, "o" for an outage; or "conflict". */
static const char *truths_by_minute(struct credimus_dataset_terms terms, const struct written_truth *rows,
                                    size_t count) {
    static char found[9];
    struct timeline truths = {.terms = terms};
    uint64_t conflict_us;
    for (const struct written_truth *it = rows; it < rows + count; it++) {
        const struct credimus_dataset_truth truth = {
            at_second(it->start_s), it->end_s > 0 ? at_second(it->end_s) : 0, 0, it->number, 0, it->truth};
        assert_int_equal(truths_add(&truths, &truth), STATUS_OK);
    }
    const enum status status = truths_settle(&truths, &conflict_us);
    for (uint64_t at = 0; at < 8 && status == STATUS_OK; at++)
        found[at] = "o?-012"[truths_look_up(&truths, at_second(60 * at), 0).truth + 3];
    free(truths.pieces);
    return status == STATUS_OK ? found : "conflict";
}

#define ASSERT_TRUTHS(expected, terms, ...)                                                                          \
    assert_string_equal(                                                                                             \
        truths_by_minute(terms, (struct written_truth[]){__VA_ARGS__},                                               \
                         sizeof((struct written_truth[]){__VA_ARGS__}) / sizeof(struct written_truth)),              \
        expected)

static void an_interval_answers_the_periods_that_it_covers_for_more_than_half(void **state) {
    (void)state;
    ASSERT_TRUTHS("111-----", by_minute, {29, 151, 1, 0});
    ASSERT_TRUTHS("-1------", by_minute, {30, 150, 1, 0});
    ASSERT_TRUTHS("10------", by_minute, {0, 20, 1, 0}, {40, 70, 1, 0}, {70, 120, 0, 0});
    ASSERT_TRUTHS("--------", by_minute, {0, 20, 1, 0}, {0, 20, 1, 0}, {5, 25, 1, 0});
    ASSERT_TRUTHS("conflict", by_minute, {0, 100, 1, 0}, {90, 200, 0, 0});
}

static void moments_answer_their_period_and_bridge_a_loggers_jitter_but_no_gap(void **state) {
    struct credimus_dataset_terms excused = by_minute;
    (void)state;
    excused.gaps_are_outages = 1;
    ASSERT_TRUTHS("01------", by_minute, {0, 0, 0, 0}, {10, 0, 0, 0}, {20, 0, 1, 0}, {60, 0, 0, 0}, {70, 0, 1, 0});
    ASSERT_TRUTHS("110-----", by_minute, {59, 0, 1, 0}, {120, 0, 0, 0});
    ASSERT_TRUTHS("1-1-----", by_minute, {0, 0, 1, 0}, {120, 0, 1, 0});
    ASSERT_TRUTHS("-1oo1---", excused, {60, 0, 1, 0}, {240, 0, 1, 0});
    ASSERT_TRUTHS("conflict", by_minute, {5, 0, 1, 0}, {5, 0, 0, 0});
}

static void an_event_answers_every_period_that_it_touches(void **state) {
    struct credimus_dataset_terms events = by_minute;
    (void)state;
    events.until_us = at_second(6 * 60 + 30);
    ASSERT_TRUTHS("011010--", events, {119, 121, 1, 0}, {250, 0, 1, 0});
    ASSERT_TRUTHS("100000--", events, {0, 55, 0, 0}, {55, 60, 1, 0});
}

static void a_references_mean_is_compared_with_the_limits(void **state) {
    struct credimus_dataset_terms limited = by_minute;
    const int32_t number = CREDIMUS_DATASET_NUMBER;
    (void)state;
    limited.limits_count = 2;
    limited.limits[0] = 2.6;
    limited.limits[1] = 5;
    ASSERT_TRUTHS("012-----", limited, {0, 0, number, 2.6}, {1, 0, number, 2.6}, {2, 0, number, 2.6},
                  {60, 0, number, 1}, {70, 0, number, 9}, {120, 0, number, 5.1});
}

/* Readings. */

static enum status settled_column(const uint64_t *seconds, const float *values, size_t count,
                                  struct dataset_column *ret_column) {
    uint64_t conflict_us;
    *ret_column = (struct dataset_column){0};
    for (size_t i = 0; i < count; i++)
        assert_true(column_add(ret_column, (struct period){60, 0},
                               (struct credimus_dataset_reading){at_second(seconds[i]), values[i], 0},
                               &by_minute.heap));
    const enum status status = column_settle(ret_column, &by_minute.heap, &conflict_us);
    free(ret_column->readings);
    return status;
}

static void a_repeated_hour_is_left_out_but_other_differences_are_refused(void **state) {
    const uint64_t autumn[] = {3000, 3600, 5400, 6600, 3600, 5400, 6600, 7200},
                   backwards[] = {7200, 6600, 5400, 3600, 6600, 5400, 3600, 3000},
                   two_pumps[] = {3600, 5400, 6600, 3600, 5400, 6600}, twice[] = {3000, 3600, 3600, 7200};
    const float differing[] = {1, 2, 3, 4, 5, 6, 7, 8}, resent[] = {1, 2, 3, 4, 2, 3, 4, 8};
    struct dataset_column column;
    (void)state;
    assert_int_equal(settled_column(autumn, differing, 8, &column), STATUS_OK);
    assert_true(column.count == 2 && column.left_out[CREDIMUS_READING_AMBIGUOUS] == 6);
    assert_int_equal(settled_column(backwards, differing, 8, &column), STATUS_OK);
    assert_int_equal(column.count, 2);
    assert_int_equal(settled_column(autumn, resent, 8, &column), STATUS_OK);
    assert_true(column.count == 5 && column.left_out[CREDIMUS_READING_REPEATED] == 3);
    assert_int_equal(settled_column(two_pumps, differing, 6, &column), STATUS_CONFLICT);
    assert_int_equal(settled_column(twice, differing, 4, &column), STATUS_CONFLICT);
}

/* Trials. */

enum { TRIAL_MINUTES = 3000, TRIAL_STATIONS = 4 };

struct tried {
    size_t first_verdict, right, wrong;
};

/* Four sensors see the truth through noise. `rotation` only changes the order in which the rows are added. */
static struct tried tried_with(struct credimus_trial trial, uint64_t seed, size_t rotation, uint64_t known_s) {
    static const uint32_t sizes[TRIAL_STATIONS] = {1, 1, 1, 1}, columns[TRIAL_STATIONS] = {0, 1, 2, 3};
    struct credimus_dataset *dataset;
    struct credimus_trial_result result;
    struct tried tried = {0};
    assert_int_equal(credimus_dataset_open(&by_minute, &dataset, NULL), 0);
    for (size_t i = 0; i < TRIAL_MINUTES; i++) {
        const size_t at = (i * (2 * rotation + 1) + rotation) % TRIAL_MINUTES;
        struct prng prng = prng_seeded(seed + at);
        const struct credimus_dataset_truth truth = {
            at_second(60 * at), .known_us = known_s > 0 ? at_second(known_s) : 0, .truth = at % 50 >= 35};
        assert_int_equal(credimus_dataset_add_truths(dataset, &truth, 1, NULL), 0);
        for (uint32_t s = 0; s < TRIAL_STATIONS; s++) {
            const struct credimus_dataset_reading reading = {
                truth.start_us, (float)truth.truth + (float)prng_below(&prng, 1200) / 1000, 0};
            assert_int_equal(credimus_dataset_add_readings(dataset, s, &reading, 1, NULL), 0);
        }
    }
    trial.terms.sensors = TRIAL_STATIONS;
    trial.terms.hypotheses = 2;
    trial.sizes = sizes;
    trial.columns = columns;
    trial.assets = (const char *[]){""};
    trial.assets_count = 1;
    assert_int_equal(credimus_dataset_backtest(dataset, &trial, &result, NULL), 0);
    assert_int_equal(result.questions, TRIAL_MINUTES);
    for (size_t at = result.questions; at-- > 0;) {
        if (result.verdicts[at] < 0) continue;
        tried.first_verdict = at;
        *(result.verdicts[at] == result.truths[at] ? &tried.right : &tried.wrong) += 1;
    }
    credimus_dataset_close(dataset);
    return tried;
}

static void rows_in_any_order_give_the_same_verdicts_and_a_liar_wins_few(void **state) {
    const uint64_t seed = seed_of_run() * TRIAL_MINUTES;
    const struct tried plain = tried_with((struct credimus_trial){0}, seed, 0, 0),
                       mixed = tried_with((struct credimus_trial){0}, seed, 3, 0);
    (void)state;
    assert_memory_equal(&plain, &mixed, sizeof plain);
    assert_true(plain.right > TRIAL_MINUTES / 2);
    for (uint32_t is_ambush = 0; is_ambush < 2; is_ambush++) {
        const struct tried lied = tried_with((struct credimus_trial){.liars = 1, .is_ambush = is_ambush}, seed, 0, 0);
        assert_true(lied.right > TRIAL_MINUTES / 4 && lied.wrong < TRIAL_MINUTES / 20);
    }
    assert_true(tried_with((struct credimus_trial){.liars = 3}, seed, 0, 0).right < plain.right / 10);
}

/* A station learns from the first answers, and the group confirms the calls after those with the next. */
static void no_answer_is_used_before_it_has_come(void **state) {
    const uint64_t seed = seed_of_run() * TRIAL_MINUTES;
    (void)state;
    assert_in_range(tried_with((struct credimus_trial){.terms.answer_every = 1}, seed, 0, 0).first_verdict, 40, 200);
    assert_in_range(
        tried_with((struct credimus_trial){.answer_after_us = 200 * UINT64_C(60000000)}, seed, 0, 0).first_verdict,
        400, 2000);
    assert_in_range(tried_with((struct credimus_trial){0}, seed, 0, 60 * 2000).first_verdict, 2000, 2200);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_interval_answers_the_periods_that_it_covers_for_more_than_half),
        cmocka_unit_test(moments_answer_their_period_and_bridge_a_loggers_jitter_but_no_gap),
        cmocka_unit_test(an_event_answers_every_period_that_it_touches),
        cmocka_unit_test(a_references_mean_is_compared_with_the_limits),
        cmocka_unit_test(a_repeated_hour_is_left_out_but_other_differences_are_refused),
        cmocka_unit_test(rows_in_any_order_give_the_same_verdicts_and_a_liar_wins_few),
        cmocka_unit_test(no_answer_is_used_before_it_has_come),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
