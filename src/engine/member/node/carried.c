/* What a member had accepted while its old group stood still is not in a successor's state. `credimus group continue` leaves
 * those items in a file, and the member submits them again by itself, ahead of anything new if they fit its queue.
 *
 * Invariant: the file stays until all of it is executed or refused. After a crash it is read again; duplicates count once. */
#include <inttypes.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/check.h"
#include "codec/cbor.h"
#include "home/directory.h"
#include "home/keys.h"
#include "node/state.h"

void node_carried_close(struct node *node) {
    free(node->carried.file);
    node->carried = (struct carried){.file = NULL};
}

enum status node_carried_open(struct node *node) {
    char path[CONFIG_PATH_BYTES];
    struct config_detail detail;
    struct stat found;
    size_t bytes;
    node_carried_close(node);
    TRY(config_path(node->config->directory, CARRIED_FILE, path, sizeof path));
    if (stat(path, &found) != 0) return STATUS_OK;
    node->carried.file = malloc((size_t)found.st_size + 1);
    if (node->carried.file == NULL) return STATUS_NO_SPACE;
    enum status status = file_read(path, false, node->carried.file, (size_t)found.st_size + 1, &bytes, &detail);
    if (status == STATUS_OK)
        node->carried.rest = reader_of(slice_of(node->carried.file, bytes));
    else
        node_log(LOG_ERROR, "%s", detail.text);
    return status;
}

/* An item, and its content if one follows (recovery/leftovers.h). */
static enum status carried_take(struct reader *reader, struct slice *ret_item, struct slice *ret_content) {
    struct item item;
    *ret_content = slice_of(NULL, 0);
    TRY(item_take(reader, &item, ret_item));
    return reader->bytes > 0 && reader->data[0] >> 5 == CBOR_BYTES ? cbor_take_bytes(reader, ret_content) : STATUS_OK;
}

static bool carried_is_executed(const struct node *node) {
    struct replica_lane own;
    replica_lane(node->replica, node->config->member, &own);
    return own.committed_seq >= node->carried.last_seq;
}

static void carried_finish(struct node *node, bool is_whole) {
    char path[CONFIG_PATH_BYTES];
    MUST(config_path(node->config->directory, CARRIED_FILE, path, sizeof path));
    if (is_whole) (void)unlink(path);
    node_log(is_whole ? LOG_INFO : LOG_ERROR,
             "%" PRIu64 " items from the previous group were submitted again, %" PRIu64 " known or refused%s",
             node->carried.taken, node->carried.refused, is_whole ? "" : "; the rest of " CARRIED_FILE " is damaged");
    node_carried_close(node);
}

/* An item may depend on one that is still on its way, so a refusal counts only once those before it are executed. */
void node_carry_on(struct node *node) {
    struct carried *carried = &node->carried;
    if (carried->file == NULL || !turn_is_open(&node->turn)) return;
    while (carried->rest.bytes > 0) {
        struct reader rest = carried->rest;
        struct slice item, content;
        uint64_t seq;
        uint32_t index;
        if (carried_take(&rest, &item, &content) != STATUS_OK) {
            carried_finish(node, false);
            return;
        }
        enum status status = replica_submit(node->replica, node_now(node), item, content, &seq, &index);
        if (status == STATUS_BUSY || (status != STATUS_OK && !carried_is_executed(node))) return;
        if (status == STATUS_OK) {
            turn_touched(&node->turn);
            carried->last_seq = seq;
        }
        *(status == STATUS_OK ? &carried->taken : &carried->refused) += 1;
        carried->rest = rest;
    }
    if (carried_is_executed(node)) carried_finish(node, true);
}
