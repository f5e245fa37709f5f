/* The fingerprint of a group: what its members read to each other by phone to see that all have the same genesis. Six groups of five digits.
 *
 * It stands for the chain id, of which it is a hash made slow on purpose: whoever wants to give two members two different groups with one
 * fingerprint has to do some 2^50 times the work of one. That is why so few digits are enough. */
#ifndef CMD_FINGERPRINT_H
#define CMD_FINGERPRINT_H

#include "base/bytes.h"

enum { FINGERPRINT_GROUPS = 6, FINGERPRINT_BYTES = 6 * FINGERPRINT_GROUPS };

/* "01234 56789 ...": h(0) is the chain id, h(i + 1) = SHA-256(h(i) || chain id), and of h(2^18) each five bytes, as a number, give
 * its last five digits. */
void fingerprint_of(const struct hash *chain, char ret_text[FINGERPRINT_BYTES]);

#endif
