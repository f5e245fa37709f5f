/* The list of questions with its conditions, page by page, in both orders. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "fixture.h"
#include "http/http.h"

enum { QUESTIONS = 7, TARGET_BYTES = 256 };

static char ids[QUESTIONS][40];

/* "red 0", "blue 1", "red 2", ...; number 2 is closed, and 5 is about a subject. */
static int start_with_questions(void **state) {
    char body[256];
    (void)state;
    world = world_start(0);
    for (int i = 0; i < QUESTIONS; i++) {
        (void)snprintf(body, sizeof body,
                       "{\"title\": \"%s %d\", \"hypotheses\": [\"no\", \"yes\"], \"mode\": \"pool\"%s}",
                       i % 2 == 0 ? "Red" : "blue", i, i == 5 ? ", \"subject\": \"login.example\"" : "");
        expect_asked(fixture_post("/v1/questions", body), ids[i]);
    }
    (void)snprintf(body, sizeof body, "{\"question\": \"%s\"}", ids[2]);
    expect_done(fixture_post("/v1/close?ack=committed", body));
    return 0;
}

/* The numbers of the questions that come, over as many pages as it takes: "0246". */
static const char *questions_test_listed(const char *conditions, int limit) {
    static char found[4 * QUESTIONS];
    char target[TARGET_BYTES], cursor[64] = "";
    size_t count = 0;
    do {
        (void)snprintf(target, sizeof target, "/v1/questions?limit=%d%s%s%s", limit, conditions,
                       cursor[0] != '\0' ? "&cursor=" : "", cursor);
        struct client_answer answer = client_request(world_port(world), "GET", target, "", NULL, 0);
        expect_code(&answer, 200);
        const json_t *questions = json_object_get(answer.json, "questions");
        assert_true(json_array_size(questions) <= (size_t)limit);
        for (size_t i = 0; i < json_array_size(questions) && count < sizeof found - 1; i++) {
            const char *title = text_field(json_array_get(questions, i), "title");
            found[count++] = title[strlen(title) - 1];
        }
        bool is_last = json_is_null(json_object_get(answer.json, "next"));
        (void)snprintf(cursor, sizeof cursor, "%s", is_last ? "" : text_field(answer.json, "next"));
        client_free(&answer);
    } while (cursor[0] != '\0');
    found[count] = '\0';
    return found;
}

static void conditions_then_those_questions_whatever_the_pages(void **state) {
    static const struct {
        const char *conditions;
        const char *numbers;
    } rows[] = {
        {"", "0123456"},
        {"&order=newest", "6543210"},
        {"&status=open", "013456"},
        {"&status=undecided", "2"},
        {"&status=decided", ""},
        {"&text=red", "0246"},
        {"&text=RED%204", "4"},
        {"&text=reddish", ""},
        {"&text=LOGIN.", "5"},
        {"&text=red&status=open&order=newest", "640"},
        {"&own=true", "0123456"},
        {"&own=false&text=", "0123456"},
    };
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++)
        for (int limit = 1; limit <= QUESTIONS + 1; limit += 3)
            assert_string_equal(questions_test_listed(rows[i].conditions, limit), rows[i].numbers);
}

static void beginning_of_an_id_then_that_question(void **state) {
    char conditions[64];
    (void)state;
    for (int i = 0; i < QUESTIONS; i++) {
        (void)snprintf(conditions, sizeof conditions, "&text=%.16s", ids[i]);
        const char number[] = {(char)('0' + i), '\0'};
        assert_string_equal(questions_test_listed(conditions, 10), number);
    }
}

static void conditions_that_make_no_sense_then_refused(void **state) {
    static const char *const targets[] = {"/v1/questions?status=closed", "/v1/questions?order=best",
                                          "/v1/questions?own=1", "/v1/families?status=open"};
    (void)state;
    for (size_t i = 0; i < sizeof targets / sizeof targets[0]; i++) {
        struct client_answer answer = client_request(world_port(world), "GET", targets[i], "", NULL, 0);
        expect_code(&answer, 422);
        client_free(&answer);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(conditions_then_those_questions_whatever_the_pages),
        cmocka_unit_test(beginning_of_an_id_then_that_question),
        cmocka_unit_test(conditions_that_make_no_sense_then_refused),
    };
    return cmocka_run_group_tests_name("questions", tests, start_with_questions, fixture_stop);
}
