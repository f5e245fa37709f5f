/* Ed25519 (RFC 8032) over libsodium: the signatures of votes, batches, checkpoints and evidence.
 *
 * Verification is strict and cofactorless: S must be below the group order, the public key must be canonical, and
 * neither the key nor R may be of small order. So every member gives the same verdict on the same bytes, and nobody
 * can turn one valid signature into another. Keys and randomness come from the caller; nothing here draws any. */
#ifndef CRYPTO_ED25519_H
#define CRYPTO_ED25519_H

#include <stddef.h>
#include <stdint.h>

#include "base/bytes.h"
#include "base/status.h"

enum { ED25519_SEED_BYTES = 32 };

/* STATUS_BAD_SIGNATURE unless `signature` over `message` verifies under `key`. */
enum status ed25519_verify(const uint8_t key[KEY_BYTES], struct slice message,
                           const uint8_t signature[SIGNATURE_BYTES]) MUST_USE;

/* Deterministic: one secret and one message give one signature. */
void ed25519_sign(const uint8_t secret[SECRET_BYTES], struct slice message, uint8_t ret_signature[SIGNATURE_BYTES]);

/* The key pair of RFC 8032, section 5.1.5. The secret is the seed followed by the public key. */
void ed25519_from_seed(const uint8_t seed[ED25519_SEED_BYTES], uint8_t ret_secret[SECRET_BYTES],
                       uint8_t ret_key[KEY_BYTES]);

/* STATUS_BAD_KEY unless `key` is the canonical encoding of a point of the prime-order subgroup other than the neutral
 * element: every key that ed25519_from_seed makes, and no other. For newly submitted keys. */
enum status ed25519_key_check(const uint8_t key[KEY_BYTES]) MUST_USE;

/* The same for keys already in a group's history, but also accepts a prime-order point plus the point of order two.
 * libsodium accepted these until late 2025 (CVE-2025-69277), so a ledger may contain one, and all members must keep
 * reading it alike. It harms only its owner: ed25519_verify is still consistent under it. */
enum status ed25519_key_check_stored(const uint8_t key[KEY_BYTES]) MUST_USE;

/* Tests the loaded library on signatures and keys where implementations are known to differ; takes a few milliseconds.
 * STATUS_BAD_SIGNATURE or STATUS_BAD_KEY on a mismatch, which would eventually make a member diverge. */
enum status ed25519_library_check(void) MUST_USE;

#endif
