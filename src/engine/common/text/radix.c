#include "text/radix.h"

#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"

/* Fewer keys than this are not worth 256 counters for each byte. */
enum { RADIX_KEYS_MIN = 48, RADIX_WORD_BYTES = 8 };

struct radix_key {
    uint64_t word; /* the first byte is the highest, and zeros follow the end */
    const void *element;
};

static uint64_t radix_word(const void *element, size_t depth) {
    const char *text = *(const char *const *)element + depth;
    uint64_t word = 0;
    for (size_t i = 0; i < RADIX_WORD_BYTES; i++) {
        word = word << 8 | (uint8_t)*text;
        text += *text != '\0';
    }
    return word;
}

static void radix_insert(struct radix_key *keys, size_t count) {
    for (size_t i = 1; i < count; i++) {
        struct radix_key key = keys[i];
        size_t at = i;
        for (; at > 0 && keys[at - 1].word > key.word; at--) keys[at] = keys[at - 1];
        keys[at] = key;
    }
}

static void radix_distribute(const struct radix_key *keys, size_t count, unsigned shift, struct radix_key *ret_keys) {
    size_t places[UINT8_MAX + 1] = {0};
    for (size_t i = 0; i < count; i++) places[(uint8_t)(keys[i].word >> shift)]++;
    for (size_t byte = 0, before = 0; byte <= UINT8_MAX; byte++) {
        before += places[byte];
        places[byte] = before - places[byte];
    }
    for (size_t i = 0; i < count; i++) ret_keys[places[(uint8_t)(keys[i].word >> shift)]++] = keys[i];
}

/* From the lowest byte up, without those in which all agree. */
static void radix_sort_words(struct radix_key *keys, struct radix_key *spare, size_t count) {
    struct radix_key *sides[2] = {keys, spare};
    uint64_t differing = 0;
    unsigned side = 0;
    for (size_t i = 1; i < count; i++) differing |= keys[i].word ^ keys[0].word;
    for (unsigned shift = 0; shift < 8 * RADIX_WORD_BYTES; shift += 8) {
        if ((uint8_t)(differing >> shift) == 0) continue;
        radix_distribute(sides[side], count, shift, sides[side ^ 1]);
        side ^= 1;
    }
    if (side == 1) memcpy(keys, spare, count * sizeof *keys);
}

/* The texts agree in their first `depth` bytes. One call deep for each word of the longest. */
// NOLINTNEXTLINE(misc-no-recursion)
static void radix_sort_from(struct radix_key *keys, struct radix_key *spare, size_t count, size_t depth) {
    for (size_t i = 0; i < count; i++) keys[i].word = radix_word(keys[i].element, depth);
    if (count < RADIX_KEYS_MIN)
        radix_insert(keys, count);
    else
        radix_sort_words(keys, spare, count);
    for (size_t from = 0, to = 0; from < count; from = to) {
        while (to < count && keys[to].word == keys[from].word) to++;
        bool goes_on = (uint8_t)keys[from].word != 0;
        if (goes_on && to - from > 1) radix_sort_from(keys + from, spare, to - from, depth + RADIX_WORD_BYTES);
    }
}

void radix_sort_texts(void *array, size_t count, size_t each) {
    if (count < 2) return;
    struct radix_key *keys = reallocarray(NULL, count, sizeof *keys);
    /* It serves the keys first, and then the elements. */
    void *spare = reallocarray(NULL, count, each > sizeof *keys ? each : sizeof *keys);
    CHECK(keys != NULL && spare != NULL);
    for (size_t i = 0; i < count; i++) keys[i].element = (const uint8_t *)array + i * each;
    radix_sort_from(keys, spare, count, 0);
    for (size_t i = 0; i < count; i++) memcpy((uint8_t *)spare + i * each, keys[i].element, each);
    memcpy(array, spare, count * each);
    free(keys);
    free(spare);
}
