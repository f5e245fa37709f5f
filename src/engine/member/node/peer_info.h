/* What each peer reports about itself on connecting, or why there is no link to it. This is unsigned, and is used only
 * to help operators diagnose connection problems.
 *
 *     <64 hex digits of the chain id> <address>            optional address, as in "peers" of config.json */
#ifndef NODE_PEER_INFO_H
#define NODE_PEER_INFO_H

#include "home/config.h"
#include "transport/transport.h"

/* Clock skew worth reporting. Less may just be handshake latency, and is harmless. */
#define PEER_INFO_APART_US INT64_C(2000000)

/* This member's report. */
void peer_info_words(const struct node_config *config, char ret_words[TRANSPORT_WORDS_BYTES]);
/* Why there is no usable link, in the API's terms (web/openapi.yaml); NULL if there is one. */
const char *peer_info_trouble(const struct transport_peer_info *info, const struct hash *chain);
/* The peer's advertised address (borrowed), or NULL. */
const char *peer_info_address(const struct transport_peer_info *info);

#endif
