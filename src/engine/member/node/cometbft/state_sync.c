/* CometBFT's state sync, with the snapshots that the state commits to. The metadata of an offer is the certificate that
 * names the snapshot, so it is verified by the members' signatures, like one from a peer (node/arrival.c).
 *
 * Invariant: nothing changes until all bytes have arrived and match the certified root. */
#include <inttypes.h>

#include "base/num.h"
#include "node/cometbft/methods.h"
#include "wire/frame.h"

enum { STATE_SYNC_FORMAT = 1, STATE_SYNC_CHUNK_BYTES = SNAPSHOT_FRAME_CHUNKS * SNAPSHOT_CHUNK_BYTES };

static uint64_t state_sync_chunk_count(const struct record_snapshot *record) {
    return (record->bytes + STATE_SYNC_CHUNK_BYTES - 1) / STATE_SYNC_CHUNK_BYTES;
}

static uint64_t state_sync_view_in(const struct node *node, struct slice first_chunk) {
    struct reader reader = reader_of(first_chunk);
    struct snapshot_head head;
    return snapshot_head_take(&reader, &node->config->chain, &head) == STATUS_OK ? head.view : 0;
}

uint64_t state_sync_view(struct node *node, uint64_t height) {
    struct slice chunk;
    return ledger_read_snapshot(node->ledger, height, 0, &chunk) == STATUS_OK ? state_sync_view_in(node, chunk) : 0;
}

enum abci_outcome state_sync_list(struct node *node, const struct abci_request *request, struct writer *response) {
    const struct record_snapshot *record = &replica_certified_parameters(node->replica)->snapshot;
    struct abci_snapshot snapshot = {.height = state_sync_view(node, record->height),
                                     .format = STATE_SYNC_FORMAT,
                                     .chunk_count = state_sync_chunk_count(record),
                                     .hash = slice_of(record->root.bytes, HASH_BYTES)};
    (void)request;
    snapshot.metadata = replica_snapshot_certificate(node->replica);
    if (snapshot.height > 0 && snapshot.metadata.bytes > 0) abci_put_snapshot(response, &snapshot);
    return ABCI_ANSWERED;
}

/* A newer snapshot may have been taken since this one was listed. */
enum abci_outcome state_sync_load(struct node *node, const struct abci_request *request, struct writer *response) {
    struct record_snapshot record = {.height = INT64_MAX};
    uint64_t index = request->load_chunk.index;
    if (request->load_chunk.format != STATE_SYNC_FORMAT) return ABCI_ANSWERED;
    while (ledger_find_snapshot(node->ledger, record.height - 1, &record) == STATUS_OK) {
        if (index >= state_sync_chunk_count(&record) ||
            state_sync_view(node, record.height) != request->load_chunk.height)
            continue;
        ledger_hold_snapshot(node->ledger, SNAPSHOT_READER_ENGINE, record.height);
        abci_put_payload(response,
                         replica_snapshot_chunks(node->replica, record.height, index * SNAPSHOT_FRAME_CHUNKS));
        break;
    }
    return ABCI_ANSWERED;
}

static enum status state_sync_begin(struct node *node, const struct abci_snapshot *snapshot) {
    struct record_snapshot record;
    if (snapshot->format != STATE_SYNC_FORMAT) return STATUS_VERSION;
    if (!node->takes_snapshots) return STATUS_UNAVAILABLE;
    TRY(replica_snapshot_named(node->replica, snapshot->metadata, &record));
    if (record.height <= machine_height(replica_machine(node->replica))) return STATUS_STALE;
    if (snapshot->chunk_count != state_sync_chunk_count(&record)) return STATUS_BAD_VALUE;
    return node_arrives(node, snapshot->metadata, &record);
}

static void state_sync_reject(struct node *node, enum status status) {
    node_log(LOG_WARNING, "rejected the snapshot of CometBFT height %" PRIu64 ": %s", node->bridge->offered,
             status == STATUS_STALE ? "this member is ahead of it" : status_text(status));
    node_arrival_free(node);
}

enum abci_outcome state_sync_offer(struct node *node, const struct abci_request *request, struct writer *response) {
    node->bridge->offered = request->offer_snapshot.height;
    enum status status = state_sync_begin(node, &request->offer_snapshot);
    if (status != STATUS_OK) state_sync_reject(node, status);
    abci_put_offer_result(response, status == STATUS_OK);
    return ABCI_ANSWERED;
}

/* Once it is complete the member restarts from it, and the node's next request waits for that. */
static enum status state_sync_take(struct node *node, uint64_t index, struct slice chunk) {
    struct arrival *arrival = &node->arrival;
    if (arrival->memory == NULL || index != arrival->bytes / STATE_SYNC_CHUNK_BYTES) return STATUS_MISSING;
    if (chunk.bytes != num_min_u64(STATE_SYNC_CHUNK_BYTES, arrival->record.bytes - arrival->bytes))
        return STATUS_BAD_VALUE;
    if (index == 0 && state_sync_view_in(node, chunk) != node->bridge->offered) return STATUS_CONFLICT;
    node_arrived(node, chunk);
    if (arrival->bytes < arrival->record.bytes) return STATUS_OK;
    TRY(snapshot_check(&arrival->record, slice_of(arrival->memory, arrival->bytes)));
    arrival->is_whole = true;
    return STATUS_OK;
}

enum abci_outcome state_sync_apply(struct node *node, const struct abci_request *request, struct writer *response) {
    enum status status = state_sync_take(node, request->apply_chunk.index, request->apply_chunk.chunk);
    if (status != STATUS_OK) state_sync_reject(node, status);
    abci_put_chunk_result(response, status == STATUS_OK);
    return ABCI_ANSWERED;
}
