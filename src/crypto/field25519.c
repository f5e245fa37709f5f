#include "crypto/field25519.h"

#include <string.h>

/* 2^((p - 1) / 4). */
static const struct residue ROOT_OF_MINUS_ONE = {
    {0x61b274a0ea0b0, 0xd5a5fc8f189d, 0x7ef5e9cbd0c60, 0x78595a6804c9e, 0x2b8324804fc1d}};

struct residue residue_read(const uint8_t bytes[RESIDUE_BYTES]) {
    struct residue a = {{0}};
    for (int bit = 0; bit < RESIDUE_LIMBS * RESIDUE_LIMB_BITS; bit++)
        a.limbs[bit / RESIDUE_LIMB_BITS] |= (uint64_t)(bytes[bit / 8] >> bit % 8 & 1) << bit % RESIDUE_LIMB_BITS;
    return a;
}

/* A tight residue is below 2p, and it is p or more exactly when adding 19 reaches 2^255. */
void residue_write(struct residue a, uint8_t ret_bytes[RESIDUE_BYTES]) {
    a = residue_multiply(a, (struct residue){{1}});
    uint64_t over = 19;
    for (int i = 0; i < RESIDUE_LIMBS; i++) over = (a.limbs[i] + over) >> RESIDUE_LIMB_BITS;
    uint64_t pending = 19 * over;
    int bits = 0, at = 0;
    for (int i = 0; i < RESIDUE_LIMBS; i++) {
        pending += a.limbs[i] << bits;
        for (bits += RESIDUE_LIMB_BITS; bits >= 8; bits -= 8, pending >>= 8) ret_bytes[at++] = (uint8_t)pending;
    }
    ret_bytes[at] = (uint8_t)(pending & 0x7f);
}

bool residue_is_odd(struct residue a) {
    uint8_t bytes[RESIDUE_BYTES];
    residue_write(a, bytes);
    return (bytes[0] & 1) != 0;
}

/* a^(2^squarings) * b. A square needs each mixed product only once. */
static struct residue residue_square_and_multiply(struct residue a, int squarings, struct residue b) {
    while (squarings-- > 0) {
        const uint64_t *x = a.limbs;
        const uint64_t twice[] = {2 * x[0], 2 * x[1], 2 * x[2], 2 * x[3]}, wrapped3 = 19 * x[3], wrapped4 = 19 * x[4];
        uint128 columns[RESIDUE_LIMBS] = {
            (uint128)x[0] * x[0] + (uint128)twice[1] * wrapped4 + (uint128)twice[2] * wrapped3,
            (uint128)twice[0] * x[1] + (uint128)twice[2] * wrapped4 + (uint128)x[3] * wrapped3,
            (uint128)twice[0] * x[2] + (uint128)x[1] * x[1] + (uint128)twice[3] * wrapped4,
            (uint128)twice[0] * x[3] + (uint128)twice[1] * x[2] + (uint128)x[4] * wrapped4,
            (uint128)twice[0] * x[4] + (uint128)twice[1] * x[3] + (uint128)x[2] * x[2],
        };
        a = residue_of_columns(columns);
    }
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

/* Fermat: p - 2 is 250 ones and then 01011. */
struct residue residue_invert(struct residue a) {
    struct residue eleventh = residue_square_and_multiply(residue_square_and_multiply(a, 2, a), 1, a);
    return residue_square_and_multiply(residue_power_of_ones(a), 5, eleventh);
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
