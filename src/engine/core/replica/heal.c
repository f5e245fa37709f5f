/* Refetches damaged ledger rows from other members (docs/trust/protocol.md 9). The ledger knows the hash of each row it has
 * lost, so the sender need not be trusted.
 *
 * Invariant: only bytes with that very hash are handed to the ledger. */
#include "base/check.h"
#include "crypto/merkle.h"
#include "crypto/sha256.h"
#include "replica/state.h"

/* Rows requested at once. Retries go to other peers, and come later while nobody answers. */
enum { HEAL_ROWS = 16, HEAL_DOUBLINGS_MAX = 2 };
#define HEAL_US UINT64_C(500000)

static enum status read_damage(const struct replica *r, uint32_t k, struct damage *ret_damage) {
    const struct replica_storage *storage = &r->ports.storage;
    return storage->read_damage != NULL ? storage->read_damage(storage->context, k, ret_damage) : STATUS_NOT_FOUND;
}

static bool find_damage(const struct replica *r, enum damage_kind kind, const struct hash *hash,
                        struct damage *ret_damage) {
    for (uint32_t k = 0; read_damage(r, k, ret_damage) == STATUS_OK; k++)
        if (ret_damage->kind == kind && hash_equal(&ret_damage->hash, hash)) return true;
    return false;
}

void replica_recall_leaf(struct replica *r, uint64_t index, struct slice bytes, const struct hash *hash) {
    const struct replica_storage *storage = &r->ports.storage;
    if (storage->recall_leaf != NULL) storage->recall_leaf(storage->context, index, bytes, hash);
}

void replica_recall_state(struct replica *r) {
    struct slice record;
    struct hash hash;
    uint64_t index;
    if (machine_state_record(r->machine, &record, &index) != STATUS_OK) return;
    merkle_leaf(record, &hash);
    replica_recall_leaf(r, index, record, &hash);
}

/* --- asking --- */

static bool can_answer(const struct replica *r, uint32_t peer) { return peer != r->self && r->known[peer].link_up; }

/* Each row and each retry starts at a different peer. */
static void heal_request(struct replica *r, uint32_t first, const struct damage *damage) {
    uint32_t tried = 0, peer = first % r->members;
    while (tried < r->members && !can_answer(r, peer)) peer = (first + ++tried) % r->members;
    if (tried == r->members) return;
    switch (damage->kind) {
    case DAMAGE_BATCH:
        r->out->type = FRAME_FETCH_BATCH;
        r->out->fetch_batch = (struct tip){damage->member, damage->number, damage->hash};
        break;
    case DAMAGE_BLOCK:
        r->out->type = FRAME_FETCH_RANGE;
        r->out->fetch_range = damage->number;
        break;
    case DAMAGE_LEAF:
        r->out->type = FRAME_FETCH_LEAF;
        r->out->fetch_leaf = damage->number;
        break;
    case DAMAGE_PAGE:
        r->out->type = FRAME_FETCH_SNAPSHOT;
        r->out->fetch_snapshot.height = damage->number;
        r->out->fetch_snapshot.index = damage->member;
        break;
    }
    replica_send_frame(r, peer, r->out);
}

void replica_heal_tick(struct replica *r) {
    struct damage damage;
    if (r->now.mono_us < r->heal_us) return;
    r->heals = 0;
    while (r->heals < HEAL_ROWS && read_damage(r, r->heals, &damage) == STATUS_OK)
        heal_request(r, r->heal_turn + r->heals++, &damage);
    if (r->heals == 0) return;
    r->heal_turn++;
    r->heal_us = r->now.mono_us + (HEAL_US << r->heal_tries);
    r->heal_tries += r->heal_tries < HEAL_DOUBLINGS_MAX;
}

/* --- answers --- */

/* Unblocks whatever waited for the row. Once all requests are answered, sends the next ones. */
static void heal_mend(struct replica *r, const struct damage *damage, struct slice first, struct slice second,
                      struct slice third) {
    const struct slice pieces[3] = {first, second, third};
    r->ports.storage.mend(r->ports.storage.context, damage, pieces);
    r->retry = true;
    r->heal_tries = 0;
    if (r->heals > 0) r->heal_us = r->now.mono_us + (--r->heals > 0 ? 2 * HEAL_US : 0);
    if (r->heals == 0) replica_heal_tick(r);
}

/* The header hash does not cover the signature. The seq gives the signing key's first epoch. */
static bool is_signed(struct replica *r, struct slice header) {
    struct roster roster;
    return replica_roster_at(r, seq_epoch(r->header->seq), &roster) == STATUS_OK &&
           roster_has(&roster, r->header->member) &&
           header_verify(header, &r->chain, roster.keys[r->header->member]) == STATUS_OK;
}

bool replica_heal_batch(struct replica *r, const struct frame *frame, const struct hash *hash) {
    struct damage damage;
    const struct slice header = frame->batch.header, body = frame->batch.body, contents = frame->batch.contents;
    bool is_whole = find_damage(r, DAMAGE_BATCH, hash, &damage) && is_signed(r, header) &&
                    body.bytes == r->header->bytes &&
                    items_expect(body, r->header->count, &r->header->root) == STATUS_OK &&
                    frame_contents_check(contents, body, r->header->count) == STATUS_OK;
    if (is_whole) heal_mend(r, &damage, header, body, contents);
    return is_whole;
}

bool replica_heal_block(struct replica *r, struct slice block) {
    struct damage damage;
    struct hash hash;
    if (read_damage(r, 0, &damage) != STATUS_OK) return false;
    sha256_of(block, &hash);
    if (!find_damage(r, DAMAGE_BLOCK, &hash, &damage)) return false;
    heal_mend(r, &damage, block, slice_of(NULL, 0), slice_of(NULL, 0));
    return true;
}

bool replica_heal_page(struct replica *r, struct slice chunks) {
    struct damage damage;
    struct hash hash;
    if (chunks.bytes < SNAPSHOT_CHUNK_BYTES || read_damage(r, 0, &damage) != STATUS_OK) return false;
    const struct slice page = slice_of(chunks.data, SNAPSHOT_CHUNK_BYTES);
    merkle_leaf(page, &hash);
    if (!find_damage(r, DAMAGE_PAGE, &hash, &damage)) return false;
    heal_mend(r, &damage, page, slice_of(NULL, 0), slice_of(NULL, 0));
    return true;
}

enum status replica_on_fetch_leaf(struct replica *r, uint32_t from, uint64_t index) {
    struct slice bytes;
    TRY(r->ports.storage.read_leaf(r->ports.storage.context, index, &bytes));
    r->out->type = FRAME_LEAF;
    r->out->leaf.index = index;
    r->out->leaf.bytes = bytes;
    replica_send_frame(r, from, r->out);
    return STATUS_OK;
}

enum status replica_on_leaf(struct replica *r, uint32_t from, const struct frame *frame) {
    struct damage damage;
    struct hash hash;
    merkle_leaf(frame->leaf.bytes, &hash);
    const bool is_borrowed = replica_take_borrowed(r, from, frame->leaf.bytes, &hash);
    if (!find_damage(r, DAMAGE_LEAF, &hash, &damage)) return is_borrowed ? STATUS_OK : STATUS_STALE;
    heal_mend(r, &damage, frame->leaf.bytes, slice_of(NULL, 0), slice_of(NULL, 0));
    return STATUS_OK;
}
