/* The scopes of addresses, at the edges of each range. Nothing is dialled. */
#include "transport/scope.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

static void scope_test_expect(enum scope scope, const char *const *hosts) {
    for (; *hosts != NULL; hosts++)
        if (scope_of_host(*hosts) != scope) fail_msg("%s has the scope %d", *hosts, (int)scope_of_host(*hosts));
}

static void each_range_has_its_scope_in_every_spelling(void **state) {
    (void)state;
    scope_test_expect(SCOPE_LOOPBACK,
                      (const char *[]){"127.0.0.1", "127.255.255.255", "::1", "::ffff:127.0.0.1", NULL});
    scope_test_expect(SCOPE_PRIVATE, (const char *[]){"10.0.0.0", "100.64.0.0", "100.127.255.255", "172.16.0.0",
                                                      "172.31.255.255", "192.168.0.1", "198.19.255.255", "fc00::1",
                                                      "fdff::1", "64:ff9b::10.0.0.1", "2002:c0a8:1::", NULL});
    scope_test_expect(SCOPE_PUBLIC, (const char *[]){"100.63.255.255", "100.128.0.0", "172.15.255.255", "172.32.0.0",
                                                     "192.0.2.1", "223.255.255.255", "2001:db8::1",
                                                     "::ffff:192.0.2.1", "64:ff9b::192.0.2.1", NULL});
    scope_test_expect(SCOPE_NONE, (const char *[]){"0.0.0.0", "169.254.0.1", "::ffff:169.254.0.1", "224.0.0.0",
                                                   "255.255.255.255", "::", "::127.0.0.1", "fe80::1", "fec0::1",
                                                   "ff02::1", "alpha.example", "", NULL});
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(each_range_has_its_scope_in_every_spelling)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
