/* Faster verification for keys that sign again and again. With the multiples of a key at hand, [S]B - [h]A takes 64
 * additions and no doubling.
 *
 * Invariant: the tables only ever confirm, and only what ed25519_verify accepts: the same equation, compared as the
 * same bytes, for keys of prime order. Every other signature is for ed25519_verify to judge, so members with and
 * without tables agree. */
#ifndef CRYPTO_ED25519_TABLES_H
#define CRYPTO_ED25519_TABLES_H

#include <stdbool.h>

#include "base/bytes.h"

struct ed25519_tables;

/* Size of the tables, which start as zeroed, 8-byte aligned memory: 384 KiB per place, touched on first use. */
size_t ed25519_tables_bytes(uint32_t places);

struct ed25519_claim {
    uint32_t place; /* its table is built when it meets a new key, which takes about a millisecond */
    const uint8_t *key;
    const uint8_t *signature;
};

/* Checks a batch of signatures over one message, each by its own equation. Returns how many, from the first on, are
 * valid; ask ed25519_verify about the rest. */
uint32_t ed25519_tables_confirm(struct ed25519_tables *tables, struct slice message,
                                const struct ed25519_claim *claims, uint32_t count);

#endif
