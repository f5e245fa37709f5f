/* SHA-256 with one message in each lane of the compiler's vectors. This is the body of sha256_lanes_4.c, _8.c and _16.c,
 * which define LANES, and LANES_TARGET for the instructions that it takes. LANES_SWAP_BYTES is optional. */
#ifndef CRYPTO_SHA256_LANES_H
#define CRYPTO_SHA256_LANES_H

#include "crypto/sha256_group.h"

#ifdef LANES
typedef uint32_t lanes __attribute__((vector_size(4 * LANES)));

#define LANES_INLINE LANES_TARGET __attribute__((always_inline)) static inline

/* The indexes that take turns between two vectors, from place `at` of each on. */
#define LANES_ZIP_2(at)  (at), LANES + (at)
#define LANES_ZIP_4(at)  LANES_ZIP_2(at), LANES_ZIP_2((at) + 1)
#define LANES_ZIP_8(at)  LANES_ZIP_4(at), LANES_ZIP_4((at) + 2)
#define LANES_ZIP_16(at) LANES_ZIP_8(at), LANES_ZIP_8((at) + 4)
#ifdef __clang__
#define LANES_SHUFFLE(a, b, ...) __builtin_shufflevector(a, b, __VA_ARGS__)
#else
#define LANES_SHUFFLE(a, b, ...) __builtin_shuffle(a, b, (lanes){__VA_ARGS__})
#endif

LANES_INLINE lanes lanes_rotate(lanes x, int bits) { return x >> bits | x << (32 - bits); }

LANES_INLINE lanes lanes_big_endian(lanes x) {
#ifdef LANES_SWAP_BYTES
    return LANES_SWAP_BYTES(x);
#else
    if (__BYTE_ORDER__ == __ORDER_BIG_ENDIAN__) return x;
    return (lanes_rotate(x, 8) & 0xff00ff00) | (lanes_rotate(x, 24) & 0x00ff00ff);
#endif
}

/* Transposes a matrix of `rows` rows that fills `count` vectors. Each perfect shuffle rotates the bits of a word's
 * index by one. */
LANES_INLINE void lanes_transpose(lanes *vectors, size_t count, size_t rows) {
#pragma GCC unroll 4
    for (size_t done = 1; done < rows; done *= 2) {
        lanes next[16];
#pragma GCC unroll 8
        for (size_t i = 0; i < count / 2; i++) {
            next[2 * i] = LANES_SHUFFLE(vectors[i], vectors[count / 2 + i], LANES_ZIP(0));
            next[2 * i + 1] = LANES_SHUFFLE(vectors[i], vectors[count / 2 + i], LANES_ZIP(LANES / 2));
        }
#pragma GCC unroll 16
        for (size_t i = 0; i < count; i++) vectors[i] = next[i];
    }
}

/* The next word of the schedule, which replaces the oldest of the last sixteen. */
LANES_INLINE lanes lanes_schedule(const lanes words[16], size_t i) {
    lanes x = words[(i + 1) % 16], y = words[(i + 14) % 16];
    return words[i] + (lanes_rotate(x, 7) ^ lanes_rotate(x, 18) ^ x >> 3) + words[(i + 9) % 16] +
           (lanes_rotate(y, 17) ^ lanes_rotate(y, 19) ^ y >> 10);
}

/* The variables a to h change their places instead of their values. */
LANES_INLINE void lanes_round(lanes state[8], size_t i, lanes input) {
    lanes a = state[(16 - i) % 8], b = state[(17 - i) % 8], c = state[(18 - i) % 8];
    lanes e = state[(20 - i) % 8], f = state[(21 - i) % 8], g = state[(22 - i) % 8];
    lanes sum = state[(23 - i) % 8] + input + (g ^ (e & (f ^ g))) +
                (lanes_rotate(e, 6) ^ lanes_rotate(e, 11) ^ lanes_rotate(e, 25));
    state[(19 - i) % 8] += sum;
    state[(23 - i) % 8] =
        sum + (b ^ ((a ^ b) & (b ^ c))) + (lanes_rotate(a, 2) ^ lanes_rotate(a, 13) ^ lanes_rotate(a, 22));
}

/* One block of each message. Only the lanes in `is_active` keep the result. */
LANES_INLINE void lanes_compress(lanes state[8], const struct sha256_group *group, size_t block, lanes is_active) {
    lanes words[16], now[8];
#pragma GCC unroll 16
    for (size_t i = 0; i < 16; i++) {
        size_t lane = i * sizeof(lanes) / SHA256_BLOCK_BYTES, at = i * sizeof(lanes) % SHA256_BLOCK_BYTES;
        memcpy(&words[i], group->padded[lane] + block * SHA256_BLOCK_BYTES + at, sizeof(lanes));
        words[i] = lanes_big_endian(words[i]);
        now[i % 8] = state[i % 8];
    }
    lanes_transpose(words, 16, LANES);
#pragma GCC unroll 16
    for (size_t i = 0; i < 16; i++) lanes_round(now, i, words[i] + SHA256_ROUND_CONSTANTS[i]);
    for (size_t round = 16; round < 64; round += 16) {
#pragma GCC unroll 16
        for (size_t i = 0; i < 16; i++) {
            words[i] = lanes_schedule(words, i);
            lanes_round(now, i, words[i] + SHA256_ROUND_CONSTANTS[round + i]);
        }
    }
#pragma GCC unroll 8
    for (size_t i = 0; i < 8; i++) state[i] += now[i] & is_active;
}

LANES_INLINE void lanes_hash(const struct sha256_group *group, struct hash *ret_hashes) {
    lanes state[8], blocks;
    memcpy(&blocks, group->blocks, sizeof blocks);
    for (size_t i = 0; i < 8; i++) state[i] = (lanes){0} + SHA256_INITIAL_STATE[i];
    for (uint32_t block = 0; block < group->blocks_max; block++)
        lanes_compress(state, group, block, (lanes)(blocks > block));
    for (size_t i = 0; i < 8; i++) state[i] = lanes_big_endian(state[i]);
    lanes_transpose(state, 8, 8);
    memcpy(ret_hashes, state, sizeof state);
}
#endif

#endif
