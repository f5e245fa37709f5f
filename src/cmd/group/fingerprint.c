#include "cmd/group/fingerprint.h"

#include <stdio.h>
#include <string.h>

#include "crypto/sha256.h"

enum { ROUNDS = 1 << 18, GROUP_BYTES = 5, GROUP_NUMBERS = 100000 };

_Static_assert(FINGERPRINT_GROUPS *GROUP_BYTES <= HASH_BYTES, "the groups are made of one hash");

void fingerprint_of(const struct hash *chain, char ret_text[FINGERPRINT_BYTES]) {
    struct hash hash = *chain;
    uint8_t both[2 * HASH_BYTES];
    memcpy(both + HASH_BYTES, chain->bytes, HASH_BYTES);
    for (uint32_t i = 0; i < ROUNDS; i++) {
        memcpy(both, hash.bytes, HASH_BYTES);
        sha256_of(slice_of(both, sizeof both), &hash);
    }
    for (size_t group = 0; group < FINGERPRINT_GROUPS; group++) {
        uint64_t number = 0;
        for (size_t i = 0; i < GROUP_BYTES; i++) number = number << 8 | hash.bytes[group * GROUP_BYTES + i];
        (void)snprintf(ret_text + 6 * group, 7, "%05u%s", (unsigned)(number % GROUP_NUMBERS),
                       group + 1 < FINGERPRINT_GROUPS ? " " : "");
    }
}
