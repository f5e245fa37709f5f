/* A successor has a new genesis, and nobody of the old group may be left to certify it. So each member tells its own hosts, with
 * its key, that "this genesis succeeds that one". Its **successors** are all such statements in a row, from the oldest that it
 * keeps to its present chain (src/engine/common/wire/README.md, "Successors").
 *
 * A statement signs, fixed width and big-endian:
 *     "credimus/successor/1" || the old chain (32) || the new chain (32) || place (4) || time (8) */
#ifndef WIRE_SUCCESSOR_H
#define WIRE_SUCCESSOR_H

#include "base/rules.h"
#include "crypto/ed25519.h"
#include "wire/genesis.h"

enum {
    /* The oldest statements go first. A host that has missed more must be set up again. */
    SUCCESSORS_MAX = 64,
    SUCCESSORS_BYTES_MAX = 1 << 20,
    /* Of one statement. */
    SUCCESSOR_HANDOVERS_BYTES_MAX = SUCCESSORS_BYTES_MAX / 2,
};

struct successor {
    struct hash after; /* the old chain */
    /* Lines of wire/handover_file.h, from the old chain's genesis to a roster that has the signing key. Borrowed. */
    struct slice handovers;
    struct genesis genesis;
    struct hash chain; /* of that genesis */
    uint64_t signed_us;
    uint8_t signature[SIGNATURE_BYTES];
};

/* A member that has only presumed that it had no other partners must say so, or its hosts would leave those that it has forgotten.
 * 0.4.0 would refuse a further line. So the signed time says it, by being the last microsecond of a second. */
static inline bool successor_presumes(uint64_t signed_us) { return signed_us % 1000000 == 999999; }
static inline uint64_t successor_time(uint64_t now_us, bool presumes) {
    return presumes ? now_us - now_us % 1000000 + 999999 : now_us - successor_presumes(now_us);
}

struct successors {
    struct hash chain; /* the member's, in which the statements end */
    uint32_t place;
    struct slice statements; /* borrowed, and may be empty */
};

/* Fills in `chain` and `signature`. */
void successor_sign(struct successor *successor, uint32_t place, const uint8_t secret[SECRET_BYTES]);
/* STATUS_BAD_SIGNATURE. */
enum status successor_verify(const struct successor *successor, uint32_t place,
                             const uint8_t key[KEY_BYTES]) MUST_USE;
/* Takes the first of the statements. `ret_successor` is undefined on failure. */
enum status successor_take(struct slice *rest, struct successor *ret_successor) MUST_USE;

/* Checks the form, and that each statement begins where the last has ended, but no signature. STATUS_VERSION for another
 * first line. */
enum status successors_read(struct slice text, struct successors *ret_successors) MUST_USE;
/* What the member had when it was in that chain: no statements, if none leads there. */
struct successors successors_until(const struct successors *successors, const struct hash *chain, uint32_t place);
/* At most SUCCESSORS_BYTES_MAX. `next` is NULL, or begins where `successors` end. */
void successors_put(struct writer *writer, const struct successors *successors, const struct successor *next);

/* A genesis as one line, "WORD BASE64". */
enum { GENESIS_LINE_BYTES_MAX = GENESIS_BYTES_MAX / 3 * 4 + 32 };
void successor_put_genesis(struct writer *writer, const char *word, const struct genesis *genesis);
enum status successor_take_genesis(struct slice *rest, const char *word, struct genesis *ret_genesis) MUST_USE;

#endif
