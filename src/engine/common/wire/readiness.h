/* A small group needs every member's signature, so one that never starts, or a key that nobody holds, would halt it for good.
 * A key that the members have admitted therefore enters the roster only once its holder has signed that it is **ready**: it
 * hears every member and has executed their blocks up to a height (docs/trust/protocol.md 8).
 *
 * It signs, fixed width and big-endian:
 *     "credimus/ready/1" || chain (32) || epoch (8) || place (4) || height (8)
 * On the wire: [height, signature]. The rest follows from the admission. */
#ifndef WIRE_READINESS_H
#define WIRE_READINESS_H

#include "base/bytes.h"
#include "base/status.h"
#include "crypto/ed25519.h"
#include "crypto/sha256.h"

struct readiness {
    uint64_t height; /* at least 1 */
    uint8_t signature[SIGNATURE_BYTES];
};

/* What a readiness is for. */
struct readiness_subject {
    const struct hash *chain;
    uint64_t epoch; /* the one to end */
    uint32_t place;
};

struct readiness readiness_sign(struct readiness_subject subject, uint64_t height,
                                const uint8_t secret[SECRET_BYTES]);
/* STATUS_BAD_SIGNATURE. */
enum status readiness_verify(const struct readiness *readiness, struct readiness_subject subject,
                             const uint8_t key[KEY_BYTES]) MUST_USE;
void readiness_put(struct writer *writer, const struct readiness *readiness);
enum status readiness_take(struct reader *reader, struct readiness *ret_readiness) MUST_USE;

#endif
