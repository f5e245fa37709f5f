#include "crypto/short_hash.h"

#include <sodium.h>

_Static_assert(crypto_shorthash_BYTES == sizeof(uint64_t) && crypto_shorthash_KEYBYTES <= HASH_BYTES, "sizes fit");

uint64_t short_hash(const struct hash *key, struct slice message) {
    static const struct hash zeros;
    uint64_t hash;
    if (key == NULL) key = &zeros;
    (void)crypto_shorthash((uint8_t *)&hash, message.data, message.bytes, key->bytes);
    return hash;
}
