/* Signatures that are no more than hashes, put in front of crypto/ed25519.h by the linker (--wrap) in the binary for sweeps and nowhere else.
 *
 * Anybody could forge them, and nobody in a simulated world does: liars there sign with their own keys. Signing is half of what a
 * simulated second needs otherwise, so twice as many seeds are looked at. A failure repeats with the same binary. */
#include "crypto/ed25519.h"
#include "crypto/sha256.h"

enum { HALVES = SIGNATURE_BYTES / HASH_BYTES };

/* The linker's --wrap demands these names. */
/* NOLINTBEGIN(bugprone-reserved-identifier) */
enum status __wrap_ed25519_verify(const uint8_t key[KEY_BYTES], struct slice message,
                                  const uint8_t signature[SIGNATURE_BYTES]);
void __wrap_ed25519_sign(const uint8_t secret[SECRET_BYTES], struct slice message,
                         uint8_t ret_signature[SIGNATURE_BYTES]);
enum status __wrap_ed25519_key_check_stored(const uint8_t key[KEY_BYTES]);
enum status __real_ed25519_key_check_stored(const uint8_t key[KEY_BYTES]);
void __wrap_second_signature_put(uint8_t *header, size_t bytes, const struct hash *chain,
                                 const uint8_t secret[SECRET_BYTES]);
/* NOLINTEND(bugprone-reserved-identifier) */

/* A message has two valid signatures here: the hash and its complement. */
static void complement(uint8_t signature[SIGNATURE_BYTES]) {
    for (size_t i = 0; i < SIGNATURE_BYTES; i++) signature[i] ^= 0xff;
}

void __wrap_second_signature_put(uint8_t *header, size_t bytes, const struct hash *chain,
                                 const uint8_t secret[SECRET_BYTES]) {
    (void)chain;
    (void)secret;
    complement(header + bytes - SIGNATURE_BYTES);
}

static void hash_signature_hash_of(const uint8_t key[KEY_BYTES], struct slice message,
                                   uint8_t ret_signature[SIGNATURE_BYTES]) {
    struct sha256 sha;
    struct hash hash;
    sha256_begin(&sha);
    sha256_add(&sha, key, KEY_BYTES);
    sha256_add(&sha, message.data, message.bytes);
    sha256_end(&sha, &hash);
    for (int i = 0; i < HALVES; i++) memcpy(ret_signature + (size_t)i * HASH_BYTES, hash.bytes, HASH_BYTES);
}

enum status __wrap_ed25519_verify(const uint8_t key[KEY_BYTES], struct slice message,
                                  const uint8_t signature[SIGNATURE_BYTES]) {
    uint8_t right[SIGNATURE_BYTES];
    hash_signature_hash_of(key, message, right);
    if (signature[0] != right[0]) complement(right);
    return memcmp(right, signature, SIGNATURE_BYTES) == 0 ? STATUS_OK : STATUS_BAD_SIGNATURE;
}

/* A secret ends in its public key (RFC 8032). */
void __wrap_ed25519_sign(const uint8_t secret[SECRET_BYTES], struct slice message,
                         uint8_t ret_signature[SIGNATURE_BYTES]) {
    hash_signature_hash_of(secret + ED25519_SEED_BYTES, message, ret_signature);
}

/* Every certificate names the keys of all past epochs again, so good keys are remembered. */
enum status __wrap_ed25519_key_check_stored(const uint8_t key[KEY_BYTES]) {
    static struct {
        bool is_used;
        uint8_t key[KEY_BYTES];
    } good[1 << 16];
    size_t at = (size_t)key[0] << 8 | key[1];
    if (good[at].is_used && memcmp(good[at].key, key, KEY_BYTES) == 0) return STATUS_OK;
    TRY(__real_ed25519_key_check_stored(key));
    good[at].is_used = true;
    memcpy(good[at].key, key, KEY_BYTES);
    return STATUS_OK;
}
