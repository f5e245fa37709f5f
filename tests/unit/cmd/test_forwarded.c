/* What a parent forwards for its confined child. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "hosts/service.h"
#include "http/server/router.h"
#include "tables_cli/confined/forwarded.h"

/* With "x" for each key. */
static void forwarded_test_spell(const char *pattern, char *ret_path) {
    for (; *pattern != '\0'; pattern++) {
        *ret_path++ = *pattern == '{' ? 'x' : *pattern;
        if (*pattern == '{') pattern = strchr(pattern, '}');
    }
    *ret_path = '\0';
}

static size_t forwarded_test_check(const struct forwarded_route *own, const struct route *table) {
    size_t found = 0;
    for (const struct route *route = table; route->method != NULL; route++) {
        char path[256];
        forwarded_test_spell(route->path, path);
        if (strcmp(route->method, own->type[0] != '\0' ? "POST" : "GET") != 0 ||
            forwarded_find(path, own->type) != own)
            continue;
        assert_int_not_equal(route->role, ROLE_ADMIN);
        assert_int_equal(own->writes, route->role == ROLE_WRITE || route->role == ROLE_STATION);
        found++;
    }
    return found;
}

static void test_forwards_only_routes_that_a_writer_may_use(void **state) {
    (void)state;
    for (const struct forwarded_route *own = forwarded_routes; own->path != NULL; own++)
        assert_int_equal(forwarded_test_check(own, routes) + forwarded_test_check(own, hosts_service.routes), 1);
}

static void test_refuses_other_spellings_of_a_route(void **state) {
    static const char *const targets[] = {"",
                                          "/v1/questions/..",
                                          "/v1/questions/%2e%2e",
                                          "/v1/questions/x/reveal",
                                          "/v1/topics//reports",
                                          "/v1/topics/a%2fb/reports",
                                          "/v1/status#x",
                                          "/v1/status?a b",
                                          "/v1/status?a\r\nb: c",
                                          "/v1/status?\x80",
                                          "@example.org/v1/status",
                                          "/v1/statuses",
                                          "/v1/stat"};
    (void)state;
    for (size_t i = 0; i < sizeof targets / sizeof *targets; i++) assert_null(forwarded_find(targets[i], ""));
    assert_null(forwarded_find("/v1/evidence", "application/x-ndjson\r\nHost: x"));
    assert_non_null(forwarded_find("/v1/topics/threats/reports?observation=a%2Fb&cursor=1.2", ""));
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_forwards_only_routes_that_a_writer_may_use),
        cmocka_unit_test(test_refuses_other_spellings_of_a_route),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
