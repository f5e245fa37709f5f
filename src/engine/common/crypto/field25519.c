#include "crypto/field25519.h"

#include <string.h>

static const struct residue PRIME = {
    {0xffffffffffffffed, 0xffffffffffffffff, 0xffffffffffffffff, 0x7fffffffffffffff}};
/* 2^((p - 1) / 4). */
static const struct residue ROOT_OF_MINUS_ONE = {
    {0xc4ee1b274a0ea0b0, 0x2f431806ad2fe478, 0x2b4d00993dfbd7a7, 0x2b8324804fc1df0b}};

struct residue residue_read(const uint8_t bytes[RESIDUE_BYTES]) {
    struct residue a = {{0}};
    for (int i = 0; i < RESIDUE_BYTES; i++) a.limbs[i / 8] |= (uint64_t)bytes[i] << i % 8 * 8;
    a.limbs[LIMBS - 1] &= INT64_MAX;
    return a;
}

/* The representative below p; at most two subtractions away. */
static struct residue residue_least(struct residue a) {
    for (struct residue less = a; limbs_subtract(less.limbs, PRIME.limbs) == 0;) a = less;
    return a;
}

void residue_write(struct residue a, uint8_t ret_bytes[RESIDUE_BYTES]) {
    a = residue_least(a);
    for (int i = 0; i < RESIDUE_BYTES; i++) ret_bytes[i] = (uint8_t)(a.limbs[i / 8] >> i % 8 * 8);
}

bool residue_is_odd(struct residue a) { return (residue_least(a).limbs[0] & 1) != 0; }

/* a^(2^squarings) * b. */
static struct residue residue_square_and_multiply(struct residue a, int squarings, struct residue b) {
    while (squarings-- > 0) a = residue_multiply(a, a);
    return residue_multiply(a, b);
}

/* a^(2^250 - 1): the run of ones in the exponent doubles, and grows by one, along the bits of 250. */
static struct residue residue_power_of_ones(struct residue a) {
    struct residue power = a;
    for (int bit = 6; bit >= 0; bit--) {
        power = residue_square_and_multiply(power, 250 >> (bit + 1), power);
        if ((250 >> bit & 1) != 0) power = residue_square_and_multiply(power, 1, a);
    }
    return power;
}

/* RFC 8032, section 5.1.1: (p + 3) / 8 is 250 ones and then 10. */
struct residue residue_square_root(struct residue square) {
    uint8_t wanted[RESIDUE_BYTES], found[RESIDUE_BYTES];
    struct residue root =
        residue_square_and_multiply(residue_power_of_ones(square), 2, residue_multiply(square, square));
    residue_write(square, wanted);
    residue_write(residue_multiply(root, root), found);
    return memcmp(wanted, found, RESIDUE_BYTES) == 0 ? root : residue_multiply(root, ROOT_OF_MINUS_ONE);
}
