/* SHA-256 of many short messages side by side. Each round of one hash waits for the round before it, which leaves most
 * of a processor idle. The path is chosen at run time; the results are those of crypto/sha256.h on all of them. */
#ifndef CRYPTO_SHA256_MANY_H
#define CRYPTO_SHA256_MANY_H

#include "base/bytes.h"

enum { SHA256_NO_PREFIX = -1 };

/* ret_hashes[i] = SHA-256(prefix || messages[i]); the prefix is one byte or SHA256_NO_PREFIX. A hash may overlap its own
 * message and those before it. */
void sha256_many(int prefix, const struct slice *messages, size_t count, struct hash *ret_hashes);

enum sha256_path {
    SHA256_LANES_16,    /* AVX-512 */
    SHA256_TWO_STREAMS, /* the SHA instructions of x86-64 */
    SHA256_LANES_8,     /* AVX2 */
    SHA256_LANES_4,     /* NEON or SSE2 */
    SHA256_IN_TURN,     /* OpenSSL */
    SHA256_PATHS,
};

const char *sha256_path_name(enum sha256_path path);
/* Whether this processor can take it. */
bool sha256_path_exists(enum sha256_path path);
/* The same as sha256_many, on a path that exists (checked). */
void sha256_many_on(enum sha256_path path, int prefix, const struct slice *messages, size_t count,
                    struct hash *ret_hashes);

#endif
