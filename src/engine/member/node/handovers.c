/* A founder that loses its ledger knows only the genesis, in which it may be alone, or with members who have left since. So
 * a group that is or was founded small keeps its handovers beside the key, as `credimus member learn` would. They tell the
 * member whom to ask, and not to go on from an earlier epoch (docs/trust/protocol.md 2). */
#include <stdlib.h>

#include "base/check.h"
#include "home/keys.h"
#include "node/state.h"
#include "wire/handover_file.h"

/* Between attempts, while a handover is being fetched or the disk is full. */
enum { HANDOVERS_AGAIN_MS = 1000 };
/* Besides the base64. */
enum { HANDOVERS_LINE_BYTES = 16 };

static enum status handovers_put(struct replica *replica, struct writer *writer, size_t *ret_bytes) {
    *ret_bytes = 0;
    for (uint64_t epoch = 0; epoch < replica_roster(replica)->epoch; epoch++) {
        struct slice handover;
        TRY(replica_handover(replica, epoch, &handover));
        if (writer != NULL) handover_file_put(writer, handover);
        *ret_bytes += handover.bytes / 3 * 4 + HANDOVERS_LINE_BYTES;
    }
    return STATUS_OK;
}

static enum status handovers_write(struct node *node) {
    char path[CONFIG_PATH_BYTES];
    struct config_detail detail;
    size_t bytes;
    TRY(config_path(node->config->directory, HANDOVERS_FILE, path, sizeof path));
    TRY(handovers_put(node->replica, NULL, &bytes));
    uint8_t *text = malloc(bytes);
    CHECK(text != NULL);
    struct writer writer = writer_of(text, bytes);
    enum status status = handovers_put(node->replica, &writer, &bytes);
    if (status == STATUS_OK) status = writer_status(&writer);
    if (status == STATUS_OK) status = file_replace(path, 0644, writer_slice(&writer), &detail);
    free(text);
    return status;
}

void node_keep_handovers(struct node *node) {
    const struct roster *roster = replica_roster(node->replica);
    if (roster->epoch <= node->config->learned.epoch || replica_parting_roster(node->replica) != NULL) return;
    if (!roster_is_small(roster) && !quorum_is_small(genesis_count(&node->config->genesis))) return;
    if (uv_now(node->loop) < node->handovers_again_ms) return;
    if (handovers_write(node) == STATUS_OK)
        node->config->learned = *roster;
    else
        node->handovers_again_ms = uv_now(node->loop) + HANDOVERS_AGAIN_MS;
}
