/* AVX-512. */
#define LANES        16
#define LANES_ZIP    LANES_ZIP_16
#define LANES_TARGET __attribute__((target("avx512f")))
#include "crypto/sha256_lanes.h"

LANES_TARGET void sha256_lanes_16(const struct sha256_group *group, struct hash *ret_hashes) {
    lanes_hash(group, ret_hashes);
}
