/* The ABCI methods, one function each; private to this folder. */
#ifndef NODE_COMETBFT_METHODS_H
#define NODE_COMETBFT_METHODS_H

#include "abci/response.h"
#include "node/cometbft/bridge.h"
#include "node/cometbft_terms.h"
#include "node/state.h"
#include "replica/external.h"

typedef enum abci_outcome bridge_method(struct node *node, const struct abci_request *request,
                                        struct writer *response);

/* bridge.c: stops the node with a sentence, which goes into both logs. */
enum abci_outcome bridge_refuse(struct writer *response, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* handshake.c */
bridge_method handshake_info, handshake_init_chain;

/* muting.c: after each durable turn. */
void muting_follow(struct bridge *bridge);

/* consensus.c */
bridge_method consensus_check_tx, consensus_prepare, consensus_process, consensus_extend, consensus_verify,
    consensus_finalize, consensus_commit;

/* validators.c */
bridge_method validators_filter_peer;
/* The member whose key has this address; MEMBERS_MAX if there is none. */
uint32_t validators_find(const struct roster *roster, struct slice address);
/* The changes that the newest executed block made. */
void validators_put_updates(const struct machine *machine, struct writer *response);

/* state_sync.c */
bridge_method state_sync_list, state_sync_load, state_sync_offer, state_sync_apply;
/* CometBFT's height of the snapshot that the ledger has of our `height`; 0 if it cannot be read. */
uint64_t state_sync_view(struct node *node, uint64_t height);

#endif
