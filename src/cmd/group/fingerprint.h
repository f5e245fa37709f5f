/* A group's fingerprint: six groups of five digits that members compare by phone to confirm that they share a
 * genesis.
 *
 * It is a deliberately slow hash of the chain id. Finding two groups with the same fingerprint takes about 2^50 such
 * hashes, which is why so few digits are enough. */
#ifndef CMD_FINGERPRINT_H
#define CMD_FINGERPRINT_H

#include "base/bytes.h"

enum { FINGERPRINT_GROUPS = 6, FINGERPRINT_BYTES = 6 * FINGERPRINT_GROUPS };

/* "01234 56789 ...": h(0) is the chain id and h(i + 1) = SHA-256(h(i) || chain id). Each group is five bytes of
 * h(2^18), modulo 100000. */
void fingerprint_of(const struct hash *chain, char ret_text[FINGERPRINT_BYTES]);

#endif
