/* The head of a request, as bytes on a connection: framing, methods, tokens. */
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include "fixture.h"

/* The body is five bytes and also an empty chunked one. A second request follows on the same connection. */
static void ambiguous_framing_then_refused_and_the_connection_ends(void **state) {
    (void)state;
    static const struct {
        const char *headers;
        bool is_clear;
    } rows[] = {
        {"Content-Length: 5", true},
        {"Content-Length: 5\r\nContent-Length: 5", true},
        {"Transfer-Encoding: chunked", true},
        {"Content-Length: 5\r\ncontent-length: 6", false},
        {"Content-Length: 5, 6", false},
        {"Content-Length: 5\r\nTransfer-Encoding: chunked", false},
        {"Transfer-Encoding: chunked\r\nContent-Length: 5", false},
        {"Transfer-Encoding: chunked\r\nTransfer-Encoding: chunked", false},
        {"Transfer-Encoding: chunked, gzip", false},
        {"Transfer-Encoding: identity", false},
    };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        char bytes[512];
        (void)snprintf(bytes, sizeof bytes,
                       "GET /v1/token HTTP/1.1\r\nHost: localhost\r\n%s\r\n\r\n0\r\n\r\n"
                       "GET /healthz HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n",
                       rows[i].headers);
        struct client_answer answer = client_raw(world_port(world), bytes, strlen(bytes));
        expect_code(&answer, rows[i].is_clear ? 200 : 400);
        assert_int_equal(strstr(answer.text, "healthy") != NULL, rows[i].is_clear);
        client_free(&answer);
    }
}

static void head_then_the_answer_says_what_is_wrong_or_who_asks(void **state) {
    (void)state;
    static const struct {
        const char *method, *target, *headers;
        unsigned code;
        const char *words;
    } rows[] = {
        {"PUT", "/v1/questions", "", 405, "Allow: GET, HEAD, POST\r\n"},
        {"GET", "/v1/evidence", "", 405, "Allow: POST\r\n"},
        {"GET", "/v1/questions?limit=0", "", 422, "limit: expected a whole number from 1 to 1000"},
        {"GET", "/v1/token", "", 200, "{\"role\": null}"},
        {"GET", "/v1/token", "Authorization: Bearer " WORLD_TOKEN_WRITE "\r\n", 200, "{\"role\": \"write\"}"},
        {"GET", "/v1/token", "Authorization: Bearer wrong\r\n", 401, "UNAUTHORIZED"},
        /* This member has no services. */
        {"GET", "/taxii2/", "Accept: text/xml\r\n", 404, "/v1/problems/NOT_FOUND"},
        {"GET", "/healthz", "X-TAXII-Content-Type: xml\r\n", 200, "healthy"},
    };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        struct client_answer answer =
            client_request(world_port(world), rows[i].method, rows[i].target, rows[i].headers, NULL, 0);
        expect_code(&answer, rows[i].code);
        assert_non_null(strstr(answer.text, rows[i].words));
        client_free(&answer);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(ambiguous_framing_then_refused_and_the_connection_ends),
        cmocka_unit_test(head_then_the_answer_says_what_is_wrong_or_who_asks),
    };
    return cmocka_run_group_tests(tests, fixture_start, fixture_stop);
}
