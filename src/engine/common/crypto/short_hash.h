/* Keyed hashes for tables in memory. Never part of the protocol: their values depend on the byte order. */
#ifndef CRYPTO_SHORT_HASH_H
#define CRYPTO_SHORT_HASH_H

#include <string.h>

#include "base/bytes.h"
#include "base/num.h"

/* SipHash-2-4, for any message. Keyed by the first half of `key`; NULL stands for zeros. */
uint64_t short_hash(const struct hash *key, struct slice message);

/* The multiply-and-fold of wyhash. It has no key. */
static inline uint64_t short_hash_fold(uint64_t a, uint64_t b) {
    uint128 product = (uint128)(a ^ UINT64_C(0x9e3779b97f4a7c15)) * (b ^ UINT64_C(0xa0761d6478bd642f));
    return (uint64_t)product ^ (uint64_t)(product >> 64);
}

static inline uint64_t short_hash_fold_16(const uint8_t bytes[16]) {
    uint64_t words[2];
    memcpy(words, bytes, sizeof words);
    return short_hash_fold(words[0], words[1]);
}

/* For 64 bits folded from a SHA-256 hash, which many messages cannot be made to share. Dietzfelbinger's
 * multiply-add-shift (STACS 1996): under a random key, the values of any two words are independent and uniform. A
 * value says more about the key than SipHash's do, so the two must not share one. NULL stands for zeros. */
static inline uint64_t short_hash_of_digest(const struct hash *key, uint64_t folded) {
    uint128 terms[2] = {0, 0};
    if (key != NULL) memcpy(terms, key->bytes, sizeof terms);
    terms[0] ^=
        (uint128)UINT64_C(0x6a09e667f3bcc908) << 64 | UINT64_C(0xbb67ae8584caa73b); /* so that zeros mix too */
    return (uint64_t)((terms[0] * folded + terms[1]) >> 64);
}

#endif
