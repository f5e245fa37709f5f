/* Two machines that run with one key would contradict each other, and never meet, since members call only their partners.
 * So a partner that is called by both passes **presences** between them (docs/trust/protocol.md 2). One that repeats the
 * receiver's own recent stamp proves that another machine has its key now, and no partner can forge that.
 *
 * It signs, fixed width and big-endian:
 *     "credimus/presence/1" || chain (32) || member (4) || step (1) || rank (1) || run (8) || stamp (8) ||
 *     heard run (8) || heard stamp (8)
 * On the wire: [member, step, rank, run, stamp, heard run, heard stamp, signature]. A knock is [member]. */
#ifndef WIRE_PRESENCE_H
#define WIRE_PRESENCE_H

#include "base/bytes.h"
#include "base/status.h"
#include "crypto/ed25519.h"
#include "crypto/sha256.h"

/* A partner keeps a member's link against a second caller until it has been silent for eight heartbeats. */
#define PRESENCE_SILENCE_US UINT64_C(2000000)
/* It knocks this often while the second caller waits. */
#define PRESENCE_KNOCK_US UINT64_C(1000000)

/* Each is answered by the next. */
enum presence_step {
    PRESENCE_KNOCK, /* from the partner, unsigned */
    PRESENCE_CALL,
    PRESENCE_ANSWER,
    PRESENCE_LAST,
};

/* The lower one gives way. */
enum presence_rank {
    RANK_GAVE_WAY,
    RANK_ASKING,  /* it signs nothing yet */
    RANK_CUT_OFF, /* it signs, but hears no quorum */
    RANK_WORKING,
};

struct presence {
    uint32_t member;
    enum presence_step step; /* all below is zero in a knock */
    enum presence_rank rank;
    uint64_t run; /* tells the signer's process from others with its key; not 0 */
    uint64_t stamp_us;
    uint64_t heard_run; /* of the presence that this one answers; a call has zeros */
    uint64_t heard_stamp_us;
    uint8_t signature[SIGNATURE_BYTES];
};

void presence_sign(struct presence *presence, const struct hash *chain, const uint8_t secret[SECRET_BYTES]);
/* STATUS_BAD_SIGNATURE. */
enum status presence_verify(const struct presence *presence, const struct hash *chain,
                            const uint8_t key[KEY_BYTES]) MUST_USE;
void presence_put(struct writer *writer, const struct presence *presence);
enum status presence_take(struct reader *reader, struct presence *ret_presence) MUST_USE;

#endif
