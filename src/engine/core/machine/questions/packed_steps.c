#include "machine/questions/packed_steps.h"

#include <string.h>

static uint32_t packed_name_bits(uint32_t hypotheses_count) {
    return 32 - (uint32_t)__builtin_clz(hypotheses_count - 1);
}

static size_t packed_place_bits(uint32_t hypotheses_count) {
    return packed_name_bits(hypotheses_count) + 8 * ((size_t)hypotheses_count - 1);
}

size_t packed_steps_bytes(uint32_t places, uint32_t hypotheses_count) {
    return (places * packed_place_bits(hypotheses_count) + 7) / 8;
}

uint32_t packed_steps_places(size_t bytes, uint32_t hypotheses_count) {
    return (uint32_t)(8 * bytes / packed_place_bits(hypotheses_count));
}

/* `at` counts bits, and `bits` is at most 8. */
static void packed_put_bits(uint8_t *bytes, size_t *at, uint32_t value, uint32_t bits) {
    bytes[*at / 8] |= (uint8_t)(value << *at % 8);
    if (*at % 8 + bits > 8) bytes[*at / 8 + 1] = (uint8_t)(value >> (8 - *at % 8));
    *at += bits;
}

static uint8_t packed_take_bits(const uint8_t *bytes, size_t *at, uint32_t bits) {
    uint32_t value = (uint32_t)bytes[*at / 8] >> *at % 8;
    if (*at % 8 + bits > 8) value |= (uint32_t)bytes[*at / 8 + 1] << (8 - *at % 8);
    *at += bits;
    return (uint8_t)(value & ((1u << bits) - 1));
}

struct slice packed_steps_of(const uint8_t *steps, uint32_t places, uint32_t hypotheses_count,
                             uint8_t room[PACKED_STEPS_BYTES_MAX]) {
    const size_t bytes = packed_steps_bytes(places, hypotheses_count);
    size_t at = 0;
    memset(room, 0, bytes);
    for (uint32_t m = 0; m < places; m++, steps += hypotheses_count) {
        uint32_t likeliest = 0;
        while (likeliest + 1 < hypotheses_count && steps[likeliest] > 0) likeliest++;
        packed_put_bits(room, &at, likeliest, packed_name_bits(hypotheses_count));
        for (uint32_t h = 0; h < hypotheses_count; h++)
            if (h != likeliest) packed_put_bits(room, &at, steps[h], 8);
    }
    return slice_of(room, bytes);
}

void packed_steps_unpack(struct slice packed, uint32_t hypotheses_count, uint8_t *ret_steps) {
    size_t at = 0;
    for (uint32_t left = packed_steps_places(packed.bytes, hypotheses_count); left > 0; left--) {
        const uint32_t likeliest =
            packed_take_bits(packed.data, &at, packed_name_bits(hypotheses_count)) % hypotheses_count;
        for (uint32_t h = 0; h < hypotheses_count; h++)
            *ret_steps++ = h == likeliest ? 0 : packed_take_bits(packed.data, &at, 8);
    }
}
