#include "publish/allowlist_answer.h"

#include <stdio.h>

/* The largest cloud has less than a fifth of either. */
enum { ALLOWLIST_V4_AREA_BITS = 3, ALLOWLIST_V6_AREA_BITS = 12 };

/* Unique local addresses, fc00::/7, are never blocked anyway. */
static bool allowlist_is_local(const struct prefix *network) {
    return network->is_v6 && network->bits >= 7 && network->bytes[0] >= 0xfc;
}

bool allowlist_is_too_wide(const struct prefix *network) {
    return network->bits < (network->is_v6 ? ALLOWLIST_V6_BITS_MIN : ALLOWLIST_V4_BITS_MIN) &&
           !allowlist_is_local(network);
}

bool allowlist_answer_fits(const struct prefixes *answer, bool is_of_name, char ret_why[ALLOWLIST_WHY_BYTES]) {
    char text[PREFIX_TEXT_BYTES];
    uint64_t areas[2] = {0}; /* in /32s of either family */
    size_t count_max = is_of_name ? ALLOWLIST_NAME_ADDRESSES_MAX : ALLOWLIST_RANGES_MAX;
    if (answer->count == 0) (void)snprintf(ret_why, ALLOWLIST_WHY_BYTES, "it has no addresses");
    if (answer->count > count_max)
        (void)snprintf(ret_why, ALLOWLIST_WHY_BYTES, "it has more than %zu entries", count_max);
    if (answer->count == 0 || answer->count > count_max) return false;
    for (const struct prefix *network = answer->at; network < answer->at + answer->count; network++) {
        if (is_of_name ? !prefix_is_address(network) : allowlist_is_too_wide(network)) {
            prefix_text(network, text);
            (void)snprintf(ret_why, ALLOWLIST_WHY_BYTES, "it has %s, which is too wide", text);
            return false;
        }
        if (network->bits <= 32 && !allowlist_is_local(network))
            areas[network->is_v6] += UINT64_C(1) << (32 - network->bits);
    }
    (void)snprintf(ret_why, ALLOWLIST_WHY_BYTES, "its networks together are more than any provider has");
    return areas[0] <= UINT64_C(1) << (32 - ALLOWLIST_V4_AREA_BITS) &&
           areas[1] <= UINT64_C(1) << (32 - ALLOWLIST_V6_AREA_BITS);
}
