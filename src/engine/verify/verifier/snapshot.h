/* Offline verification of a snapshot (docs/trust/protocol.md 9), against a certificate accepted by verify_certificate whose
 * state names it, at its height or later. This shows that a quorum vouches for exactly these bytes; the machine
 * interprets them. */
#ifndef VERIFIER_SNAPSHOT_H
#define VERIFIER_SNAPSHOT_H

#include "verifier/verify.h"
#include "wire/snapshot.h"

/* Checks the chain and height, given at least the first chunk. Fails with STATUS_NOT_FOUND if the certified state
 * names no snapshot, STATUS_CONFLICT for another height, or as snapshot_head_take. It does not authenticate the
 * head. */
enum status verify_snapshot_head(const struct verify_result *certified, const struct genesis *genesis,
                                 struct slice bytes, struct snapshot_head *ret_head) MUST_USE;

/* Checks a whole snapshot: the head as above, the root by snapshot_check. */
enum status verify_snapshot(const struct verify_result *certified, const struct genesis *genesis, struct slice bytes,
                            struct snapshot_head *ret_head) MUST_USE;

#endif
