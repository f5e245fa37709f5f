/* These functions of libsodium need no sodium_init: they draw no randomness and have one portable implementation. */
#include "crypto/ed25519.h"

#include <sodium.h>

#include "base/check.h"

_Static_assert(crypto_sign_ed25519_PUBLICKEYBYTES == KEY_BYTES, "a key is one public key of the library");
_Static_assert(crypto_sign_ed25519_SECRETKEYBYTES == SECRET_BYTES, "a secret is one secret key of the library");
_Static_assert(crypto_sign_ed25519_BYTES == SIGNATURE_BYTES, "a signature is one of the library");
_Static_assert(crypto_sign_ed25519_SEEDBYTES == ED25519_SEED_BYTES, "a seed is one of the library");

/* The library wants a pointer even for the empty message. */
static const uint8_t *data_of(struct slice message) {
    static const uint8_t nothing[1];
    return message.bytes > 0 ? message.data : nothing;
}

enum status ed25519_verify(const uint8_t key[KEY_BYTES], struct slice message,
                           const uint8_t signature[SIGNATURE_BYTES]) {
    int verdict = crypto_sign_ed25519_verify_detached(signature, data_of(message), message.bytes, key);
    return verdict == 0 ? STATUS_OK : STATUS_BAD_SIGNATURE;
}

void ed25519_sign(const uint8_t secret[SECRET_BYTES], struct slice message, uint8_t ret_signature[SIGNATURE_BYTES]) {
    MUST(crypto_sign_ed25519_detached(ret_signature, NULL, data_of(message), message.bytes, secret));
}

void ed25519_from_seed(const uint8_t seed[ED25519_SEED_BYTES], uint8_t ret_secret[SECRET_BYTES],
                       uint8_t ret_key[KEY_BYTES]) {
    MUST(crypto_sign_ed25519_seed_keypair(ret_key, ret_secret, seed));
}

/* Our own key validation. libsodium accepts every prime-order point, and older versions also its sum with the point of
 * order two, so these checks are built to give the same result with every version. */

/* The subgroup order plus one, little-endian: multiplying by it fixes exactly the subgroup's points. */
static const uint8_t order_and_one[32] = {0xee, 0xd3, 0xf5, 0x5c, 0x1a, 0x63, 0x12, 0x58,       0xd6,
                                          0x9c, 0xf7, 0xa2, 0xde, 0xf9, 0xde, 0x14, [31] = 0x10};
/* (0, -1). */
static const uint8_t order_two[KEY_BYTES] = {
    0xec, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff,
    0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x7f,
};

/* libsodium rejects the neutral point, and its output is canonical, so no other encoding matches. */
enum status ed25519_key_check(const uint8_t key[KEY_BYTES]) {
    uint8_t same[KEY_BYTES];
    if (crypto_scalarmult_ed25519_noclamp(same, order_and_one, key) != 0) return STATUS_BAD_KEY;
    return memcmp(same, key, KEY_BYTES) == 0 ? STATUS_OK : STATUS_BAD_KEY;
}

/* Adding the point of order two twice returns the same bytes only if they were canonical. */
enum status ed25519_key_check_stored(const uint8_t key[KEY_BYTES]) {
    uint8_t other[KEY_BYTES];
    uint8_t back[KEY_BYTES];
    if (crypto_core_ed25519_is_valid_point(key) == 1) return STATUS_OK;
    if (crypto_core_ed25519_add(other, key, order_two) != 0) return STATUS_BAD_KEY;
    if (crypto_core_ed25519_add(back, other, order_two) != 0) return STATUS_BAD_KEY;
    bool is_canonical = memcmp(back, key, KEY_BYTES) == 0;
    return is_canonical && crypto_core_ed25519_is_valid_point(other) == 1 ? STATUS_OK : STATUS_BAD_KEY;
}
