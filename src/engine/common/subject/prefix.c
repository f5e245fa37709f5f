/* Prefixes (subject/prefix.h). */
#include "subject/prefix.h"

#include <arpa/inet.h>
#include <stdio.h>

#include "codec/ipv4.h"
#include "text/array.h"

static uint8_t prefix_width(const struct prefix *prefix) { return prefix->is_v6 ? 128 : 32; }

bool prefix_is_address(const struct prefix *prefix) { return prefix->bits == prefix_width(prefix); }

struct prefix prefix_of(const char *text) {
    char address[PREFIX_TEXT_BYTES] = "";
    struct prefix prefix = {.bits = 8 * IPV4_BYTES};
    if (ipv4_read(slice_of_text(text), prefix.bytes)) return prefix;
    prefix.is_v6 = strchr(text, ':') != NULL;
    size_t bytes = strcspn(text, "/");
    CHECK(bytes < sizeof address);
    memcpy(address, text, bytes);
    int parsed = inet_pton(prefix.is_v6 ? AF_INET6 : AF_INET, address, prefix.bytes);
    CHECK(parsed == 1);
    prefix.bits = text[bytes] == '/' ? (uint8_t)strtoul(text + bytes + 1, NULL, 10) : prefix_width(&prefix);
    return prefix;
}

void prefix_text(const struct prefix *prefix, char ret_text[PREFIX_TEXT_BYTES]) {
    (void)inet_ntop(prefix->is_v6 ? AF_INET6 : AF_INET, prefix->bytes, ret_text, PREFIX_TEXT_BYTES);
    size_t bytes = strlen(ret_text);
    if (!prefix_is_address(prefix)) (void)snprintf(ret_text + bytes, PREFIX_TEXT_BYTES - bytes, "/%u", prefix->bits);
}

struct prefix prefix_subnet(struct prefix address) {
    if (!address.is_v6 || !prefix_is_address(&address)) return address;
    memset(address.bytes + 8, 0, 8);
    address.bits = 64;
    return address;
}

struct prefix prefix_half(const struct prefix *prefix, bool is_upper) {
    struct prefix half = *prefix;
    CHECK(!prefix_is_address(prefix));
    if (is_upper) half.bytes[half.bits / 8] |= (uint8_t)(0x80u >> half.bits % 8);
    half.bits++;
    return half;
}

bool prefix_contains(const struct prefix *outer, const struct prefix *inner) {
    unsigned whole = outer->bits / 8u, rest = outer->bits % 8u;
    if (outer->is_v6 != inner->is_v6 || outer->bits > inner->bits) return false;
    if (memcmp(outer->bytes, inner->bytes, whole) != 0) return false;
    return rest == 0 || (outer->bytes[whole] ^ inner->bytes[whole]) >> (8 - rest) == 0;
}

int prefix_compare(const void *left, const void *right) {
    const struct prefix *a = left, *b = right;
    if (a->is_v6 != b->is_v6) return a->is_v6 ? 1 : -1;
    int order = memcmp(a->bytes, b->bytes, sizeof a->bytes);
    return order != 0 ? order : a->bits - b->bits;
}

void prefixes_add(struct prefixes *set, struct prefix prefix) {
    set->at = array_extended(set->at, set->count, sizeof *set->at);
    set->at[set->count++] = prefix;
}

void prefixes_settle(struct prefixes *set) {
    size_t kept = 0;
    array_sort(set->at, set->count, sizeof *set->at, prefix_compare);
    for (size_t i = 0; i < set->count; i++)
        if (kept == 0 || !prefix_contains(&set->at[kept - 1], &set->at[i])) set->at[kept++] = set->at[i];
    set->count = kept;
}

size_t prefixes_after(const struct prefixes *set, const struct prefix *prefix) {
    size_t after = 0;
    for (size_t end = set->count; after < end;) {
        size_t middle = after + (end - after) / 2;
        if (prefix_compare(&set->at[middle], prefix) <= 0)
            after = middle + 1;
        else
            end = middle;
    }
    return after;
}

enum prefix_cover prefixes_cover(const struct prefixes *set, const struct prefix *prefix) {
    size_t after = prefixes_after(set, prefix);
    if (after > 0 && prefix_contains(&set->at[after - 1], prefix)) return PREFIX_WITHIN;
    return after < set->count && prefix_contains(prefix, &set->at[after]) ? PREFIX_AROUND : PREFIX_OUTSIDE;
}
