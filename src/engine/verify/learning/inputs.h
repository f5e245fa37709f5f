/* What a model sees of one period of one asset: a block of eight inputs for the clock, and then one for each sensor. A block fills two
 * vector registers, so the models treat all its inputs at once. */
#ifndef LEARNING_INPUTS_H
#define LEARNING_INPUTS_H

#include <stdint.h>

#include "credimus/station.h"

enum { INPUTS_PER_BLOCK = 8, INPUTS_BLOCKS_MAX = 1 + CREDIMUS_STATION_SENSORS_MAX };
enum { INPUTS_MAX = INPUTS_PER_BLOCK * INPUTS_BLOCKS_MAX };

/* Readings are clamped to the first. Every input of a missing sensor is the second, so one cut of a tree sets those examples apart. */
#define INPUT_LARGEST 1e15F
#define INPUT_MISSING (-1e18F)

/* Makes the blocks from `first` up to `blocks` those of missing sensors. */
static inline void inputs_pad(float *inputs, size_t first, size_t blocks) {
    for (size_t i = first * INPUTS_PER_BLOCK; i < blocks * INPUTS_PER_BLOCK; i++) inputs[i] = INPUT_MISSING;
}

/* Half a block, in the vectors that every 64-bit processor has. A comparison gives -1 or 0 in each lane. */
enum { LANES = 4 };
typedef float lanes __attribute__((vector_size(LANES * sizeof(float)), aligned(sizeof(float))));
typedef int32_t lanes_mask __attribute__((vector_size(LANES * sizeof(int32_t)), aligned(sizeof(int32_t))));

static inline lanes lanes_at(const float *inputs) { return *(const lanes *)inputs; }
static inline lanes lanes_choose(lanes_mask mask, lanes yes, lanes no) {
    return (lanes)((mask & (lanes_mask)yes) | (~mask & (lanes_mask)no));
}
static inline lanes lanes_absolute(lanes values) { return (lanes)((lanes_mask)values & INT32_MAX); }

/* A model is fitted to a sample: up to so many examples of each hypothesis, which all count as equally common. So it gives
 * likelihoods, in which the hypotheses' own shares have no part. */
enum { SAMPLE_ROWS = 128 };

struct sample {
    uint32_t hypotheses_count;
    uint32_t counts[CREDIMUS_TRACK_HYPOTHESES_MAX];
    const float *rows[CREDIMUS_TRACK_HYPOTHESES_MAX][SAMPLE_ROWS];
};

/* splitmix64 (Steele, Lea and Flood 2014): its state is one word, and it is inlined where a model draws for each row. */
static inline uint64_t dice_mix(uint64_t bits) {
    bits = (bits ^ bits >> 30) * UINT64_C(0xbf58476d1ce4e5b9);
    bits = (bits ^ bits >> 27) * UINT64_C(0x94d049bb133111eb);
    return bits ^ bits >> 31;
}
static inline uint64_t dice_next(uint64_t *dice) { return dice_mix(*dice += UINT64_C(0x9e3779b97f4a7c15)); }
/* Scales 32 random bits to a number below `bound`. */
static inline uint32_t dice_scale(uint64_t bits, uint32_t bound) {
    return (uint32_t)((bits & UINT32_MAX) * bound >> 32);
}

#endif
