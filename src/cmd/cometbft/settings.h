/* The config.toml of a member's CometBFT node. The file is the operator's, except for the lines that end in a "# credimus:" mark: those
 * follow the member's configuration and the group's roster. */
#ifndef CMD_COMETBFT_SETTINGS_H
#define CMD_COMETBFT_SETTINGS_H

#include "home/config.h"

/* A node listens for peers this far from its member's port, and serves RPC this far from the member's API. */
enum { COMETBFT_PORT_OFFSET = 500 };

/* Fills in `config->cometbft` of a new member from its `api`, if its genesis asks for that engine. */
void cometbft_settings_choose(struct node_config *config);
/* What a new config.toml starts from. */
extern const char cometbft_settings_template[];
/* Copies `text` to `out` with the marked lines brought up to date. The peers are the members of `config->learned`. */
void cometbft_settings_update(const struct node_config *config, struct slice text, struct writer *out);

#endif
