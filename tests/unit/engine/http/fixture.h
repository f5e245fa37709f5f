/* The world of one test program, and requests to its server. */
#ifndef TESTS_UNIT_HTTP_FIXTURE_H
#define TESTS_UNIT_HTTP_FIXTURE_H

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "client.h"
#include "world.h"

#define AUTH "Authorization: Bearer " WORLD_TOKEN "\r\n"

static struct http_world *world;

static inline int fixture_start(void **state) {
    (void)state;
    world = world_start(0);
    return 0;
}

static inline int fixture_stop(void **state) {
    (void)state;
    world_stop(world);
    return 0;
}

static inline struct client_answer get_as(const char *target, const char *headers) {
    return client_request(world_port(world), "GET", target, headers, NULL, 0);
}

static inline struct client_answer get(const char *target) { return get_as(target, ""); }

static inline struct client_answer post_as(const char *target, const char *headers, const char *body) {
    return client_request(world_port(world), "POST", target, headers, body, strlen(body));
}

static inline struct client_answer fixture_post(const char *target, const char *body) {
    return post_as(target, AUTH, body);
}

/* What every refusal has (RFC 9457), and that it agrees with the head of the answer. */
static inline void expect_problem(const struct client_answer *answer) {
    char type[64];
    (void)snprintf(type, sizeof type, "/v1/problems/%s", text_field(answer->json, "error"));
    assert_string_equal(text_field(answer->json, "type"), type);
    assert_true(strlen(text_field(answer->json, "title")) > 0);
    assert_int_equal(number_field(answer->json, "status"), answer->code);
    assert_int_equal(text_field(answer->json, "instance")[0], '/');
    assert_non_null(strstr(answer->text, "\r\nContent-Type: application/problem+json\r\n"));
    assert_non_null(strstr(answer->text, "\r\nCache-Control: no-store\r\n"));
    bool is_temporary =
        answer->code == 503 || answer->code == 429 || strcmp(text_field(answer->json, "error"), "BUSY") == 0;
    assert_true((strstr(answer->text, "\r\nRetry-After: ") != NULL) == is_temporary);
}

/* The answer is a refusal of this status; frees it. */
static inline void expect_refusal(struct client_answer answer, unsigned code, const char *error) {
    expect_code(&answer, code);
    if (strcmp(text_field(answer.json, "error"), error) != 0) print_error("%s\n", answer.body);
    assert_string_equal(text_field(answer.json, "error"), error);
    assert_true(strlen(text_field(answer.json, "detail")) > 0);
    expect_problem(&answer);
    client_free(&answer);
}

static inline void expect_refusal_saying(struct client_answer answer, unsigned code, const char *error,
                                         const char *said) {
    if (strstr(text_field(answer.json, "detail"), said) == NULL) print_error("%s\n", answer.body);
    assert_non_null(strstr(text_field(answer.json, "detail"), said));
    expect_refusal(answer, code, error);
}

/* The answer says that a question was created; frees it. */
static inline void expect_asked(struct client_answer answer, char ret_id[40]) {
    expect_code(&answer, 201);
    (void)snprintf(ret_id, 40, "%s", text_field(answer.json, "question"));
    client_free(&answer);
}

static inline void fixture_close_question(const char *id) {
    char body[128];
    (void)snprintf(body, sizeof body, "{\"question\": \"%s\"}", id);
    expect_done(fixture_post("/v1/close?ack=committed", body));
}

#endif
