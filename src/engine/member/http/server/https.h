/* The certificate and key with which the API speaks TLS, for libmicrohttpd's GnuTLS sessions.
 *
 * Each connection holds the identity that was current when it began, so a new one can take over at any moment. */
#ifndef HTTP_HTTPS_H
#define HTTP_HTTPS_H

#include "base/bytes.h"
#include "base/status.h"

/* TLS 1.2 and 1.3, with forward secrecy and authenticated encryption only (RFC 9325). */
#define HTTPS_PRIORITIES                                                                                             \
    "NORMAL:-VERS-ALL:+VERS-TLS1.3:+VERS-TLS1.2:-KX-ALL:+ECDHE-ECDSA:+ECDHE-RSA:-CIPHER-ALL:+AES-128-GCM:"           \
    "+AES-256-GCM:+CHACHA20-POLY1305"

struct https_identity;

/* What is public about an identity. */
struct https_about {
    uint64_t from_us; /* when its certificate is valid */
    uint64_t until_us;
    struct slice pem; /* that certificate, then its public key */
};

/* From PEM: the server's certificate followed by any intermediate ones, and a key without a passphrase. BAD_FORMAT:
 * `chain` is not that. BAD_KEY: `key` is not. CONFLICT: they don't belong together. The caller is its first holder. */
enum status https_identity_make(struct slice chain, struct slice key, struct https_identity **ret_identity) MUST_USE;
/* One holder more or less; the last one frees it. NULL is ignored. */
struct https_identity *https_identity_hold(struct https_identity *identity);
void https_identity_release(struct https_identity *identity);
const struct https_about *https_identity_about(const struct https_identity *identity);

/* Lets a gnutls_session_t present it. If that fails, so does the handshake. */
void https_identity_present(const struct https_identity *identity, void *session);

#endif
