/* NEON or SSE2, which every processor of its kind has. */
#define LANES     4
#define LANES_ZIP LANES_ZIP_4
#define LANES_TARGET
#include "crypto/sha256_lanes.h"

LANES_TARGET void sha256_lanes_4(const struct sha256_group *group, struct hash *ret_hashes) {
    lanes_hash(group, ret_hashes);
}
