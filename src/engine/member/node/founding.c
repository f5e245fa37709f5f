/* A member's first start in a successor group (docs/trust/protocol.md 9): its ledger begins from the founding state stored
 * next to the genesis. A member that loses its ledger starts this way again, then recovers as usual. One that has joined later
 * needs no such file, which has all reports and so is not for whoever holds an invitation: it fetches a snapshot once it is admitted.
 *
 * Invariant: every member begins with the same state, or not at all. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/check.h"
#include "base/region.h"
#include "home/keys.h"
#include "ledger/begin.h"
#include "ledger/gaps.h"
#include "ledger/retention.h"
#include "machine/topic_reads.h"
#include "node/state.h"

static void founding_put_chunk(void *context, struct slice chunk) {
    struct writer *writer = context;
    writer_put(writer, chunk.data, chunk.bytes);
}

/* The new chain commits to its own snapshot, not to the founding state. */
static enum status founding_fill_ledger(struct node *node, const struct machine *machine) {
    struct ledger_beginning beginning = {.machine = machine};
    machine_snapshot(machine, &beginning.record);
    uint8_t *bytes = malloc(beginning.record.bytes);
    if (bytes == NULL) return STATUS_NO_SPACE;
    struct writer writer = writer_of(bytes, beginning.record.bytes);
    machine_save(machine, founding_put_chunk, &writer);
    CHECK(writer_status(&writer) == STATUS_OK && writer.bytes == beginning.record.bytes);
    beginning.bytes = writer_slice(&writer);
    enum status status = ledger_begin(node->ledger, &beginning, NULL, 0);
    free(bytes);
    return status == STATUS_OK ? ledger_commit(node->ledger) : status;
}

static bool founding_has_checks(const struct machine *machine) {
    for (struct machine_topic topic = {0}; machine_topic_next(machine, topic.record.name, &topic);)
        if (topic.record.checks.opened > 0) return true;
    return false;
}

static enum status founding_from_state(struct node *node, struct slice state, bool *ret_has_checks) {
    const struct genesis *genesis = &node->config->genesis;
    size_t bytes = machine_bytes(genesis);
    void *memory = region_take(bytes);
    if (memory == NULL) return STATUS_NO_SPACE;
    struct machine *machine = machine_init(memory, bytes, genesis);
    machine_supply(machine, region_take);
    enum status status = machine_found(machine, state);
    if (status == STATUS_OK) status = founding_fill_ledger(node, machine);
    if (status == STATUS_OK) *ret_has_checks = founding_has_checks(machine);
    machine_give_back(machine, region_give);
    region_give(memory, bytes);
    return status;
}

static enum status read_state(struct node *node, const char *path, struct slice *ret_state) {
    /* One extra byte, to detect a file that is too long. */
    size_t capacity = (size_t)node->config->genesis.after.state_bytes + 1, bytes;
    struct config_detail detail;
    uint8_t *data = malloc(capacity);
    if (data == NULL) return STATUS_NO_SPACE;
    enum status status = file_read(path, false, data, capacity, &bytes, &detail);
    if (status == STATUS_OK) {
        *ret_state = slice_of(data, bytes);
    } else {
        free(data);
    }
    return status;
}

/* With the old group's genesis, the member would resume that group, alone and without its ledger. */
static enum status expect_no_state(const char *path) {
    if (access(path, F_OK) != 0) return STATUS_OK;
    node_log(LOG_ERROR,
             "%s exists, but %s names no predecessor group. Copy both from the same run of credimus refound", path,
             GENESIS_FILE);
    return STATUS_CONFLICT;
}

bool node_lacks_founding(const struct node *node) {
    char path[CONFIG_PATH_BYTES];
    const struct node_config *config = node->config;
    const struct genesis *genesis = &config->genesis;
    bool is_founder =
        genesis_has(genesis, config->member) &&
        memcmp(genesis->keys[config->member], config->secret + SECRET_BYTES - KEY_BYTES, KEY_BYTES) == 0;
    return genesis_succeeds(genesis) && genesis->engine == ENGINE_NATIVE && !is_founder && node->takes_snapshots &&
           ledger_height(node->ledger) == 0 &&
           config_path(config->directory, FOUNDING_FILE, path, sizeof path) == STATUS_OK && access(path, F_OK) != 0;
}

static enum status founding_begin_ledger(struct node *node, bool *ret_has_checks) {
    char path[CONFIG_PATH_BYTES];
    struct slice state;
    if (ledger_height(node->ledger) > 0) return STATUS_OK;
    TRY(config_path(node->config->directory, FOUNDING_FILE, path, sizeof path));
    if (!genesis_succeeds(&node->config->genesis)) return expect_no_state(path);
    enum status status = read_state(node, path, &state);
    if (status == STATUS_OK) {
        status = founding_from_state(node, state, ret_has_checks);
        free((void *)(uintptr_t)state.data);
    }
    if (status == STATUS_OK) {
        node_log(LOG_INFO, "continuing from the previous group, at height %" PRIu64,
                 node->config->genesis.after.height);
        return status;
    }
    node_log(LOG_ERROR,
             "%s does not match %s: %s. Copy both from the output of credimus refound, or from another member", path,
             GENESIS_FILE, status_text(status));
    return status;
}

/* The predecessor's log. */

static uint64_t founding_gap_end(struct ledger *ledger) {
    struct log_gap gap;
    enum status status;
    do status = ledger_find_gap(ledger, &gap);
    while (status == STATUS_BUSY);
    return status == STATUS_OK ? gap.end : 0;
}

/* Stores the piece that the ledger lacks next, wherever it is in the file; mostly it follows the last one. */
static enum status founding_take_piece(struct ledger *ledger, FILE *file, uint64_t wanted, uint8_t *piece) {
    for (unsigned ends = 0; ends < 2;) {
        struct reader head = reader_of(slice_of(piece, fread(piece, 1, FOUNDING_LOG_HEAD_BYTES, file)));
        uint64_t end;
        uint32_t bytes;
        if (head.bytes == 0) {
            ends++;
            if (fseek(file, 0, SEEK_SET) != 0) return STATUS_IO;
            continue;
        }
        TRY(reader_u64(&head, &end));
        TRY(reader_u32_to(&head, LOG_PIECE_BYTES_MAX, &bytes));
        if (end == wanted) return ledger_fill_gap(ledger, end, slice_of(piece, fread(piece, 1, bytes, file)));
        if (fseek(file, (long)bytes, SEEK_CUR) != 0) return STATUS_IO;
    }
    return STATUS_NOT_FOUND;
}

/* Whatever the file lacks or has wrong is left to the peers. */
static enum status founding_read_log(struct node *node, FILE *file) {
    enum { PIECES_PER_COMMIT = 16 };
    struct log_pace pace = log_pace_from(uv_hrtime() / 1000);
    uint8_t *piece = malloc(LOG_PIECE_BYTES_MAX);
    enum status status = STATUS_OK;
    CHECK(piece != NULL);
    for (uint64_t count = 1, end; status == STATUS_OK && (end = founding_gap_end(node->ledger)) > 0; count++) {
        if (log_pace_due(&pace, uv_hrtime() / 1000))
            node_log(LOG_INFO, "reading " FOUNDING_LOG_FILE ": %" PRIu64 " leaves are left", end);
        status = founding_take_piece(node->ledger, file, end, piece);
        if (status == STATUS_OK && count % PIECES_PER_COMMIT == 0) status = ledger_commit(node->ledger);
    }
    free(piece);
    if (status != STATUS_OK && status != STATUS_NOT_FOUND)
        node_log(LOG_WARNING, "can't use the rest of " FOUNDING_LOG_FILE ": %s", status_text(status));
    return ledger_commit(node->ledger);
}

/* A member that prunes reads the old log only once, and only for the sake of spot checks. Pruning then spares what they need. */
enum status node_found(struct node *node) {
    char path[CONFIG_PATH_BYTES];
    bool has_checks = false;
    if (node_lacks_founding(node)) return STATUS_OK;
    TRY(founding_begin_ledger(node, &has_checks));
    if (!genesis_succeeds(&node->config->genesis) || (retention_drops_log(node->config->retain) && !has_checks))
        return STATUS_OK;
    TRY(config_path(node->config->directory, FOUNDING_LOG_FILE, path, sizeof path));
    FILE *file = fopen(path, "rbe");
    if (file == NULL && errno != ENOENT) node_log(LOG_WARNING, "can't open %s: %s", path, strerror(errno));
    if (file == NULL) return STATUS_OK;
    enum status status = founding_read_log(node, file);
    (void)fclose(file);
    return status;
}
