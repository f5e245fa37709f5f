/* The home of a member's CometBFT node: MEMBER_DIR/cometbft. Everything in it follows from the member's directory, so the members have
 * nothing more to exchange than they do with the native engine. */
#ifndef CMD_COMETBFT_HOME_H
#define CMD_COMETBFT_HOME_H

#include "home/config.h"
#include "node/cometbft_terms.h"

/* Creates the home, or updates its keys and the marked lines of its config.toml. `config` has the member's secret. Blocks and the
 * record of what the validator has signed are never touched. STATUS_WRONG_CHAIN for the home of another group, STATUS_IO. */
enum status cometbft_home_write(const struct node_config *config, struct config_detail *ret_detail) MUST_USE;
/* Replaces only the key by which other nodes know this one. The key that it votes with stays. */
enum status cometbft_home_write_node_key(const struct node_config *config, const uint8_t secret[SECRET_BYTES],
                                         struct config_detail *ret_detail) MUST_USE;

#endif
