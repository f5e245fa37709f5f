/* What a member expects of the genesis of its CometBFT node (docs/clients/formats.md). */
#ifndef NODE_COMETBFT_TERMS_H
#define NODE_COMETBFT_TERMS_H

#include "base/bytes.h"
#include "base/rules.h"

#define COMETBFT_HOME         "cometbft" /* in the member's directory */
#define COMETBFT_CHAIN_PREFIX "credimus-"

enum {
    COMETBFT_APP_VERSION = 1,
    COMETBFT_BLOCK_BYTES_MIN = 8 * 1024 * 1024, /* room for the largest batch beside evidence and signatures */
    COMETBFT_CHAIN_ID_BYTES = sizeof COMETBFT_CHAIN_PREFIX + HASH_BYTES,
};

/* Of every validator. A node leaves block sync at once if its power reaches a third of the total, rounded down; with
 * power 1 that is true of every node in a group of four or five. */
static inline uint32_t cometbft_power(uint32_t rules) { return rules >= RULES_FINE_POWER ? 1000 : 1; }

/* The prefix and the first half of the chain id in hex: CometBFT allows 50 characters. */
static inline void cometbft_chain_id(const struct hash *chain, char ret_id[COMETBFT_CHAIN_ID_BYTES]) {
    memcpy(ret_id, COMETBFT_CHAIN_PREFIX, sizeof COMETBFT_CHAIN_PREFIX);
    bytes_to_hex(chain->bytes, HASH_BYTES / 2, ret_id + sizeof COMETBFT_CHAIN_PREFIX - 1);
}

#endif
