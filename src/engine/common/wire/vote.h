/* Votes of the agreement and the certificates that q of them make (docs/trust/protocol.md 4).
 *
 * A vote signs, fixed width and big-endian:
 *     "credimus/vote/1" || chain (32) || epoch (8) || view (8) || kind (1) || block hash (32)
 * On the wire: [epoch, view, kind, hash, member, signature]. A certificate: [epoch, view, kind, hash, [[member,
 * signature] ...]], members ascending. A nullify vote has a zero hash. */
#ifndef WIRE_VOTE_H
#define WIRE_VOTE_H

#include <stdbool.h>

#include "base/bytes.h"
#include "base/limits.h"
#include "base/status.h"
#include "quorum/tally.h"
#include "wire/keyring.h"

enum vote_kind { VOTE_NOTARIZE = 1, VOTE_NULLIFY = 2, VOTE_FINALIZE = 3 };

struct vote {
    uint64_t epoch;
    uint64_t view;
    enum vote_kind kind;
    struct hash block; /* zeros for nullify */
    uint32_t member;
    uint8_t signature[SIGNATURE_BYTES];
};

struct vote_signature {
    uint32_t member;
    uint8_t signature[SIGNATURE_BYTES];
};

/* A quorum of matching votes: a notarization, nullification or finalization. */
struct vote_certificate {
    uint64_t epoch;
    uint64_t view;
    enum vote_kind kind;
    struct hash block;
    uint32_t count;
    struct vote_signature votes[MEMBERS_MAX];
};

#define VOTE_BYTES_MAX             160
#define VOTE_CERTIFICATE_BYTES_MAX (MEMBERS_MAX * 72 + 80)

void vote_sign(struct vote *vote, const struct hash *chain, const uint8_t secret[SECRET_BYTES]);
/* STATUS_UNKNOWN_MEMBER, STATUS_BAD_SIGNATURE. */
enum status vote_verify(const struct vote *vote, const struct hash *chain, const struct keyring *keyring) MUST_USE;
void vote_put(struct writer *writer, const struct vote *vote);
/* Strict: known kind, view >= 1, hash zero iff nullify. */
enum status vote_take(struct reader *reader, struct vote *ret_vote) MUST_USE;

void vote_certificate_put(struct writer *writer, const struct vote_certificate *certificate);
/* Strict: members ascending and distinct, 1 .. MEMBERS_MAX votes. `ret_certificate` is undefined on failure: it is
 * too large to copy each time. */
enum status vote_certificate_take(struct reader *reader, struct vote_certificate *ret_certificate) MUST_USE;
/* At least q(t) distinct known members, every signature good: STATUS_BELOW_THRESHOLD, STATUS_UNKNOWN_MEMBER,
 * STATUS_BAD_SIGNATURE. */
enum status vote_certificate_verify(const struct vote_certificate *certificate, const struct hash *chain,
                                    const struct keyring *keyring, struct threshold threshold) MUST_USE;

/* Whether two verified votes by one member in one view conflict (docs/trust/protocol.md 4): two different notarize votes,
 * two different finalize votes, or nullify and finalize. */
bool vote_conflicts(const struct vote *a, const struct vote *b);

#endif
