/* What is said beside a question about evidence that does not count, on a machine that executes what members say. */
#include "api/notes.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "../machine/stage.h"
#include "api/late.h"

enum { SELF = 1, MEMBERS = 5, WINDOW_US = 1000 }; /* a quorum is 4 */

struct teller {
    struct stage stage;
    struct recent recent;
    struct ignored ignored;
    struct question_id question;
};

static struct teller *notes_test_begin(enum question_mode mode) {
    struct teller *teller = calloc(1, sizeof *teller);
    struct item ask = make_ask("which?", 2, mode);
    assert_non_null(teller);
    ask.ask.min_margin = 1;
    teller->stage = stage_under(mode == MODE_PANEL ? WORLD_PANEL_RULES : RULES_NEWEST, MEMBERS);
    assert_int_equal(stage_say(&teller->stage, 0, ask, &teller->question), STATUS_OK);
    return teller;
}

static void notes_test_end(struct teller *teller) {
    stage_end(&teller->stage);
    free(teller);
}

static void notes_test_tell(struct teller *teller, uint32_t member, const char *observation) {
    struct item item = make_tell(teller->question, observation, 9 * QUANTA_PER_NAT);
    if (member == SELF) recent_add(&teller->recent, &item);
    assert_int_equal(stage_say(&teller->stage, member, item, NULL), STATUS_OK);
}

static void notes_test_expect(const struct teller *teller, const char *expected) {
    const struct machine *machine = machine_of(&teller->stage);
    struct notes notes = {machine, SELF, &teller->recent, &teller->ignored};
    struct record_belief belief;
    struct text text = {0};
    uint64_t index;
    assert_int_equal(machine_find_question(machine, &teller->question, &index), STATUS_OK);
    assert_int_equal(machine_belief_at(machine, index, &belief), STATUS_OK);
    notes_put(&text, &notes, &belief);
    text_put(&text, "", 1);
    assert_string_equal(text.data, expected);
    text_free(&text);
}

#define NOTE(kind, observation, error, text)                                                                         \
    "{\"kind\": \"" kind "\", \"observation\": " observation ", \"error\": " error ", \"text\": \"" text "\"}"
#define NONE_SO_FAR                                                                                                  \
    NOTE("uncounted", "null", "null",                                                                                \
         "none of it counts so far: an observation counts once 4 of 5 members have reported on it and its window "   \
         "has ended, or once all have")

static void panel_waits_for_reports_then_how_many_it_takes(void **state) {
    (void)state;
    struct teller *teller = notes_test_begin(MODE_PANEL);
    notes_test_expect(teller, ", \"notes\": [], \"in_vain\": 0");
    notes_test_tell(teller, 0, "a");
    notes_test_expect(teller, ", \"notes\": [" NONE_SO_FAR "], \"in_vain\": 0");
    notes_test_tell(teller, SELF, "a");
    notes_test_tell(teller, 2, "a");
    notes_test_expect(
        teller,
        ", \"notes\": [" NONE_SO_FAR ", " NOTE(
            "waiting", "\"a\"", "null",
            "3 of 5 members have reported, and the quorum is 4; it waits for member-3, member-4 until 1970-01-01T00:00:00Z") "], \"in_vain\": 0");
    notes_test_tell(teller, 3, "a");
    notes_test_expect(
        teller,
        ", \"notes\": [" NONE_SO_FAR ", " NOTE(
            "waiting", "\"a\"", "null",
            "4 of 5 members have reported: it counts once the rest have, or when its window ends; it waits for member-4 until 1970-01-01T00:00:00Z") "], \"in_vain\": 0");
    notes_test_tell(teller, 4, "a");
    notes_test_expect(teller, ", \"notes\": [], \"in_vain\": 0");
    notes_test_end(teller);
}

static void too_few_report_in_time_then_void(void **state) {
    (void)state;
    struct teller *teller = notes_test_begin(MODE_PANEL);
    struct refusal refusal;
    notes_test_tell(teller, SELF, "a");
    notes_test_tell(teller, 2, "a");
    teller->stage.now_us += WINDOW_US;
    empty_block(&teller->stage, 0);
    notes_test_expect(
        teller, ", \"notes\": [" NONE_SO_FAR ", " NOTE(
                    "void", "\"a\"", "\"SEALED\"",
                    "void, because fewer than 4 members had reported when its window ended") "], \"in_vain\": 0");
    const struct machine *machine = machine_of(&teller->stage);
    assert_int_equal(late_explain(machine, &teller->question, false, STATUS_SEALED, &refusal), STATUS_SEALED);
    assert_non_null(strstr(refusal.detail, "too late: the observation is void, because fewer than 4 members"));
    assert_int_equal(stage_say(&teller->stage, 0, make_close(teller->question), NULL), STATUS_OK);
    notes_test_expect(
        teller,
        ", \"notes\": [" NOTE(
            "uncounted", "null", "null",
            "none of it counted: there was no observation on which 4 of 5 members had reported") "], \"in_vain\": 0");
    assert_int_equal(late_explain(machine, &teller->question, true, STATUS_QUESTION_CLOSED, &refusal),
                     STATUS_QUESTION_CLOSED);
    assert_string_equal(refusal.detail, "too late: the question is already closed, undecided");
    notes_test_end(teller);
}

static void retracted_then_nothing_waits(void **state) {
    (void)state;
    struct teller *teller = notes_test_begin(MODE_PANEL);
    notes_test_tell(teller, SELF, "a");
    assert_int_equal(stage_say(&teller->stage, SELF, make_retract(teller->question, "a"), NULL), STATUS_OK);
    notes_test_expect(teller, ", \"notes\": [], \"in_vain\": 0");
    notes_test_tell(teller, 2, "a");
    notes_test_expect(teller, ", \"notes\": [" NONE_SO_FAR "], \"in_vain\": 0");
    notes_test_end(teller);
}

static void told_after_the_verdict_then_named_with_its_reason(void **state) {
    (void)state;
    struct teller *teller = notes_test_begin(MODE_POOL);
    struct ignored_item item = {
        .seq = 9, .why = STATUS_QUESTION_CLOSED, .observation_bytes = 4, .observation = "late"};
    for (uint32_t m = 0; m < 4; m++) notes_test_tell(teller, m, "a");
    assert_int_equal(stage_say(&teller->stage, 4, make_tell(teller->question, "a", 1), NULL), STATUS_QUESTION_CLOSED);
    notes_test_expect(teller, ", \"notes\": [], \"in_vain\": 0");
    ignored_add(&teller->ignored, &teller->question, &item);
    item.is_retract = true;
    item.index = 1;
    ignored_add(&teller->ignored, &teller->question, &item);
    notes_test_expect(
        teller,
        ", \"notes\": [" NOTE(
            "refused", "\"late\"", "\"QUESTION_CLOSED\"",
            "was not retracted; too late: the question is already closed, it was decided; "
            "the verdict can't change") ", " NOTE("refused", "\"late\"", "\"QUESTION_CLOSED\"",
                                                  "did not count; too late: the question is already closed, it was decided") "], \"in_vain\": 2");
    notes_test_end(teller);
}

static void refused_and_told_again_then_no_note_is_left(void **state) {
    (void)state;
    struct teller *teller = notes_test_begin(MODE_POOL);
    struct ignored_item item = {.seq = 9, .why = STATUS_STATE_FULL, .observation_bytes = 1, .observation = "a"};
    ignored_add(&teller->ignored, &teller->question, &item);
    notes_test_expect(teller, ", \"notes\": [" NOTE(
                                  "refused", "\"a\"", "\"STATE_FULL\"",
                                  "did not count; the group's state has reached its size limit") "], \"in_vain\": 1");
    notes_test_tell(teller, SELF, "a");
    notes_test_expect(teller, ", \"notes\": [], \"in_vain\": 0");
    notes_test_end(teller);
}

/* It has a verdict, and takes evidence all the same until somebody ends it. */
static void question_that_stands_then_late_only_when_it_was_ended(void **state) {
    (void)state;
    struct teller *teller = calloc(1, sizeof *teller);
    struct item ask = make_ask("for how long?", 2, MODE_POOL);
    struct record_belief belief;
    struct refusal refusal;
    assert_non_null(teller);
    ask.ask.min_margin = 1;
    ask.ask.about.lifetime_us = WINDOW_US * WINDOW_US;
    teller->stage = stage_new(MEMBERS);
    const struct machine *machine = machine_of(&teller->stage);
    assert_int_equal(stage_say(&teller->stage, 0, ask, &teller->question), STATUS_OK);
    for (uint32_t m = 0; m < MEMBERS; m++) notes_test_tell(teller, m, "a");
    assert_int_equal(machine_belief_at(machine, 0, &belief), STATUS_OK);
    assert_int_equal(belief.status, QUESTION_DECIDED);
    notes_test_expect(teller, ", \"notes\": [], \"in_vain\": 0");
    assert_int_equal(stage_say(&teller->stage, 0, make_close(teller->question), NULL), STATUS_OK);
    assert_int_equal(stage_say(&teller->stage, 4, make_tell(teller->question, "b", 1), NULL), STATUS_QUESTION_CLOSED);
    (void)late_explain(machine, &teller->question, false, STATUS_QUESTION_CLOSED, &refusal);
    assert_string_equal(refusal.detail,
                        "too late: the question is already closed, it was a standing question and has ended");
    notes_test_end(teller);
}

/* A reveal that does not fit the commitment proves a lie. */
static void word_without_weight_then_said_of_what_it_told(void **state) {
    (void)state;
    struct teller *teller = notes_test_begin(MODE_POOL);
    struct item wrong = {.kind = ITEM_REVEAL, .reveal = {.hypothesis = 1}};
    struct refusal refusal;
    const struct machine *machine = machine_of(&teller->stage);
    assert_int_equal(stage_say(&teller->stage, SELF, make_ask("its own", 2, MODE_POOL), &wrong.reveal.question),
                     STATUS_OK);
    assert_false(late_is_weightless(machine, SELF, &refusal));
    assert_int_equal(stage_say(&teller->stage, SELF, wrong, NULL), STATUS_WRONG_OPENING);
    assert_true(late_is_weightless(machine, SELF, &refusal));
    assert_false(late_is_weightless(machine, 0, &refusal));
    assert_false(late_is_weightless(machine, MEMBERS, &refusal));
    notes_test_tell(teller, SELF, "a");
    notes_test_expect(
        teller,
        ", \"notes\": [" NOTE("uncounted", "null", "null", "none of it counts: the members who reported it have no weight") ", " NOTE(
            "weightless", "\"a\"", "\"NOT_ALLOWED\"",
            "this member's evidence has no weight: "
            "there is proof that it revealed something other than what it had committed to") "], \"in_vain\": "
                                                                                             "0");
    notes_test_end(teller);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(panel_waits_for_reports_then_how_many_it_takes),
        cmocka_unit_test(too_few_report_in_time_then_void),
        cmocka_unit_test(retracted_then_nothing_waits),
        cmocka_unit_test(told_after_the_verdict_then_named_with_its_reason),
        cmocka_unit_test(refused_and_told_again_then_no_note_is_left),
        cmocka_unit_test(question_that_stands_then_late_only_when_it_was_ended),
        cmocka_unit_test(word_without_weight_then_said_of_what_it_told),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
