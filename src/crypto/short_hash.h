/* SipHash-2-4, for keys of tables in memory. Never part of the protocol: its value depends on the byte order. */
#ifndef CRYPTO_SHORT_HASH_H
#define CRYPTO_SHORT_HASH_H

#include "base/bytes.h"

/* Keyed by the first half of `key`; NULL stands for zeros. */
uint64_t short_hash(const struct hash *key, struct slice message);

#endif
