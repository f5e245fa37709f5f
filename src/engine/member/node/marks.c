/* Marker files that tell a member, at its next start, what its ledger can't (man 5 credimus).
 *
 * Two of them hold a key in hex, and apply only to that key. Invariant: a marker is durable before anything that
 * depends on it is signed; an unreadable one counts as set. */
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "home/directory.h"
#include "home/keys.h"
#include "ledger/loss.h"
#include "node/state.h"

enum { MARK_BYTES_MAX = 256 };

static void remove_mark(struct node *node, const char *name) {
    char path[CONFIG_PATH_BYTES];
    if (config_path(node->config->directory, name, path, sizeof path) == STATUS_OK) (void)unlink(path);
}

static bool mark_exists(struct node *node, const char *name) {
    char path[CONFIG_PATH_BYTES];
    struct stat found;
    return config_path(node->config->directory, name, path, sizeof path) == STATUS_OK && stat(path, &found) == 0;
}

/* Whether the marker names a key other than this member's. */
static bool is_about_another_key(struct node *node, const char *name) {
    char path[CONFIG_PATH_BYTES];
    char text[MARK_BYTES_MAX];
    uint8_t key[KEY_BYTES];
    struct config_detail detail;
    size_t bytes;
    if (config_path(node->config->directory, name, path, sizeof path) != STATUS_OK) return false;
    if (file_read(path, false, text, sizeof text, &bytes, &detail) != STATUS_OK) return false;
    if (bytes > 0 && text[bytes - 1] == '\n') bytes--;
    if (bytes_from_hex(slice_of(text, bytes), key, KEY_BYTES) != STATUS_OK) return false;
    return memcmp(key, node_own_key(node), KEY_BYTES) != 0;
}

static bool key_mark_exists(struct node *node, const char *name) {
    if (!is_about_another_key(node, name)) return mark_exists(node, name);
    node_log(LOG_INFO, "removing the marker %s: it refers to a key that this member no longer uses", name);
    remove_mark(node, name);
    return false;
}

static enum status leave_mark(struct node *node, const char *name, const char *text) {
    char path[CONFIG_PATH_BYTES];
    struct config_detail detail;
    TRY(config_path(node->config->directory, name, path, sizeof path));
    enum status status = file_create(path, 0600, slice_of_text(text), &detail);
    if (status == STATUS_CONFLICT) return STATUS_OK;
    if (status != STATUS_OK) node_log(LOG_ERROR, "%s", detail.text);
    return status;
}

static enum status leave_key_mark(struct node *node, const char *name) {
    char text[2 * KEY_BYTES + 2];
    (void)key_mark_exists(node, name); /* removes another key's marker */
    bytes_to_hex(node_own_key(node), KEY_BYTES, text);
    memcpy(text + sizeof text - 2, "\n", 2);
    return leave_mark(node, name, text);
}

/* The date of the marker STARTED_FILE says since when the member has kept all that it accepted. */
static void marks_date_memory(struct node *node, bool has_forgotten) {
    char path[CONFIG_PATH_BYTES];
    struct stat found;
    bool is_dated = config_path(node->config->directory, STARTED_FILE, path, sizeof path) == STATUS_OK &&
                    (!has_forgotten || utimensat(AT_FDCWD, path, NULL, 0) == 0) && stat(path, &found) == 0 &&
                    found.st_mtim.tv_sec > 0;
    node->remembers_since_us = is_dated
                                   ? (uint64_t)found.st_mtim.tv_sec * 1000000 + (uint64_t)found.st_mtim.tv_nsec / 1000
                                   : node_now(node).wall_us;
}

static enum status leave_amnesia_marks(struct node *node) {
    marks_date_memory(node, true);
    TRY(leave_key_mark(node, LANE_CLOSED_FILE));
    if (!node->forgetful) return STATUS_OK;
    node_log(LOG_WARNING, "the ledger may be older than what was signed: asking the others before signing anything");
    return leave_key_mark(node, FORGETFUL_FILE);
}

/* --- the witness --- */

/* Fills in from the state what the ledger may lack: our newest batch after pruning, or the initial snapshot's block. */
static struct ledger_reach reach_of(const struct node *node) {
    const struct machine *machine = replica_machine(node->replica);
    struct ledger_reach reach;
    struct replica_lane own;
    struct hash block;
    uint64_t view;
    ledger_reach(node->ledger, &reach);
    machine_block(machine, &block, &view);
    if (machine_height(machine) > 0) ledger_reach_executed(&reach, machine_roster(machine)->epoch, view);
    replica_lane(node->replica, node->config->member, &own);
    if (own.committed_seq > reach.seq) reach.seq = own.committed_seq;
    return reach;
}

/* The witness applies only to the key that it names. */
static void marks_compare_witness(const struct node *node, struct loss_signs *signs) {
    const struct witness_record *kept = &signs->witness;
    struct ledger_reach reach = reach_of(node);
    /* The newest view may be that of the damaged block. The start after the repair compares the votes. */
    if (node->mending->height > 0) ledger_reach_executed(&reach, kept->reach.epoch, kept->reach.view);
    if (memcmp(kept->key, node_own_key(node), KEY_BYTES) == 0) loss_compare(signs, &node->config->chain, &reach);
}

/* Opening the ledger has turned the signs of its redo log into a doubt. */
static bool marks_show_loss(struct node *node, bool recover, struct loss_signs *signs) {
    char why[LOSS_TEXT_BYTES];
    (void)snprintf(signs->doubt, sizeof signs->doubt, "%s", ledger_doubt(node->ledger));
    if (signs->doubt[0] != '\0') signs->seen |= SIGN_DOUBT;
    if (key_mark_exists(node, FORGETFUL_FILE) || recover) signs->seen |= SIGN_FORGETFUL;
    if (mark_exists(node, STARTED_FILE)) signs->seen |= SIGN_STARTED;
    if (ledger_is_new(node->ledger)) signs->seen |= SIGN_NEW;
    loss_look_at_witness(signs, node->config->directory);
    marks_compare_witness(node, signs);
    const unsigned loss = loss_judge(signs, why);
    const bool is_known_to_owner = (loss & (SIGN_FORGETFUL | SIGN_NEW)) != 0;
    if (loss != 0 && !is_known_to_owner) node_log(LOG_WARNING, LOSS_SAID "%s", why);
    return loss != 0;
}

static void begin_witness(struct node *node, uint64_t count) {
    struct witness_record record = {.chain = node->config->chain, .count = count, .reach = reach_of(node)};
    memcpy(record.key, node_own_key(node), KEY_BYTES);
    enum status status = witness_open(node->config->directory, &record, &node->witness);
    if (status != STATUS_OK)
        node_log(LOG_WARNING, "can't recreate the file %s (%s): data loss in the ledger may go unnoticed",
                 WITNESS_FILE, status_text(status));
}

static void marks_on_writeback(uv_timer_t *timer) { witness_write_back(&((struct node *)timer->data)->witness); }

void node_note_reach(struct node *node) {
    const struct ledger_reach reach = reach_of(node);
    bool is_new = witness_note(&node->witness, node_own_key(node), &reach);
    if (is_new && !node->closing && !uv_is_active((uv_handle_t *)&node->writeback))
        (void)uv_timer_start(&node->writeback, marks_on_writeback, WITNESS_WRITEBACK_MS, 0);
}

/* --- the start --- */

/* The markers are made durable before the evidence for them is cleared. */
enum status node_look_for_amnesia(struct node *node, bool recover, enum replica_memory *ret_memory) {
    struct loss_signs signs = {0};
    bool lane_closed = key_mark_exists(node, LANE_CLOSED_FILE);
    node->forgetful = marks_show_loss(node, recover, &signs);
    TRY(bridge_look_for_amnesia(node->bridge, mark_exists(node, STARTED_FILE), recover));
    TRY(leave_mark(node, STARTED_FILE, "this member has signed; its ledger must not be lost\n"));
    marks_date_memory(node, false);
    *ret_memory = node->forgetful ? MEMORY_LOST : lane_closed ? MEMORY_LANE_LOST : MEMORY_WHOLE;
    if (*ret_memory != MEMORY_WHOLE) TRY(leave_amnesia_marks(node));
    ledger_settle_doubt(node->ledger);
    if (node->mending->height > 0) *ret_memory = MEMORY_UNREAD;
    if (*ret_memory != MEMORY_UNREAD) begin_witness(node, signs.witness.count + 1);
    return STATUS_OK;
}

enum status node_look_at_replica(struct node *node) {
    struct replica_status status;
    replica_status(node->replica, &status);
    if (!status.lane_closed) return STATUS_OK;
    if (status.is_stranded)
        node_log(
            LOG_ERROR,
            "this member knows no other that could tell it what it signed, so it signs nothing; see: credimus status");
    node_log(LOG_WARNING,
             "this member lost track of what it signed, so it sends no evidence until its lane is reopened");
    if (node->forgetful) return STATUS_OK; /* already marked and logged */
    node->forgetful = status.forgetful;
    return leave_amnesia_marks(node);
}

void node_look_for_reminded(struct node *node) {
    struct replica_status status;
    replica_status(node->replica, &status);
    if (status.forgetful || status.is_mending) return;
    node->forgetful = false;
    remove_mark(node, FORGETFUL_FILE);
    node_log(LOG_INFO, "the others have confirmed what this member signed; it is voting again");
}

bool node_mark_amnesia(struct node *node) {
    struct replica_status status;
    replica_status(node->replica, &status);
    if (!status.lane_closed) return true;
    if (key_mark_exists(node, LANE_CLOSED_FILE) && (node->forgetful || !status.forgetful)) return true;
    if (!node_is_silent(node))
        node_log(LOG_WARNING,
                 status.is_copied
                     ? "another process is signing with this member's key: stop one of them, or replace the key"
                     : "another member holds something signed by this one that is newer than its ledger");
    node->forgetful = status.forgetful;
    if (leave_amnesia_marks(node) == STATUS_OK) return true;
    node->forgetful = false;
    return false;
}

void node_lane_follow(struct node *node) {
    struct replica_status status;
    replica_status(node->replica, &status);
    if (status.is_mending) return; /* the markers are for the next start */
    bool has_moved = node->lane_moved, is_marked = mark_exists(node, LANE_CLOSED_FILE);
    /* Nothing is signed until the peers have replied, so there is time to retry. */
    node->lane_moved = !node_mark_amnesia(node);
    if (status.lane_closed) return;
    if (is_marked) remove_mark(node, LANE_CLOSED_FILE);
    if (is_marked || has_moved) node_log(LOG_INFO, "this member's lane has reopened: sending evidence again");
}
