/* Writes that come again: the same words are answered as the first time, other words are refused, and a list is taken
 * whole. */
#include <stdio.h>
#include <stdlib.h>

#include "http/http.h"
#include "writing.h"

/* The second answer says where the first item went. */
static void expect_repetition(struct client_answer again, const struct client_answer *first) {
    expect_code(&again, 200);
    assert_true(json_is_true(json_object_get(again.json, "duplicate")));
    assert_int_equal(number_field(again.json, "accepted"), 0);
    assert_int_equal(number_field(again.json, "duplicates"), 1);
    assert_int_equal(number_field(again.json, "seq"), number_field(first->json, "seq"));
    assert_int_equal(number_field(again.json, "index"), number_field(first->json, "index"));
    client_free(&again);
}

static void observation_told_twice_then_the_same_answer(void **state) {
    (void)state;
    char id[40];
    writing_ask("pool", id);
    world_cut(world, true); /* so it is on its way, and not executed */
    struct client_answer first = writing_tell("/v1/evidence", id, "o", "1");
    expect_code(&first, 200);
    assert_true(json_is_false(json_object_get(first.json, "duplicate")));
    expect_repetition(writing_tell("/v1/evidence", id, "o", "1"), &first);
    world_cut(world, false);
    expect_done(writing_tell("/v1/evidence?ack=committed", id, "p", "1"));
    struct client_answer again = writing_tell("/v1/evidence?ack=final", id, "o", "1.0");
    assert_string_equal(text_field(again.json, "ack"), "final");
    expect_repetition(again, &first);
    assert_int_equal(items_of(id, "committed"), 2);
    client_free(&first);
}

static void observation_told_in_other_words_then_a_conflict(void **state) {
    (void)state;
    char id[40];
    char body[512];
    writing_ask("pool", id);
    expect_done(writing_tell("/v1/evidence", id, "o", "1"));
    expect_refusal(writing_tell("/v1/evidence", id, "o", "1.000000001"), 409, "DUPLICATE_OBSERVATION");
    (void)snprintf(body, sizeof body, "{\"question\":\"%s\",\"observation\":\"o\",\"llr\":1,\"content\":\"c\"}", id);
    struct client_answer answer = fixture_post("/v1/evidence?ack=committed", body);
    assert_non_null(strstr(text_field(answer.json, "detail"), "something else"));
    expect_refusal(answer, 409, "DUPLICATE_OBSERVATION");
    assert_int_equal(items_of(id, "local"), 1);
}

/* A client that lost the answer sends the whole list again, and may have more by then. */
static void list_told_again_then_the_rest_of_it_is_taken(void **state) {
    (void)state;
    char id[40];
    char body[2048];
    writing_ask("pool", id);
    size_t bytes = writing_put_tell(body, sizeof body, id, "a", "1");
    bytes += writing_put_tell(body + bytes, sizeof body - bytes, id, "b", "1");
    struct client_answer answer = fixture_post("/v1/evidence?ack=committed", body);
    assert_int_equal(number_field(answer.json, "accepted"), 2);
    client_free(&answer);
    bytes += writing_put_tell(body + bytes, sizeof body - bytes, id, "c", "1");
    (void)writing_put_tell(body + bytes, sizeof body - bytes, id, "c", "1");
    answer = fixture_post("/v1/evidence?ack=committed", body);
    expect_code(&answer, 200);
    assert_int_equal(number_field(answer.json, "accepted"), 1);
    assert_int_equal(number_field(answer.json, "duplicates"), 3);
    assert_true(json_is_false(json_object_get(answer.json, "duplicate")));
    client_free(&answer);
    answer = fixture_post("/v1/evidence", body);
    assert_true(json_is_true(json_object_get(answer.json, "duplicate")));
    assert_int_equal(number_field(answer.json, "duplicates"), 4);
    client_free(&answer);
    assert_int_equal(items_of(id, "committed"), 3);
}

/* One that says something else spoils all of it, and what was new in it can be told by itself. */
static void list_with_a_conflict_then_nothing_of_it(void **state) {
    (void)state;
    char id[40];
    char body[2048];
    writing_ask("pool", id);
    expect_done(writing_tell("/v1/evidence?ack=committed", id, "a", "1"));
    size_t bytes = writing_put_tell(body, sizeof body, id, "b", "1");
    bytes += writing_put_tell(body + bytes, sizeof body - bytes, id, "a", "1");
    (void)writing_put_tell(body + bytes, sizeof body - bytes, id, "a", "2");
    struct client_answer answer = fixture_post("/v1/evidence?ack=committed", body);
    assert_int_equal(number_field(answer.json, "line"), 3);
    assert_int_equal(number_field(answer.json, "accepted"), 0);
    expect_refusal(answer, 409, "DUPLICATE_OBSERVATION");
    answer = writing_tell("/v1/evidence?ack=committed", id, "b", "3");
    expect_code(&answer, 200);
    assert_int_equal(number_field(answer.json, "accepted"), 1);
    client_free(&answer);
    assert_int_equal(items_of(id, "committed"), 2);
}

/* Items are parsed ahead, so the parser meets the second fault before the first is found. */
static void the_first_fault_of_a_long_list_is_named(void **state) {
    (void)state;
    enum { LINES = 36 };
    char id[40], name[8], body[LINES * 100];
    writing_ask("pool", id);
    expect_done(writing_tell("/v1/evidence?ack=committed", id, "old", "1"));
    for (int fault = 0; fault < LINES; fault++) {
        size_t bytes = 0;
        for (int i = 0; i < LINES; i++) {
            (void)snprintf(name, sizeof name, "%d", i);
            bytes += writing_put_tell(body + bytes, sizeof body - bytes, id, i == fault ? "old" : name,
                                      i == fault + 1 ? "x" : "2");
        }
        struct client_answer answer = fixture_post("/v1/evidence", body);
        assert_int_equal(number_field(answer.json, "index"), fault);
        assert_int_equal(number_field(answer.json, "line"), fault + 1);
        expect_refusal(answer, 409, "DUPLICATE_OBSERVATION");
    }
}

static void each_item_of_a_list_keeps_its_own_content(void **state) {
    (void)state;
    char id[40], body[512];
    writing_ask("pool", id);
    (void)snprintf(body, sizeof body,
                   "{\"question\":\"%s\",\"observation\":\"a\",\"llr\":1,\"content_base64\":\"YQ==\"}\n"
                   "{\"question\":\"%s\",\"observation\":\"b\",\"llr\":1,\"content_base64\":\"Yg==\"}",
                   id, id);
    expect_done(fixture_post("/v1/evidence?ack=committed", body));
    assert_int_equal(items_of(id, "committed"), 2);
}

static void evidence_retracted_and_question_closed_then_refusals_follow(void **state) {
    (void)state;
    char id[40];
    char body[256];
    writing_ask("pool", id);
    expect_done(writing_tell("/v1/evidence?ack=committed", id, "o", "1"));
    (void)snprintf(body, sizeof body, "{\"question\":\"%s\",\"observation\":\"o\"}", id);
    struct client_answer answer = fixture_post("/v1/retract?ack=committed", body);
    expect_code(&answer, 200);
    assert_int_equal(items_of(id, "committed"), 0);
    expect_repetition(fixture_post("/v1/retract?ack=committed", body), &answer);
    client_free(&answer);
    answer = writing_tell("/v1/evidence", id, "o", "1");
    assert_non_null(strstr(text_field(answer.json, "detail"), "retracted"));
    expect_refusal(answer, 409, "DUPLICATE_OBSERVATION");
    (void)snprintf(body, sizeof body, "{\"question\":\"%s\",\"observation\":\"never told\"}", id);
    expect_refusal(fixture_post("/v1/retract?ack=committed", body), 404, "UNKNOWN_OBSERVATION");
    answer = writing_tell("/v1/evidence?ack=committed", id, "q", "1");
    expect_code(&answer, 200);
    struct client_answer closed = answer;
    (void)snprintf(body, sizeof body, "{\"question\":\"%s\"}", id);
    answer = fixture_post("/v1/close?ack=final", body);
    expect_code(&answer, 200);
    expect_repetition(fixture_post("/v1/close?ack=final", body), &answer);
    client_free(&answer);
    expect_repetition(writing_tell("/v1/evidence", id, "q", "1"), &closed);
    client_free(&closed);
    expect_refusal(writing_tell("/v1/evidence", id, "p", "1"), 409, "QUESTION_CLOSED");
}

/* Half of ln 99, rounded up. */
static void pool_without_a_cap_then_one_voice_is_half_of_what_decides(void **state) {
    (void)state;
    char id[40];
    char target[128];
    writing_ask("pool", id);
    expect_done(writing_tell("/v1/evidence?ack=committed", id, "o", "50"));
    (void)snprintf(target, sizeof target, "/v1/questions/%s", id);
    struct client_answer answer = get(target);
    const json_t *odds = json_object_get(answer.json, "log_odds_quanta");
    assert_int_equal(json_integer_value(json_array_get(odds, 1)), -INT64_C(2297559925));
    client_free(&answer);
}

static void tried_first_then_nothing_is_kept(void **state) {
    (void)state;
    char id[40];
    writing_ask("pool", id);
    for (int i = 0; i < 2; i++) {
        struct client_answer tried = writing_tell("/v1/evidence?dry_run=true", id, "o", "1");
        expect_code(&tried, 200);
        assert_int_equal(number_field(tried.json, "accepted"), 1);
        client_free(&tried);
    }
    expect_done(writing_tell("/v1/evidence?ack=committed", id, "o", "1"));
    expect_refusal(writing_tell("/v1/evidence?dry_run=true", id, "o", "2"), 409, "DUPLICATE_OBSERVATION");
    expect_refusal(writing_tell("/v1/evidence?dry_run=true&atomic=false", id, "o", "2"), 409,
                   "DUPLICATE_OBSERVATION");
    assert_int_equal(items_of(id, "committed"), 1);
}

#define LISTED(title) "{\"title\": \"" title "\", \"hypotheses\": [\"no\", \"yes\"], \"mode\": \"pool\"}"

/* The id of a list's question, after looking whether it was there before. */
static const char *writes_test_listed(const struct client_answer *answer, size_t index, bool exists) {
    const json_t *question = json_array_get(json_object_get(answer->json, "questions"), index);
    assert_true(json_is_boolean(json_object_get(question, "exists")));
    assert_int_equal(json_is_true(json_object_get(question, "exists")), exists);
    return text_field(question, "question");
}

static void questions_in_a_list_then_each_has_its_id(void **state) {
    (void)state;
    struct client_answer first = fixture_post("/v1/questions", "[" LISTED("listed 1") "," LISTED("listed 2") "]");
    expect_code(&first, 200);
    assert_true(is_committed(&first));
    assert_int_equal(items_of(writes_test_listed(&first, 1, false), "committed"), 0);
    struct client_answer again = post_as("/v1/questions", AUTH "Content-Type: application/x-ndjson\r\n",
                                         LISTED("listed 2") "\n" LISTED("listed 3") "\n" LISTED("listed 1") "\n");
    expect_code(&again, 200);
    assert_int_equal(number_field(again.json, "duplicates"), 2);
    assert_string_equal(writes_test_listed(&again, 0, true), writes_test_listed(&first, 1, false));
    assert_string_equal(writes_test_listed(&again, 2, true), writes_test_listed(&first, 0, false));
    assert_int_equal(strlen(writes_test_listed(&again, 1, false)), 32);
    client_free(&first);
    client_free(&again);
    struct client_answer known = fixture_post("/v1/questions?ack=final", "[" LISTED("listed 1") "]");
    expect_code(&known, 200);
    assert_true(json_is_true(json_object_get(known.json, "duplicate")));
    client_free(&known);
}

static void list_with_a_bad_question_then_none_is_asked(void **state) {
    (void)state;
    struct client_answer before = get("/v1/questions");
    struct client_answer bad = fixture_post("/v1/questions", "[" LISTED("listed 4") ", {\"title\": \"\"}]");
    assert_int_equal(number_field(bad.json, "index"), 1);
    expect_refusal(bad, 400, text_field(bad.json, "error"));
    struct client_answer after = get("/v1/questions");
    assert_int_equal(number_field(before.json, "total"), number_field(after.json, "total"));
    client_free(&before);
    client_free(&after);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(observation_told_twice_then_the_same_answer),
        cmocka_unit_test(observation_told_in_other_words_then_a_conflict),
        cmocka_unit_test(list_told_again_then_the_rest_of_it_is_taken),
        cmocka_unit_test(list_with_a_conflict_then_nothing_of_it),
        cmocka_unit_test(the_first_fault_of_a_long_list_is_named),
        cmocka_unit_test(each_item_of_a_list_keeps_its_own_content),
        cmocka_unit_test(evidence_retracted_and_question_closed_then_refusals_follow),
        cmocka_unit_test(tried_first_then_nothing_is_kept),
        cmocka_unit_test(questions_in_a_list_then_each_has_its_id),
        cmocka_unit_test(list_with_a_bad_question_then_none_is_asked),
        cmocka_unit_test(pool_without_a_cap_then_one_voice_is_half_of_what_decides),
    };
    return cmocka_run_group_tests(tests, start_with_body_max, fixture_stop);
}
