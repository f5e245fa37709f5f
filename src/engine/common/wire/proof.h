/* Misbehaviour proofs: the two conflicting signed objects, whole; anyone can check them (docs/trust/protocol.md 2, 4).
 *     fork  [1, header a, header b]     COSE_Sign1 byte strings: same member and seq, different hashes
 *     vote  [2, vote a, vote b]         byte strings of encoded votes that conflict
 * a sorts before b bytewise, so that one pair has one encoding. */
#ifndef WIRE_PROOF_H
#define WIRE_PROOF_H

#include "wire/header.h"
#include "wire/vote.h"

enum proof_kind { PROOF_FORK = 1, PROOF_VOTE = 2 };

struct proof {
    enum proof_kind kind;
    uint32_t member; /* the offender */
    uint64_t at;     /* seq of the forked batch, or view of the votes */
    uint64_t epoch;  /* of the votes; 0 for a fork */
    struct slice a;
    struct slice b;
};

#define PROOF_BYTES_MAX (2 * HEADER_BYTES_MAX + 64)

/* A proof file is one line: this, and the base64 of the proof. */
#define PROOF_FILE_PREFIX "credimus/proof/1 "
enum { PROOF_FILE_BYTES_MAX = PROOF_BYTES_MAX / 3 * 4 + 128 };
/* Decodes the proof in such a file into `buffer`. STATUS_BAD_FORMAT, or an error from base64_decode. */
enum status proof_file_read(struct slice file, uint8_t buffer[PROOF_BYTES_MAX], struct slice *ret_proof) MUST_USE;

/* Encodes two conflicting signed objects, given in either order. Only proof_verify checks that they conflict. */
void proof_put(struct writer *writer, enum proof_kind kind, struct slice a, struct slice b);
/* Form only; member and at are filled from the objects inside. Borrows from `bytes`. */
enum status proof_read(struct slice bytes, const struct hash *chain, struct proof *ret_proof) MUST_USE;
/* STATUS_NOT_PROOF when the two objects do not conflict, else the status of the signatures. */
enum status proof_verify(struct slice bytes, const struct hash *chain, const struct keyring *keyring,
                         struct proof *ret_proof) MUST_USE;
/* False if a release limited to these rules (base/rules.h) might not parse the proof. Checks nothing else. */
bool proof_fits(struct slice bytes, uint32_t rules);

#endif
