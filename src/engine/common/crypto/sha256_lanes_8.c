/* AVX2. It has no rotation, so bytes are swapped by a shuffle. */
typedef char lanes_bytes __attribute__((vector_size(32)));

#define LANES         8
#define LANES_ZIP     LANES_ZIP_8
#define LANES_TARGET  __attribute__((target("avx2")))
#define LANES_SWAPPED 3, 2, 1, 0, 7, 6, 5, 4, 11, 10, 9, 8, 15, 14, 13, 12
#define LANES_SWAP_BYTES(x)                                                                                          \
    ((lanes)__builtin_ia32_pshufb256((lanes_bytes)(x), (lanes_bytes){LANES_SWAPPED, LANES_SWAPPED}))
#include "crypto/sha256_lanes.h"

LANES_TARGET void sha256_lanes_8(const struct sha256_group *group, struct hash *ret_hashes) {
    lanes_hash(group, ret_hashes);
}
