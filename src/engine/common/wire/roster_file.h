/* A roster file lists the members of a later epoch, for a verifier that pins them instead of the genesis
 * (docs/trust/protocol.md 8). Text, strict, one encoding:
 *     credimus/roster/1
 *     chain <base64 of the chain id>
 *     roster <base64 of the roster record> */
#ifndef WIRE_ROSTER_FILE_H
#define WIRE_ROSTER_FILE_H

#include "wire/roster.h"

/* The record in base64, plus framing. */
#define ROSTER_FILE_BYTES_MAX ((RECORD_EPOCH_BYTES_MAX + 2) / 3 * 4 + 128)

/* Not for the first epoch, whose roster is in the genesis. */
void roster_file_put(struct writer *writer, const struct hash *chain, const struct roster *roster);
/* STATUS_WRONG_CHAIN for another group, STATUS_CONFLICT for a different number of places, STATUS_BAD_FORMAT,
 * STATUS_TOO_LARGE, or an error from roster_read. `ret_roster` is undefined on failure. */
enum status roster_file_read(struct slice text, const struct genesis *genesis, struct roster *ret_roster) MUST_USE;

#endif
