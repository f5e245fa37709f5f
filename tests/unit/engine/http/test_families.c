/* Canaries, families and members over real sockets: member 0 of four, on a thread of their own. */
#include "http/http.h"

#include <stdio.h>
#include <stdlib.h>

#include "fixture.h"

enum { TARGET_BYTES = 256 };

/* Asks with `more` behind the fields that all have; the title is a new one of the same length each time. */
static struct client_answer ask_with(const char *more) {
    static unsigned count;
    char body[512];
    (void)snprintf(body, sizeof body,
                   "{\"title\": \"question %04u\", \"hypotheses\": [\"no\", \"yes\"], \"mode\": \"pool\"%s}", count++,
                   more);
    return fixture_post("/v1/questions", body);
}

static void families_test_ask(const char *more, char ret_id[40]) { expect_asked(ask_with(more), ret_id); }

static struct client_answer families_test_reveal(const char *id, const char *body) {
    char target[TARGET_BYTES];
    (void)snprintf(target, sizeof target, "/v1/questions/%s/reveal", id);
    return fixture_post(target, body);
}

static struct client_answer show(const char *id) {
    char target[TARGET_BYTES];
    (void)snprintf(target, sizeof target, "/v1/questions/%s", id);
    struct client_answer answer = get(target);
    expect_code(&answer, 200);
    return answer;
}

static void expect_opening(const char *id, const char *opening, const char *canary) {
    struct client_answer answer = show(id);
    assert_string_equal(text_field(answer.json, "opening"), opening);
    assert_string_equal(text_field(answer.json, "canary"), canary);
    client_free(&answer);
}

/* The answer without what differs between any two questions: its id, and all digits made 0. */
static char *outline_of(const struct client_answer *answer) {
    assert_int_equal(json_object_set_new(answer->json, "question", json_string("?")), 0);
    char *text = json_dumps(answer->json, JSON_SORT_KEYS);
    for (char *at = text; *at != '\0'; at++) {
        if (*at >= '0' && *at <= '9') *at = '0';
    }
    return text;
}

static void expect_same_outline(const struct client_answer *one, const struct client_answer *other) {
    char *first = outline_of(one);
    char *second = outline_of(other);
    assert_string_equal(first, second);
    free(first);
    free(second);
}

static void canary_and_ordinary_question_then_one_and_the_same_answer(void **state) {
    struct client_answer canary = ask_with(", \"canary\": \"yes\"");
    struct client_answer ordinary = ask_with("");
    (void)state;
    expect_code(&canary, 201);
    expect_code(&ordinary, 201);
    struct client_answer canary_shown = show(text_field(canary.json, "question"));
    struct client_answer ordinary_shown = show(text_field(ordinary.json, "question"));
    assert_string_equal(text_field(canary_shown.json, "opening"), "not opened");
    expect_same_outline(&canary, &ordinary);
    expect_same_outline(&canary_shown, &ordinary_shown);
    client_free(&canary);
    client_free(&ordinary);
    client_free(&canary_shown);
    client_free(&ordinary_shown);
}

static void canary_revealed_then_only_after_the_verdict_and_once(void **state) {
    char id[40];
    (void)state;
    families_test_ask(", \"canary\": \"yes\"", id);
    expect_refusal(families_test_reveal(id, ""), 409, "TOO_EARLY");
    expect_opening(id, "not opened", "(none)");
    fixture_close_question(id);
    expect_opening(id, "not opened", "(none)");
    struct client_answer answer = families_test_reveal(id, "");
    expect_code(&answer, 200);
    assert_true(json_integer_value(json_object_get(answer.json, "accepted")) == 1);
    assert_true(json_integer_value(json_object_get(answer.json, "refused")) == 0);
    client_free(&answer);
    expect_opening(id, "canary", "yes");
    expect_refusal(families_test_reveal(id, ""), 409, "OPENED");
}

static void ordinary_question_revealed_then_it_says_so(void **state) {
    char id[40];
    (void)state;
    families_test_ask("", id);
    fixture_close_question(id);
    expect_done(families_test_reveal(id, " \n"));
    expect_opening(id, "ordinary", "(none)");
}

static void reveal_that_cannot_be_then_refused_and_nothing_is_opened(void **state) {
    char id[40];
    (void)state;
    families_test_ask(", \"canary\": \"no\"", id);
    fixture_close_question(id);
    expect_refusal(families_test_reveal(id, "{}"), 400, "TRAILING_BYTES");
    expect_refusal(families_test_reveal("00112233445566778899aabbccddeeff", ""), 404, "UNKNOWN_QUESTION");
    expect_refusal(families_test_reveal("xyz", ""), 400, "BAD_FORMAT");
    world_change_key(world, true);
    expect_refusal(families_test_reveal(id, ""), 409, "WRONG_OPENING");
    world_change_key(world, false);
    char target[TARGET_BYTES];
    (void)snprintf(target, sizeof target, "/v1/questions/%s/reveal", id);
    expect_refusal(client_request(world_port(world), "POST", target, "", "", 0), 401, "UNAUTHORIZED");
    expect_refusal(get(target), 405, "USAGE");
    expect_opening(id, "not opened", "(none)");
    expect_done(families_test_reveal(id, ""));
    expect_opening(id, "canary", "no");
}

static void unknown_family_then_refused(void **state) {
    (void)state;
    expect_refusal(get("/v1/families/fit"), 404, "UNKNOWN_FAMILY");
    expect_refusal(get("/v1/families/fits%00"), 404, "UNKNOWN_FAMILY");
    expect_refusal(fixture_post("/v1/families/fit/close", ""), 404, "UNKNOWN_FAMILY");
    expect_refusal(fixture_post("/v1/families/a%0Ab/close", ""), 400, "BAD_FORMAT");
    expect_refusal(get("/v1/certificates/families/fit"), 404, "UNKNOWN_FAMILY");
    expect_refusal(get("/v1/families/0123456789012345678901234567890123456789012345678901234567890123x"), 413,
                   "TOO_LARGE");
    expect_refusal(get("/v1/families?limit=0"), 422, "BAD_VALUE");
}

/* How many of member 0's questions are closed, and opened. */
static void asked(json_int_t *ret_closed, json_int_t *ret_opened) {
    struct client_answer answer = get("/v1/members");
    expect_code(&answer, 200);
    const json_t *members = json_object_get(answer.json, "members");
    assert_int_equal(json_array_size(members), 4);
    const json_t *questions = json_object_get(json_array_get(members, 0), "questions");
    *ret_closed = number_field(questions, "closed");
    *ret_opened = number_field(questions, "opened");
    client_free(&answer);
}

static void canary_never_revealed_then_the_omission_shows(void **state) {
    char id[40];
    char line[96];
    json_int_t closed[3];
    json_int_t opened[3];
    (void)state;
    asked(&closed[0], &opened[0]);
    families_test_ask(", \"canary\": \"yes\"", id);
    fixture_close_question(id);
    asked(&closed[1], &opened[1]);
    assert_int_equal(closed[1], closed[0] + 1);
    assert_int_equal(opened[1], opened[0]);
    expect_done(families_test_reveal(id, ""));
    asked(&closed[2], &opened[2]);
    assert_int_equal(closed[2], closed[1]);
    assert_int_equal(opened[2], opened[1] + 1);
    struct client_answer metrics = get("/metrics");
    (void)snprintf(line, sizeof line, "credimus_member_questions_opened{member=\"0\",name=\"member-0\"} %d\n",
                   (int)opened[2]);
    assert_non_null(strstr(metrics.body, line));
    assert_non_null(strstr(metrics.body, "credimus_member_weight{member=\"3\",name=\"member-3\"} 1\n"));
    assert_non_null(strstr(metrics.body, "credimus_alarms_total 0\n"));
    client_free(&metrics);
}

static void members_of_an_honest_group_then_full_weight_and_no_reason(void **state) {
    struct client_answer answer = get("/v1/members");
    (void)state;
    expect_code(&answer, 200);
    for (size_t i = 0; i < 4; i++) {
        const json_t *member = json_array_get(json_object_get(answer.json, "members"), i);
        assert_int_equal(number_field(member, "member"), i);
        assert_true(json_number_value(json_object_get(member, "weight")) == 1);
        assert_true(json_number_value(json_object_get(member, "reputation")) == 1);
        assert_true(json_number_value(json_object_get(member, "suspicion")) == 0);
        assert_true(json_is_null(json_object_get(member, "reason")));
        assert_true(json_is_null(json_object_get(member, "proof")));
        assert_true(json_is_false(json_object_get(member, "alarmed")));
        assert_int_equal(json_object_size(json_object_get(member, "detectors")), DETECTORS);
        assert_int_equal(strlen(json_string_value(json_object_get(member, "key"))), 64);
        assert_int_equal(json_object_size(member), 25);
    }
    client_free(&answer);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(canary_and_ordinary_question_then_one_and_the_same_answer),
        cmocka_unit_test(canary_revealed_then_only_after_the_verdict_and_once),
        cmocka_unit_test(ordinary_question_revealed_then_it_says_so),
        cmocka_unit_test(reveal_that_cannot_be_then_refused_and_nothing_is_opened),
        cmocka_unit_test(unknown_family_then_refused),
        cmocka_unit_test(canary_never_revealed_then_the_omission_shows),
        cmocka_unit_test(members_of_an_honest_group_then_full_weight_and_no_reason),
    };
    return cmocka_run_group_tests(tests, fixture_start, fixture_stop);
}
