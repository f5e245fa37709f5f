/* The TLS settings of all sessions: only TLS 1.3 (RFC 8446), Ed25519 and X25519, with mutual certificates and no
 * resumption. OpenSSL's chain validation is replaced by a check of the peer's raw public key. Names, dates, issuers and
 * extensions play no part; CertificateVerify proves possession of the key. */
#ifndef TRANSPORT_TLS_H
#define TRANSPORT_TLS_H

#include <openssl/ssl.h>

#include "base/bytes.h"
#include "transport/certificate.h"
#include "transport/pipe.h"

/* Decides on a peer's key during the handshake, before the peer has proved that it holds it. STATUS_OK admits it.
 * `key` is NULL when the peer's certificate carries no Ed25519 key. */
typedef enum status tls_judge(void *session_context, const uint8_t *key);

/* Which key a member presents. */
enum tls_identity {
    TLS_OWN,
    /* For peers in another epoch, who know it by a different key. */
    TLS_SPARE,
    TLS_IDENTITIES
};

struct identity {
    EVP_PKEY *key; /* NULL: there is no such identity */
};

struct tls {
    SSL_CTX *context;
    struct identity identities[TLS_IDENTITIES];
    BIO_METHOD *method;
    tls_judge *judge;
    char words[CERTIFICATE_WORDS_BYTES]; /* self-description for each certificate; set by the owner */
    uint64_t run;                        /* likewise */
};

/* `tls` must not move until tls_close. Secrets are seed || public key; `spare` may be NULL. OpenSSL keeps its own
 * copies, which tls_close wipes.
 *   BAD_KEY  a public half does not match its seed
 *   IO       an OpenSSL error */
enum status tls_open(struct tls *tls, const uint8_t *secret, const uint8_t *spare, tls_judge *judge) MUST_USE;

/* Replaces both identities, for sessions that begin from now on. Errors as tls_open: nothing changes. */
enum status tls_set_identities(struct tls *tls, const uint8_t *secret, const uint8_t *spare) MUST_USE;
bool tls_has_spare(const struct tls *tls);

/* Call after freeing all sessions. Safe after a failed tls_open. */
void tls_close(struct tls *tls);

/* A session that reads and writes through `pipe`, for a client (the dialler) or a server, under an existing identity;
 * `session_context` is passed to the judge. Freed by SSL_free. NULL when OpenSSL refuses. */
SSL *tls_session(const struct tls *tls, enum tls_identity identity, struct pipe *pipe, bool client,
                 void *session_context);

/* Which rules the other end of a finished handshake knows (transport/certificate.h). */
uint32_t tls_peer_rules(const SSL *session);
uint64_t tls_peer_run(const SSL *session);

/* The peer's clock lead at the start of the handshake, minus its duration, and the peer's self-description. False if it
 * sent none. */
bool tls_peer_words(const SSL *session, int64_t *ret_ahead_us, char ret_words[CERTIFICATE_WORDS_BYTES]);
/* As certificate_release. */
void tls_peer_version(const SSL *session, char ret_version[CERTIFICATE_VERSION_BYTES]);

/* Whether a finished handshake agreed on this protocol by name (ALPN, RFC 7301). */
bool tls_speaks_credimus(const SSL *session);

/* Whether the oldest error waiting in OpenSSL's queue is an alert that the peer sent: the peer refused us. */
bool tls_peer_refused(void);
/* Before each call whose failure is looked into: empties OpenSSL's queue of errors. */
void tls_forget_errors(void);

#endif
