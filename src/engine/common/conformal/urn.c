/* IEEE 754 fixes each operation here, and no compiler can fuse two of them, so all machines agree. */
#include "conformal/urn.h"

#include <math.h>

/* Far more than all rounding errors together. */
#define URN_MARGIN (1 + 0x1p-30)

/* A chance that may be too small for a double. */
struct urn_chance {
    double fraction;
    int exponent;
};

static void urn_scale(struct urn_chance *chance, uint64_t above, uint64_t below) {
    int shift;
    chance->fraction = frexp(chance->fraction * ((double)above / (double)below), &shift);
    chance->exponent += shift;
}

/* Adds up the chances that exactly 0, 1, 2 ... tested cases come before the other one that is one too many. */
uint32_t urn_depth(struct urn urn, uint32_t wrong) {
    if (wrong >= urn.others) return urn.tested + 1;
    const uint64_t after = urn.others - wrong - 1;
    struct urn_chance chance = {URN_MARGIN, 0};
    double sum = 0;
    for (uint64_t i = 1; i <= urn.tested; i++) urn_scale(&chance, after + i, urn.others + i);
    for (uint32_t depth = 0;; depth++) {
        sum += ldexp(chance.fraction, chance.exponent);
        if (sum > urn.risk || depth == urn.tested) return depth;
        const uint64_t left = urn.tested - depth;
        urn_scale(&chance, ((uint64_t)wrong + depth + 1) * left, (depth + 1) * (after + left));
    }
}

uint32_t urn_limit(struct urn urn, uint32_t depth) {
    uint32_t least = 0, most = urn.others;
    while (least < most) {
        const uint32_t middle = least + (most - least) / 2;
        if (urn_depth(urn, middle) >= depth)
            most = middle;
        else
            least = middle + 1;
    }
    return least;
}
