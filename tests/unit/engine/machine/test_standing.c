/* Questions that stay open and carry their verdict, questions about a subject, and numbers: what the log says of them. */
#include "stage.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

#include "base/rules.h"
#include "belief/question.h"
#include "machine/subjects.h"

#define NAT QUANTA_PER_NAT

enum { LIFETIME_US = 1000000 };

static struct record_belief standing_test_belief_at(const struct stage *stage, uint64_t index) {
    struct record_belief belief;
    assert_int_equal(machine_belief_at(machine_of(stage), index, &belief), STATUS_OK);
    return belief;
}

static struct item make_standing(const char *title) {
    struct item ask = make_ask(title, 2, MODE_POOL);
    ask.ask.about.lifetime_us = LIFETIME_US;
    ask.ask.min_margin = 1;
    ask.ask.cap = question_pool_cap(ask.ask.decide_at);
    return ask;
}

static struct item make_number(const char *title, uint64_t lifetime_us) {
    struct item ask = make_ask(title, 0, MODE_NUMBER);
    ask.ask.about =
        (struct about){.is_number = true, .unit = slice_of_text("°C"), .decimals = 1, .lifetime_us = lifetime_us};
    ask.ask.cap = ask.ask.decide_at = 5;
    ask.ask.window_us = LIFETIME_US / 10;
    return ask;
}

static struct item make_value(struct question_id id, const char *observation, int64_t value) {
    struct item tell = make_tell(id, observation, value);
    tell.tell.is_value = true;
    return tell;
}

/* Verdict records of a question in the log, the last one in `ret_last`. */
static uint32_t verdicts_of(const struct stage *stage, const struct question_id *id, struct record_belief *ret_last) {
    uint32_t count = 0;
    for (size_t i = 0; i < stage->world->leaves_count; i++) {
        const struct leaf *leaf = &stage->world->leaves[i];
        struct record_belief belief;
        enum record_kind kind;
        if (record_belief_read(slice_of(leaf->bytes, leaf->bytes_count), &kind, &belief) != STATUS_OK) continue;
        if (kind != RECORD_VERDICT || !question_id_equal(&belief.question, id)) continue;
        *ret_last = belief;
        count++;
    }
    return count;
}

static void standing_question_then_each_change_of_its_verdict_is_in_the_log(void **state) {
    (void)state;
    struct stage stage = stage_new(4);
    struct record_belief last;
    struct question_id id;
    uint64_t leaf;
    assert_int_equal(stage_say(&stage, 0, make_standing("Is it malicious?"), &id), STATUS_OK);
    for (uint32_t m = 0; m < 3; m++)
        assert_int_equal(stage_say(&stage, m, make_tell(id, "feed", 9 * NAT), NULL), STATUS_OK);
    assert_int_equal(verdicts_of(&stage, &id, &last), 1);
    assert_int_equal(last.status, QUESTION_DECIDED);
    assert_int_equal(last.top, 0);
    assert_int_equal(last.verdict_height, machine_height(machine_of(&stage)));
    assert_int_equal(last.verdict_time_us, machine_time_us(machine_of(&stage)));
    assert_int_equal(machine_verdict_index(machine_of(&stage), 0, &leaf), STATUS_NOT_FOUND);
    /* More of the same changes nothing; one who turns around doesn't either, though it would not be decided so. */
    assert_int_equal(stage_say(&stage, 3, make_tell(id, "feed", 9 * NAT), NULL), STATUS_OK);
    assert_int_equal(stage_say(&stage, 0, make_tell(id, "feed", 0), NULL), STATUS_OK);
    assert_int_equal(stage_say(&stage, 1, make_tell(id, "feed", 0), NULL), STATUS_OK);
    assert_int_equal(stage_say(&stage, 2, make_tell(id, "feed", 0), NULL), STATUS_OK);
    assert_int_equal(standing_test_belief_at(&stage, 0).status, QUESTION_DECIDED);
    assert_int_equal(standing_test_belief_at(&stage, 0).items, 4);
    assert_int_equal(verdicts_of(&stage, &id, &last), 1);
    /* All others say the opposite. */
    for (uint32_t m = 0; m < 3; m++)
        assert_int_equal(stage_say(&stage, m, make_tell(id, "feed", -9 * NAT), NULL), STATUS_OK);
    assert_int_equal(verdicts_of(&stage, &id, &last), 3);
    assert_int_equal(last.status, QUESTION_DECIDED);
    assert_int_equal(last.top, 1);
    stage_end(&stage);
}

static void evidence_aged_then_the_verdict_lapses_in_the_same_block_everywhere(void **state) {
    (void)state;
    struct stage stage = stage_new(4);
    struct record_belief last;
    struct question_id id;
    assert_int_equal(stage_say(&stage, 0, make_standing("Is it malicious?"), &id), STATUS_OK);
    for (uint32_t m = 0; m < 4; m++)
        assert_int_equal(stage_say(&stage, m, make_tell(id, "feed", 9 * NAT), NULL), STATUS_OK);
    uint64_t due_us = machine_next_due_us(machine_of(&stage));
    assert_true(due_us < UINT64_MAX);
    stage.now_us = due_us + LIFETIME_US;
    for (uint32_t m = 0; m < 4; m++) empty_block(&stage, m);
    assert_int_equal(standing_test_belief_at(&stage, 0).status, QUESTION_OPEN);
    assert_int_equal(standing_test_belief_at(&stage, 0).items, 0);
    assert_int_equal(verdicts_of(&stage, &id, &last), 2);
    assert_int_equal(last.status, QUESTION_OPEN);
    assert_int_equal(machine_next_due_us(machine_of(&stage)),
                     machine_time_us(machine_of(&stage)) + SUBJECTS_PULSE_US);
    /* It can be said again. */
    for (uint32_t m = 0; m < 4; m++)
        assert_int_equal(stage_say(&stage, m, make_tell(id, "feed", 9 * NAT), NULL), STATUS_OK);
    assert_int_equal(standing_test_belief_at(&stage, 0).status, QUESTION_DECIDED);
    stage_end(&stage);
}

static void standing_question_closed_then_its_last_verdict_stays(void **state) {
    (void)state;
    struct stage stage = stage_new(4);
    struct record_belief last;
    struct machine_asked asked;
    struct question_id id;
    uint64_t leaf;
    assert_int_equal(stage_say(&stage, 0, make_standing("Is it malicious?"), &id), STATUS_OK);
    for (uint32_t m = 0; m < 4; m++)
        assert_int_equal(stage_say(&stage, m, make_tell(id, "feed", 9 * NAT), NULL), STATUS_OK);
    machine_asked(machine_of(&stage), 0, &asked);
    assert_int_equal(asked.closed, 0);
    assert_int_equal(stage_say(&stage, 1, make_close(id), NULL), STATUS_NOT_ALLOWED);
    assert_int_equal(stage_say(&stage, 0, make_close(id), NULL), STATUS_OK);
    machine_asked(machine_of(&stage), 0, &asked);
    assert_int_equal(asked.closed, 1);
    assert_int_equal(verdicts_of(&stage, &id, &last), 2);
    assert_true(last.is_closed && last.status == QUESTION_DECIDED);
    assert_int_equal(machine_verdict_index(machine_of(&stage), 0, &leaf), STATUS_OK);
    assert_int_equal(stage_say(&stage, 1, make_tell(id, "late", NAT), NULL), STATUS_QUESTION_CLOSED);
    stage_end(&stage);
}

/* What the members told that counts now; -1 for a member of whom nothing does. */
static void assert_readings(const struct stage *stage, uint64_t question, const int64_t expected[4]) {
    for (uint32_t m = 0; m < 4; m++) {
        int64_t value = -1;
        assert_int_equal(machine_reading(machine_of(stage), question, m, &value), expected[m] != -1);
        assert_int_equal(value, expected[m]);
    }
}

static void numbers_told_then_the_answer_and_what_is_no_number_refused(void **state) {
    (void)state;
    struct stage stage = stage_new(4);
    struct question_id id, other;
    assert_int_equal(stage_say(&stage, 0, make_number("How warm is it?", 0), &id), STATUS_OK);
    assert_int_equal(stage_say(&stage, 0, make_ask("Is it warm?", 2, MODE_POOL), &other), STATUS_OK);
    assert_int_equal(stage_say(&stage, 1, make_tell(id, "noon", NAT), NULL), STATUS_WANTS_NUMBER);
    assert_int_equal(stage_say(&stage, 1, make_value(other, "noon", 210), NULL), STATUS_WANTS_HYPOTHESES);
    const int64_t values[] = {211, 213, 212, 999};
    assert_readings(&stage, 0, (const int64_t[]){-1, -1, -1, -1});
    for (uint32_t m = 0; m < 4; m++) {
        assert_int_equal(standing_test_belief_at(&stage, 0).status, QUESTION_OPEN);
        assert_int_equal(stage_say(&stage, m, make_value(id, "noon", values[m]), NULL), STATUS_OK);
    }
    struct record_belief belief = standing_test_belief_at(&stage, 0);
    assert_int_equal(belief.value, 214); /* 212 and a third of the cap, rounded */
    assert_int_equal(belief.contributors, 4);
    assert_int_equal(belief.tolerance, 5);
    assert_true(belief.live.low >= 211 - 5 && belief.live.high <= 999 + 5);
    assert_readings(&stage, 0, values);
    assert_readings(&stage, 1, (const int64_t[]){-1, -1, -1, -1}); /* its answer is a hypothesis */
    stage_end(&stage);
}

static void standing_number_then_said_anew_when_it_left_the_tolerance(void **state) {
    (void)state;
    struct stage stage = stage_under(RULES_READINGS - 1, 4);
    struct record_belief last;
    struct question_id id;
    assert_int_equal(stage_say(&stage, 0, make_number("How warm is it?", LIFETIME_US), &id), STATUS_OK);
    static const struct {
        const char *observation;
        int64_t value, verdict;
        uint32_t verdicts;
    } rounds[] = {{"10:00", 210, 210, 1}, {"10:01", 213, 210, 1}, {"10:02", 215, 210, 1}, {"10:03", 216, 216, 2}};
    for (size_t r = 0; r < sizeof rounds / sizeof rounds[0]; r++) {
        for (uint32_t m = 0; m < 4; m++)
            assert_int_equal(stage_say(&stage, m, make_value(id, rounds[r].observation, rounds[r].value), NULL),
                             STATUS_OK);
        struct record_belief belief = standing_test_belief_at(&stage, 0);
        assert_int_equal(belief.value, rounds[r].value);
        assert_int_equal(belief.verdict, rounds[r].verdict);
        assert_int_equal(verdicts_of(&stage, &id, &last), rounds[r].verdicts);
        int64_t told = rounds[r].value;
        assert_readings(&stage, 0, (const int64_t[]){told, told, told, told});
    }
    stage_end(&stage);
}

static void one_subject_then_one_question_whoever_asks(void **state) {
    (void)state;
    struct stage stage = stage_new(4);
    struct question_id first, second;
    struct item ask = make_standing("a.example: is it malicious?");
    ask.ask.about.subject = slice_of_text("a.example");
    assert_int_equal(stage_say(&stage, 0, ask, &first), STATUS_OK);
    ask.ask.title = slice_of_text("Is a.example malicious?");
    ask.ask.commitment.bytes[0] = 7;
    assert_int_equal(stage_say(&stage, 1, ask, &second), STATUS_QUESTION_EXISTS);
    assert_true(question_id_equal(&first, &second));
    /* What decides is part of the question. */
    ask.ask.prior[0] = 3 * NAT;
    assert_int_equal(stage_say(&stage, 1, ask, &second), STATUS_OK);
    assert_false(question_id_equal(&first, &second));
    ask.ask.prior[0] = 0;
    assert_int_equal(stage_say(&stage, 0, make_close(first), NULL), STATUS_OK);
    assert_int_equal(stage_say(&stage, 1, ask, &second), STATUS_QUESTION_EXISTS);
    ask.ask.round = 1;
    assert_int_equal(stage_say(&stage, 1, ask, &second), STATUS_OK);
    assert_false(question_id_equal(&first, &second));
    stage_end(&stage);
}

static void earlier_rules_then_refused_by_name(void **state) {
    (void)state;
    struct stage stage = stage_under(2, 4);
    struct item about = make_ask("Is it malicious?", 2, MODE_POOL);
    about.ask.about.subject = slice_of_text("a.example");
    assert_int_equal(stage_say(&stage, 0, make_standing("Is it malicious?"), NULL), STATUS_OLDER_RULES);
    assert_int_equal(stage_say(&stage, 0, make_number("How warm is it?", 0), NULL), STATUS_OLDER_RULES);
    assert_int_equal(stage_say(&stage, 0, about, NULL), STATUS_OLDER_RULES);
    assert_int_equal(machine_questions_count(machine_of(&stage)), 0);
    stage_end(&stage);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(standing_question_then_each_change_of_its_verdict_is_in_the_log),
        cmocka_unit_test(evidence_aged_then_the_verdict_lapses_in_the_same_block_everywhere),
        cmocka_unit_test(standing_question_closed_then_its_last_verdict_stays),
        cmocka_unit_test(numbers_told_then_the_answer_and_what_is_no_number_refused),
        cmocka_unit_test(standing_number_then_said_anew_when_it_left_the_tolerance),
        cmocka_unit_test(one_subject_then_one_question_whoever_asks),
        cmocka_unit_test(earlier_rules_then_refused_by_name),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
