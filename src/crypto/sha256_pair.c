#include "crypto/sha256_pair.h"

#include "crypto/sha256.h"

static void pair_in_turn(int prefix, const struct slice messages[2], struct hash ret_hashes[2]) {
    struct sha256 sha256[2];
    for (int i = 0; i < 2; i++) {
        sha256_begin(&sha256[i]);
        if (prefix != SHA256_NO_PREFIX) sha256_add(&sha256[i], &(uint8_t){(uint8_t)prefix}, 1);
        sha256_add(&sha256[i], messages[i].data, messages[i].bytes);
    }
    for (int i = 0; i < 2; i++) sha256_end(&sha256[i], &ret_hashes[i]);
}

#if defined(__x86_64__) && __has_include(<sys/platform/x86.h>)
#include <immintrin.h>
#include <sys/platform/x86.h>

#define WITH_SHA __attribute__((target("sha,ssse3")))

enum {
    PAIR_BLOCK_BYTES = 64,
    PAIR_PADDED_BYTES_MAX = 8 * PAIR_BLOCK_BYTES, /* longer messages are rare, and are hashed in turn */
    PAIR_EXTRA_BYTES = 9,                         /* the end mark and the length */
};

/* FIPS 180-4, sections 4.2.2 and 5.3.3. The instructions want the state as F E B A and H G D C. */
static const uint32_t PAIR_ROUNDS[64] = {
    0x428a2f98, 0x71374491, 0xb5c0fbcf, 0xe9b5dba5, 0x3956c25b, 0x59f111f1, 0x923f82a4, 0xab1c5ed5,
    0xd807aa98, 0x12835b01, 0x243185be, 0x550c7dc3, 0x72be5d74, 0x80deb1fe, 0x9bdc06a7, 0xc19bf174,
    0xe49b69c1, 0xefbe4786, 0x0fc19dc6, 0x240ca1cc, 0x2de92c6f, 0x4a7484aa, 0x5cb0a9dc, 0x76f988da,
    0x983e5152, 0xa831c66d, 0xb00327c8, 0xbf597fc7, 0xc6e00bf3, 0xd5a79147, 0x06ca6351, 0x14292967,
    0x27b70a85, 0x2e1b2138, 0x4d2c6dfc, 0x53380d13, 0x650a7354, 0x766a0abb, 0x81c2c92e, 0x92722c85,
    0xa2bfe8a1, 0xa81a664b, 0xc24b8b70, 0xc76c51a3, 0xd192e819, 0xd6990624, 0xf40e3585, 0x106aa070,
    0x19a4c116, 0x1e376c08, 0x2748774c, 0x34b0bcb5, 0x391c0cb3, 0x4ed8aa4a, 0x5b9cca4f, 0x682e6ff3,
    0x748f82ee, 0x78a5636f, 0x84c87814, 0x8cc70208, 0x90befffa, 0xa4506ceb, 0xbef9a3f7, 0xc67178f2};
static const uint32_t PAIR_INITIAL[8] = {0x9b05688c, 0x510e527f, 0xbb67ae85, 0x6a09e667,
                                         0x5be0cd19, 0x1f83d9ab, 0xa54ff53a, 0x3c6ef372};

struct pair_state {
    __m128i abef;
    __m128i cdgh;
};

static __m128i pair_load(const void *bytes) { return _mm_loadu_si128(bytes); }

/* FIPS 180-4, section 5.1.1. Returns the padded length. */
static size_t pair_pad(int prefix, struct slice message, uint8_t ret_padded[PAIR_PADDED_BYTES_MAX]) {
    const size_t start = prefix != SHA256_NO_PREFIX, end = start + message.bytes;
    size_t bytes = (end + PAIR_EXTRA_BYTES + PAIR_BLOCK_BYTES - 1) / PAIR_BLOCK_BYTES * PAIR_BLOCK_BYTES;
    const uint64_t bits = __builtin_bswap64(end * 8), end_mark = 0x80;
    memset(ret_padded + bytes - PAIR_BLOCK_BYTES, 0, PAIR_BLOCK_BYTES);
    ret_padded[0] = (uint8_t)prefix;
    /* Not memcpy: for a bounded length gcc replaces that by a string instruction, which takes as long as the hash. */
    if (message.bytes > 0) memmove(ret_padded + start, message.data, message.bytes);
    memcpy(ret_padded + end, &end_mark, sizeof end_mark);
    memcpy(ret_padded + bytes - sizeof bits, &bits, sizeof bits);
    return bytes;
}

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
        __m128i input = _mm_add_epi32(words[i][step % 4], pair_load(&PAIR_ROUNDS[4 * step]));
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

/* Once the shorter message is done, its stream idles on its first block. */
WITH_SHA static void pair_at_once(int prefix, const struct slice messages[2], struct hash ret_hashes[2]) {
    uint8_t padded[2][PAIR_PADDED_BYTES_MAX];
    const size_t bytes[2] = {pair_pad(prefix, messages[0], padded[0]), pair_pad(prefix, messages[1], padded[1])};
    const struct pair_state initial = {pair_load(PAIR_INITIAL), pair_load(PAIR_INITIAL + 4)};
    struct pair_state states[2] = {initial, initial};
    for (size_t at = 0; at < bytes[0] || at < bytes[1]; at += PAIR_BLOCK_BYTES) {
        const uint8_t *const blocks[2] = {&padded[0][at < bytes[0] ? at : 0], &padded[1][at < bytes[1] ? at : 0]};
        pair_compress(states, blocks);
        for (int i = 0; i < 2; i++)
            if (at + PAIR_BLOCK_BYTES == bytes[i]) pair_store(states[i], &ret_hashes[i]);
    }
}

void sha256_pair(int prefix, const struct slice messages[2], struct hash ret_hashes[2]) {
    const size_t most = PAIR_PADDED_BYTES_MAX - PAIR_EXTRA_BYTES - 1;
    if (messages[0].bytes <= most && messages[1].bytes <= most && CPU_FEATURE_ACTIVE(SHA) &&
        CPU_FEATURE_ACTIVE(SSSE3))
        pair_at_once(prefix, messages, ret_hashes);
    else
        pair_in_turn(prefix, messages, ret_hashes);
}

#else

void sha256_pair(int prefix, const struct slice messages[2], struct hash ret_hashes[2]) {
    pair_in_turn(prefix, messages, ret_hashes);
}

#endif
