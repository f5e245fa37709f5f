/* Inversion by division steps (Bernstein and Yang, "Fast constant-time gcd computation and modular inversion"), here
 * in variable time as in libsecp256k1. The steps take (f, g) from (p, a) to (1, 0) or (-1, 0). A round of them depends only on the lowest
 * bits of f and g, so it is worked out in single words and then applied to the whole numbers as a matrix.
 *
 * Invariant between rounds: f = d * a * scale and g = e * a * scale, modulo p. */
#include "crypto/field25519.h"

#include "base/check.h"

/* The paper bounds the steps for 256 bits by 741. */
enum { STEPS = 56, ROUNDS_MAX = 14, WORDS = 5, WORD_BYTES = STEPS / 8, CANCELLED_BITS_MAX = 6 };
#define WORD_MASK ((INT64_C(1) << STEPS) - 1)

/* 2^-STEPS. */
static const struct residue ROUND_SCALE = {
    {0xfffffffffffffff2, 0xffffffffffffffff, 0xffffffffffffffff, 0x5e50d79435e50d7f}};

/* Words of STEPS bits, lowest first. The last one carries the sign. */
struct divstep_number {
    int64_t words[WORDS];
};

/* The number (of_f * f + of_g * g) / 2^STEPS. The two factors' magnitudes add up to 2^STEPS at most. */
struct divstep_row {
    int64_t of_f, of_g;
};

/* Finds the rows of the next f and g, and returns the paper's delta. `f` is odd. */
static int divstep_round(int delta, uint64_t f, uint64_t g, struct divstep_row ret_rows[2]) {
    struct divstep_row upper = {1, 0}, lower = {0, 1};
    for (int left = STEPS;;) {
        int halvings = __builtin_ctzll(g | UINT64_C(1) << left);
        g >>= halvings;
        upper.of_f *= INT64_C(1) << halvings;
        upper.of_g *= INT64_C(1) << halvings;
        delta += halvings;
        left -= halvings;
        if (left == 0) break;
        if (delta > 0) {
            const struct divstep_row negated = {-upper.of_f, -upper.of_g};
            const uint64_t minus_f = 0 - f;
            upper = lower;
            lower = negated;
            f = g;
            g = minus_f;
            delta = -delta;
        }
        /* Until the next swap, steps only cancel bits of g with multiples of f. Modulo 64, f (f^2 - 2) is -1 / f. */
        uint64_t bits = num_min_u64(num_min_u64((uint64_t)(1 - delta), (uint64_t)left), CANCELLED_BITS_MAX);
        uint64_t times = g * f * (f * f - 2) & ((UINT64_C(1) << bits) - 1);
        g += times * f;
        lower.of_f += (int64_t)times * upper.of_f;
        lower.of_g += (int64_t)times * upper.of_g;
    }
    ret_rows[0] = upper;
    ret_rows[1] = lower;
    return delta;
}

static struct divstep_number divstep_mix_numbers(struct divstep_row row, const struct divstep_number *f,
                                                 const struct divstep_number *g) {
    struct divstep_number mixed;
    int128 sum = 0;
    for (int i = 0; i < WORDS; i++) {
        sum += (int128)row.of_f * f->words[i] + (int128)row.of_g * g->words[i];
        if (i > 0) mixed.words[i - 1] = (int64_t)(sum & WORD_MASK);
        sum >>= STEPS;
    }
    mixed.words[WORDS - 1] = (int64_t)sum;
    return mixed;
}

LIMBS_INLINE uint64_t divstep_add_multiple(struct residue *sum, struct residue a, int64_t times) {
    const struct residue signs[2] = {a, residue_negate(a)};
    return limbs_add_product(sum->limbs, signs[times < 0].limbs, (uint64_t)(times < 0 ? -times : times));
}

/* Leaves the division to `scale`. */
static struct residue divstep_mix_residues(struct divstep_row row, const struct residue *d, const struct residue *e) {
    struct residue sum = {{0}};
    uint64_t over = divstep_add_multiple(&sum, *d, row.of_f);
    over += divstep_add_multiple(&sum, *e, row.of_g);
    return residue_wrap(sum, over);
}

static bool divstep_is_zero(const struct divstep_number *number) {
    int64_t any = 0;
    for (int i = 0; i < WORDS; i++) any |= number->words[i];
    return any == 0;
}

struct residue residue_invert(struct residue a) {
    struct divstep_number f = {{WORD_MASK - 18, WORD_MASK, WORD_MASK, WORD_MASK, INT32_MAX}}, g = {{0}};
    struct residue d = {{0}}, e = {{1}}, scale = {{1}};
    uint8_t bytes[RESIDUE_BYTES];
    residue_write(a, bytes);
    for (int i = 0; i < RESIDUE_BYTES; i++) g.words[i / WORD_BYTES] |= (int64_t)bytes[i] << i % WORD_BYTES * 8;
    for (int round = 0, delta = 1; !divstep_is_zero(&g); round++) {
        CHECK(round < ROUNDS_MAX);
        struct divstep_row rows[2];
        delta = divstep_round(delta, (uint64_t)f.words[0], (uint64_t)g.words[0], rows);
        const struct divstep_number next_f = divstep_mix_numbers(rows[0], &f, &g);
        const struct residue next_d = divstep_mix_residues(rows[0], &d, &e);
        g = divstep_mix_numbers(rows[1], &f, &g);
        e = divstep_mix_residues(rows[1], &d, &e);
        f = next_f;
        d = next_d;
        scale = residue_multiply(scale, ROUND_SCALE);
    }
    return residue_multiply(f.words[WORDS - 1] < 0 ? residue_negate(d) : d, scale);
}
