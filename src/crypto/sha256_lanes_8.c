/* AVX2. It has no rotation, so bytes are swapped by a shuffle. */
#include <immintrin.h>

#define LANES        8
#define LANES_ZIP    LANES_ZIP_8
#define LANES_TARGET __attribute__((target("avx2")))
#define LANES_SWAP_BYTES(x)                                                                                          \
    (lanes) _mm256_shuffle_epi8((__m256i)(x),                                                                        \
                                _mm256_broadcastsi128_si256(_mm_set_epi64x(0x0c0d0e0f08090a0b, 0x0405060700010203)))
#include "crypto/sha256_lanes.h"

LANES_TARGET void sha256_lanes_8(const struct sha256_group *group, struct hash *ret_hashes) {
    lanes_hash(group, ret_hashes);
}
