/* Which reading answers a numeric question, and questions that wait for all members. */
#include "stage.h"

#include <inttypes.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "base/prng.h"
#include "base/rules.h"
#include "belief/question.h"

#define SECOND_US UINT64_C(1000000)
#define MINUTE_US (60 * SECOND_US)
#define HOUR_US   (60 * MINUTE_US)

enum { TOLERANCE = 5 };

struct gauge {
    struct stage stage;
    struct question_id id;
};

static struct gauge gauge_new(uint32_t rules, uint32_t members, uint64_t lifetime_us) {
    struct gauge gauge = {.stage = stage_under(rules, members)};
    struct item ask = make_ask("How high?", 0, MODE_NUMBER);
    ask.ask.about = (struct about){.is_number = true, .decimals = 1, .lifetime_us = lifetime_us};
    ask.ask.cap = ask.ask.decide_at = TOLERANCE;
    ask.ask.min_margin = 0;
    ask.ask.window_us = MINUTE_US;
    stage_wait(&gauge.stage, 24 * HOUR_US);
    assert_int_equal(stage_say(&gauge.stage, 0, ask, &gauge.id), STATUS_OK);
    return gauge;
}

static struct record_belief gauge_belief(const struct gauge *gauge) {
    struct record_belief belief;
    assert_int_equal(machine_belief_at(machine_of(&gauge->stage), 0, &belief), STATUS_OK);
    return belief;
}

static enum status gauge_say(struct gauge *gauge, uint32_t member, const char *name, int64_t value, uint64_t at_us) {
    struct item tell = make_tell(gauge->id, name, value);
    tell.tell.is_value = true;
    tell.tell.observed_us = at_us;
    return stage_say(&gauge->stage, member, tell, NULL);
}

/* The first `count` members agree. */
static void gauge_read(struct gauge *gauge, uint32_t count, const char *name, int64_t value, uint64_t at_us) {
    for (uint32_t m = 0; m < count; m++) assert_int_equal(gauge_say(gauge, m, name, value, at_us), STATUS_OK);
}

static void a_quorum_answers_at_once_and_the_rest_can_join(void **state) {
    (void)state;
    for (uint32_t rules = RULES_READINGS - 1; rules <= RULES_READINGS; rules++) {
        struct gauge gauge = gauge_new(rules, 4, HOUR_US);
        gauge_read(&gauge, 4, "first", 21, 0);
        gauge_read(&gauge, 3, "second", 60, 0);
        assert_int_equal(gauge_belief(&gauge).verdict, rules < RULES_READINGS ? 21 : 60);
        assert_int_equal(gauge_belief(&gauge).observed_us > 0, rules == RULES_READINGS);
        assert_int_equal(gauge_say(&gauge, 3, "second", 64, 0), STATUS_OK);
        assert_int_equal(gauge_belief(&gauge).verdict, 61);
        assert_int_equal(gauge_belief(&gauge).contributors, 4);
        stage_end(&gauge.stage);
    }
}

static void a_reading_that_counts_is_not_retracted_and_outlives_its_window(void **state) {
    (void)state;
    struct gauge gauge = gauge_new(RULES_READINGS, 4, HOUR_US);
    gauge_read(&gauge, 3, "only", 60, 0);
    assert_int_equal(stage_say(&gauge.stage, 2, make_retract(gauge.id, "only"), NULL), STATUS_SEALED);
    stage_check_snapshot(&gauge.stage, 2 * MINUTE_US);
    assert_int_equal(gauge_belief(&gauge).verdict, 60);
    assert_int_equal(gauge_say(&gauge, 3, "only", 60, 0), STATUS_SEALED);
    stage_wait(&gauge.stage, HOUR_US);
    assert_int_equal(gauge_belief(&gauge).contributors, 0);
    assert_int_equal(gauge_belief(&gauge).observed_us, 0);
    stage_end(&gauge.stage);
}

static void an_old_reading_displaces_nothing(void **state) {
    (void)state;
    struct gauge gauge = gauge_new(RULES_READINGS, 4, HOUR_US);
    uint64_t now_us = gauge.stage.now_us;
    gauge_read(&gauge, 4, "expired", 10, now_us - 2 * HOUR_US);
    assert_int_equal(gauge_belief(&gauge).contributors, 0);
    gauge_read(&gauge, 3, "current", 60, now_us - MINUTE_US);
    gauge_read(&gauge, 2, "backfilled", 21, now_us - 2 * MINUTE_US);
    assert_int_equal(gauge_say(&gauge, 3, "backfilled", 21, UINT64_MAX), STATUS_OK);
    assert_int_equal(gauge_belief(&gauge).verdict, 60);
    gauge_read(&gauge, 3, "as new", 90, now_us - MINUTE_US);
    assert_int_equal(gauge_say(&gauge, 3, "current", 60, now_us), STATUS_OK);
    assert_int_equal(gauge_belief(&gauge).verdict, 90);
    assert_int_equal(gauge_belief(&gauge).observed_us, now_us - MINUTE_US);
    stage_end(&gauge.stage);
}

static void a_reading_from_the_future_blocks_nothing(void **state) {
    (void)state;
    struct gauge gauge = gauge_new(RULES_READINGS, 4, HOUR_US);
    gauge_read(&gauge, 4, "tomorrow", 21, gauge.stage.now_us + 24 * HOUR_US);
    stage_wait(&gauge.stage, SECOND_US);
    gauge_read(&gauge, 3, "now", 60, 0);
    assert_int_equal(gauge_belief(&gauge).verdict, 60);
    stage_end(&gauge.stage);
}

/* The early report is void by then, or its window would end between the others' reports. */
static void an_early_report_uses_up_no_name(void **state) {
    (void)state;
    for (uint64_t ahead_us = 50 * SECOND_US; ahead_us < 2 * MINUTE_US; ahead_us += 20 * SECOND_US) {
        struct gauge gauge = gauge_new(RULES_READINGS, 8, HOUR_US);
        assert_int_equal(gauge_say(&gauge, 7, "noon", 21, 0), STATUS_OK);
        stage_wait(&gauge.stage, ahead_us);
        for (uint32_t m = 0; m < 6; m++) {
            assert_int_equal(gauge_say(&gauge, m, "noon", 21, 0), STATUS_OK);
            stage_wait(&gauge.stage, 5 * SECOND_US);
        }
        assert_int_equal(gauge_belief(&gauge).verdict, 21);
        stage_end(&gauge.stage);
    }
}

static void the_margin_is_that_of_the_published_value(void **state) {
    (void)state;
    struct gauge gauge = gauge_new(RULES_READINGS, 4, HOUR_US);
    gauge_read(&gauge, 4, "a", 20, 0);
    gauge_read(&gauge, 4, "b", 22, 0);
    assert_int_equal(gauge_belief(&gauge).verdict, 20);
    assert_int_equal(gauge_belief(&gauge).flip_margin, 2);
    gauge_read(&gauge, 4, "c", 25, 0);
    assert_int_equal(gauge_belief(&gauge).verdict, 25);
    assert_int_equal(gauge_belief(&gauge).flip_margin, 2);
    assert_int_equal(gauge_say(&gauge, 3, "d", 900, 0), STATUS_OK);
    gauge_read(&gauge, 3, "d", 25, 0);
    assert_int_equal(gauge_belief(&gauge).verdict, 25);
    assert_int_equal(gauge_belief(&gauge).flip_margin, 1);
    stage_end(&gauge.stage);
}

static void a_verdict_yields_to_the_rest_of_its_reading(void **state) {
    (void)state;
    struct gauge gauge = gauge_new(RULES_READINGS, 4, HOUR_US);
    gauge_read(&gauge, 3, "a", 35, 0);
    assert_int_equal(gauge_belief(&gauge).status, QUESTION_DECIDED);
    assert_int_equal(gauge_say(&gauge, 3, "a", 800, 0), STATUS_OK);
    assert_int_equal(gauge_belief(&gauge).status, QUESTION_OPEN);
    stage_end(&gauge.stage);
}

static struct prng readings_prng(void) {
    const char *given = getenv("SEED");
    uint64_t seed = given != NULL ? strtoull(given, NULL, 10) : 20261225;
    printf("SEED=%" PRIu64 "\n", seed);
    return prng_seeded(seed);
}

/* Reading r has the value 100 r and was observed r seconds after the start. Member 3 lies about times, and retracts. */
static void in_any_order_the_newest_reading_with_a_quorum_answers(void **state) {
    (void)state;
    enum { READINGS = 6 };
    struct prng prng = readings_prng();
    for (int run = 0; run < 20; run++) {
        struct gauge gauge = gauge_new(RULES_READINGS, 4, HOUR_US);
        uint64_t start_us = gauge.stage.now_us - MINUTE_US;
        uint32_t reports[READINGS] = {0};
        int64_t newest = -1;
        for (int step = 0; step < 40; step++) {
            uint32_t member = (uint32_t)prng_below(&prng, 4), r = (uint32_t)prng_below(&prng, READINGS);
            const char name[] = {(char)('a' + r), '\0'};
            uint64_t at_us = member == 3 ? 1 + prng_below(&prng, 2 * start_us) : start_us + r * SECOND_US;
            if (member == 3 && prng_chance(&prng, 1, 3))
                reports[r] -= stage_say(&gauge.stage, 3, make_retract(gauge.id, name), NULL) == STATUS_OK;
            else
                reports[r] += gauge_say(&gauge, member, name, 100 * (int64_t)r, at_us) == STATUS_OK;
            if (reports[r] >= 3 && r > newest) newest = r;
            struct record_belief belief = gauge_belief(&gauge);
            assert_int_equal(belief.contributors, newest < 0 ? 0 : reports[newest]);
            assert_int_equal(belief.verdict, newest < 0 ? 0 : 100 * newest);
            assert_int_equal(belief.observed_us, newest < 0 ? 0 : start_us + (uint64_t)newest * SECOND_US);
        }
        stage_check_snapshot(&gauge.stage, 2 * MINUTE_US);
        stage_end(&gauge.stage);
    }
}

/* Waiting for all. */

static struct item readings_make_jury(void) {
    struct item ask = make_ask("Does it pass?", 2, MODE_POOL);
    ask.ask.decide_at = QUESTION_DECIDE_AT_DEFAULT;
    ask.ask.cap = question_pool_cap(ask.ask.decide_at);
    ask.ask.min_margin = 1;
    ask.ask.deadline_us = HOUR_US;
    ask.ask.waits_for_all = true;
    ask.ask.about.subject = slice_of_text("change 1");
    return ask;
}

/* The first `voters` of eight members approve. */
static struct gauge readings_jury_after(uint32_t voters) {
    struct gauge jury = {.stage = stage_new(8)};
    assert_int_equal(stage_say(&jury.stage, 0, readings_make_jury(), &jury.id), STATUS_OK);
    for (uint32_t m = 0; m < voters; m++)
        assert_int_equal(stage_say(&jury.stage, m, make_tell(jury.id, "vote", 3 * QUANTA_PER_NAT), NULL), STATUS_OK);
    assert_int_equal(gauge_belief(&jury).status, QUESTION_OPEN);
    return jury;
}

static void a_waiting_verdict_hears_the_last_objector(void **state) {
    (void)state;
    struct gauge jury = readings_jury_after(7);
    stage_check_snapshot(&jury.stage, SECOND_US);
    assert_int_equal(stage_say(&jury.stage, 7, make_tell(jury.id, "vote", -3 * QUANTA_PER_NAT), NULL), STATUS_OK);
    assert_int_equal(gauge_belief(&jury).status, QUESTION_DECIDED);
    assert_int_equal(gauge_belief(&jury).contributors, 8);
    assert_int_equal(gauge_belief(&jury).terms.min_contributors, TERMS_ALL_MEMBERS);
    stage_end(&jury.stage);
}

static void at_the_deadline_a_quorum_is_enough(void **state) {
    (void)state;
    for (uint32_t voters = 5; voters <= 6; voters++) {
        struct gauge jury = readings_jury_after(voters);
        stage_wait(&jury.stage, HOUR_US);
        assert_int_equal(gauge_belief(&jury).status, voters == 6 ? QUESTION_DECIDED : QUESTION_UNDECIDED);
        stage_end(&jury.stage);
    }
}

static void the_asker_cannot_cut_the_objectors_off(void **state) {
    (void)state;
    struct gauge jury = readings_jury_after(6);
    assert_int_equal(stage_say(&jury.stage, 0, make_close(jury.id), NULL), STATUS_OK);
    assert_int_equal(gauge_belief(&jury).status, QUESTION_UNDECIDED);
    stage_end(&jury.stage);
}

static void earlier_rules_cannot_wait(void **state) {
    (void)state;
    struct stage stage = stage_under(RULES_WAITING - 1, 4);
    assert_int_equal(stage_say(&stage, 0, readings_make_jury(), NULL), STATUS_OLDER_RULES);
    stage_end(&stage);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_quorum_answers_at_once_and_the_rest_can_join),
        cmocka_unit_test(a_reading_that_counts_is_not_retracted_and_outlives_its_window),
        cmocka_unit_test(an_old_reading_displaces_nothing),
        cmocka_unit_test(a_reading_from_the_future_blocks_nothing),
        cmocka_unit_test(an_early_report_uses_up_no_name),
        cmocka_unit_test(the_margin_is_that_of_the_published_value),
        cmocka_unit_test(a_verdict_yields_to_the_rest_of_its_reading),
        cmocka_unit_test(in_any_order_the_newest_reading_with_a_quorum_answers),
        cmocka_unit_test(a_waiting_verdict_hears_the_last_objector),
        cmocka_unit_test(at_the_deadline_a_quorum_is_enough),
        cmocka_unit_test(the_asker_cannot_cut_the_objectors_off),
        cmocka_unit_test(earlier_rules_cannot_wait),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
