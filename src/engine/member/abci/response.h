/* The application's answers (ABCI 2.0). Each function writes fields of the response to one method; the server puts the envelope around
 * them. A response with no fields is valid, and is how ABCI says "nothing" or "fine". */
#ifndef ABCI_RESPONSE_H
#define ABCI_RESPONSE_H

#include "abci/request.h"

/* `height` and `app_hash` are those of the last committed block. */
void abci_put_info(struct writer *response, const char *version, uint64_t app_version, uint64_t height,
                   struct slice app_hash);
/* Accepts the validators and parameters of the node's genesis. */
void abci_put_init_chain(struct writer *response, struct slice app_hash);
/* ABCI_CHECK_TX and ABCI_QUERY: refuses with the status's name and text. STATUS_OK writes nothing. */
void abci_put_status(struct writer *response, enum status status);
/* ABCI_PROCESS_PROPOSAL and ABCI_VERIFY_VOTE_EXTENSION. */
void abci_put_verdict(struct writer *response, bool accept);
/* The extension for ABCI_EXTEND_VOTE, the chunk for ABCI_LOAD_SNAPSHOT_CHUNK, or one more transaction for ABCI_PREPARE_PROPOSAL. */
void abci_put_payload(struct writer *response, struct slice payload);

/* ABCI_FINALIZE_BLOCK takes one result for each transaction, any number of validator updates, and the hash. */
void abci_put_tx_success(struct writer *response);
void abci_put_validator_update(struct writer *response, struct abci_validator validator);
void abci_put_app_hash(struct writer *response, struct slice app_hash);
/* ABCI_COMMIT: the node may delete blocks below `height`. */
void abci_put_retain_height(struct writer *response, uint64_t height);

/* One more snapshot for ABCI_LIST_SNAPSHOTS. */
void abci_put_snapshot(struct writer *response, const struct abci_snapshot *snapshot);
/* After a rejection the node tries another snapshot. */
void abci_put_offer_result(struct writer *response, bool accept);
void abci_put_chunk_result(struct writer *response, bool accept);

#endif
