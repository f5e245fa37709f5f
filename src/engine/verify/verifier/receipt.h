/* COSE Receipts (RFC 9942): one member's statement that an entry is in the log, for generic tools. A receipt is
 * smaller than a quorum's certificate (wire/certificate.h), but only as trustworthy as its signer.
 *
 *   18([ << {1: algorithm, 4: h'mmmm', 15: {1: "credimus/<chain id in hex>"}, 395: 1} >>,
 *        {396: {-1: [ << [size, index, [hash ...]] >> ]}}, null, signature ])
 *
 * 395 is the tree type (1: RFC 9162 with SHA-256), 396 its proofs (-1: inclusion), and 15 the CWT claims of RFC 9597
 * (1: issuer). As RFC 9942 specifies, the signature covers a Sig_structure with an empty external_aad, whose payload
 * is the root over `size` leaves. The payload is detached, so a verifier must compute the root.
 *
 * Nothing else that a member signs can be mistaken for these bytes: a batch header has a 32-byte external_aad and no
 * issuer, and votes and checkpoints do not start like a Sig_structure (docs/clients/formats.md). */
#ifndef VERIFIER_RECEIPT_H
#define VERIFIER_RECEIPT_H

#include "base/bytes.h"
#include "base/limits.h"
#include "codec/cose.h"
#include "crypto/merkle.h"

struct receipt {
    enum cose_algorithm algorithm;
    uint32_t member; /* the signer, below MEMBERS_MAX */
    uint64_t size;   /* leaves under the signed root */
    uint64_t index;  /* of the entry, below `size` */
    uint32_t proof_count;
    struct hash proof[MERKLE_PROOF_MAX];
};

/* The longest proof: 64 hashes with their heads; the rest is below 320 bytes. */
#define RECEIPT_BYTES_MAX (MERKLE_PROOF_MAX * 34 + 320)

/* Signs the root over the first `size` leaves and encodes the receipt. The proof must lead to that root, and there
 * must be at least two leaves, since RFC 9942 has no empty path. */
void receipt_sign(const struct receipt *receipt, const struct hash *root, const struct hash *chain,
                  const uint8_t secret[SECRET_BYTES], struct writer *ret_bytes);

/* Decodes strictly, accepting only what receipt_sign writes. Checks only the format and the chain
 * (STATUS_WRONG_CHAIN). `ret_signature` points into `bytes`. */
enum status receipt_read(struct slice bytes, const struct hash *chain, struct receipt *ret_receipt,
                         const uint8_t **ret_signature) MUST_USE;

/* Verifies that `key` signed a root that includes the leaf `entry`. STATUS_BAD_SIGNATURE means a wrong signature or a
 * wrong entry; the root is detached, so they look the same. STATUS_BAD_PROOF: the path length does not fit the index.
 * `ret_receipt->member` names the signer, and is set whenever the receipt is well formed. */
enum status receipt_verify(struct slice bytes, struct slice entry, const struct hash *chain,
                           const uint8_t key[KEY_BYTES], struct receipt *ret_receipt) MUST_USE;

#endif
