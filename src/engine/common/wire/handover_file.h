/* A handover file leads from the genesis to a later roster, for a member that missed the changes. It is text, with
 * one line per past epoch, in order, as in a certificate:
 *     handover <base64> */
#ifndef WIRE_HANDOVER_FILE_H
#define WIRE_HANDOVER_FILE_H

#include "wire/handover.h"

/* As much as a certificate can hold: about 200,000 epochs with four members, or 15,000 with 100. */
#define HANDOVER_FILE_BYTES_MAX ((size_t)256 << 20)

/* Consumes one line of `text` and advances `roster` by an epoch. `scratch` has HANDOVER_BYTES_MAX bytes. Returns
 * STATUS_NOT_FOUND at the end, STATUS_BAD_FORMAT for a malformed line, STATUS_TOO_LARGE, or an error from
 * handover_read or handover_verify. */
enum status handover_file_next(struct slice *text, const struct hash *chain, uint8_t *scratch,
                               struct roster *roster) MUST_USE;
/* Verifies each line against the previous roster, as a light client does. `roster` starts as the genesis roster
 * (roster_of) and ends as the newest; it is undefined on failure. `ret_lines` counts the valid lines. `scratch` and
 * the errors for a bad line are as above. */
enum status handover_file_follow(struct slice text, const struct hash *chain, uint8_t *scratch, struct roster *roster,
                                 uint64_t *ret_lines) MUST_USE;
/* Writes its line. */
void handover_file_put(struct writer *writer, struct slice handover);

#endif
