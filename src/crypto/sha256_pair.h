/* Two SHA-256 hashes at once. Each round of one hash waits for the round before it, so a processor with the SHA
 * extensions has time for a second hash in between. The way is chosen at run time; the results are those of
 * crypto/sha256.h everywhere. */
#ifndef CRYPTO_SHA256_PAIR_H
#define CRYPTO_SHA256_PAIR_H

#include "base/bytes.h"

enum { SHA256_NO_PREFIX = -1 };

/* ret_hashes[i] = SHA-256(prefix || messages[i]); the prefix is one byte or SHA256_NO_PREFIX. The hashes may overlap
 * the messages. */
void sha256_pair(int prefix, const struct slice messages[2], struct hash ret_hashes[2]);

#endif
