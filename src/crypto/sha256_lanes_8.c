/* AVX2. */
#define LANES        8
#define LANES_ZIP    LANES_ZIP_8
#define LANES_TARGET __attribute__((target("avx2")))
#include "crypto/sha256_lanes.h"

LANES_TARGET void sha256_lanes_8(const struct sha256_group *group, struct hash *ret_hashes) {
    lanes_hash(group, ret_hashes);
}
