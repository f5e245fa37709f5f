/* Asking and telling, for the tests of the server and of repeated writes. */
#ifndef TESTS_UNIT_HTTP_WRITING_H
#define TESTS_UNIT_HTTP_WRITING_H

#include "fixture.h"

enum { BODY_MAX = 256 * 1024 };

static inline int start_with_body_max(void **state) {
    (void)state;
    world = world_start(BODY_MAX);
    return 0;
}

static inline bool is_committed(const struct client_answer *answer) {
    return strcmp(text_field(answer->json, "ack"), "committed") == 0 ||
           strcmp(text_field(answer->json, "ack"), "final") == 0;
}

/* Asks a new question each time. */
static inline void writing_ask(const char *mode, char ret_id[40]) {
    static unsigned count;
    char body[256];
    (void)snprintf(body, sizeof body,
                   "{\"title\": \"question %u\", \"hypotheses\": [\"no\", \"yes\"], \"mode\": \"%s\"}", count++,
                   mode);
    struct client_answer answer = fixture_post("/v1/questions", body);
    expect_code(&answer, 201);
    assert_true(is_committed(&answer));
    (void)snprintf(ret_id, 40, "%s", text_field(answer.json, "question"));
    assert_int_equal(strlen(ret_id), 32);
    client_free(&answer);
}

static inline size_t writing_put_tell(char *to, size_t bytes, const char *id, const char *observation,
                                      const char *llr) {
    return (size_t)snprintf(to, bytes, "{\"question\": \"%s\", \"observation\": \"%s\", \"llr\": %s}\n", id,
                            observation, llr);
}

static inline struct client_answer writing_tell(const char *target, const char *id, const char *observation,
                                                const char *llr) {
    char body[512];
    (void)writing_put_tell(body, sizeof body, id, observation, llr);
    return fixture_post(target, body);
}

static inline json_int_t items_of(const char *id, const char *read) {
    char target[128];
    (void)snprintf(target, sizeof target, "/v1/questions/%s?read=%s", id, read);
    struct client_answer answer = get(target);
    expect_code(&answer, 200);
    json_int_t items = number_field(answer.json, "items");
    client_free(&answer);
    return items;
}

#endif
