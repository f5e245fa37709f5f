/* Read-only queries (replica/replica.h). Invariant: none of them affects the replica's behaviour. */
#include "base/check.h"
#include "base/num.h"
#include "replica/state.h"

/* How long a key counts as copied after the last sign of it. Processes that share one alternate within seconds. */
#define COPIED_US UINT64_C(60000000)

struct machine *replica_machine(struct replica *r) {
    return r->machine;
}

const struct roster *replica_roster(const struct replica *r) { return &r->roster; }

void replica_status(const struct replica *r, struct replica_status *ret_status) {
    *ret_status = (struct replica_status){.self = r->self,
                                          .is_member = r->signer != NULL,
                                          .epoch = r->roster.epoch,
                                          .view = agreement_view(r->agreement),
                                          .finalized_height = agreement_final_height(r->agreement),
                                          .certified_height = r->certified.height,
                                          .is_asking = r->recovering,
                                          .recovering = r->recovering && r->forgot,
                                          .is_mending = r->is_unread,
                                          .votes_from = agreement_signs_from(r->agreement),
                                          .lost_view = replica_lost_view(r),
                                          .is_stranded = replica_is_stranded(r),
                                          .forgetful = replica_is_forgetful(r),
                                          .lane_closed = r->lane_closed,
                                          .is_copied = r->copied_us != 0 && r->now.mono_us < r->copied_us + COPIED_US,
                                          .diverged = r->diverged && !r->outdated,
                                          .outdated = r->outdated,
                                          .outstanding = lanes_outstanding(&r->lanes, r->self),
                                          .abandoned = r->abandoned.count,
                                          .waiting = r->own.filled.items,
                                          .counters = r->counters};
    ret_status->counters.views_nullified = agreement_nullified(r->agreement);
    machine_checkpoint(r->machine, &ret_status->checkpoint);
}

void replica_lane(const struct replica *r, uint32_t member, struct replica_lane *ret_lane) {
    *ret_lane = (struct replica_lane){.tip.member = member};
    if (member >= r->members) return;
    const struct lane *lane = &r->lanes.lanes[member];
    struct cut_tip tip = lanes_tip(&r->lanes, member);
    *ret_lane = (struct replica_lane){.tip = {member, tip.seq, tip.hash},
                                      .committed_seq = lane->base.seq,
                                      .begun = lane->begun,
                                      .wall_us = lanes_tip_wall_us(&r->lanes, member),
                                      .forked = lane->forked,
                                      .sealed = lane->sealed};
}

void replica_peer(const struct replica *r, uint32_t member, struct replica_peer *ret_peer) {
    CHECK(member < MEMBERS_MAX);
    *ret_peer = r->known[member];
    if (member >= r->members) return;
    ret_peer->proofs = r->peers[member].proofs;
    ret_peer->has_reminded = r->peers[member].recovered;
    ret_peer->is_ignored = replica_ignores(r, member);
}

struct member_set replica_unready(const struct replica *r, uint32_t rules) {
    struct member_set unready = {0};
    for (uint32_t m = 0; m < r->members; m++) {
        uint32_t newest = m == r->self ? RULES_NEWEST : r->known[m].rules;
        if (roster_has(&r->roster, m) && newest < rules) member_set_add(&unready, m);
    }
    return unready;
}

enum status replica_certified(const struct replica *r, struct checkpoint *ret_checkpoint,
                              struct checkpoint_signature *ret_signatures, uint32_t *ret_count) {
    if (r->certified.height == 0) return STATUS_NOT_FOUND;
    *ret_checkpoint = r->certified;
    memcpy(ret_signatures, r->certified_signatures, r->certified_count * sizeof *ret_signatures);
    *ret_count = r->certified_count;
    return STATUS_OK;
}

const struct machine_member *replica_certified_standing(const struct replica *r) { return r->certified_standing; }

const struct record_parameters *replica_certified_parameters(const struct replica *r) {
    return &r->certified_parameters;
}

enum status replica_proof(const struct replica *r, uint32_t member, uint32_t index, struct slice *ret_proof) {
    if (member >= r->members || index >= r->peers[member].proofs) return STATUS_NOT_FOUND;
    *ret_proof = r->peers[member].proof[index].bytes;
    return STATUS_OK;
}

static enum status hash_of_batch(const struct replica *r, uint32_t member, uint64_t seq, struct hash *ret_hash) {
    const struct lane *lane = &r->lanes.lanes[member];
    if (seq <= lane->base.seq) return r->ports.storage.read_lane(r->ports.storage.context, member, seq, ret_hash);
    if (lane->tip == NULL || seq > lane->tip->seq) return STATUS_NOT_FOUND;
    *ret_hash = lane_ancestor(lane->tip, seq)->hash;
    return STATUS_OK;
}

uint64_t replica_next_batch(const struct replica *r, uint32_t member, uint64_t seq) {
    if (member >= r->members) return 0;
    const struct lane *lane = &r->lanes.lanes[member];
    uint64_t next;
    bool is_executed =
        seq < lane->base.seq && r->ports.storage.read_next(r->ports.storage.context, member, seq, &next) == STATUS_OK;
    if (is_executed) return next;
    next = num_max_u64(seq, lane->base.seq) + 1;
    return next <= lanes_tip(&r->lanes, member).seq ? next : 0;
}

enum status replica_batch(const struct replica *r, uint32_t member, uint64_t seq, struct replica_batch *ret_batch) {
    struct replica_batch batch;
    if (member >= r->members || seq == 0) return STATUS_NOT_FOUND;
    TRY(hash_of_batch(r, member, seq, &batch.hash));
    TRY(r->ports.storage.read_batch(r->ports.storage.context, &batch.hash, &batch.header, &batch.body,
                                    &batch.contents));
    *ret_batch = batch;
    return STATUS_OK;
}

enum status replica_block(const struct replica *r, uint64_t height, struct slice *ret_block) {
    struct slice finalization;
    if (height == 0 || height > machine_height(r->machine)) return STATUS_NOT_FOUND;
    return r->ports.storage.read_height(r->ports.storage.context, height, ret_block, &finalization);
}

/* Applies the items of one held batch to the preview. Asks come first: a tell may sort before the ask that it
 * needs. */
static void preview_batch(struct replica *r, const struct batch *batch, bool asks_only) {
    struct slice header, body, contents, bytes;
    if (r->ports.storage.read_batch(r->ports.storage.context, &batch->hash, &header, &body, &contents) != STATUS_OK)
        return;
    struct item_cursor cursor;
    struct item item;
    struct machine_origin origin = {batch->member, batch->seq, batch->wall_us};
    if (items_open(body, batch->count, &cursor) != STATUS_OK) return;
    while (items_next(&cursor, &item, &bytes) == STATUS_OK) {
        if ((item.kind == ITEM_ASK) == asks_only) machine_preview_apply(r->machine, &origin, &item, bytes);
    }
}

struct preview_feed {
    struct replica *replica;
    bool asks_only;
};

static void preview_waiting(void *context, struct replica_place place, struct slice bytes) {
    const struct preview_feed *preview = context;
    struct replica *r = preview->replica;
    struct machine_origin origin = {r->self, place.seq, r->now.wall_us};
    struct reader reader = reader_of(bytes);
    struct item item;
    if (item_take(&reader, &item, NULL) != STATUS_OK) return;
    if ((item.kind == ITEM_ASK) == preview->asks_only) machine_preview_apply(r->machine, &origin, &item, bytes);
}

enum status replica_local_belief(struct replica *r, const struct question_id *id, struct record_belief *ret_belief) {
    machine_preview_begin(r->machine, id);
    for (int pass = 0; pass < 2; pass++) {
        for (uint32_t m = 0; m < r->members; m++) {
            const struct lane *lane = &r->lanes.lanes[m];
            for (uint64_t seq = lane->base.seq + 1; lane->tip != NULL && seq <= lane->tip->seq; seq++)
                preview_batch(r, lane_ancestor(lane->tip, seq), pass == 0);
        }
        replica_each_waiting(r, preview_waiting, &(struct preview_feed){r, pass == 0});
    }
    return machine_preview_end(r->machine, ret_belief);
}

enum status replica_prove_leaf(const struct replica *r, uint64_t index, uint64_t size,
                               struct hash ret_proof[MERKLE_PROOF_MAX], size_t *ret_count) {
    return merkle_inclusion_make(index, size, r->ports.storage.read_node, r->ports.storage.context, ret_proof,
                                 ret_count);
}
