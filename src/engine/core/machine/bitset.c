/* Invariant: a bit of an upper level is set exactly when the word below it is not zero. */
#include "machine/bitset.h"

#include "base/check.h"

static uint32_t bitset_word_count(uint32_t bits) { return bits / 64 + (bits % 64 != 0); }

size_t bitset_bytes(uint32_t capacity) {
    size_t words = 0;
    uint32_t bits = capacity;
    for (uint32_t level = 0; level < BITSET_LEVELS; level++) {
        bits = bitset_word_count(bits);
        words += bits;
    }
    return words * sizeof(uint64_t);
}

void bitset_init(struct bitset *bitset, void *memory, uint32_t capacity) {
    uint64_t *words = memory;
    uint32_t bits = capacity;
    bitset->capacity = capacity;
    for (uint32_t level = 0; level < BITSET_LEVELS; level++) {
        bitset->levels[level] = words;
        bits = bitset_word_count(bits);
        words += bits;
    }
    CHECK(bits == 1);
}

void bitset_set(struct bitset *bitset, uint32_t number) {
    CHECK(number < bitset->capacity);
    for (uint32_t level = 0; level < BITSET_LEVELS; level++) {
        uint64_t *word = &bitset->levels[level][number / 64], before = *word;
        *word |= UINT64_C(1) << (number % 64);
        if (before != 0) return;
        number /= 64;
    }
}

static void bitset_clear(struct bitset *bitset, uint32_t number) {
    for (uint32_t level = 0; level < BITSET_LEVELS; level++) {
        uint64_t *word = &bitset->levels[level][number / 64];
        *word &= ~(UINT64_C(1) << (number % 64));
        if (*word != 0) return;
        number /= 64;
    }
}

bool bitset_take(struct bitset *bitset, uint32_t *ret_number) {
    uint32_t number = 0;
    for (uint32_t level = BITSET_LEVELS; level-- > 0;) {
        uint64_t word = bitset->levels[level][number];
        if (word == 0) return false;
        number = number * 64 + (uint32_t)__builtin_ctzll(word);
    }
    bitset_clear(bitset, number);
    *ret_number = number;
    return true;
}
