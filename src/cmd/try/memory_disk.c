#include "cmd/try/memory_disk.h"

#include <stdlib.h>

#include "base/check.h"
#include "ledger/memory.h"
#include "ledger/restorer.h"
#include "wire/proof.h"

static void *disk_open(const struct hash *chain) { return memory_ledger_open(chain); }
static void disk_close(void *disk) { memory_ledger_close(disk); }
static enum status disk_commit(void *disk) { return memory_ledger_commit(disk); }
static void disk_crash(void *disk) { memory_ledger_crash(disk); }
static void *disk_clone(const void *disk) { return memory_ledger_clone(disk); }
static void *disk_succeed(void *earlier, const struct machine *founded) {
    return memory_ledger_succeed(earlier, founded);
}
static void disk_fail(void *disk, enum status status) { memory_ledger_fail(disk, status); }

static struct replica_storage disk_storage(void *disk) { return memory_ledger_storage(disk); }

static enum status disk_restore(void *disk, struct replica *replica, bool is_quick) {
    uint64_t height;
    if (is_quick) return memory_ledger_start(disk, replica, &height);
    const struct ledger_visitor visitor = ledger_restorer(replica);
    return memory_ledger_visit(disk, &visitor);
}

static enum status disk_read_node(void *disk, uint32_t level, uint64_t index, struct hash *ret_hash) {
    return memory_ledger_read_node(disk, level, index, ret_hash);
}

/* --- restoring with a flipped bit: the same visit, one thing of it changed on the way. What each thing is protected by is the replica's to
 * know: signatures, hashes that others name, or a root that it computes again. --- */

struct flip {
    struct replica *replica;
    uint64_t dice;
    uint64_t at;   /* which of the things visited */
    uint64_t seen; /* how many were */
    const char *what;
};

/* A copy of `bytes`, corrupted if it is the chosen one. The caller frees it. */
static struct slice memory_disk_flipped(struct flip *flip, struct slice bytes, const char *what) {
    uint8_t *copy = malloc(bytes.bytes + 1);
    CHECK(copy != NULL);
    if (bytes.bytes > 0) memcpy(copy, bytes.data, bytes.bytes);
    if (bytes.bytes > 0 && flip->seen++ == flip->at) {
        uint64_t bit = flip->dice % (8 * bytes.bytes);
        copy[bit / 8] ^= (uint8_t)(1u << bit % 8);
        flip->what = what;
    }
    return slice_of(copy, bytes.bytes);
}

static void memory_disk_free_bytes(struct slice bytes) { free((void *)(uintptr_t)bytes.data); }

static enum status flip_height(void *context, uint64_t height, struct slice block, struct slice finalization,
                               const struct checkpoint *checkpoint) {
    struct flip *flip = context;
    struct slice a = memory_disk_flipped(flip, block, "a block");
    struct slice b = memory_disk_flipped(flip, finalization, "a finalization");
    struct slice root = memory_disk_flipped(flip, slice_of(checkpoint->root.bytes, HASH_BYTES), "a root");
    struct checkpoint changed = *checkpoint;
    memcpy(changed.root.bytes, root.data, HASH_BYTES);
    enum status status = replica_restore_height(flip->replica, height, a, b, &changed);
    memory_disk_free_bytes(a);
    memory_disk_free_bytes(b);
    memory_disk_free_bytes(root);
    return status;
}

/* The replica can't check what was signed with an old key. A real ledger never returns such a damaged row: it checks
 * the header against its stored hash, and the items against the header's root (ledger/visit.c). */
static enum status flip_batch(void *context, struct slice header, struct slice body, struct slice contents) {
    struct flip *flip = context;
    const char *before = flip->what;
    struct slice a = memory_disk_flipped(flip, header, "a header"),
                 b = memory_disk_flipped(flip, body, "the items of a batch");
    enum status status = replica_restore_batch(flip->replica, a, b, contents);
    if (status == STATUS_OK && flip->what != before) status = STATUS_CORRUPT;
    memory_disk_free_bytes(a);
    memory_disk_free_bytes(b);
    return status;
}

static enum status flip_waiting(void *context, uint64_t number, const struct hash *hash, struct slice item,
                                struct slice content) {
    struct flip *flip = context;
    struct slice changed = memory_disk_flipped(flip, item, "a pending item");
    enum status status = replica_restore_waiting(flip->replica, number, hash, changed, content);
    memory_disk_free_bytes(changed);
    return status;
}

static enum status flip_block(void *context, const struct hash *hash, struct slice block) {
    struct flip *flip = context;
    struct slice changed = memory_disk_flipped(flip, block, "a candidate block");
    enum status status = replica_restore_block(flip->replica, hash, changed);
    memory_disk_free_bytes(changed);
    return status;
}

static enum status flip_certificate(void *context, struct slice certificate) {
    struct flip *flip = context;
    struct slice changed = memory_disk_flipped(flip, certificate, "a vote certificate");
    enum status status = replica_restore_certificate(flip->replica, changed);
    memory_disk_free_bytes(changed);
    return status;
}

static enum status flip_vote(void *context, const struct vote *vote) {
    struct flip *flip = context;
    struct vote changed = *vote;
    struct slice signature =
        memory_disk_flipped(flip, slice_of(vote->signature, SIGNATURE_BYTES), "this member's vote");
    memcpy(changed.signature, signature.data, SIGNATURE_BYTES);
    memory_disk_free_bytes(signature);
    return replica_restore_vote(flip->replica, &changed);
}

static enum status flip_certified(void *context, const struct checkpoint *checkpoint,
                                  const struct checkpoint_signature *signatures, uint32_t count) {
    struct flip *flip = context;
    struct checkpoint changed = *checkpoint;
    struct slice root = memory_disk_flipped(flip, slice_of(checkpoint->root.bytes, HASH_BYTES), "the certified root");
    memcpy(changed.root.bytes, root.data, HASH_BYTES);
    memory_disk_free_bytes(root);
    TRY(replica_restore_certified(flip->replica, &changed, signatures, count));
    /* As with a proof below, the replica drops a certificate for which it no longer has the keys. */
    struct replica_status status;
    replica_status(flip->replica, &status);
    const bool is_dropped = status.certified_height != checkpoint->height;
    return is_dropped && !hash_equal(&changed.root, &checkpoint->root) ? STATUS_CORRUPT : STATUS_OK;
}

/* The replica has no former key to check a proof with, and drops it. A real ledger's patrol knows all keys
 * (ledger/check.c), and stands behind the answer for such a proof. Any other damage is the replica's to notice. */
static enum status flip_proof(void *context, struct slice bytes) {
    struct flip *flip = context;
    const char *before = flip->what;
    const struct keyring keyring = roster_keyring(replica_roster(flip->replica));
    struct proof proof;
    bool is_former =
        proof_verify(bytes, machine_chain(replica_machine(flip->replica)), &keyring, &proof) != STATUS_OK;
    struct slice changed = memory_disk_flipped(flip, bytes, "a proof");
    enum status status = replica_restore_proof(flip->replica, changed);
    memory_disk_free_bytes(changed);
    return is_former && flip->what != before ? STATUS_CORRUPT : status;
}

/* Counts the candidates for a bit flip. */
static enum status count_height(void *context, uint64_t height, struct slice block, struct slice finalization,
                                const struct checkpoint *checkpoint) {
    (void)height;
    (void)block;
    (void)checkpoint;
    *(uint64_t *)context += finalization.bytes > 0 ? 3 : 2;
    return STATUS_OK;
}
static enum status count_batch(void *context, struct slice header, struct slice body, struct slice contents) {
    (void)header;
    (void)body;
    (void)contents;
    *(uint64_t *)context += 2;
    return STATUS_OK;
}
static enum status count_bytes(void *context, struct slice bytes) {
    (void)bytes;
    ++*(uint64_t *)context;
    return STATUS_OK;
}
static enum status count_waiting(void *context, uint64_t number, const struct hash *hash, struct slice item,
                                 struct slice content) {
    (void)number;
    (void)hash;
    (void)content;
    return count_bytes(context, item);
}
static enum status count_block(void *context, const struct hash *hash, struct slice bytes) {
    (void)hash;
    return count_bytes(context, bytes);
}
static enum status count_vote(void *context, const struct vote *vote) {
    (void)vote;
    ++*(uint64_t *)context;
    return STATUS_OK;
}
static enum status count_certified(void *context, const struct checkpoint *checkpoint,
                                   const struct checkpoint_signature *signatures, uint32_t count) {
    (void)checkpoint;
    (void)signatures;
    (void)count;
    ++*(uint64_t *)context;
    return STATUS_OK;
}

static enum status flipped_restore(void *disk, struct replica *replica, uint64_t dice, const char **ret_what) {
    uint64_t things = 0;
    const struct ledger_visitor counter = {.context = &things,
                                           .height = count_height,
                                           .batch = count_batch,
                                           .waiting = count_waiting,
                                           .block = count_block,
                                           .certificate = count_bytes,
                                           .vote = count_vote,
                                           .certified = count_certified,
                                           .proof = count_bytes};
    TRY(memory_ledger_visit(disk, &counter));
    if (things == 0) return STATUS_NOT_FOUND;
    struct flip flip = {.replica = replica, .dice = dice >> 16, .at = dice % things};
    const struct ledger_visitor visitor = {.context = &flip,
                                           .height = flip_height,
                                           .batch = flip_batch,
                                           .waiting = flip_waiting,
                                           .block = flip_block,
                                           .certificate = flip_certificate,
                                           .vote = flip_vote,
                                           .certified = flip_certified,
                                           .proof = flip_proof};
    enum status status = memory_ledger_visit(disk, &visitor);
    *ret_what = flip.what != NULL ? flip.what : "nothing";
    return status;
}

const struct sim_disk *memory_disk(void) {
    static const struct sim_disk disk = {.open = disk_open,
                                         .close = disk_close,
                                         .storage = disk_storage,
                                         .commit = disk_commit,
                                         .crash = disk_crash,
                                         .clone = disk_clone,
                                         .succeed = disk_succeed,
                                         .fail = disk_fail,
                                         .restore = disk_restore,
                                         .restore_flipped = flipped_restore,
                                         .read_leaf = memory_ledger_read_leaf,
                                         .read_node = disk_read_node};
    return &disk;
}
