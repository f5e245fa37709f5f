/* Certificate files (docs/clients/formats.md): the belief, its position in the log or in the state, and the signed checkpoint.
 *
 * A verdict is a leaf of the log, so any later certificate covers it; so is the calibration of a family. The belief of
 * an open question, a subject or a list is part of the state, and a verifier takes only the state of the certified
 * height itself: so it is captured when it is asked for, and the file is made when that height is certified. If
 * certification skips the height, the waiting caller's next attempt captures it again.
 *
 * No file is served before its step is durable, or our signature would leave before the signed data is stored. */
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "crypto/sha256.h"
#include "home/reserve.h"
#include "index/answer_search.h"
#include "ledger/retention.h"
#include "ledger/tidy.h"
#include "machine/topic_reads.h"
#include "node/state.h"

/* Longer than a caller waits and then takes to try again. */
enum { WANTED_KEPT_US = 10 * 1000000 };

/* A claim that somebody waits for. Both lists are held. */
struct wanted {
    struct hash key;
    uint64_t asked_us;
    uint64_t first_epoch;
    bool is_served; /* since the last capture, so the slot may be reused */
    struct certificate_capture capture;
    struct http_list *capture_list;
    uint64_t file_height; /* 0: no file yet */
    uint8_t *file;
    size_t file_bytes;
    struct http_list *file_list;
};

/* What a file is to prove: the state alone, a report, a capture, or else a leaf. */
struct making {
    bool is_state;
    const struct certificate_report *report;
    const struct certificate_capture *capture;
    uint64_t leaf;
    uint64_t first_epoch;
};

static enum status certificate_try_file(struct node *node, const struct making *making, struct slice *ret_file) {
    const struct certificate_log log = {node->ledger, ledger_read_leaf, ledger_read_node, making->first_epoch};
    struct writer pieces = writer_of(node->pieces, node->certificate_bytes);
    struct writer file = writer_of(node->certificate, node->certificate_bytes);
    TRY(making->is_state ? replica_state_certificate(node->replica, &log, &pieces, &file)
        : making->report != NULL
            ? replica_report_certificate(node->replica, &log, making->report, &pieces, &file)
            : replica_certificate(node->replica, &log, making->capture, making->leaf, &pieces, &file));
    *ret_file = writer_slice(&file);
    return STATUS_OK;
}

/* The buffers grow with the handovers. Before rules 5, verifiers would refuse a larger file. */
static enum status certificate_make_file(struct node *node, struct making making, struct slice *ret_file) {
    for (;;) {
        enum status status = certificate_try_file(node, &making, ret_file);
        if (status != STATUS_NO_SPACE || node->certificate_bytes >= CERTIFICATE_BARE_BYTES_MAX) return status;
        if (replica_certified_roster(node->replica)->rules < RULES_TOPICS) return status;
        node->certificate_bytes *= 2;
        node->pieces = realloc(node->pieces, node->certificate_bytes);
        node->certificate = realloc(node->certificate, node->certificate_bytes);
        CHECK(node->pieces != NULL && node->certificate != NULL);
    }
}

/* Whether the leaf is a verdict whose certificate needs its topic's present state. Its texts are valid until the ledger is read again. */
static bool certificate_needs_present(struct node *node, uint64_t leaf, struct record_belief *ret_verdict) {
    enum record_kind kind;
    struct slice bytes;
    return machine_roster(replica_machine(node->replica))->rules >= RULES_STAKES &&
           ledger_read_leaf(node->ledger, leaf, &bytes) == STATUS_OK &&
           record_belief_read(bytes, &kind, ret_verdict) == STATUS_OK && record_belief_is_tracked(ret_verdict);
}

static enum status certificate_capture_present(struct node *node, uint64_t leaf, const struct record_belief *verdict,
                                               struct certificate_capture *ret_capture) {
    uint8_t name[TOPIC_NAME_BYTES_MAX];
    const struct slice topic =
        slice_of(memcpy(name, verdict->topic.data, verdict->topic.bytes), verdict->topic.bytes);
    uint64_t answers_leaf;
    TRY(answer_find_newest(&node->index->source, replica_machine(node->replica), verdict, &answers_leaf));
    return replica_capture_present(node->replica, topic, leaf, answers_leaf, ret_capture);
}

/* `ret_list` is borrowed, and NULL unless the claim is a list. */
static enum status certificate_capture_claim(struct node *node, const struct http_claim *claim,
                                             struct certificate_capture *ret_capture, struct http_list **ret_list) {
    const struct machine *machine = replica_machine(node->replica);
    struct record_belief verdict;
    uint64_t index, leaf;
    *ret_list = NULL;
    if (claim->is_of_answers)
        return replica_capture_present(node->replica, claim->name.topic, 0, claim->last_leaf, ret_capture);
    if (claim->name.topic.bytes == 0) {
        if (index_find_verdict(node->index, &claim->question, &leaf) == STATUS_OK &&
            certificate_needs_present(node, leaf, &verdict))
            return certificate_capture_present(node, leaf, &verdict, ret_capture);
        TRY(machine_find_question(machine, &claim->question, &index));
        return replica_capture(node->replica, index, ret_capture);
    }
    if (claim->last_leaf > 0)
        return replica_capture_table(node->replica, claim->name.topic, claim->last_leaf, ret_capture);
    if (claim->name.text.bytes == 0) TRY(list_copies_get(&node->lists, machine, claim->name.topic, ret_list));
    return replica_capture_topic(node->replica, &claim->name, ret_capture);
}

static void wanted_hold(struct http_list **held, struct http_list *list) {
    if (list != NULL) list->holders++;
    http_list_release(*held);
    *held = list;
}

static void wanted_drop(struct wanted **slot) {
    if (*slot == NULL) return;
    http_list_release((*slot)->capture_list);
    http_list_release((*slot)->file_list);
    free((*slot)->file);
    free(*slot);
    *slot = NULL;
}

static struct hash wanted_key(const struct http_claim *claim) {
    struct sha256 sha256;
    struct hash key;
    sha256_begin(&sha256);
    sha256_add(&sha256, claim->question.bytes, QUESTION_ID_BYTES);
    sha256_add(&sha256, &claim->first_epoch, sizeof claim->first_epoch);
    sha256_add(&sha256, &claim->last_leaf, sizeof claim->last_leaf);
    sha256_add(&sha256, &claim->is_of_answers, sizeof claim->is_of_answers);
    sha256_add(&sha256, claim->name.topic.data, claim->name.topic.bytes);
    sha256_add(&sha256, "/", 1);
    sha256_add(&sha256, claim->name.text.data, claim->name.text.bytes);
    sha256_end(&sha256, &key);
    return key;
}

/* NULL while all slots are awaited: taking one away could starve every caller. */
static struct wanted *wanted_of(struct node *node, const struct http_claim *claim) {
    const struct hash key = wanted_key(claim);
    struct wanted **slot = NULL;
    for (uint32_t i = 0; i < WANTED_MAX; i++) {
        struct wanted *wanted = node->wanted[i];
        if (wanted != NULL && hash_equal(&wanted->key, &key)) return wanted;
        if (wanted == NULL || (slot == NULL && wanted->is_served)) slot = &node->wanted[i];
    }
    if (slot == NULL) return NULL;
    wanted_drop(slot);
    *slot = calloc(1, sizeof **slot);
    CHECK(*slot != NULL);
    (*slot)->key = key;
    (*slot)->first_epoch = claim->first_epoch;
    return *slot;
}

static void wanted_make_file(struct node *node, struct wanted *wanted) {
    struct slice file;
    const struct making making = {.capture = &wanted->capture, .first_epoch = wanted->first_epoch};
    if (certificate_make_file(node, making, &file) != STATUS_OK) return;
    uint8_t *copy = realloc(wanted->file, file.bytes);
    CHECK(copy != NULL);
    memcpy(copy, file.data, file.bytes);
    wanted->file = copy;
    wanted->file_bytes = file.bytes;
    wanted->file_height = wanted->capture.height;
    wanted_hold(&wanted->file_list, wanted->capture_list);
}

/* Turns the captures of a newly certified height into files. */
void node_certificate_certified(struct node *node, uint64_t height) {
    for (uint32_t i = 0; i < WANTED_MAX; i++) {
        struct wanted *wanted = node->wanted[i];
        if (wanted == NULL) continue;
        if (node_now(node).mono_us > wanted->asked_us + WANTED_KEPT_US)
            wanted_drop(&node->wanted[i]);
        else if (wanted->capture.height == height)
            wanted_make_file(node, wanted);
    }
    list_copies_expire(&node->lists);
}

/* While execution is ahead of certification. */
static enum status certificate_await(struct node *node, const struct http_claim *claim,
                                     struct http_certificate *ret_certificate) {
    struct wanted *wanted = wanted_of(node, claim);
    struct http_list *list;
    if (wanted == NULL) return STATUS_NOT_FINAL;
    wanted->asked_us = node_now(node).mono_us;
    bool is_pending = wanted->capture.height > node->certified_height;
    if (wanted->file_height > 0 && wanted->file_height >= claim->since) {
        wanted->is_served = !is_pending;
        *ret_certificate = (struct http_certificate){slice_of(wanted->file, wanted->file_bytes), wanted->file_list};
        return STATUS_OK;
    }
    if (is_pending) return STATUS_NOT_FINAL;
    wanted_hold(&wanted->capture_list, NULL);
    enum status status = certificate_capture_claim(node, claim, &wanted->capture, &list);
    wanted->is_served = status != STATUS_OK;
    if (status == STATUS_BUSY) {
        /* Its own outdated list may be what takes the room. */
        wanted->file_height = 0;
        wanted_hold(&wanted->file_list, NULL);
    }
    TRY(status);
    wanted_hold(&wanted->capture_list, list);
    return STATUS_NOT_FINAL;
}

/* `ret_leaf` is the place of a question's final verdict in the log, and otherwise 0. */
static enum status certificate_find_claim(struct node *node, const struct http_claim *claim, uint64_t *ret_leaf) {
    struct machine_topic topic;
    struct slice bytes;
    uint64_t at;
    *ret_leaf = 0;
    if (claim->name.topic.bytes > 0)
        return machine_find_topic(replica_machine(node->replica), claim->name.topic, &topic);
    enum status status = index_find_verdict(node->index, &claim->question, ret_leaf);
    /* The log may have begun after the verdict. The state proves it just as well, for as long as it has the question. */
    if (status == STATUS_OK && ledger_read_leaf(node->ledger, *ret_leaf, &bytes) == STATUS_NOT_FOUND &&
        machine_find_question(replica_machine(node->replica), &claim->question, &at) == STATUS_OK)
        *ret_leaf = 0;
    return status == STATUS_TOO_EARLY ? STATUS_OK : status;
}

/* While the newest height is certified. */
static enum status certificate_make_now(struct node *node, const struct http_claim *claim,
                                        struct http_certificate *ret_certificate) {
    struct certificate_capture *capture = malloc(sizeof *capture);
    CHECK(capture != NULL);
    const struct making making = {.capture = capture, .first_epoch = claim->first_epoch};
    enum status status = certificate_capture_claim(node, claim, capture, &ret_certificate->list);
    if (status == STATUS_OK) status = certificate_make_file(node, making, &ret_certificate->file);
    free(capture);
    return status;
}

enum status node_certificate(void *context, const struct http_claim *claim,
                             struct http_certificate *ret_certificate) {
    struct node *node = context;
    const struct machine *machine = replica_machine(node->replica);
    struct replica_status status;
    struct record_belief verdict;
    uint64_t leaf;
    TRY(certificate_find_claim(node, claim, &leaf));
    replica_status(node->replica, &status);
    if (status.certified_height != node->certified_height) return STATUS_NOT_FINAL;
    ret_certificate->list = NULL;
    const struct making making = {.leaf = leaf, .first_epoch = claim->first_epoch};
    if (leaf > 0 && !certificate_needs_present(node, leaf, &verdict))
        return certificate_make_file(node, making, &ret_certificate->file);
    if (status.certified_height < machine_height(machine)) return certificate_await(node, claim, ret_certificate);
    return certificate_make_now(node, claim, ret_certificate);
}

enum status node_certificate_family(void *context, uint64_t leaf, uint64_t first_epoch, struct slice *ret_file) {
    struct node *node = context;
    struct replica_status status;
    replica_status(node->replica, &status);
    if (status.certified_height != node->certified_height) return STATUS_NOT_FINAL;
    return certificate_make_file(node, (struct making){.leaf = leaf, .first_epoch = first_epoch}, ret_file);
}

enum status node_certificate_report(void *context, const struct http_report *place, struct slice *ret_file) {
    struct node *node = context;
    uint8_t header_bytes[HEADER_BYTES_MAX], item[ITEM_BYTES_MAX];
    struct writer signed_header = writer_of(header_bytes, sizeof header_bytes), copy = writer_of(item, sizeof item);
    struct certificate_report report = {.seq = place->seq};
    struct replica_status status;
    struct replica_lane lane;
    struct replica_batch batch;
    struct header header;
    replica_status(node->replica, &status);
    replica_lane(node->replica, place->member, &lane);
    if (status.certified_height != node->certified_height || place->seq > lane.committed_seq) return STATUS_NOT_FINAL;
    TRY(node_find_batch(node, place->member, place->seq, &report.leaf, &signed_header));
    TRY(index_read_batch(node->index, place->member, place->seq, &batch, &header));
    TRY(item_path_make(batch.body, header.count, place->index, &report.path));
    writer_put(&copy, report.path.item.data, report.path.item.bytes);
    TRY(writer_status(&copy));
    report.path.item = writer_slice(&copy);
    report.header = writer_slice(&signed_header);
    return certificate_make_file(node, (struct making){.report = &report}, ret_file);
}

/* --- deltas --- */

void node_note_changes(struct node *node, const struct replica_event *event) {
    if (event->kind == EVENT_BELIEF || event->kind == EVENT_EXECUTED)
        list_changes_hear(&node->changes, event, replica_machine(node->replica), node->certified_height);
}

/* Each waiting follower asks this at each height, so it looks at nothing but the journal. */
enum status node_span(void *context, struct slice topic, uint64_t since, struct list_span *ret_span) {
    const struct node *node = context;
    return list_changes_span(&node->changes, topic, since, node->certified_height, ret_span);
}

enum status node_delta(void *context, struct slice topic, const struct list_span *span, uint64_t first_epoch,
                       struct text *ret_delta) {
    struct node *node = context;
    struct certificate_capture *capture = malloc(sizeof *capture);
    struct slice file;
    CHECK(capture != NULL);
    enum status status = list_changes_capture(&node->changes, topic, span->height, capture);
    if (status == STATUS_OK)
        status = certificate_make_file(node, (struct making){.capture = capture, .first_epoch = first_epoch}, &file);
    free(capture);
    TRY(status);
    ret_delta->is_unbounded = true;
    list_changes_put(&node->changes, topic, span, ret_delta);
    text_put(ret_delta, file.data, file.bytes);
    if (!ret_delta->failed) return STATUS_OK;
    text_free(ret_delta);
    return STATUS_BUSY;
}

/* --- snapshots (docs/trust/protocol.md 9) --- */

/* Whether the ledger has the snapshot that the state names. STATUS_NOT_FOUND. */
static enum status look_for_snapshot(struct node *node, const struct record_snapshot *named) {
    struct record_snapshot kept;
    if (named->height == 0) return STATUS_NOT_FOUND;
    TRY(ledger_find_snapshot(node->ledger, named->height, &kept));
    return record_snapshot_equal(&kept, named) ? STATUS_OK : STATUS_NOT_FOUND;
}

/* The newest state may name a snapshot that the certified one does not name yet. */
enum status node_snapshot(void *context, struct slice *ret_file) {
    struct node *node = context;
    struct record_snapshot newest;
    struct replica_status status;
    struct slice file;
    machine_snapshot(replica_machine(node->replica), &newest);
    if (newest.height == 0) return STATUS_NOT_FOUND;
    replica_status(node->replica, &status);
    if (status.certified_height != node->certified_height) return STATUS_NOT_FINAL;
    TRY(certificate_make_file(node, (struct making){.is_state = true}, &file));
    TRY(look_for_snapshot(node, &replica_certified_parameters(node->replica)->snapshot));
    *ret_file = file;
    return STATUS_OK;
}

enum status node_snapshot_chunk(void *context, uint64_t height, uint64_t index, struct slice *ret_chunk) {
    struct ledger *ledger = ((struct node *)context)->ledger;
    ledger_hold_snapshot(ledger, SNAPSHOT_READER_API, height);
    return ledger_read_snapshot(ledger, height, index, ret_chunk);
}

void node_kept(void *context, struct http_kept *ret_kept) {
    struct node *node = context;
    struct record_snapshot newest = {.height = 0};
    struct ledger_health health;
    ledger_health(node->ledger, &health);
    *ret_kept = (struct http_kept){.from = ledger_base(node->ledger),
                                   .damaged = health.damaged,
                                   .mended = health.mended,
                                   .scrubbed = health.scrubbed,
                                   .scrub_ended_us = health.scrub_ended_us,
                                   .remembers_since_us = node->remembers_since_us};
    if (ledger_find_snapshot(node->ledger, INT64_MAX, &newest) == STATUS_OK) ret_kept->snapshot = newest.height;
    if (retention_drops_log(node->config->retain)) return;
    ret_kept->history = node->config->lines[CONFIG_RETAIN] != 0 ? HTTP_HISTORY_BY_CHOICE : HTTP_HISTORY_BY_DEFAULT;
    ret_kept->used_bytes = ledger_used_bytes(node->ledger) + index_used_bytes(node->index);
    ret_kept->free_bytes = reserve_disk_room(node->config->directory);
}

void node_certificate_free(struct node *node) {
    for (uint32_t i = 0; i < WANTED_MAX; i++) wanted_drop(&node->wanted[i]);
    list_copies_free(&node->lists);
    list_changes_free(&node->changes);
}
