/* The client's checks of its arguments. Each client here is cancelled beforehand, so a call that passes them ends without a request. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <stdlib.h>
#include <string.h>

#include "credimus/client.h"

static const int64_t nat = 1000000000;
static const uint8_t some_id[CREDIMUS_QUESTION_SIZE] = {1};
static struct credimus_client_options good_options = {.size = sizeof good_options, .url = "http://127.0.0.1:1"};
static struct credimus_client *client;

/* It lasts until the next. */
static const char *arguments_text_of(size_t bytes) {
    static char text[8192];
    memset(text, 'a', bytes);
    text[0] = '/';
    text[bytes] = '\0';
    return text;
}

static void arguments_expect_fault(int code, const char *field) {
    const char *name, *sentence = credimus_client_error(client, &name, NULL);
    assert_int_equal(code, CREDIMUS_E_ARGUMENT);
    assert_string_equal(name, "ARGUMENT");
    if (strstr(sentence, field) == NULL) fail_msg("\"%s\" does not name %s", sentence, field);
}

static void arguments_expect_pass(int code) {
    assert_int_equal(code, CREDIMUS_E_CANCELLED);
    credimus_client_cancel(client);
}

static int arguments_open(void **state) {
    (void)state;
    const int code = credimus_client_open(&good_options, &client);
    credimus_client_cancel(client);
    return code;
}

static int arguments_close(void **state) {
    (void)state;
    credimus_client_close(client);
    return 0;
}

static void a_batch_is_checked_whole_before_it_is_sent(void **state) {
    (void)state;
    const char *const names[] = {"a", "b"}, *const twins[] = {"a", "a"}, *const broken[] = {"a", "b\n"};
    const double loglik[] = {0, -1, 0, -2}, gaps[] = {1, 0};
    const uint32_t odds[] = {5, 0};
    const struct credimus_topic_batch good = {
        .size = sizeof good, .topic = "pumps", .subjects = names, .count = 2, .late = 7};
    struct credimus_topic_batch batch = good;
    arguments_expect_pass(credimus_client_report(client, &batch, names, 2, loglik, 0));
    assert_int_equal(batch.late, 0);
    arguments_expect_pass(credimus_client_answer(client, &batch, names, 1, 0));
    arguments_expect_pass(credimus_client_vote(client, &batch, names, NULL, NULL, 0));
    arguments_expect_fault(credimus_client_report(client, NULL, names, 2, loglik, 0), "batch");
    arguments_expect_fault(credimus_client_report(client, &batch, twins, 2, loglik, 0), "hypotheses");
    arguments_expect_fault(credimus_client_report(client, &batch, names, 17, loglik, 0), "hypotheses");
    arguments_expect_fault(credimus_client_report(client, &batch, names, 2, NULL, 0), "loglik");
    arguments_expect_fault(credimus_client_report(client, &batch, names, 2, loglik, 3), "ack");
    arguments_expect_fault(credimus_client_answer(client, &batch, NULL, 0, 0), "NULL");
    arguments_expect_fault(credimus_client_answer(client, &batch, broken, 0, 0), "truth");
    arguments_expect_fault(credimus_client_vote(client, &batch, names, odds, NULL, 0), "odds");
    arguments_expect_fault(credimus_client_vote(client, &batch, names, NULL, gaps, 0), "gaps");
    batch.subjects = broken;
    arguments_expect_fault(credimus_client_answer(client, &batch, names, 0, 0), "subject");
    batch.count = CREDIMUS_READINGS_MAX + 1;
    arguments_expect_fault(credimus_client_answer(client, &batch, names, 0, 0), "count");
    batch.topic = "a/../b";
    arguments_expect_fault(credimus_client_answer(client, &batch, names, 0, 0), "topic");
}

static void a_follower_needs_a_position_and_room(void **state) {
    (void)state;
    struct credimus_following following = {.size = sizeof following, .topic = "pumps"};
    struct credimus_result result = {.size = sizeof result};
    size_t count = 1;
    arguments_expect_pass(credimus_client_follow(client, &following, 1000, &result, 1, &count));
    assert_int_equal(count, 0);
    arguments_expect_fault(credimus_client_follow(client, NULL, 0, &result, 1, &count), "following");
    arguments_expect_fault(credimus_client_follow(client, &following, 0, &result, 0, &count), "results");
    arguments_expect_fault(credimus_client_follow(client, &following, 0, &result, 1, NULL), "count");
    result.size = 0;
    arguments_expect_fault(credimus_client_follow(client, &following, 0, &result, 1, &count), "size");
    memcpy(following.position, "7&limit=1", sizeof "7&limit=1");
    arguments_expect_fault(credimus_client_follow(client, &following, 0, &result, 1, &count), "position");
    memset(following.position, '1', sizeof following.position);
    arguments_expect_fault(credimus_client_follow(client, &following, 0, &result, 1, &count), "position");
}

static void no_client_is_an_error_of_every_call(void **state) {
    (void)state;
    const char *name;
    size_t item;
    assert_int_equal(credimus_client_open(&good_options, NULL), CREDIMUS_E_ARGUMENT);
    assert_int_equal(credimus_client_ask(NULL, NULL, NULL), CREDIMUS_E_ARGUMENT);
    assert_int_equal(credimus_client_ask_many(NULL, NULL, 0, NULL), CREDIMUS_E_ARGUMENT);
    assert_int_equal(credimus_client_tell(NULL, NULL, 0, 0), CREDIMUS_E_ARGUMENT);
    assert_int_equal(credimus_client_retract(NULL, NULL, NULL, 0), CREDIMUS_E_ARGUMENT);
    assert_int_equal(credimus_client_wait(NULL, NULL, NULL, 0, NULL, NULL, NULL), CREDIMUS_E_ARGUMENT);
    assert_int_equal(credimus_client_prove(NULL, NULL, 0, NULL, NULL, NULL), CREDIMUS_E_ARGUMENT);
    assert_int_equal(credimus_client_get(NULL, NULL, NULL), CREDIMUS_E_ARGUMENT);
    assert_non_null(credimus_client_error(NULL, &name, &item));
    assert_true(name != NULL && item == SIZE_MAX);
    assert_null(credimus_client_trust(NULL));
    credimus_client_cancel(NULL);
    credimus_client_close(NULL);
    credimus_client_free(NULL);
}

static void bad_options_leave_a_client_that_only_explains(void **state) {
    (void)state;
    const char *genesis = good_options.genesis_file, *url = good_options.url;
    const size_t size = sizeof good_options;
    const struct {
        struct credimus_client_options options;
        const char *fault;
    } cases[] = {
        {{.url = url, .genesis_file = genesis}, "size"},
        {{.size = offsetof(struct credimus_client_options, waivers) - 1, .url = url, .genesis_file = genesis},
         "size"},
        {{.size = size, .url = url, .genesis_file = genesis, .waivers = 2 * CREDIMUS_ALLOW_REFUTED}, "waivers"},
        {{.size = SIZE_MAX, .url = url, .genesis_file = genesis}, "size"},
        {{.size = size, .genesis_file = genesis}, "either"},
        {{.size = size, .url = url, .directory = ".", .genesis_file = genesis}, "either"},
        {{.size = size, .url = url}, "vouch"},
        {{.size = size, .directory = url}, "as url"},
        {{.size = size, .directory = ""}, "directory"},
        {{.size = size, .directory = arguments_text_of(1024)}, "directory"},
        {{.size = size, .directory = "/nonexistent"}, "no directory"},
        {{.size = size, .url = "ftp://127.0.0.1:1", .genesis_file = genesis}, "not a valid"},
        {{.size = size, .url = url, .genesis_file = "/nonexistent"}, "cannot be read"},
        {{.size = size, .url = url, .genesis_file = "/dev/null"}, "regular"},
        {{.size = size, .url = url, .genesis_file = genesis, .token_file = genesis}, "genesis.json"},
        {{.size = size, .url = url, .genesis_file = genesis, .ca_file = genesis}, "ca_file"},
        {{.size = size, .url = "https://127.0.0.1:1", .genesis_file = genesis, .ca_file = "/nonexistent"}, "be read"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        credimus_client_close(client);
        arguments_expect_fault(credimus_client_open(&cases[i].options, &client), cases[i].fault);
        credimus_client_cancel(client);
        arguments_expect_fault(credimus_client_retract(client, some_id, "a", 0), cases[i].fault);
        assert_null(credimus_client_trust(client));
    }
    credimus_client_close(client);
    arguments_expect_fault(credimus_client_open(NULL, &client), "options");
}

static void question_is_checked_field_by_field(void **state) {
    (void)state;
    const char *names[] = {"a", "b"};
    int64_t prior[] = {50000 * nat, -50000 * nat};
    uint8_t id[CREDIMUS_QUESTION_SIZE];
    const struct credimus_question good = {.size = sizeof good,
                                           .title = "t",
                                           .hypotheses = names,
                                           .hypotheses_count = 2,
                                           .prior = prior,
                                           .one_in = 1000000};
    struct credimus_question question;
#define ASK_WITH(change) (question = good, (change), credimus_client_ask(client, &question, id))
    arguments_expect_fault(credimus_client_ask(client, NULL, id), "question");
    arguments_expect_fault(credimus_client_ask(client, &good, NULL), "id");
    arguments_expect_pass(ASK_WITH(question.title = arguments_text_of(512)));
    arguments_expect_fault(ASK_WITH(question.title = arguments_text_of(513)), "title");
    arguments_expect_fault(ASK_WITH(question.title = NULL), "title");
    arguments_expect_fault(ASK_WITH(question.title = "a\nb"), "title");
    arguments_expect_fault(ASK_WITH(question.title = "\xff"), "title");
    arguments_expect_pass(ASK_WITH(question.subject = arguments_text_of(400)));
    arguments_expect_fault(ASK_WITH(question.subject = arguments_text_of(401)), "subject");
    arguments_expect_fault(ASK_WITH(question.subject = ""), "subject");
    arguments_expect_fault(ASK_WITH(question.hypotheses = NULL), "hypotheses");
    arguments_expect_fault(ASK_WITH(question.hypotheses_count = 1), "hypotheses");
    arguments_expect_fault(ASK_WITH(question.hypotheses_count = 65), "hypotheses");
    arguments_expect_fault(ASK_WITH(question.one_in = 1), "one_in");
    arguments_expect_fault(ASK_WITH(question.one_in++), "one_in");
    arguments_expect_fault(ASK_WITH(question.deadline_us = UINT64_MAX), "deadline_us");
    arguments_expect_pass(ASK_WITH(names[1] = arguments_text_of(128)));
    arguments_expect_fault(ASK_WITH(names[1] = arguments_text_of(129)), "hypotheses");
    arguments_expect_fault(ASK_WITH(names[1] = NULL), "hypotheses");
    arguments_expect_fault(ASK_WITH(names[1] = "a"), "the same");
    arguments_expect_fault(ASK_WITH(prior[0] = INT64_MIN), "prior");
}

static void bad_question_is_named_before_any_is_sent(void **state) {
    (void)state;
    enum { COUNT = 1002 };
    static struct credimus_question questions[COUNT];
    static uint8_t ids[COUNT][CREDIMUS_QUESTION_SIZE];
    const char *const names[] = {"a", "b"};
    size_t item;
    for (size_t i = 0; i < COUNT; i++)
        questions[i] = (struct credimus_question){
            .size = sizeof *questions, .title = "t", .hypotheses = names, .hypotheses_count = 2};
    arguments_expect_pass(credimus_client_ask_many(client, questions, COUNT, ids));
    assert_int_equal(credimus_client_ask_many(client, NULL, 0, NULL), 0);
    arguments_expect_fault(credimus_client_ask_many(client, NULL, 1, ids), "questions");
    arguments_expect_fault(credimus_client_ask_many(client, questions, 1, NULL), "ids");
    arguments_expect_fault(credimus_client_ask_many(client, questions, CREDIMUS_READINGS_MAX + 1, ids), "count");
    questions[COUNT - 1].title = "a\nb";
    ids[COUNT - 1][0] = 1;
    arguments_expect_fault(credimus_client_ask_many(client, questions, COUNT, ids), "title");
    (void)credimus_client_error(client, NULL, &item);
    assert_true(item == COUNT - 1 && ids[COUNT - 1][0] == 0);
    questions[1].size += 8;
    arguments_expect_fault(credimus_client_ask_many(client, questions, COUNT, ids), "that of the first");
    questions[0].size = 0;
    arguments_expect_fault(credimus_client_ask_many(client, questions, COUNT, ids), "size");
}

static void bad_reading_is_named_before_any_is_sent(void **state) {
    (void)state;
    enum { COUNT = CREDIMUS_REQUEST_READINGS + 2 };
    const int64_t far[] = {0, 50 * nat + 1};
    int64_t largest[CREDIMUS_HYPOTHESES_MAX];
    for (size_t i = 0; i < CREDIMUS_HYPOTHESES_MAX; i++) largest[i] = INT64_MIN;
    const struct credimus_reading good = {
        .size = sizeof good, .question = some_id, .observation = "o", .loglik = &nat, .loglik_count = 1};
    static struct credimus_reading readings[COUNT], *last = &readings[COUNT - 1];
    size_t item;
    for (size_t i = 0; i < COUNT; i++) readings[i] = good;
#define TELL_WITH(change) (*last = good, (change), credimus_client_tell(client, readings, COUNT, 0))
    assert_int_equal(credimus_client_tell(client, NULL, 0, 0), 0);
    arguments_expect_fault(credimus_client_tell(client, NULL, 1, 0), "readings");
    arguments_expect_fault(credimus_client_tell(client, &good, CREDIMUS_READINGS_MAX + 1, 0), "count");
    arguments_expect_fault(credimus_client_tell(client, &good, SIZE_MAX, 0), "count");
    arguments_expect_fault(credimus_client_tell(client, &good, 1, -1), "ack");
    arguments_expect_fault(credimus_client_tell(client, &good, 1, CREDIMUS_ACK_FINAL + 1), "ack");
    arguments_expect_pass(TELL_WITH(*last = ((struct credimus_reading){sizeof good, some_id, arguments_text_of(128),
                                                                       largest, (uint8_t[CREDIMUS_HASH_SIZE]){0},
                                                                       UINT64_MAX, CREDIMUS_HYPOTHESES_MAX})));
    arguments_expect_fault(TELL_WITH(last->observation = arguments_text_of(129)), "observation");
    arguments_expect_fault(TELL_WITH(last->observation = NULL), "observation");
    arguments_expect_fault(TELL_WITH(last->question = NULL), "question");
    arguments_expect_fault(TELL_WITH(last->loglik = NULL), "loglik");
    arguments_expect_fault(TELL_WITH(last->loglik_count = 0), "loglik");
    arguments_expect_fault(TELL_WITH(last->loglik_count = UINT32_MAX), "loglik");
    arguments_expect_fault(TELL_WITH(last->loglik = &far[1]), "50 nats");
    arguments_expect_fault(TELL_WITH(last->size = 0), "size");
    (void)credimus_client_error(client, NULL, &item);
    assert_int_equal(item, COUNT - 1);
}

static void struct_of_a_later_release_passes_unless_it_uses_a_new_field(void **state) {
    (void)state;
    struct {
        struct credimus_reading known;
        uint64_t added;
    } later[2];
    memset(later, 0, sizeof later);
    later[0].known = later[1].known = (struct credimus_reading){
        .size = sizeof *later, .question = some_id, .observation = "o", .loglik = &nat, .loglik_count = 1};
    arguments_expect_pass(credimus_client_tell(client, (const void *)later, 2, 0));
    later[1].added = 1;
    arguments_expect_fault(credimus_client_tell(client, (const void *)later, 2, 0), "later release");
}

static void wrong_inquiry_fails_without_waiting(void **state) {
    (void)state;
    static struct credimus_findings findings = {.claim.belief.verdict.status = CREDIMUS_DECIDED};
    const uint8_t other_id[CREDIMUS_QUESTION_SIZE] = {2};
    const struct credimus_inquiry wrong[] = {{.demand.kind = CREDIMUS_LIST},
                                             {.demand.question = other_id},
                                             {.demand.policy.min_probability = "much"},
                                             {.after = "0"}};
    uint8_t *certificate;
    for (size_t i = 0; i < sizeof wrong / sizeof *wrong; i++)
        arguments_expect_fault(credimus_client_wait(client, some_id, &wrong[i], 0, &findings, NULL, NULL), "inquiry");
    assert_int_equal(findings.claim.belief.verdict.status, CREDIMUS_OPEN);
    arguments_expect_fault(credimus_client_wait(client, NULL, NULL, 0, NULL, NULL, NULL), "id");
    arguments_expect_fault(credimus_client_wait(client, some_id, NULL, 0, NULL, &certificate, NULL),
                           "certificate_size");
    assert_null(certificate);
    arguments_expect_pass(credimus_client_wait(client, some_id, NULL, UINT32_MAX, NULL, NULL, NULL));
}

static void names_and_paths_are_bounded(void **state) {
    (void)state;
    static const char *const paths[] = {NULL,   "",         "v1/status", "@127.0.0.1:1/", "/a b", "/a\r\nHost: b",
                                        "/a#b", "/\xc3\xbc"};
    uint8_t *proof;
    size_t size;
    char *text;
    arguments_expect_pass(credimus_client_retract(client, some_id, arguments_text_of(128), 0));
    arguments_expect_fault(credimus_client_retract(client, some_id, arguments_text_of(129), 0), "observation");
    arguments_expect_fault(credimus_client_retract(client, NULL, "o", 0), "id");
    arguments_expect_pass(credimus_client_prove(client, some_id, 255, arguments_text_of(128), &proof, &size));
    arguments_expect_fault(credimus_client_prove(client, some_id, 256, "o", &proof, &size), "author");
    arguments_expect_fault(credimus_client_prove(client, some_id, 0, arguments_text_of(129), &proof, &size),
                           "observation");
    arguments_expect_fault(credimus_client_prove(client, NULL, 0, "o", &proof, &size), "id");
    arguments_expect_fault(credimus_client_prove(client, some_id, 0, "o", NULL, &size), "proof");
    arguments_expect_fault(credimus_client_prove(client, some_id, 0, "o", &proof, NULL), "proof_size");
    for (size_t i = 0; i < sizeof paths / sizeof *paths; i++)
        arguments_expect_fault(credimus_client_get(client, paths[i], &text), "path");
    arguments_expect_pass(credimus_client_get(client, arguments_text_of(4096), &text));
    arguments_expect_fault(credimus_client_get(client, arguments_text_of(4097), &text), "path");
    arguments_expect_fault(credimus_client_get(client, "/", NULL), "text");
}

int main(int count, char **words) {
#define WITH_CLIENT(test) cmocka_unit_test_setup_teardown(test, arguments_open, arguments_close)
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(no_client_is_an_error_of_every_call),
        WITH_CLIENT(bad_options_leave_a_client_that_only_explains),
        WITH_CLIENT(question_is_checked_field_by_field),
        WITH_CLIENT(bad_question_is_named_before_any_is_sent),
        WITH_CLIENT(bad_reading_is_named_before_any_is_sent),
        WITH_CLIENT(struct_of_a_later_release_passes_unless_it_uses_a_new_field),
        WITH_CLIENT(wrong_inquiry_fails_without_waiting),
        WITH_CLIENT(names_and_paths_are_bounded),
        WITH_CLIENT(a_batch_is_checked_whole_before_it_is_sent),
        WITH_CLIENT(a_follower_needs_a_position_and_room),
    };
    good_options.genesis_file = words[count - 1];
    return cmocka_run_group_tests(tests, NULL, NULL);
}
