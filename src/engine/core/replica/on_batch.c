/* Batches of other lanes: checked, accepted when everything that they build on is held, put on hold until then
 * (docs/trust/protocol.md 2). Invariant: what is acknowledged is durable, verified, and has all its ancestors and deps
 * here. */
#include "base/check.h"
#include "base/num.h"
#include "replica/state.h"

/* Everything about a batch that needs no other batch: form, signature, items, contents. */
enum status replica_check_batch(struct replica *r, struct slice header_bytes, struct slice body,
                                struct slice contents, bool is_agreed, struct header *ret_header,
                                struct hash *ret_hash) {
    TRY(header_read(header_bytes, &r->chain, ret_header, ret_hash));
    if (!keyring_has(&r->keyring, ret_header->member)) return STATUS_UNKNOWN_MEMBER;
    if (body.bytes != ret_header->bytes) return STATUS_BAD_HASH;
    TRY(header_verify_member(header_bytes, &r->chain, &r->keyring));
    TRY(items_expect_within(body, ret_header->count, is_agreed ? BATCH_ITEMS_MAX : BATCH_CHANGES_MAX,
                            &ret_header->root));
    return frame_contents_check(contents, body, ret_header->count);
}

void replica_accepted(struct replica *r, const struct batch *batch) {
    member_set_add(&r->dirty, batch->member);
    r->lanes_moved = true;
    replica_got(r, &(struct tip){batch->member, batch->seq, batch->hash});
}

/* Our items are in flight even if their batch came from the ledger or, after amnesia, from a peer. */
static void remember_own(struct replica *r, struct slice body, uint32_t count) {
    struct item_cursor cursor;
    struct item item;
    struct slice bytes;
    if (items_open(body, count, &cursor) != STATUS_OK) return;
    while (items_next(&cursor, &item, &bytes) == STATUS_OK) own_remember(&r->own, &item, bytes);
}

/* The time to check a batch's date against. Final batches are exempt, as a quorum accepted them, and so are our
 * own. */
static uint64_t clock_for(const struct replica *r, const struct header *header) {
    bool agreed = header->seq <= cut_newest(&r->final_cut, header->member).seq;
    return agreed || r->restoring || header->member == r->self ? UINT64_MAX : r->now.wall_us;
}

/* Follows batches on hold down to the one that is really absent. The fetch is charged to the lane that needs it
 * (fetch.c), so nothing in a liar's lane can take its slot. */
static struct tip batch_root_of(const struct replica *r, struct tip missing) {
    for (uint32_t step = 0; step < HELD_LANE_MAX; step++) {
        const struct held *held = replica_held(r, &missing);
        if (held == NULL || held->root.seq == 0) break;
        missing = held->root;
    }
    return missing;
}

static void batch_note_taken(struct replica *r, const struct batch *batch, struct slice body) {
    if (batch->member == r->self) remember_own(r, body, batch->count);
    if (!r->restoring) replica_defer_write(r);
    r->counters.batches++;
    r->counters.items += batch->count;
    replica_accepted(r, batch);
}

/* Offers a checked batch to its lane, and persists it if accepted. */
static enum status batch_offer(struct replica *r, const struct header *header, const struct hash *hash,
                               struct slice header_bytes, struct slice body, struct slice contents,
                               struct tip *ret_root) {
    struct batch *batch;
    struct tip missing;
    struct hash rival;
    *ret_root = (struct tip){0};
    enum status status = lanes_offer(&r->lanes, header, hash, clock_for(r, header), &batch, &missing, &rival);
    if (status == STATUS_OK) {
        if (!r->restoring)
            r->ports.storage.persist_batch(r->ports.storage.context, header, hash, header_bytes, body, contents);
        batch_note_taken(r, batch, body);
    }
    if (!hash_is_zero(&rival)) replica_fork_seen(r, header_bytes, &rival);
    if (status == STATUS_MISSING) *ret_root = batch_root_of(r, missing);
    return status;
}

/* Offers a batch that has just arrived, and fetches what it lacks. */
static enum status batch_offer_new(struct replica *r, const struct header *header, const struct hash *hash,
                                   struct slice header_bytes, struct slice body, struct slice contents,
                                   struct tip *ret_root) {
    enum status status = batch_offer(r, header, hash, header_bytes, body, contents, ret_root);
    replica_want_up_to(r, ret_root, header->member, replica_transit_us(r));
    return status;
}

static bool worth_waiting(enum status status) {
    return status == STATUS_MISSING || status == STATUS_CLOCK_AHEAD || status == STATUS_TOO_MANY;
}

/* Whether the batch that blocks this one has certainly not been accepted. */
static bool lacks_root(const struct replica *r, const struct held *held) {
    const struct tip *root = &held->root;
    return root->seq != 0 && !r->lanes.lanes[root->member].forked &&
           root->seq > lanes_tip(&r->lanes, root->member).seq;
}

/* Whether another batch has taken this one's position, so that the two are a proof that we lack. */
static bool has_new_rival(const struct replica *r, const struct held *held) {
    uint32_t member = held->header->member;
    return !r->lanes.lanes[member].forked && held->header->seq <= lanes_tip(&r->lanes, member).seq;
}

static bool retry_lane(struct replica *r, struct hold *hold, bool is_only_accepted) {
    bool moved = false;
    for (uint32_t i = 0; i < HELD_LANE_MAX && hold->count > 0; i++) {
        struct held *held = &hold->places[i];
        if (held->header == NULL || (is_only_accepted && lacks_root(r, held) && !has_new_rival(r, held))) continue;
        enum status status =
            batch_offer(r, held->header, &held->hash, held->header_bytes, held->body, held->contents, &held->root);
        if (worth_waiting(status)) continue;
        moved = moved || status == STATUS_OK;
        replica_release(r, held);
    }
    return moved;
}

/* A member that is far behind has all its places taken, and most of them wait for the same lanes. So each lane's window is
 * looked at once, not once for each of them. */
static void want_roots(struct replica *r) {
    uint64_t highest[MEMBERS_MAX];
    memset(highest, 0, r->members * sizeof *highest);
    for (uint32_t m = 0; m < r->members; m++) {
        const struct tip *last = NULL;
        for (uint32_t i = 0; i < HELD_LANE_MAX && r->holds[m].count > 0; i++) {
            const struct tip *root = &r->holds[m].places[i].root;
            if (root->seq == 0 || (last != NULL && hash_equal(&root->hash, &last->hash))) continue;
            last = root;
            replica_want(r, root, m, replica_transit_us(r));
            highest[root->member] = num_max_u64(highest[root->member], root->seq);
        }
    }
    for (uint32_t m = 0; m < r->members; m++)
        if (highest[m] > 0) replica_want_lane(r, m, highest[m] - 1, replica_transit_us(r));
}

/* One acceptance can unblock others, so repeat until a pass accepts nothing. `is_only_accepted`: since the last
 * pass nothing has happened but that batches were accepted. */
static void retry_holds(struct replica *r, bool is_only_accepted) {
    r->retry = false;
    for (bool moved = r->held_count > 0; moved;) {
        moved = false;
        for (uint32_t m = 0; m < r->members; m++) {
            if (retry_lane(r, &r->holds[m], is_only_accepted)) moved = true;
        }
    }
    if (r->held_count > 0) want_roots(r);
}

void replica_retry_held(struct replica *r) { retry_holds(r, false); }

static enum status batch_admit(struct replica *r, const struct header *header, const struct hash *hash,
                               struct slice header_bytes, struct slice body, struct slice contents) {
    struct tip root;
    enum status status = batch_offer_new(r, header, hash, header_bytes, body, contents, &root);
    replica_goal_came(r, header, hash, status);
    if (!worth_waiting(status)) return status;
    bool held = replica_hold(r, header, hash, header_bytes, body, contents, &root);
    if (!held && r->restoring && header->member == r->self) r->own_lost = true;
    return status;
}

/* A peer has returned a batch from a former life of our lane. One that is stored has had its turn: resubmitting it on
 * request would let a liar bring back what we have retracted since. */
static enum status take_leftover(struct replica *r, uint32_t from, const struct frame *frame, const struct tip *tip) {
    const struct replica_storage *storage = &r->ports.storage;
    struct slice header, body, contents;
    if (storage->read_batch(storage->context, &tip->hash, &header, &body, &contents) != STATUS_OK) {
        storage->persist_batch(storage->context, r->header, &tip->hash, frame->batch.header, frame->batch.body,
                               frame->batch.contents);
        replica_defer_write(r);
        replica_resubmit_note(r, tip);
    }
    replica_resubmit(r);
    /* The peer stops returning it once we acknowledge it. Until its items are executed, we could lose them again. */
    if (replica_is_resubmitting(r) || r->lanes.lanes[r->self].base.seq < r->abandoned.last_seq) return STATUS_OK;
    r->out->type = FRAME_ACK;
    r->out->ack.count = 1;
    r->out->ack.tips[0] = *tip;
    replica_send_frame(r, from, r->out);
    return STATUS_OK;
}

enum status replica_check_seq_epoch(const struct replica *r, uint32_t member, uint64_t seq) {
    uint64_t epoch = seq_epoch(seq), own = seq_epoch(r->lanes.lanes[member].base.seq);
    if (epoch == own) return STATUS_OK;
    return epoch > own ? STATUS_WRONG_EPOCH : STATUS_STALE;
}

/* A batch in a form of newer rules waits for their epoch. Members with an older release can't read it, so a liar could use one
 * to cut them off from every lane that has seen it. */
enum status batch_check_rules(const struct replica *r, const struct header *header, struct slice body) {
    uint32_t rules = r->roster.rules;
    bool fits = cose_algorithm_fits(header->algorithm, rules) && items_fit(body, header->count, rules);
    return fits ? STATUS_OK : STATUS_WRONG_EPOCH;
}

/* Batches that come back while our lane is closed are expected. */
static void batch_look_for_amnesia(struct replica *r, const struct tip *tip) {
    if (r->leaves_lane_alone) return;
    if (tip->member == r->self && !r->lane_closed && tip->seq > lanes_tip(&r->lanes, r->self).seq)
        replica_reminded(r);
}

enum status replica_offer_batch(struct replica *r, const struct tip *tip, const struct frame *frame) {
    struct tip root;
    TRY(replica_check_seq_epoch(r, tip->member, tip->seq));
    batch_look_for_amnesia(r, tip);
    r->retry = true;
    return batch_offer_new(r, r->header, &tip->hash, frame->batch.header, frame->batch.body, frame->batch.contents,
                           &root);
}

enum status replica_adopt_batch(struct replica *r, const struct tip *tip, const struct frame *frame) {
    struct batch *batch;
    struct hash rival;
    batch_look_for_amnesia(r, tip);
    enum status status = lanes_adopt(&r->lanes, r->header, &tip->hash, &batch, &rival);
    if (status != STATUS_OK && status != STATUS_DUPLICATE) return status;
    r->ports.storage.persist_batch(r->ports.storage.context, r->header, &tip->hash, frame->batch.header,
                                   frame->batch.body, frame->batch.contents);
    if (status == STATUS_OK) batch_note_taken(r, batch, frame->batch.body);
    if (!hash_is_zero(&rival)) replica_fork_seen(r, frame->batch.header, &rival);
    return STATUS_OK;
}

/* An honest member sends only batches that it has checked, though an older release may pass on a costly one. */
static enum status batch_verify(struct replica *r, uint32_t from, const struct frame *frame, const struct tip *tip) {
    const struct lane *lane = &r->lanes.lanes[tip->member];
    struct hash hash;
    TRY(replica_check_seq_epoch(r, tip->member, tip->seq));
    bool is_final = lane->expects_final && hash_equal(&lane->expected, &tip->hash);
    enum status status = replica_check_batch(r, frame->batch.header, frame->batch.body, frame->batch.contents,
                                             is_final, r->header, &hash);
    bool is_excused = status == STATUS_UNKNOWN_MEMBER || (status == STATUS_TOO_LARGE && from != tip->member);
    if (status != STATUS_OK && status != STATUS_BAD_SIGNATURE && !is_excused)
        replica_wasted(r, from, frame->batch.body.bytes + frame->batch.contents.bytes);
    return status;
}

enum status replica_on_batch(struct replica *r, uint32_t from, const struct frame *frame) {
    struct slice header_bytes = frame->batch.header;
    struct hash hash;
    TRY(header_read(header_bytes, &r->chain, r->header, &hash));
    if (r->header->member >= r->members) return STATUS_UNKNOWN_MEMBER;
    struct tip tip = {r->header->member, r->header->seq, hash};
    if (replica_heal_batch(r, frame, &hash)) return STATUS_OK;
    /* Reject most duplicates cheaply, before verifying signatures. */
    if (lanes_holds(&r->lanes, tip.member, tip.seq, &hash) || replica_holds_back(r, &tip))
        return contents_on_duplicate(r, from, frame, &hash);
    TRY(batch_verify(r, from, frame, &tip));
    replica_watch_clock(r, from, &tip, r->header->wall_us);
    if (tip.member == r->self && lanes_skipped(&r->lanes, tip.member, tip.seq))
        return take_leftover(r, from, frame, &tip);
    batch_look_for_amnesia(r, &tip);
    TRY(batch_check_rules(r, r->header, frame->batch.body));
    /* Only after verification, or a forgery could cancel the fetch of the real batch. */
    replica_answered(r, from, &tip, frame->batch.body.bytes + frame->batch.contents.bytes);
    replica_got(r, &tip);
    lanes_ack(&r->lanes, from, &tip);
    enum status status = batch_admit(r, r->header, &hash, header_bytes, frame->batch.body, frame->batch.contents);
    if (from != tip.member && (status == STATUS_OK || replica_holds_back(r, &tip))) contents_note_bare(r, &tip);
    if (status == STATUS_OK) retry_holds(r, !r->retry);
    return status;
}

/* Whether this seq belongs to the member's current key. */
static bool is_of_key(const struct replica *r, uint32_t member, uint64_t seq) {
    return keyring_has(&r->keyring, member) && seq_epoch(seq) == seq_epoch(r->lanes.lanes[member].base.seq);
}

/* The items may still need resubmitting. A peer's batch is returned only if its key is current. */
static enum status restore_leftover(struct replica *r, const struct tip *tip) {
    if (tip->member == r->self)
        replica_resubmit_note(r, tip);
    else if (is_of_key(r, tip->member, tip->seq))
        replica_left_over(r, tip);
    return STATUS_OK;
}

/* Restores an unexecuted batch. If it depends on a discarded version of a forked lane, it waits for the seal. */
enum status replica_restore_batch(struct replica *r, struct slice header_bytes, struct slice body,
                                  struct slice contents) {
    CHECK(r->restoring);
    struct hash hash;
    if (header_read(header_bytes, &r->chain, r->header, &hash) != STATUS_OK) return STATUS_CORRUPT;
    if (r->header->member >= r->members) return STATUS_CORRUPT;
    /* A void batch under a retired key cannot be verified. */
    const struct tip tip = {r->header->member, r->header->seq, hash};
    bool left_behind = !keyring_has(&r->keyring, tip.member) || lanes_skipped(&r->lanes, tip.member, tip.seq);
    if (left_behind && !is_of_key(r, tip.member, tip.seq)) return restore_leftover(r, &tip);
    /* A rival of a batch executed under a former key: unverifiable and irrelevant. */
    if (seq_epoch(tip.seq) < seq_epoch(r->lanes.lanes[tip.member].base.seq)) return STATUS_OK;
    if (replica_check_batch(r, header_bytes, body, contents, true, r->header, &hash) != STATUS_OK)
        return STATUS_CORRUPT;
    if (left_behind) return restore_leftover(r, &tip);
    enum status status = batch_admit(r, r->header, &hash, header_bytes, body, contents);
    /* Rivals of executed batches, and batches of a sealed lane, no longer matter. */
    bool leftover = status == STATUS_DUPLICATE || status == STATUS_STALE || status == STATUS_NOT_LINKED;
    return status == STATUS_OK || leftover || worth_waiting(status) ? STATUS_OK : STATUS_CORRUPT;
}
