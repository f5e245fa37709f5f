/* A member's request to restart its lane, because it no longer knows what it signed there or its batches can't be
 * ordered (docs/trust/protocol.md 2). The lane's next life begins with the block that carries the request.
 *
 * A renewal signs, fixed width and big-endian:
 *     "credimus/renewal/1" || chain (32) || member (4) || begun (8) || nonce (8)
 * On the wire: [member, begun, nonce, signature]. `begun` uniquely identifies the life to end, so a renewal can't be
 * replayed. */
#ifndef WIRE_RENEWAL_H
#define WIRE_RENEWAL_H

#include "wire/header.h"
#include "wire/vote.h"

struct renewal {
    uint32_t member;
    uint64_t begun; /* the seq after which the current life began; 0 for the first */
    /* Lets the member tell its latest request from one that it has forgotten. */
    uint64_t nonce;
    uint8_t signature[SIGNATURE_BYTES];
};

#define RENEWAL_BYTES_MAX 96

void renewal_sign(struct renewal *renewal, const struct hash *chain, const uint8_t secret[SECRET_BYTES]);
/* STATUS_UNKNOWN_MEMBER, STATUS_BAD_SIGNATURE. */
enum status renewal_verify(const struct renewal *renewal, const struct hash *chain,
                           const struct keyring *keyring) MUST_USE;
void renewal_put(struct writer *writer, const struct renewal *renewal);
/* Strict: the member must be in range and `begun` must satisfy seq_is_base. */
enum status renewal_take(struct reader *reader, struct renewal *ret_renewal) MUST_USE;

/* The log leaf [22, renewal, last, next]: the old life ends at `last` and the new one starts after `next`. */
#define RECORD_RENEWAL_BYTES_MAX (RENEWAL_BYTES_MAX + 24)
void record_renewal_put(struct writer *writer, const struct renewal *renewal, uint64_t last, uint64_t next);
/* Strict: `next` must be above `last`. */
enum status record_renewal_read(struct slice bytes, struct renewal *ret_renewal, uint64_t *ret_last,
                                uint64_t *ret_next) MUST_USE;

#endif
