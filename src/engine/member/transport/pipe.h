/* The BIO that OpenSSL uses instead of a socket. Input is borrowed without copying; output collects in a buffer. No
 * byte is lost, repeated or reordered. */
#ifndef TRANSPORT_PIPE_H
#define TRANSPORT_PIPE_H

#include <openssl/bio.h>
#include <openssl/ssl.h>

#include "base/bytes.h"

/* Encryption pauses above this much output: enough to fill a socket buffer in a few calls, but small next to a
 * queue. */
#define PIPE_OUTPUT_TARGET ((size_t)256 * 1024)
/* Headroom for one more record and TLS's own messages (alerts, key updates). A peer that provokes more output without
 * reading it is disconnected. */
#define PIPE_OUTPUT_MAX (PIPE_OUTPUT_TARGET + (size_t)64 * 1024)

struct pipe {
    struct slice input; /* read from the socket, not taken by OpenSSL yet; borrowed */
    uint8_t *output;    /* owned; bytes for the socket */
    size_t output_bytes;
    size_t output_capacity;
};

/* The kind of BIO that works on a pipe; NULL when OpenSSL has no memory. Freed with BIO_meth_free after every session
 * that uses it. */
BIO_METHOD *pipe_method(void);

/* Makes `session` read and write through `pipe`, which outlives it. False when there is no memory. */
bool pipe_attach(struct pipe *pipe, BIO_METHOD *method, SSL *session);

/* Returns the buffered output, which the caller must free(), and starts a new buffer. */
uint8_t *pipe_detach_output(struct pipe *pipe, size_t *ret_bytes);

/* Frees a large buffer if it is empty. */
void pipe_shrink(struct pipe *pipe);

/* Frees the buffer. */
void pipe_clear(struct pipe *pipe);

#endif
