/* Routes, and the codes of refusals. */
#include "http/server/router.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

static const struct route *expect_route(const char *method, const char *path, const char *pattern, const char *key) {
    struct route_match match;
    assert_int_equal(router_find(routes, method, path, &match), STATUS_OK);
    assert_string_equal(match.route->path, pattern);
    assert_true(slice_equal(match.keys[0], slice_of_text(key)));
    return match.route;
}

static void known_paths_then_their_routes(void **state) {
    (void)state;
    assert_int_equal(expect_route("POST", "/v1/questions", "/v1/questions", "")->role, ROLE_WRITE);
    assert_int_equal(expect_route("GET", "/v1/questions", "/v1/questions", "")->role, ROLE_READ);
    expect_route("GET", "/v1/questions/abc", "/v1/questions/{question}", "abc");
    expect_route("HEAD", "/healthz", "/healthz", "");
}

/* A family may have any name: what is a path of its own inside of it is none. */
static void family_with_slashes_in_its_name_then_all_of_it_is_the_key(void **state) {
    (void)state;
    struct route_match match;
    expect_route("GET", "/v1/families/a/close", "/v1/families/{+family}", "a/close");
    expect_route("POST", "/v1/families/a/close/close", "/v1/families/{+family}/close", "a/close");
    expect_route("GET", "/v1/certificates/families/a/b", "/v1/certificates/families/{+family}", "a/b");
    assert_int_equal(router_find(routes, "POST", "/v1/families/close", &match), STATUS_USAGE);
    assert_int_equal(router_find(routes, "POST", "/v1/families//close", &match), STATUS_USAGE);
    assert_int_equal(router_find(routes, "POST", "/v1/questions//reveal", &match), STATUS_NOT_FOUND);
    assert_int_equal(router_find(routes, "POST", "/v1/questions/a/b/reveal", &match), STATUS_NOT_FOUND);
    assert_int_equal(router_find(routes, "GET", "/v1/questions/a/reveal", &match), STATUS_USAGE);
}

static void percent_in_a_path_then_decoded_or_left_alone(void **state) {
    (void)state;
    static const struct {
        const char *text;
        const char *expected;
    } cases[] = {
        {"", ""},           {"plain", "plain"}, {"a%20b%2Fc", "a b/c"}, {"%c3%A9", "\xc3\xa9"}, {"%2525", "%25"},
        {"a%00b", "a%00b"}, {"a%2", "a%2"},     {"a%", "a%"},           {"%zz%20", "%zz%20"},   {"%20%", "%20%"},
        {"+", "+"},         {"%2%30", "%2%30"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        char text[32];
        (void)snprintf(text, sizeof text, "%s", cases[i].text);
        assert_int_equal(router_unescape(text), strlen(cases[i].expected));
        assert_string_equal(text, cases[i].expected);
    }
}

static void unknown_paths_and_methods_then_refused(void **state) {
    (void)state;
    struct route_match match;
    assert_int_equal(router_find(routes, "GET", "/nothing", &match), STATUS_NOT_FOUND);
    assert_int_equal(router_find(routes, "GET", "/v1/questions/", &match), STATUS_NOT_FOUND);
    assert_int_equal(router_find(routes, "GET", "/v1/status/", &match), STATUS_NOT_FOUND);
    assert_int_equal(router_find(routes, "GET", "/v2/status", &match), STATUS_NOT_FOUND);
    assert_int_equal(router_find(routes, "GET", "/v1/evidence", &match), STATUS_USAGE);
    assert_int_equal(router_find(routes, "DELETE", "/v1/questions/abc", &match), STATUS_USAGE);
    assert_int_equal(router_find(routes, "POST", "/metrics", &match), STATUS_USAGE);
    assert_int_equal(router_find(routes, "get", "/metrics", &match), STATUS_USAGE);
}

static void arguments_then_only_the_routes_own(void **state) {
    (void)state;
    const struct route *route = expect_route("POST", "/v1/evidence", "/v1/evidence", "");
    assert_non_null(router_argument(route, "ack"));
    assert_non_null(router_argument(route, "atomic"));
    assert_null(router_argument(route, "read"));
    assert_null(router_argument(route, "ac"));
    assert_null(router_argument(route, ""));
}

static void every_status_then_a_code_that_refuses(void **state) {
    (void)state;
    for (unsigned i = 1; i < STATUS_COUNT; i++) {
        unsigned code = refusal_code((enum status)i);
        assert_true(code >= 400 && code <= 507);
    }
    assert_int_equal(refusal_code(STATUS_UNAUTHORIZED), 401);
    assert_int_equal(refusal_code(STATUS_UNKNOWN_QUESTION), 404);
    assert_int_equal(refusal_code(STATUS_DUPLICATE_OBSERVATION), 409);
    assert_int_equal(refusal_code(STATUS_FORKED), 409);
    assert_int_equal(refusal_code(STATUS_TOO_LARGE), 413);
    assert_int_equal(refusal_code(STATUS_TOO_FINE), 422);
    assert_int_equal(refusal_code(STATUS_CORRUPT), 500);
    assert_int_equal(refusal_code(STATUS_BUSY), 503);
    assert_int_equal(refusal_code(STATUS_DISK_FULL), 507);
}

static void refusal_then_json_that_cannot_be_broken(void **state) {
    (void)state;
    struct refusal refusal;
    struct text text = {0};
    (void)refusal_say(&refusal, STATUS_BAD_VALUE, "a \"quoted\\\" \x1b[31m %s", "word");
    refusal_put(&text, &refusal, "/v1/%22");
    assert_false(text.failed);
    static const char expected[] =
        "{\"type\": \"/v1/problems/BAD_VALUE\", \"title\": \"the value is outside its allowed range\", \"status\": "
        "422, "
        "\"detail\": \"a \\\"quoted\\\\\\\" ?[31m word\", \"instance\": \"/v1/%22\", \"error\": \"BAD_VALUE\"}\n";
    assert_true(slice_equal(slice_of(text.data, text.bytes), slice_of_text(expected)));
    text_free(&text);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(known_paths_then_their_routes),
        cmocka_unit_test(family_with_slashes_in_its_name_then_all_of_it_is_the_key),
        cmocka_unit_test(percent_in_a_path_then_decoded_or_left_alone),
        cmocka_unit_test(unknown_paths_and_methods_then_refused),
        cmocka_unit_test(arguments_then_only_the_routes_own),
        cmocka_unit_test(every_status_then_a_code_that_refuses),
        cmocka_unit_test(refusal_then_json_that_cannot_be_broken),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
