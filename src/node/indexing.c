/* Connects the index (index/index.h) to the ledger, the clock and the disk. */
#include "node/state.h"

static bool indexing_has_room(void *context) { return node_disk(context) == HTTP_DISK_ROOM; }

static enum status indexing_leaf(void *context, uint64_t index, struct slice *ret_bytes) {
    return ledger_read_leaf(((struct node *)context)->ledger, index, ret_bytes);
}

static void indexing_keep_note(void *context, uint32_t number, struct slice bytes) {
    ledger_keep_note(((struct node *)context)->ledger, number, bytes);
}

static void indexing_each_note(void *context, void (*note)(void *user, uint32_t number, struct slice bytes),
                               void *user) {
    ledger_each_note(((struct node *)context)->ledger, note, user);
}

void node_index_open(struct node *node) {
    const struct index_source source = {.context = node,
                                        .replica = node->replica,
                                        .now = node_time_now,
                                        .has_room = indexing_has_room,
                                        .leaf = indexing_leaf,
                                        .keep_note = indexing_keep_note,
                                        .each_note = indexing_each_note};
    node->index = index_open(&source, node->config->directory);
}
