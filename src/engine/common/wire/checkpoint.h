/* Checkpoint: what every member signs after executing a height (docs/trust/protocol.md 5), a C2SP tlog-checkpoint:
 *     credimus/<first 16 hex characters of the chain id>
 *     <tree size>
 *     <root, base64>
 *     height <h>
 *     epoch <e>
 *     threshold <numerator>/<denominator>
 * each line ending in a newline. The signature is Ed25519 over exactly that text (signature type 0x01). */
#ifndef WIRE_CHECKPOINT_H
#define WIRE_CHECKPOINT_H

#include "wire/genesis.h"
#include "wire/keyring.h"

struct roster;

struct checkpoint {
    uint64_t size; /* leaves of the log */
    struct hash root;
    uint64_t height;
    uint64_t epoch;
    struct threshold threshold; /* in force in the state at height */
};

#define CHECKPOINT_TEXT_BYTES_MAX 256

/* Thresholds are compared by value. */
bool checkpoint_equal(const struct checkpoint *a, const struct checkpoint *b);

/* The form used in frames and handovers: height, size, root, epoch and threshold as six CBOR values, with no array
 * head. */
void checkpoint_fields_put(struct writer *writer, const struct checkpoint *checkpoint);
enum status checkpoint_fields_take(struct reader *reader, struct checkpoint *ret_checkpoint) MUST_USE;

void checkpoint_put(struct writer *writer, const struct checkpoint *checkpoint, const struct hash *chain);
/* Strict: re-encoding gives the same text. STATUS_WRONG_CHAIN, STATUS_BAD_FORMAT. */
enum status checkpoint_read(struct slice text, const struct hash *chain, struct checkpoint *ret_checkpoint) MUST_USE;
void checkpoint_sign(const struct checkpoint *checkpoint, const struct hash *chain,
                     const uint8_t secret[SECRET_BYTES], uint8_t ret_signature[SIGNATURE_BYTES]);
enum status checkpoint_verify(const struct checkpoint *checkpoint, const struct hash *chain,
                              const uint8_t key[KEY_BYTES], const uint8_t signature[SIGNATURE_BYTES]) MUST_USE;
/* The same under the key of a member; STATUS_UNKNOWN_MEMBER. */
enum status checkpoint_verify_member(const struct checkpoint *checkpoint, const struct hash *chain,
                                     const struct keyring *keyring, uint32_t member,
                                     const uint8_t signature[SIGNATURE_BYTES]) MUST_USE;

/* A signed note: the text and one line per signer, in member order. signatures[i] belongs to member signers[i]. */
struct checkpoint_signature {
    uint32_t member;
    uint8_t signature[SIGNATURE_BYTES];
};
void checkpoint_note_put(struct writer *writer, const struct checkpoint *checkpoint, const struct hash *chain,
                         const struct roster *roster, const struct checkpoint_signature *signatures, uint32_t count);
/* Parses the note and the signatures of roster members, whose name and key id must both match. Ignores unknown
 * signers, as signed-note requires. Refuses invalid signatures and repeated signers (STATUS_DUPLICATE).
 * `ret_signatures` has room for MEMBERS_MAX and is undefined on failure. */
enum status checkpoint_note_read(struct slice note, const struct hash *chain, const struct roster *roster,
                                 struct checkpoint *ret_checkpoint, struct checkpoint_signature *ret_signatures,
                                 uint32_t *ret_count) MUST_USE;

#endif
