/* Chance for the tests of this room; SEED replays a run. */
#ifndef TEST_CRYPTO_SEEDED_H
#define TEST_CRYPTO_SEEDED_H

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

#include "base/prng.h"

static inline struct prng seeded_prng(void) {
    const char *given = getenv("SEED");
    unsigned long long seed = given != NULL ? strtoull(given, NULL, 10) : 25519;
    print_message("seed %llu\n", seed);
    return prng_seeded(seed);
}

static inline void seeded_fill(struct prng *prng, uint8_t *bytes, size_t count) {
    for (size_t i = 0; i < count; i++) bytes[i] = (uint8_t)prng_next(prng);
}

#endif
