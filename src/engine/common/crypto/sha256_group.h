/* What the paths of crypto/sha256_many.h have in common: each hashes one group of padded messages. */
#ifndef CRYPTO_SHA256_GROUP_H
#define CRYPTO_SHA256_GROUP_H

#include <stdalign.h>

#include "base/bytes.h"

enum {
    SHA256_BLOCK_BYTES = 64,
    SHA256_GROUP_MAX = 16,
    SHA256_GROUP_BLOCKS_MAX = 8, /* longer messages are rare, and are hashed in turn */
};

/* A lane whose message has ended, or that has none, works
 * on whatever lies there, and that work is thrown away. */
struct sha256_group {
    alignas(SHA256_BLOCK_BYTES) uint8_t padded[SHA256_GROUP_MAX][SHA256_GROUP_BLOCKS_MAX * SHA256_BLOCK_BYTES];
    uint32_t blocks[SHA256_GROUP_MAX];
    uint32_t blocks_max;
    size_t count;
};

/* FIPS 180-4, sections 4.2.2 and 5.3.3. */
extern const uint32_t SHA256_ROUND_CONSTANTS[64];
extern const uint32_t SHA256_INITIAL_STATE[8];

/* The first writes a hash for each message with blocks, the others as many as their names say. */
void sha256_two_streams(const struct sha256_group *group, struct hash *ret_hashes);
void sha256_lanes_4(const struct sha256_group *group, struct hash *ret_hashes);
void sha256_lanes_8(const struct sha256_group *group, struct hash *ret_hashes);
void sha256_lanes_16(const struct sha256_group *group, struct hash *ret_hashes);

#endif
