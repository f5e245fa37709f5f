/* Certificate: the envelope that carries a member's identity key into TLS: X.509 version 3, self-signed with Ed25519
 * (RFC 8410), the same for the same key. Its dates are constants, for nobody reads them.
 *
 * Its organisation says which rules this release knows (base/rules.h): "rules 2". The first release looks at the key alone
 * and has no such name, so this tells it nothing and disturbs nothing, where it would refuse a frame that it does not know.
 *
 * Its comment says what time it is for its owner, and whatever else the owner has to say before any frame: "1767323045000006 words". Only
 * people are told of it, when two members don't find each other. */
#ifndef TRANSPORT_CERTIFICATE_H
#define TRANSPORT_CERTIFICATE_H

#include <stdbool.h>

#include <openssl/evp.h>
#include <openssl/x509.h>

#include "base/bytes.h"

/* The private key of a secret (seed || public key), or NULL when OpenSSL refuses. Freed, and wiped, by EVP_PKEY_free.
 */
EVP_PKEY *certificate_key(const uint8_t secret[SECRET_BYTES]);

enum { CERTIFICATE_WORDS_BYTES = 512 };

/* `words` are printable ASCII, shorter than CERTIFICATE_WORDS_BYTES. NULL when OpenSSL refuses. Freed by X509_free. */
X509 *certificate_make(EVP_PKEY *key, uint64_t wall_us, const char *words);

/* The newest rules that the owner knows: RULES_FIRST when the certificate does not say. Any certificate will do. */
uint32_t certificate_rules(const X509 *certificate);
/* Whether its organisational unit says "early votes": the owner copes with votes that are not durable yet. */
bool certificate_early_votes(const X509 *certificate);

/* What it says of the time and otherwise. False when it says nothing, or nothing in this form. Any certificate will do; the words are ASCII
 * without control characters. */
bool certificate_comment(const X509 *certificate, uint64_t *ret_wall_us, char ret_words[CERTIFICATE_WORDS_BYTES]);

/* The raw public key of `key`: BAD_KEY unless it is an Ed25519 key. */
enum status certificate_raw_key(const EVP_PKEY *key, uint8_t ret_key[KEY_BYTES]) MUST_USE;

#endif
