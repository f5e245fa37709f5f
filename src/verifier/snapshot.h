/* Offline verification of a snapshot (docs/trust/protocol.md 9), against a certificate accepted by verify_certificate whose
 * state names it, at its height or later. This shows that a quorum vouches for exactly these bytes; the machine
 * interprets them.
 *
 * Chunks can be checked as they arrive, so a newcomer need not hold more than it asked for. */
#ifndef VERIFIER_SNAPSHOT_H
#define VERIFIER_SNAPSHOT_H

#include "verifier/verify.h"
#include "wire/snapshot.h"

/* Checks the chain and height, given at least the first chunk. Fails with STATUS_NOT_FOUND if the certified state
 * names no snapshot, STATUS_CONFLICT for another height, or as snapshot_head_take. Only a chunk's proof authenticates
 * it. */
enum status verify_snapshot_head(const struct verify_result *certified, const struct genesis *genesis,
                                 struct slice bytes, struct snapshot_head *ret_head) MUST_USE;

/* Checks a chunk by its inclusion proof. Fails as snapshot_chunk_check, or with STATUS_NOT_FOUND. */
enum status verify_snapshot_chunk(const struct verify_result *certified, uint64_t index, struct slice chunk,
                                  const struct hash *proof, size_t proof_count) MUST_USE;

/* Checks a whole snapshot: the head as above, the root by snapshot_check. */
enum status verify_snapshot(const struct verify_result *certified, const struct genesis *genesis, struct slice bytes,
                            struct snapshot_head *ret_head) MUST_USE;

#endif
