/* The scopes of addresses, after IANA's registries of special-purpose addresses (RFC 6890). */
#include "transport/scope.h"

#include <stdbool.h>
#include <stdint.h>
#include <string.h>
#include <uv.h>

struct scope_range {
    uint8_t prefix[16];
    unsigned bits;
    enum scope scope;
};

/* In both tables the first match holds, and the last row matches everything. */
static const struct scope_range scope_ranges_ip4[] = {
    {{0}, 8, SCOPE_NONE},          {{10}, 8, SCOPE_PRIVATE},        {{100, 64}, 10, SCOPE_PRIVATE},
    {{127}, 8, SCOPE_LOOPBACK},    {{169, 254}, 16, SCOPE_NONE},    {{172, 16}, 12, SCOPE_PRIVATE},
    {{192, 0, 0}, 24, SCOPE_NONE}, {{192, 168}, 16, SCOPE_PRIVATE}, {{198, 18}, 15, SCOPE_PRIVATE},
    {{224}, 3, SCOPE_NONE},        {{0}, 0, SCOPE_PUBLIC},
};
static const struct scope_range scope_ranges_ip6[] = {
    {{[15] = 1}, 128, SCOPE_LOOPBACK},
    {{0xfc}, 7, SCOPE_PRIVATE},
    {{0x20}, 3, SCOPE_PUBLIC},
    {{0}, 0, SCOPE_NONE},
};
/* An IPv4 address follows these prefixes: mapped, NAT64 and 6to4. */
static const struct scope_range scope_wrappers[] = {
    {.prefix = {[10] = 0xff, 0xff}, .bits = 96},
    {.prefix = {0, 0x64, 0xff, 0x9b}, .bits = 96},
    {.prefix = {0x20, 0x02}, .bits = 16},
};

static bool scope_range_has(const struct scope_range *range, const uint8_t *address) {
    unsigned whole = range->bits / 8, rest = range->bits % 8;
    if (memcmp(range->prefix, address, whole) != 0) return false;
    return rest == 0 || (range->prefix[whole] ^ address[whole]) >> (8 - rest) == 0;
}

static enum scope scope_find(const struct scope_range *range, const uint8_t *address) {
    while (!scope_range_has(range, address)) range++;
    return range->scope;
}

enum scope scope_of(const struct sockaddr *address) {
    struct sockaddr_in ip4;
    struct sockaddr_in6 ip6;
    if (address->sa_family == AF_INET) {
        memcpy(&ip4, address, sizeof ip4);
        return scope_find(scope_ranges_ip4, (const uint8_t *)&ip4.sin_addr);
    }
    if (address->sa_family != AF_INET6) return SCOPE_NONE;
    memcpy(&ip6, address, sizeof ip6);
    for (size_t i = 0; i < sizeof scope_wrappers / sizeof *scope_wrappers; i++)
        if (scope_range_has(&scope_wrappers[i], ip6.sin6_addr.s6_addr))
            return scope_find(scope_ranges_ip4, ip6.sin6_addr.s6_addr + scope_wrappers[i].bits / 8);
    return scope_find(scope_ranges_ip6, ip6.sin6_addr.s6_addr);
}

enum scope scope_of_host(const char *host) {
    struct sockaddr_in ip4;
    struct sockaddr_in6 ip6;
    if (uv_ip4_addr(host, 0, &ip4) == 0) return scope_of((const struct sockaddr *)&ip4);
    return uv_ip6_addr(host, 0, &ip6) == 0 ? scope_of((const struct sockaddr *)&ip6) : SCOPE_NONE;
}
