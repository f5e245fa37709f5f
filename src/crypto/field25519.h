/* Arithmetic modulo p = 2^255 - 19, in five limbs of 51 bits (Bernstein et al., "High-speed high-security signatures",
 * section 3). For public values only: nothing here promises constant time. Inside this room only.
 *
 * A residue is *tight* when its limbs are below 2^51 + 2^14: products are, and what is read from bytes. Sums and
 * differences don't carry; a factor's limbs must stay below 2^54, which allows any sum or difference of three tight
 * residues. */
#ifndef CRYPTO_FIELD25519_H
#define CRYPTO_FIELD25519_H

#include <stdbool.h>
#include <stdint.h>

#include "base/num.h"

enum { RESIDUE_LIMBS = 5, RESIDUE_LIMB_BITS = 51, RESIDUE_BYTES = 32 };
#define RESIDUE_LIMB_MASK ((UINT64_C(1) << RESIDUE_LIMB_BITS) - 1)

struct residue {
    uint64_t limbs[RESIDUE_LIMBS];
};

static inline struct residue residue_add(struct residue a, struct residue b) {
    for (int i = 0; i < RESIDUE_LIMBS; i++) a.limbs[i] += b.limbs[i];
    return a;
}

/* `b` is tight. Adding 2p keeps every limb positive. */
static inline struct residue residue_subtract(struct residue a, struct residue b) {
    for (int i = 0; i < RESIDUE_LIMBS; i++) a.limbs[i] += 2 * (RESIDUE_LIMB_MASK - (i == 0 ? 18 : 0)) - b.limbs[i];
    return a;
}

/* Carries the five columns of a product; 2^255 is 19. */
static inline struct residue residue_of_columns(uint128 columns[RESIDUE_LIMBS]) {
    struct residue tight;
    uint64_t carry = 0;
    for (int i = 0; i < RESIDUE_LIMBS; i++) {
        columns[i] += carry;
        tight.limbs[i] = (uint64_t)columns[i] & RESIDUE_LIMB_MASK;
        carry = (uint64_t)(columns[i] >> RESIDUE_LIMB_BITS);
    }
    tight.limbs[0] += 19 * carry;
    tight.limbs[1] += tight.limbs[0] >> RESIDUE_LIMB_BITS;
    tight.limbs[0] &= RESIDUE_LIMB_MASK;
    return tight;
}

__attribute__((always_inline)) static inline struct residue residue_multiply(struct residue a, struct residue b) {
    uint128 columns[RESIDUE_LIMBS];
#pragma GCC unroll 5
    for (int k = 0; k < RESIDUE_LIMBS; k++) {
        uint128 sum = 0;
#pragma GCC unroll 5
        for (int i = 0; i < RESIDUE_LIMBS; i++) {
            uint64_t factor = i <= k ? b.limbs[k - i] : 19 * b.limbs[k + RESIDUE_LIMBS - i];
            sum += (uint128)a.limbs[i] * factor;
        }
        columns[k] = sum;
    }
    return residue_of_columns(columns);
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
