/* The rule for keys under libraries that judge them differently, and the check at a start against those that judge signatures
 * differently. The linker's --wrap puts such a library in front of the one that is installed. */
#include <sodium.h>

#include "base/prng.h"
#include "crypto/ed25519.h"
#include "vectors.h"

/* The point of order two, and one of order eight. */
static const char *const order_two = "ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f";
static const char *const order_eight = "26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05";

static bool is_of_2025;        /* the library takes points of prime order plus the one of order two for valid */
static uint32_t verifications; /* so many were asked for */
static uint32_t wrong_one;     /* this one gets the other verdict, counted from 1 */
static bool draws_nonces;

/* The linker's --wrap demands these names. */
/* NOLINTBEGIN(bugprone-reserved-identifier) */
int __real_crypto_scalarmult_ed25519_noclamp(unsigned char *q, const unsigned char *n, const unsigned char *p);
int __wrap_crypto_scalarmult_ed25519_noclamp(unsigned char *q, const unsigned char *n, const unsigned char *p);
int __real_crypto_core_ed25519_is_valid_point(const unsigned char *p);
int __wrap_crypto_core_ed25519_is_valid_point(const unsigned char *p);
int __real_crypto_sign_ed25519_verify_detached(const unsigned char *signature, const unsigned char *message,
                                               unsigned long long bytes, const unsigned char *key);
int __wrap_crypto_sign_ed25519_verify_detached(const unsigned char *signature, const unsigned char *message,
                                               unsigned long long bytes, const unsigned char *key);
int __real_crypto_sign_ed25519_detached(unsigned char *signature, unsigned long long *signature_bytes,
                                        const unsigned char *message, unsigned long long bytes,
                                        const unsigned char *secret);
int __wrap_crypto_sign_ed25519_detached(unsigned char *signature, unsigned long long *signature_bytes,
                                        const unsigned char *message, unsigned long long bytes,
                                        const unsigned char *secret);

/* The multiple by an even number loses the point of order two; by an odd one it keeps it. */
int __wrap_crypto_scalarmult_ed25519_noclamp(unsigned char *q, const unsigned char *n, const unsigned char *p) {
    uint8_t two[32], other[32];
    vectors_bytes(order_two, two, sizeof two);
    if (__real_crypto_scalarmult_ed25519_noclamp(q, n, p) == 0) return 0;
    if (!is_of_2025 || crypto_core_ed25519_add(other, p, two) != 0) return -1;
    if (__real_crypto_scalarmult_ed25519_noclamp(q, n, other) != 0) return -1;
    if ((n[0] & 1) != 0) assert_int_equal(crypto_core_ed25519_add(q, q, two), 0);
    return 0;
}

int __wrap_crypto_core_ed25519_is_valid_point(const unsigned char *p) {
    uint8_t two[32], other[32], back[32];
    vectors_bytes(order_two, two, sizeof two);
    if (__real_crypto_core_ed25519_is_valid_point(p) == 1) return 1;
    if (!is_of_2025 || crypto_core_ed25519_add(other, p, two) != 0) return 0;
    assert_int_equal(crypto_core_ed25519_add(back, other, two), 0);
    return memcmp(back, p, sizeof back) == 0 && __real_crypto_core_ed25519_is_valid_point(other) == 1;
}

int __wrap_crypto_sign_ed25519_verify_detached(const unsigned char *signature, const unsigned char *message,
                                               unsigned long long bytes, const unsigned char *key) {
    int verdict = __real_crypto_sign_ed25519_verify_detached(signature, message, bytes, key);
    return ++verifications == wrong_one ? -1 - verdict : verdict;
}

int __wrap_crypto_sign_ed25519_detached(unsigned char *signature, unsigned long long *signature_bytes,
                                        const unsigned char *message, unsigned long long bytes,
                                        const unsigned char *secret) {
    int done = __real_crypto_sign_ed25519_detached(signature, signature_bytes, message, bytes, secret);
    signature[0] ^= draws_nonces;
    return done;
}
/* NOLINTEND(bugprone-reserved-identifier) */

static int as_installed(void **state) {
    (void)state;
    is_of_2025 = draws_nonces = false;
    verifications = wrong_one = 0;
    return 0;
}

/* A point of prime order plus each of the eight points whose order divides eight. */
static void judge_sums(const uint8_t key[KEY_BYTES]) {
    uint8_t eighth[KEY_BYTES], sum[KEY_BYTES];
    vectors_bytes(order_eight, eighth, sizeof eighth);
    memcpy(sum, key, sizeof sum);
    for (int times = 0; times < 8; times++) {
        assert_int_equal(ed25519_key_check(sum), times == 0 ? STATUS_OK : STATUS_BAD_KEY);
        assert_int_equal(ed25519_key_check_stored(sum), times % 4 == 0 ? STATUS_OK : STATUS_BAD_KEY);
        assert_int_equal(crypto_core_ed25519_add(sum, sum, eighth), 0);
    }
    assert_memory_equal(sum, key, sizeof sum);
}

static void keys_of_every_order_then_one_rule_whatever_the_library(void **state) {
    (void)state;
    uint64_t seed = (uint64_t)rand();
    struct prng prng = prng_seeded(seed);
    printf("seed %llu\n", (unsigned long long)seed);
    for (int i = 0; i < 64; i++) {
        uint8_t key_seed[ED25519_SEED_BYTES], secret[SECRET_BYTES], key[KEY_BYTES];
        for (size_t at = 0; at < sizeof key_seed; at++) key_seed[at] = (uint8_t)prng_next(&prng);
        ed25519_from_seed(key_seed, secret, key);
        is_of_2025 = i % 2 == 1;
        judge_sums(key);
    }
}

/* y = 3 and y = p + 3 are one point; with the point of order two it would be let through, if it were canonical. */
static void every_encoding_that_is_not_canonical_then_refused(void **state) {
    (void)state;
    for (int i = 0; i < 2 * 19 * 2; i++) {
        uint8_t key[KEY_BYTES];
        memset(key, 0xff, sizeof key);
        key[0] = (uint8_t)(0xed + i % 19);
        key[31] = i / 19 % 2 == 0 ? 0x7f : 0xff;
        is_of_2025 = i >= 2 * 19;
        assert_int_equal(ed25519_key_check(key), STATUS_BAD_KEY);
        assert_int_equal(ed25519_key_check_stored(key), STATUS_BAD_KEY);
    }
}

static void library_of_either_kind_then_it_will_do(void **state) {
    (void)state;
    assert_int_equal(ed25519_library_check(), STATUS_OK);
    is_of_2025 = true;
    assert_int_equal(ed25519_library_check(), STATUS_OK);
}

static void library_that_judges_one_signature_otherwise_then_it_will_not_do(void **state) {
    (void)state;
    assert_int_equal(ed25519_library_check(), STATUS_OK);
    uint32_t asked = verifications;
    assert_in_range(asked, 8, 100);
    for (uint32_t i = 1; i <= asked; i++) {
        verifications = 0;
        wrong_one = i;
        assert_int_equal(ed25519_library_check(), STATUS_BAD_SIGNATURE);
    }
}

static void library_that_draws_nonces_then_it_will_not_do(void **state) {
    (void)state;
    draws_nonces = true;
    assert_int_equal(ed25519_library_check(), STATUS_BAD_SIGNATURE);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup(keys_of_every_order_then_one_rule_whatever_the_library, as_installed),
        cmocka_unit_test_setup(every_encoding_that_is_not_canonical_then_refused, as_installed),
        cmocka_unit_test_setup(library_of_either_kind_then_it_will_do, as_installed),
        cmocka_unit_test_setup(library_that_judges_one_signature_otherwise_then_it_will_not_do, as_installed),
        cmocka_unit_test_setup(library_that_draws_nonces_then_it_will_not_do, as_installed),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
