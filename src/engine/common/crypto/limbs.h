/* Carry chains over numbers of four 64-bit limbs, lowest first. Inside this room only.
 *
 * Compilers turn the C below into more than twice the instructions needed, so x86-64 has assembly. LIMBS_PORTABLE
 * selects the C there too, for its test. */
#ifndef CRYPTO_LIMBS_H
#define CRYPTO_LIMBS_H

#include <stdbool.h>
#include <stdint.h>

#include "base/num.h"

enum { LIMBS = 4 };
#define LIMBS_INLINE __attribute__((always_inline)) static inline

#if defined(__x86_64__) && __has_include(<sys/platform/x86.h>) && !defined(LIMBS_PORTABLE)
#include <sys/platform/x86.h>
#define LIMBS_ASSEMBLY
#define LIMBS_CHANGED(a)  [a0] "+&r"((a)[0]), [a1] "+&r"((a)[1]), [a2] "+&r"((a)[2]), [a3] "+&r"((a)[3])
#define LIMBS_READ(b, as) [b0] as((b)[0]), [b1] as((b)[1]), [b2] as((b)[2]), [b3] as((b)[3])
#endif

/* Whether this processor can run limbs_add_product. */
static inline bool limbs_are_supported(void) {
#ifdef LIMBS_ASSEMBLY
    return CPU_FEATURE_ACTIVE(BMI2) && CPU_FEATURE_ACTIVE(ADX);
#else
    return true;
#endif
}

// NOLINTBEGIN(readability-non-const-parameter): the assembly writes through `a`.

/* a += b; returns the carry. */
LIMBS_INLINE uint64_t limbs_add(uint64_t a[LIMBS], const uint64_t b[LIMBS]) {
    bool carry = false;
#ifdef LIMBS_ASSEMBLY
    __asm__("add %[b0], %[a0]; adc %[b1], %[a1]; adc %[b2], %[a2]; adc %[b3], %[a3]"
            : LIMBS_CHANGED(a), "=@ccc"(carry)
            : LIMBS_READ(b, "re"));
#else
    for (int i = 0; i < LIMBS; i++) {
        uint128 sum = (uint128)a[i] + b[i] + carry;
        a[i] = (uint64_t)sum;
        carry = sum >> 64 != 0;
    }
#endif
    return carry;
}

/* a -= b; returns the borrow. */
LIMBS_INLINE uint64_t limbs_subtract(uint64_t a[LIMBS], const uint64_t b[LIMBS]) {
    bool borrow = false;
#ifdef LIMBS_ASSEMBLY
    __asm__("sub %[b0], %[a0]; sbb %[b1], %[a1]; sbb %[b2], %[a2]; sbb %[b3], %[a3]"
            : LIMBS_CHANGED(a), "=@ccc"(borrow)
            : LIMBS_READ(b, "re"));
#else
    for (int i = 0; i < LIMBS; i++) {
        uint128 difference = (uint128)a[i] - b[i] - borrow;
        a[i] = (uint64_t)difference;
        borrow = difference >> 64 != 0;
    }
#endif
    return borrow;
}

/* a += b * factor; returns the fifth limb. */
LIMBS_INLINE uint64_t limbs_add_product(uint64_t a[LIMBS], const uint64_t b[LIMBS], uint64_t factor) {
    uint64_t top = 0;
#ifdef LIMBS_ASSEMBLY
    uint64_t low;
    __asm__("xor %k[low], %k[low];"
            "mulx %[b0], %[low], %[top]; adcx %[low], %[a0]; adox %[top], %[a1];"
            "mulx %[b1], %[low], %[top]; adcx %[low], %[a1]; adox %[top], %[a2];"
            "mulx %[b2], %[low], %[top]; adcx %[low], %[a2]; adox %[top], %[a3];"
            "mulx %[b3], %[low], %[top]; adcx %[low], %[a3];"
            "mov $0, %k[low]; adox %[low], %[top]; adcx %[low], %[top]"
            : LIMBS_CHANGED(a), [top] "=&r"(top), [low] "=&r"(low)
            : LIMBS_READ(b, "r"), "d"(factor)
            : "cc");
#else
    for (int i = 0; i < LIMBS; i++) {
        uint128 sum = (uint128)b[i] * factor + a[i] + top;
        a[i] = (uint64_t)sum;
        top = (uint64_t)(sum >> 64);
    }
#endif
    return top;
}

// NOLINTEND(readability-non-const-parameter)

#endif
