/* Residues against OpenSSL's big numbers, mostly with limbs at the edges, where carries go wrong. */
#include "crypto/field25519.h"

#include <openssl/bn.h>

#include "../../skips.h"
#include "seeded.h"
#include "vectors.h"

static struct residue edgy_residue(struct prng *prng, BIGNUM *ret_number) {
    struct residue a;
    BN_zero(ret_number);
    for (int i = LIMBS - 1; i >= 0; i--) {
        const uint64_t most = UINT64_MAX, little = prng_below(prng, 80);
        const uint64_t choices[] = {0, little, most, most, most, most - little, most / 2, prng_next(prng)};
        a.limbs[i] = choices[prng_below(prng, sizeof choices / sizeof choices[0])];
        assert_true(BN_lshift(ret_number, ret_number, 64) && BN_add_word(ret_number, a.limbs[i]));
    }
    return a;
}

static void assert_residue(struct residue a, const BIGNUM *number) {
    uint8_t found[RESIDUE_BYTES], expected[RESIDUE_BYTES];
    assert_int_equal(BN_bn2lebinpad(number, expected, RESIDUE_BYTES), RESIDUE_BYTES);
    residue_write(a, found);
    assert_memory_equal(found, expected, RESIDUE_BYTES);
    residue_write(residue_read(expected), found);
    assert_memory_equal(found, expected, RESIDUE_BYTES);
}

static void limbs_at_their_bounds_then_the_results_of_big_numbers(void **state) {
    (void)state;
    if (!limbs_are_supported()) SKIP_BECAUSE("this processor lacks BMI2 or ADX");
    struct prng prng = seeded_prng();
    BN_CTX *context = BN_CTX_new();
    BN_CTX_start(context);
    BIGNUM *p = BN_CTX_get(context), *x = BN_CTX_get(context), *y = BN_CTX_get(context), *z = BN_CTX_get(context);
    assert_true(BN_set_bit(p, 255) && BN_sub_word(p, 19));
    for (int round = 0; round < 10000; round++) {
        struct residue a = edgy_residue(&prng, x), b = edgy_residue(&prng, y);
        assert_true(BN_mod_mul(z, x, y, p, context));
        assert_residue(residue_multiply(a, b), z);
        if (BN_mod_inverse(z, x, p, context) == NULL) BN_zero(z);
        assert_residue(residue_invert(a), z);
        assert_true(BN_mod_add(z, x, y, p, context));
        assert_residue(residue_add(a, b), z);
        assert_true(BN_nnmod(z, x, p, context));
        assert_residue(a, z);
        assert_int_equal(residue_is_odd(a), BN_is_odd(z));
        assert_true(BN_mod_sub(z, x, y, p, context));
        assert_residue(residue_subtract(a, b), z);
        b = residue_square_root(residue_multiply(a, a));
        assert_true(BN_mod_sqr(z, x, p, context));
        assert_residue(residue_multiply(b, b), z);
    }
    BN_CTX_end(context);
    BN_CTX_free(context);
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(limbs_at_their_bounds_then_the_results_of_big_numbers)};
    return cmocka_run_group_tests_name("field25519", tests, NULL, NULL);
}
