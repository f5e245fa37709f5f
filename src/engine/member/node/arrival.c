/* Buffers a snapshot fetched from peers (replica/arrive.c), and restarts the member from it once it is complete.
 *
 * The new ledger is built beside the old one and replaces it once durable. Unexecuted batches, our votes and their
 * justifications are carried over, so nothing signed is forgotten. The old ledger is kept under another name if it has
 * any history.
 *
 * Invariant: if anything fails before the swap, the member continues with its old ledger. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/check.h"
#include "base/region.h"
#include "crypto/sha256.h"
#include "home/keys.h"
#include "ledger/backup.h"
#include "ledger/begin.h"
#include "ledger/segment.h"
#include "node/state.h"

enum { DETAIL_BYTES = 512 };

void node_arrival_free(struct node *node) {
    region_give(node->arrival.memory, node->arrival.record.bytes);
    free(node->arrival.certificate);
    node->arrival = (struct arrival){.memory = NULL};
}

enum status node_arrives(void *context, struct slice certificate, const struct record_snapshot *record) {
    struct node *node = context;
    struct arrival *arrival = &node->arrival;
    node_arrival_free(node);
    if (record->bytes > STATE_BYTES_MAX) return STATUS_NO_SPACE;
    *arrival = (struct arrival){.memory = region_take(record->bytes),
                                .record = *record,
                                .certificate = malloc(certificate.bytes),
                                .certificate_bytes = certificate.bytes};
    if (arrival->memory == NULL || arrival->certificate == NULL) {
        node_log(LOG_WARNING, "not enough memory for a snapshot of %" PRIu64 " bytes", record->bytes);
        node_arrival_free(node);
        return STATUS_NO_SPACE;
    }
    memcpy(arrival->certificate, certificate.data, certificate.bytes);
    node_log(LOG_INFO, "fetching the snapshot of height %" PRIu64 " from the others: %" PRIu64 " bytes",
             record->height, record->bytes);
    return STATUS_OK;
}

void node_arrived(void *context, struct slice bytes) {
    struct arrival *arrival = &((struct node *)context)->arrival;
    CHECK(bytes.bytes <= arrival->record.bytes - arrival->bytes); /* the replica checks this */
    memcpy(arrival->memory + arrival->bytes, bytes.data, bytes.bytes);
    arrival->bytes += bytes.bytes;
}

/* --- carrying over pending data --- */

struct taking {
    struct replica_storage storage; /* of the new one */
    const struct hash *chain;
};

static enum status arrival_take_batch(void *context, struct slice bytes, struct slice body, struct slice contents) {
    const struct taking *taking = context;
    struct header header;
    struct hash hash;
    TRY(header_read(bytes, taking->chain, &header, &hash));
    taking->storage.persist_batch(taking->storage.context, &header, &hash, bytes, body, contents);
    return STATUS_OK;
}

/* The new ledger hashes the item anew, which must not hide damage. */
static enum status arrival_take_item(void *context, uint64_t number, const struct hash *hash, struct slice item,
                                     struct slice content) {
    const struct taking *taking = context;
    struct hash found;
    sha256_of(item, &found);
    if (hash_equal(&found, hash)) taking->storage.persist_waiting(taking->storage.context, number, item, content);
    return STATUS_OK;
}

static enum status arrival_take_block(void *context, const struct hash *hash, struct slice bytes) {
    const struct taking *taking = context;
    struct block block;
    struct hash found;
    TRY(block_read(bytes, taking->chain, &block, &found));
    taking->storage.persist_block(taking->storage.context, hash, block.view, bytes);
    return STATUS_OK;
}

static enum status arrival_take_certificate(void *context, struct slice bytes) {
    const struct taking *taking = context;
    struct vote_certificate certificate;
    struct reader reader = reader_of(bytes);
    TRY(vote_certificate_take(&reader, &certificate));
    taking->storage.persist_certificate(taking->storage.context, certificate.view, certificate.kind, bytes);
    return STATUS_OK;
}

static enum status arrival_take_vote(void *context, const struct vote *vote) {
    const struct taking *taking = context;
    taking->storage.persist_vote(taking->storage.context, vote);
    return STATUS_OK;
}

static enum status arrival_take_proof(void *context, struct slice bytes) {
    const struct taking *taking = context;
    struct proof proof;
    TRY(proof_read(bytes, taking->chain, &proof));
    taking->storage.persist_proof(taking->storage.context, proof.member, bytes);
    return STATUS_OK;
}

static enum status arrival_take_waiting(struct node *node, struct ledger *ledger) {
    struct taking taking = {ledger_storage(ledger), &node->config->chain};
    const struct ledger_visitor visitor = {.context = &taking,
                                           .batch = arrival_take_batch,
                                           .waiting = arrival_take_item,
                                           .block = arrival_take_block,
                                           .certificate = arrival_take_certificate,
                                           .vote = arrival_take_vote,
                                           .proof = arrival_take_proof};
    return ledger_visit(node->ledger, &visitor);
}

/* --- the new ledger --- */

static enum status arrival_fill_ledger(struct node *node, struct ledger *ledger, const struct machine *machine) {
    const struct arrival *arrival = &node->arrival;
    const struct ledger_beginning beginning = {.machine = machine,
                                               .earlier = node->ledger,
                                               .record = arrival->record,
                                               .bytes = slice_of(arrival->memory, arrival->bytes),
                                               .certificate =
                                                   slice_of(arrival->certificate, arrival->certificate_bytes)};
    TRY(ledger_begin(ledger, &beginning, node->pieces, CERTIFICATE_BYTES_MAX));
    TRY(arrival_take_waiting(node, ledger));
    return ledger_commit(ledger);
}

void node_remove_ledger(const char *path) {
    static const char *const ENDS[] = {"", "-wal", "-shm", "-redo"};
    char name[CONFIG_PATH_BYTES + 8];
    for (size_t i = 0; i < sizeof ENDS / sizeof ENDS[0]; i++) {
        (void)snprintf(name, sizeof name, "%s%s", path, ENDS[i]);
        (void)unlink(name);
    }
}

static enum status arrival_make_ledger(struct node *node, const char *path, const struct machine *machine) {
    char detail[DETAIL_BYTES] = "";
    struct ledger *ledger = NULL;
    node_remove_ledger(path);
    enum status status =
        ledger_open(path, &node->config->chain, node->config->member, &ledger, detail, sizeof detail);
    if (status == STATUS_OK) status = arrival_fill_ledger(node, ledger, machine);
    if (status != STATUS_OK)
        node_log(LOG_ERROR, "can't create a ledger for it: %s", detail[0] != '\0' ? detail : status_text(status));
    ledger_close(ledger);
    return status == STATUS_OK && !ledger_is_one_file(path) ? STATUS_IO : status;
}

static enum status make_from_state(struct node *node, const char *path) {
    const struct arrival *arrival = &node->arrival;
    size_t bytes = machine_bytes(&node->config->genesis);
    void *memory = region_take(bytes);
    if (memory == NULL) return STATUS_NO_SPACE;
    struct machine *machine = machine_init(memory, bytes, &node->config->genesis);
    machine_supply(machine, region_take);
    machine_key_tables(machine, slice_of(node->config->secret, SECRET_BYTES));
    enum status status = machine_load_proven(machine, &arrival->record, slice_of(arrival->memory, arrival->bytes));
    if (status != STATUS_OK)
        node_log(LOG_ERROR, "it is certified, but this release can't load it: %s", status_text(status));
    if (status == STATUS_OK) status = arrival_make_ledger(node, path, machine);
    machine_give_back(machine, region_give);
    region_give(memory, bytes);
    return status;
}

/* --- the swap --- */

/* A WAL left unfolded because of a running backup must move with its ledger, and so must a redo log that found no room. */
static enum status keep_old(const struct node *node, uint64_t height) {
    static const char *const ENDS[] = {"-wal", "-redo", ""};
    char old[CONFIG_PATH_BYTES + 8], name[CONFIG_PATH_BYTES + 48];
    for (size_t i = 0; i < sizeof ENDS / sizeof ENDS[0]; i++) {
        (void)snprintf(old, sizeof old, "%s%s", node->config->ledger_path, ENDS[i]);
        (void)snprintf(name, sizeof name, "%s.until-%" PRIu64 "%s", node->config->ledger_path, height, ENDS[i]);
        (void)unlink(name);
        if (link(old, name) != 0 && (errno != ENOENT || ENDS[i][0] == '\0')) return STATUS_IO;
    }
    TRY(segment_link_all(node->config->ledger_path, name));
    node_log(LOG_INFO, "the ledger up to height %" PRIu64 " is kept as %s", height, name);
    return STATUS_OK;
}

static enum status arrival_put_in_place(struct node *node, const char *path) {
    char log[CONFIG_PATH_BYTES + 8];
    uint64_t height = ledger_height(node->ledger);
    ledger_close(node->ledger);
    node->ledger = NULL;
    if (height > 0) TRY(keep_old(node, height));
    (void)snprintf(log, sizeof log, "%s-wal", node->config->ledger_path);
    (void)unlink(log);
    (void)snprintf(log, sizeof log, "%s-redo", node->config->ledger_path);
    (void)unlink(log);
    if (rename(path, node->config->ledger_path) != 0) return STATUS_IO;
    TRY(file_sync_name(path));
    /* A seeded ledger has no segments. Unless they were just kept, they may be those of a ledger that was moved
     * aside. */
    if (height > 0) segment_remove_all(node->config->ledger_path);
    return STATUS_OK;
}

enum status node_begin_again(struct node *node) {
    char path[CONFIG_PATH_BYTES + 8];
    (void)snprintf(path, sizeof path, "%s.new", node->config->ledger_path);
    enum status status = make_from_state(node, path);
    if (status == STATUS_OK) status = arrival_put_in_place(node, path);
    if (status != STATUS_OK) {
        node_log(LOG_ERROR, "can't start from the snapshot of height %" PRIu64 ": %s; continuing without it",
                 node->arrival.record.height, status_text(status));
        node_remove_ledger(path);
    }
    node_arrival_free(node);
    return status;
}
