/* Ranges (subject/range.h). */
#include "subject/range.h"

#include <arpa/inet.h>
#include <stdio.h>

#include "base/decimal.h"
#include "text/scan.h"

enum { RANGE_V4_BITS = 32, RANGE_V6_BITS = 128, RANGE_PADDED_BYTES = 15 };

/* Only if all four numbers have three digits: elsewhere a leading zero may mean octal. */
static void range_unpad(char *text) {
    if (strlen(text) != RANGE_PADDED_BYTES || text[3] != '.' || text[7] != '.' || text[11] != '.') return;
    size_t kept = 0;
    for (size_t at = 0; at <= RANGE_PADDED_BYTES; at++) {
        bool is_padding = text[at] == '0' && at % 4 < 2 && (kept == 0 || text[kept - 1] == '.');
        if (!is_padding) text[kept++] = text[at];
    }
}

/* Returns its bits, or 0 if it is no address. */
static unsigned range_address(struct slice text, uint128 *ret_number) {
    char whole[INET6_ADDRSTRLEN] = "";
    uint8_t bytes[RANGE_V6_BITS / 8];
    *ret_number = 0;
    if (text.bytes >= sizeof whole || !scan_only(text, SCAN_DIGITS ".:abcdefABCDEF")) return 0;
    memcpy(whole, text.data, text.bytes);
    range_unpad(whole);
    unsigned bits = strchr(whole, ':') != NULL ? RANGE_V6_BITS : RANGE_V4_BITS;
    if (inet_pton(bits == RANGE_V4_BITS ? AF_INET : AF_INET6, whole, bytes) != 1) return 0;
    for (unsigned i = 0; i < bits / 8; i++) *ret_number = *ret_number << 8 | bytes[i];
    return bits;
}

static uint128 range_ones(unsigned count) { return count == 0 ? 0 : ~(uint128)0 >> (RANGE_V6_BITS - count); }

bool range_between(struct slice first, struct slice last, struct address_range *ret_range) {
    struct address_range range;
    range.bits = range_address(first, &range.first);
    if (range.bits == 0 || range_address(last, &range.last) != range.bits || range.first > range.last) return false;
    *ret_range = range;
    return true;
}

static bool range_masked(struct slice address, struct slice mask, struct address_range *ret_range) {
    uint128 number, hosts;
    int64_t length;
    unsigned bits = range_address(address, &number);
    if (bits == 0) return false;
    if (range_address(mask, &hosts) == bits && hosts != 0) {
        hosts ^= range_ones(bits);
    } else if (scan_only(mask, SCAN_DIGITS) && decimal_parse(mask, 0, &length) == STATUS_OK && length <= bits) {
        hosts = range_ones(bits - (unsigned)length);
    } else {
        return false;
    }
    if ((hosts & (hosts + 1)) != 0) return false;
    *ret_range = (struct address_range){number & ~hosts, number | hosts, bits};
    return true;
}

bool range_read(struct slice text, struct address_range *ret_range) {
    struct slice rest = text;
    struct slice first = scan_until(&rest, "-/");
    if (scan_has(text, "-")) return !scan_has(text, "/") && range_between(first, scan_trim(rest), ret_range);
    return scan_has(text, "/") ? range_masked(first, rest, ret_range) : range_between(first, first, ret_range);
}

bool range_next(struct address_range *range, struct subject *ret_subject) {
    uint8_t bytes[RANGE_V6_BITS / 8];
    char address[INET6_ADDRSTRLEN];
    char network[INET6_ADDRSTRLEN + 16];
    unsigned free_bits = 0;
    if (range->bits == 0) return false;
    while (free_bits < range->bits && (range->first & range_ones(free_bits + 1)) == 0 &&
           (range->first | range_ones(free_bits + 1)) <= range->last)
        free_bits++;
    for (unsigned i = 0; i < range->bits / 8; i++) bytes[i] = (uint8_t)(range->first >> (range->bits - 8 - 8 * i));
    (void)inet_ntop(range->bits == RANGE_V4_BITS ? AF_INET : AF_INET6, bytes, address, sizeof address);
    (void)snprintf(network, sizeof network, "%s/%u", address, range->bits - free_bits);
    subject_of(slice_of_text(network), ret_subject);
    range->first |= range_ones(free_bits);
    if (range->first++ == range->last) range->bits = 0;
    return true;
}
