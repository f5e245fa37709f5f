/* The tables of routes of the server and of its services, together. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "hosts/service.h"
#include "taxii/taxii.h"

static void expect_every_row(const struct route *table) {
    for (const struct route *row = table; row->method != NULL; row++) {
        struct route_match match;
        assert_int_equal(router_find(table, row->method, row->path, &match), STATUS_OK);
        assert_ptr_equal(match.route, row);
        for (int i = 0; i < ROUTE_KEYS_MAX; i++) assert_int_equal(match.keys[i].bytes > 0, row->keys[i] != NULL);
        assert_null(row->arguments[ROUTE_ARGUMENTS_MAX - 1].name);
    }
}

static void every_row_then_found_by_its_own_path(void **state) {
    (void)state;
    expect_every_row(routes);
    expect_every_row(hosts_service.routes);
    expect_every_row(taxii_service.routes);
}

/* The server looks no further than the first table that has a path, with whatever method. */
static void every_path_then_in_one_table_only(void **state) {
    const struct route *const tables[] = {routes, hosts_service.routes, taxii_service.routes};
    const size_t count = sizeof tables / sizeof tables[0];
    struct route_match match;
    (void)state;
    for (size_t own = 0; own < count; own++)
        for (const struct route *row = tables[own]; row->method != NULL; row++)
            for (size_t other = 0; other < count; other++)
                assert_int_equal(router_find(tables[other], row->method, row->path, &match),
                                 other == own ? STATUS_OK : STATUS_NOT_FOUND);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_row_then_found_by_its_own_path),
        cmocka_unit_test(every_path_then_in_one_table_only),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
