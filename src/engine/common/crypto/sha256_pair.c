/* Two streams of SHA instructions: the second fills the time that each round of the first has to wait. */
#include <immintrin.h>

#include "crypto/sha256_group.h"

#define WITH_SHA __attribute__((target("sha,ssse3")))

/* The instructions want the state as F E B A and H G D C. */
static const uint32_t PAIR_INITIAL[8] = {0x9b05688c, 0x510e527f, 0xbb67ae85, 0x6a09e667,
                                         0x5be0cd19, 0x1f83d9ab, 0xa54ff53a, 0x3c6ef372};

struct pair_state {
    __m128i abef;
    __m128i cdgh;
};

static __m128i pair_load(const void *bytes) { return _mm_loadu_si128(bytes); }

/* The next four words of the schedule, which replace the oldest of the last sixteen. */
WITH_SHA static inline __m128i pair_schedule(const __m128i words[4], size_t step) {
    __m128i newest = words[(step + 3) % 4];
    __m128i sum = _mm_sha256msg1_epu32(words[step % 4], words[(step + 1) % 4]);
    return _mm_sha256msg2_epu32(_mm_add_epi32(sum, _mm_alignr_epi8(newest, words[(step + 2) % 4], 4)), newest);
}

/* One block of each message, four rounds a step. */
WITH_SHA static inline void pair_compress(struct pair_state states[2], const uint8_t *const blocks[2]) {
    const __m128i big_endian = _mm_set_epi64x(0x0c0d0e0f08090a0b, 0x0405060700010203);
    struct pair_state now[2] = {states[0], states[1]};
    __m128i words[2][4];
#pragma GCC unroll 32
    for (size_t turn = 0; turn < 32; turn++) {
        size_t step = turn / 2, i = turn % 2;
        words[i][step % 4] =
            step < 4 ? _mm_shuffle_epi8(pair_load(blocks[i] + 16 * step), big_endian) : pair_schedule(words[i], step);
        __m128i input = _mm_add_epi32(words[i][step % 4], pair_load(&SHA256_ROUND_CONSTANTS[4 * step]));
        now[i].cdgh = _mm_sha256rnds2_epu32(now[i].cdgh, now[i].abef, input);
        now[i].abef = _mm_sha256rnds2_epu32(now[i].abef, now[i].cdgh, _mm_unpackhi_epi64(input, input));
    }
    for (int i = 0; i < 2; i++) {
        states[i].abef = _mm_add_epi32(states[i].abef, now[i].abef);
        states[i].cdgh = _mm_add_epi32(states[i].cdgh, now[i].cdgh);
    }
}

WITH_SHA static void pair_store(struct pair_state state, struct hash *ret_hash) {
    const __m128i reversed = _mm_set_epi64x(0x0001020304050607, 0x08090a0b0c0d0e0f);
    const __m128i halves[2] = {_mm_shuffle_epi8(_mm_unpackhi_epi64(state.cdgh, state.abef), reversed),
                               _mm_shuffle_epi8(_mm_unpacklo_epi64(state.cdgh, state.abef), reversed)};
    memcpy(ret_hash->bytes, halves, HASH_BYTES);
}

WITH_SHA static inline void pair_hash(const struct sha256_group *group, size_t first, struct hash *ret_hashes) {
    const struct pair_state initial = {pair_load(PAIR_INITIAL), pair_load(PAIR_INITIAL + 4)};
    struct pair_state states[2] = {initial, initial};
    const uint32_t *blocks = &group->blocks[first];
    for (uint32_t block = 0; block < blocks[0] || block < blocks[1]; block++) {
        size_t at = (size_t)block * SHA256_BLOCK_BYTES;
        pair_compress(states, (const uint8_t *const[]){group->padded[first] + at, group->padded[first + 1] + at});
        for (size_t i = 0; i < 2; i++)
            if (block + 1 == blocks[i]) pair_store(states[i], &ret_hashes[first + i]);
    }
}

/* A whole group is padded first, because a load stalls on the narrower stores that have only just filled its block. */
WITH_SHA void sha256_two_streams(const struct sha256_group *group, struct hash *ret_hashes) {
    for (size_t first = 0; first < group->count; first += 2) pair_hash(group, first, ret_hashes);
}
