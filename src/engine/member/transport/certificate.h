/* The self-signed X.509 v3 certificate that carries a member's Ed25519 key into TLS (RFC 8410). Its dates are
 * constants, since they are never checked.
 *
 * The organisation advertises the newest supported rules (base/rules.h): "rules 12".
 *
 * The description is the owner's release.
 *
 * The serial number is the owner's **run**: a random number that tells its process from another with the same key.
 *
 * The comment holds the owner's clock and self-description: "1767323045000006 words". It only helps operators diagnose
 * connection problems. */
#ifndef TRANSPORT_CERTIFICATE_H
#define TRANSPORT_CERTIFICATE_H

#include <stdbool.h>

#include <openssl/evp.h>
#include <openssl/x509.h>

#include "base/bytes.h"

/* The private key of a secret (seed || public key), or NULL when OpenSSL refuses. Freed, and wiped, by EVP_PKEY_free.
 */
EVP_PKEY *certificate_key(const uint8_t secret[SECRET_BYTES]);

enum { CERTIFICATE_WORDS_BYTES = 512, CERTIFICATE_VERSION_BYTES = 32 };

/* `words` are printable ASCII, shorter than CERTIFICATE_WORDS_BYTES. NULL when OpenSSL refuses. Freed by X509_free. */
X509 *certificate_make(EVP_PKEY *key, uint64_t run, uint64_t wall_us, const char *words);

/* Any run is at least this, and any other serial number counts as the run 0. */
#define CERTIFICATE_RUN_MIN (UINT64_C(1) << 63)
uint64_t certificate_run_of(const X509 *certificate);

/* The newest rules that the owner knows: RULES_FIRST when the certificate does not say. Any certificate will do. */
uint32_t certificate_rules(const X509 *certificate);
/* The release that the owner claims: a digit, then letters, digits, '.', '+' and '-'. Empty if it is anything else. */
void certificate_release(const X509 *certificate, char ret_version[CERTIFICATE_VERSION_BYTES]);

/* Parses the comment of any certificate; false if absent or malformed. The words are printable ASCII. */
bool certificate_comment(const X509 *certificate, uint64_t *ret_wall_us, char ret_words[CERTIFICATE_WORDS_BYTES]);

/* The raw public key of `key`: BAD_KEY unless it is an Ed25519 key. */
enum status certificate_raw_key(const EVP_PKEY *key, uint8_t ret_key[KEY_BYTES]) MUST_USE;

#endif
