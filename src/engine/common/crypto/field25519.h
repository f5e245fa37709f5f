/* Arithmetic modulo p = 2^255 - 19, in four limbs of 64 bits. Any 256-bit number stands for its residue; what overflows
 * comes back in as 2^256 = 38. For public values only: nothing here promises constant time. Needs
 * limbs_are_supported. Inside this room only. */
#ifndef CRYPTO_FIELD25519_H
#define CRYPTO_FIELD25519_H

#include "crypto/limbs.h"

enum { RESIDUE_BYTES = 32, RESIDUE_WRAP = 38 };

struct residue {
    uint64_t limbs[LIMBS];
};

/* a + over * 2^256, for `over` below 2^57. After a second overflow the lowest limb is too small for a third. */
LIMBS_INLINE struct residue residue_wrap(struct residue a, uint64_t over) {
    over = limbs_add(a.limbs, (const uint64_t[LIMBS]){over * RESIDUE_WRAP});
    if (__builtin_expect(over != 0, 0)) a.limbs[0] += RESIDUE_WRAP;
    return a;
}

LIMBS_INLINE struct residue residue_add(struct residue a, struct residue b) {
    uint64_t over = limbs_add(a.limbs, b.limbs);
    return residue_wrap(a, over);
}

LIMBS_INLINE struct residue residue_subtract(struct residue a, struct residue b) {
    uint64_t under = limbs_subtract(a.limbs, b.limbs);
    under = limbs_subtract(a.limbs, (const uint64_t[LIMBS]){under * RESIDUE_WRAP});
    if (__builtin_expect(under != 0, 0)) a.limbs[0] -= RESIDUE_WRAP;
    return a;
}

LIMBS_INLINE struct residue residue_negate(struct residue a) { return residue_subtract((struct residue){{0}}, a); }

LIMBS_INLINE struct residue residue_multiply(struct residue a, struct residue b) {
    uint64_t wide[2 * LIMBS] = {0};
#pragma GCC unroll 4
    for (int i = 0; i < LIMBS; i++) wide[LIMBS + i] = limbs_add_product(wide + i, a.limbs, b.limbs[i]);
    uint64_t over = limbs_add_product(wide, wide + LIMBS, RESIDUE_WRAP);
    return residue_wrap((struct residue){{wide[0], wide[1], wide[2], wide[3]}}, over);
}

/* Little-endian; the top bit is ignored. */
struct residue residue_read(const uint8_t bytes[RESIDUE_BYTES]);
/* The one representative below p. */
void residue_write(struct residue a, uint8_t ret_bytes[RESIDUE_BYTES]);
bool residue_is_odd(struct residue a);
/* 0 for 0. */
struct residue residue_invert(struct residue a);
/* One of the roots of a square. */
struct residue residue_square_root(struct residue square);

#endif
