/* COSE_Sign1 (RFC 9052 section 4.2) in the one form that batch headers have:
 *
 *     18([ << {1: algorithm, 4: h'mmmm'} >>, {}, payload, signature ])
 *
 * that is Ed25519 with the member's number as the key id, two bytes, big-endian.
 *
 * This file only encodes and parses; the caller signs and verifies.
 *
 * Invariant: the protected header is a function of the algorithm and the member's number, nothing is unprotected, and
 * the encoding is canonical, so that these two, payload and signature determine every byte. */
#ifndef CODEC_COSE_H
#define CODEC_COSE_H

#include <stdint.h>

#include "base/bytes.h"

enum {
    COSE_MEMBER_MAX = 0xffff, /* the key id has two bytes */
    /* What cose_sign1_put writes beside the payload, at most: tag 1, array 1, protected header 8, unprotected 1,
     * head of the payload 9, signature 66. */
    COSE_SIGN1_OVERHEAD_BYTES = 86,
    /* What cose_sign1_put_to_be_signed writes beside payload and external_aad, at most: array 1, context 11,
     * protected header 8, two heads 18. */
    COSE_TO_BE_SIGNED_OVERHEAD_BYTES = 38,
};

/* Two names for the same signature scheme. The name is part of what is signed. */
enum cose_algorithm {
    COSE_EDDSA,   /* -8 (RFC 9053), deprecated because it does not name the curve */
    COSE_ED25519, /* -19 (RFC 9864) */
};

/* The name that members sign with under these rules (base/rules.h). */
static inline enum cose_algorithm cose_algorithm_of(uint32_t rules) { return rules >= 3 ? COSE_ED25519 : COSE_EDDSA; }
/* Whether every release that follows these rules can read the name. */
static inline bool cose_algorithm_fits(enum cose_algorithm algorithm, uint32_t rules) {
    return algorithm <= cose_algorithm_of(rules);
}

/* The first two entries of a protected header: algorithm and key id. `member` is at most COSE_MEMBER_MAX. */
void cose_put_signer(struct writer *writer, enum cose_algorithm algorithm, uint32_t member);
/* Statuses of codec/cbor.h, and STATUS_BAD_VALUE for other entries or another algorithm. */
enum status cose_take_signer(struct reader *reader, enum cose_algorithm *ret_algorithm,
                             uint32_t *ret_member) MUST_USE;

/* All pointers are borrowed from what was read. */
struct cose_sign1 {
    enum cose_algorithm algorithm;
    uint32_t member;
    struct slice protected_header; /* the content of the byte string */
    struct slice payload;
    const uint8_t *signature; /* SIGNATURE_BYTES */
};

/* Reads `data` as one whole COSE_Sign1; does not verify it. Statuses of codec/cbor.h, and STATUS_BAD_VALUE for
 * another algorithm, header parameters other than these two, anything unprotected, or a key id or signature of
 * another length. */
enum status cose_sign1_read(struct slice data, struct cose_sign1 *ret_object) MUST_USE;

/* `member` is at most COSE_MEMBER_MAX. */
void cose_sign1_put(struct writer *writer, enum cose_algorithm algorithm, uint32_t member, struct slice payload,
                    const uint8_t signature[SIGNATURE_BYTES]);

/* The Sig_structure (RFC 9052 section 4.4) ["Signature1", protected, external_aad, payload]: the bytes that are
 * signed. `external_aad` binds the signature to where it counts: the chain. */
void cose_sign1_put_to_be_signed(struct writer *writer, enum cose_algorithm algorithm, uint32_t member,
                                 struct slice payload, struct slice external_aad);
/* Reads a header label or value that must be this integer; STATUS_BAD_VALUE if it is another. */
enum status cose_take_exactly(struct reader *reader, int64_t expected) MUST_USE;

#endif
