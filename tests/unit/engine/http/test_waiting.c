/* Answers that are given later than they were asked for: many wait at once, some leave, the cache moves on, the server
 * closes. What they refer to must live as long as they do; AddressSanitizer sees the rest (make asan). */
#include "http/http.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "fixture.h"
#include "http/server/state.h"

enum { ID_TEXT_BYTES = 2 * QUESTION_ID_BYTES + 1 };
/* Of each kind. */
enum { WAITERS = 24 };
/* Enough for two of them to share a slot of the cache; a third of it finds some as a rule. */
enum { QUESTIONS_MOST = 256 };

/* --- what is asked, and read later --- */

static int send_request(const char *method, const char *target, const char *body) {
    char request[1024];
    int bytes = snprintf(request, sizeof request,
                         "%s %s HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n" AUTH "Content-Length: %zu\r\n"
                         "\r\n%s",
                         method, target, strlen(body), body);
    int fd = client_connect(world_port(world));
    client_send(fd, request, (size_t)bytes);
    return fd;
}

static int send_read(const char *format, const char *id) {
    char target[128];
    (void)snprintf(target, sizeof target, format, id);
    return send_request("GET", target, "");
}

static int send_evidence(const char *ack, const char *id, unsigned observation) {
    char target[64];
    char body[256];
    (void)snprintf(target, sizeof target, "/v1/evidence?ack=%s", ack);
    (void)snprintf(body, sizeof body, "{\"question\": \"%s\", \"observation\": \"o%u\", \"llr\": 0.01}", id,
                   observation);
    return send_request("POST", target, body);
}

static void waiting_test_tell(const char *ack, const char *id, unsigned observation) {
    struct client_answer answer = client_read(send_evidence(ack, id, observation));
    expect_code(&answer, 200);
    client_free(&answer);
}

static void waiting_test_ask(unsigned number, char ret_id[ID_TEXT_BYTES]) {
    char body[128];
    (void)snprintf(body, sizeof body,
                   "{\"title\": \"question %u\", \"hypotheses\": [\"no\", \"yes\"], \"mode\": \"pool\"}", number);
    struct client_answer answer = client_read(send_request("POST", "/v1/questions", body));
    assert_true(answer.code == 200 || answer.code == 201);
    (void)snprintf(ret_id, ID_TEXT_BYTES, "%s", text_field(answer.json, "question"));
    client_free(&answer);
}

static unsigned waiting_test_slot_of(const char *id) {
    struct question_id question;
    uint64_t number;
    enum status status = bytes_from_hex(slice_of_text(id), question.bytes, sizeof question.bytes);
    assert_int_equal(status, STATUS_OK);
    memcpy(&number, question.bytes, sizeof number);
    return number % CACHE_SLOTS;
}

/* Two questions that displace each other from the cache. */
static void ask_two_of_one_slot(char ret_one[ID_TEXT_BYTES], char ret_other[ID_TEXT_BYTES]) {
    static char ids[QUESTIONS_MOST][ID_TEXT_BYTES];
    for (unsigned i = 0; i < QUESTIONS_MOST; i++) {
        waiting_test_ask(i, ids[i]);
        for (unsigned before = 0; before < i; before++) {
            if (waiting_test_slot_of(ids[before]) != waiting_test_slot_of(ids[i])) continue;
            memcpy(ret_one, ids[before], ID_TEXT_BYTES);
            memcpy(ret_other, ids[i], ID_TEXT_BYTES);
            return;
        }
    }
    fail_msg("no two of %d questions share a slot", QUESTIONS_MOST);
}

/* Until so many requests wait in the server, or more. */
static void waiting_test_wait_for_waiting(unsigned least) {
    static const char name[] = "\ncredimus_http_waiting_requests ";
    for (;;) {
        struct client_answer metrics = client_read(send_request("GET", "/metrics", ""));
        expect_code(&metrics, 200);
        const char *found = strstr(metrics.text, name);
        assert_non_null(found);
        unsigned long waiting = strtoul(found + sizeof name - 1, NULL, 10);
        client_free(&metrics);
        if (waiting >= least) return;
        (void)usleep(1000);
    }
}

/* Reads wait for two seconds: on a machine that is slower than this some may be told that it is not final yet. */
static void expect_answered(int fd, const char *what) {
    struct client_answer answer = client_read(fd);
    bool is_late = answer.code == 503 && strcmp(text_field(answer.json, "error"), "NOT_FINAL") == 0;
    if (answer.code != 200 && !is_late) fail_msg("%s: %u %s", what, answer.code, answer.text);
    if (answer.code == 200 && answer.json != NULL && strcmp(what, "read") == 0)
        assert_string_equal(text_field(answer.json, "finality"), "final");
    client_free(&answer);
}

/* Waits for what is not certified yet: as reads of both questions in turn, certificates, and evidence. */
struct waiters {
    int reads[WAITERS];
    int certificates[WAITERS];
    int writes[WAITERS];
};

static void send_waiters(struct waiters *waiters, const char *one, const char *other, unsigned observation) {
    world_silence_attestations(world, true);
    waiting_test_tell("committed", one, observation);
    waiting_test_tell("committed", other, observation);
    for (unsigned i = 0; i < WAITERS; i++) {
        const char *id = i % 2 == 0 ? one : other;
        waiters->reads[i] = send_read("/v1/questions/%s?read=final", id);
        waiters->certificates[i] = send_read("/v1/certificates/%s", id);
        waiters->writes[i] = send_evidence("final", id, observation + 1 + i);
    }
}

static void expect_all_answered(struct waiters *waiters) {
    for (unsigned i = 0; i < WAITERS; i++) {
        expect_answered(waiters->reads[i], "read");
        expect_answered(waiters->certificates[i], "certificate");
        expect_answered(waiters->writes[i], "write");
    }
}

/* --- the tests --- */

static void many_wait_for_one_answer_then_all_have_it(void **state) {
    (void)state;
    struct waiters waiters;
    char id[ID_TEXT_BYTES];
    waiting_test_ask(0, id);
    send_waiters(&waiters, id, id, 1000);
    waiting_test_wait_for_waiting(2 * WAITERS);
    world_silence_attestations(world, false);
    waiting_test_tell("final", id, 1999);
    expect_all_answered(&waiters);
}

/* Each of the two questions drops the other's answer from the cache, while it is waited for and read besides. */
static void cache_moves_on_while_they_wait_then_all_have_their_answer(void **state) {
    (void)state;
    struct waiters waiters;
    int readers[WAITERS];
    char one[ID_TEXT_BYTES];
    char other[ID_TEXT_BYTES];
    ask_two_of_one_slot(one, other);
    send_waiters(&waiters, one, other, 2000);
    waiting_test_wait_for_waiting(2 * WAITERS);
    world_silence_attestations(world, false);
    waiting_test_tell("committed", one, 2999);
    for (unsigned i = 0; i < WAITERS; i++) readers[i] = send_read("/v1/questions/%s", i % 2 == 0 ? other : one);
    waiting_test_tell("final", other, 2999);
    expect_all_answered(&waiters);
    for (unsigned i = 0; i < WAITERS; i++) {
        struct client_answer answer = client_read(readers[i]);
        expect_code(&answer, 200);
        client_free(&answer);
    }
}

static void all_leave_while_they_wait_then_the_server_goes_on(void **state) {
    (void)state;
    struct waiters waiters;
    char one[ID_TEXT_BYTES];
    char other[ID_TEXT_BYTES];
    ask_two_of_one_slot(one, other);
    send_waiters(&waiters, one, other, 3000);
    waiting_test_wait_for_waiting(2 * WAITERS);
    for (unsigned i = 0; i < WAITERS; i++) {
        (void)close(waiters.reads[i]);
        (void)close(waiters.certificates[i]);
        (void)close(waiters.writes[i]);
    }
    world_silence_attestations(world, false);
    waiting_test_tell("final", one, 3999);
    expect_answered(send_read("/v1/questions/%s?read=final", one), "read");
}

/* All of them are answered at once, and then everything that they refer to is freed. */
static void server_closes_while_they_wait_then_each_has_an_answer(void **state) {
    (void)state;
    struct waiters waiters;
    int streams[WAITERS];
    char one[ID_TEXT_BYTES];
    char other[ID_TEXT_BYTES];
    ask_two_of_one_slot(one, other);
    for (unsigned i = 0; i < WAITERS; i++) streams[i] = send_read("/v1/events?question=%s", one);
    send_waiters(&waiters, one, other, 4000);
    waiting_test_wait_for_waiting(2 * WAITERS);
    waiting_test_tell("committed", one, 4900); /* by then the writes before it are durable */
    world_stop(world);
    for (unsigned i = 0; i < WAITERS; i++) {
        expect_answered(waiters.reads[i], "read");
        expect_answered(waiters.certificates[i], "certificate");
        struct client_answer answer = client_read(waiters.writes[i]);
        expect_code(&answer, 202);
        client_free(&answer);
        answer = client_read(streams[i]);
        expect_code(&answer, 200);
        client_free(&answer);
    }
    world = world_start(0);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(many_wait_for_one_answer_then_all_have_it),
        cmocka_unit_test(cache_moves_on_while_they_wait_then_all_have_their_answer),
        cmocka_unit_test(all_leave_while_they_wait_then_the_server_goes_on),
        cmocka_unit_test(server_closes_while_they_wait_then_each_has_an_answer),
    };
    return cmocka_run_group_tests(tests, fixture_start, fixture_stop);
}
