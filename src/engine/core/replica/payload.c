/* The agreement's callbacks: build a block, validate one, and say whether there is work (docs/trust/protocol.md 3). */
#include "base/check.h"
#include "base/num.h"
#include "replica/state.h"

/* Verifies all proofs in a block, and collects the lanes that they seal. */
enum status replica_lanes_sealed_by(struct replica *r, const struct block *block, struct member_set *ret_seals) {
    struct member_set seals = {0};
    for (uint32_t i = 0; i < block->proofs_count; i++) {
        struct proof proof;
        if (replica_is_report(r, block->proofs[i])) continue;
        TRY(proof_verify(block->proofs[i], &r->chain, &r->keyring, &proof));
        if (proof.kind == PROOF_FORK) member_set_add(&seals, proof.member);
    }
    *ret_seals = seals;
    return STATUS_OK;
}

/* Longest unfinalized chain that is extended. Views slow down long before that. */
enum { CHAIN_MAX = VIEWS_UNFINALIZED_MAX };

/* The cut after the block `hash`, which is the newest final one or descends from it. */
static enum status cut_at(struct replica *r, const struct hash *hash, struct cut *ret_cut) {
    cut_copy(ret_cut, &r->final_cut);
    const struct agreement_block *chain[CHAIN_MAX];
    uint32_t length = 0;
    while (!hash_equal(hash, agreement_final_hash(r->agreement))) {
        const struct agreement_block *block = agreement_block_of(r->agreement, hash);
        if (block == NULL || length == CHAIN_MAX) return STATUS_MISSING;
        chain[length++] = block;
        hash = &block->parent;
    }
    while (length > 0) {
        struct hash ignored;
        struct member_set seals;
        struct block *block = r->block;
        enum status read = block_read(chain[--length]->bytes, &r->chain, block, &ignored);
        CHECK(read == STATUS_OK);
        TRY(replica_lanes_sealed_by(r, block, &seals));
        /* A notarized block was judged by a quorum; one that was only proposed may move a lane backwards. */
        for (uint32_t i = 0; i < block->entries_count; i++) {
            const struct tip *entry = &block->entries[i];
            if (entry->member >= r->members || entry->seq <= ret_cut->tips[entry->member].seq) return STATUS_STALE;
        }
        cut_apply(ret_cut, block, &seals);
    }
    return STATUS_OK;
}

void replica_add_proofs(struct replica *r, struct block *block) {
    for (uint32_t m = 0; m < r->members; m++) {
        for (uint32_t i = 0; i < r->peers[m].proofs && block->proofs_count < BLOCK_PROOFS_MAX; i++) {
            const struct stored_proof *proof = &r->peers[m].proof[i];
            if (!proof->in_chain) block->proofs[block->proofs_count++] = proof->bytes;
        }
    }
}

/* Drops proofs that a block between the newest final one and `hash` carries already. */
static void drop_carried(struct replica *r, const struct hash *hash, struct block *block) {
    while (block->proofs_count > 0 && !hash_equal(hash, agreement_final_hash(r->agreement))) {
        const struct agreement_block *above = agreement_block_of(r->agreement, hash);
        struct hash ignored;
        CHECK(above != NULL);
        enum status read = block_read(above->bytes, &r->chain, r->block, &ignored);
        CHECK(read == STATUS_OK);
        for (uint32_t i = 0; i < r->block->proofs_count; i++) {
            uint32_t kept = 0;
            for (uint32_t k = 0; k < block->proofs_count; k++) {
                if (!slice_equal(block->proofs[k], r->block->proofs[i])) block->proofs[kept++] = block->proofs[k];
            }
            block->proofs_count = kept;
        }
        hash = &above->parent;
    }
}

/* Lanes that the block may not advance. */
static struct member_set not_moved(const struct block *block, const struct member_set *seals) {
    struct member_set lanes = block_renewed(block);
    member_set_union(&lanes, seals);
    return lanes;
}

/* If a quorum has not acknowledged a batch after this long, many have it on hold, usually because of a fast clock,
 * and could not vote for a block with it. */
enum { BACKED_DELTAS = 2 };

/* The newest held seq whose date a quorum would accept, judging by the known clocks; at least `last`. */
uint64_t replica_timely_seq(const struct replica *r, uint32_t member, uint64_t last) {
    const struct batch *batch = r->lanes.lanes[member].tip;
    int64_t now_us = (int64_t)r->now.mono_us;
    while (batch != NULL && batch->seq > last && r->taken_us != INT64_MAX &&
           (int64_t)num_min_u64(batch->wall_us, INT64_MAX) - now_us > r->taken_us)
        batch = batch->parent;
    return batch != NULL && batch->seq > last ? batch->seq : last;
}

/* How far a block on the scratch cut may advance the lane: as far as a quorum holds it or, while acks may still be in
 * transit, as far as we hold it with acceptable dates. */
static uint64_t payload_backed_seq(struct replica *r, uint32_t member) {
    struct lag *lag = &r->lags[member];
    uint64_t tip = lanes_tip(&r->lanes, member).seq, next = r->scratch_cut.tips[member].seq + 1;
    if (tip < next) return tip;
    if (lag->next != next) *lag = (struct lag){next, r->now.mono_us};
    if (r->now.mono_us < lag->since_us + BACKED_DELTAS * r->delta_us) return replica_timely_seq(r, member, next - 1);
    /* Relayed members can vote, although their acks don't reach us. */
    uint32_t holders = r->carried < r->quorum ? r->quorum - r->carried : 1;
    return lanes_held_by(&r->lanes, r->self, member, holders);
}

void replica_build(void *context, const struct hash *parent, struct block *block) {
    struct replica *r = context;
    block->entries_count = 0;
    block->proofs_count = block->renewals_count = 0;
    if (cut_at(r, parent, &r->scratch_cut) != STATUS_OK) return;
    replica_add_proofs(r, block);
    drop_carried(r, parent, block);
    struct member_set seals;
    enum status sealed = replica_lanes_sealed_by(r, block, &seals);
    CHECK(sealed == STATUS_OK);
    replica_add_renewals(r, &r->scratch_cut, &seals, block);
    struct member_set stay = not_moved(block, &seals);
    uint64_t most[MEMBERS_MAX];
    for (uint32_t m = 0; m < r->members; m++) most[m] = member_set_has(&stay, m) ? 0 : payload_backed_seq(r, m);
    block->entries_count = lanes_build_cut(&r->lanes, &r->scratch_cut, most, block->entries);
}

enum status replica_check(void *context, const struct block *block) {
    struct replica *r = context;
    struct member_set seals;
    for (uint32_t i = 0; i < block->proofs_count; i++) {
        if (!proof_fits(block->proofs[i], r->roster.rules)) return STATUS_BAD_VALUE;
        TRY(replica_check_proof_epoch(r, block->proofs[i]));
    }
    TRY(replica_lanes_sealed_by(r, block, &seals));
    TRY(cut_at(r, &block->parent, &r->scratch_cut));
    TRY(replica_check_renewals(r, &r->scratch_cut, block, &seals));
    struct tip missing;
    struct member_set stay = not_moved(block, &seals);
    enum status status = lanes_check_cut(&r->lanes, &r->scratch_cut, &stay, block, &missing);
    if (status == STATUS_MISSING) {
        replica_want_up_to(r, &missing, WANTED_BY_PROPOSAL, replica_transit_us(r));
        /* Fetch all lanes in parallel. */
        for (uint32_t i = 0; i < block->entries_count; i++)
            replica_want_up_to(r, &block->entries[i], WANTED_BY_PROPOSAL, replica_transit_us(r));
    }
    return status;
}

/* Whether the scratch cut ends in a batch of this lane that is neither final nor held. */
static bool payload_lacks(const struct replica *r, uint32_t member, struct tip *ret_tip) {
    const struct cut_tip tip = cut_newest(&r->scratch_cut, member);
    *ret_tip = (struct tip){member, tip.seq, tip.hash};
    return tip.seq > r->final_cut.tips[member].seq && lanes_find(&r->lanes, member, tip.seq, &tip.hash) == NULL;
}

bool replica_holds_payload(void *context, const struct hash *block) {
    struct replica *r = context;
    struct tip tip;
    if (cut_at(r, block, &r->scratch_cut) != STATUS_OK) return false;
    for (uint32_t m = 0; m < r->members; m++)
        if (payload_lacks(r, m, &tip)) return false;
    return true;
}

void replica_fetch_payload(void *context, const struct hash *block) {
    struct replica *r = context;
    struct tip tip;
    if (cut_at(r, block, &r->scratch_cut) != STATUS_OK) return;
    for (uint32_t m = 0; m < r->members; m++)
        if (payload_lacks(r, m, &tip)) replica_want_notarized(r, &tip);
}

/* Work means sufficiently backed batches outside the newest cut, proofs not in the chain, or renewals. */
void replica_look_for_work(struct replica *r) {
    const struct agreement_block *head = agreement_head(r->agreement);
    const struct hash *hash = head != NULL ? &head->hash : agreement_final_hash(r->agreement);
    bool work = false;
    if (cut_at(r, hash, &r->scratch_cut) == STATUS_OK) {
        for (uint32_t m = 0; m < r->members && !work; m++) {
            const struct lane *lane = &r->lanes.lanes[m];
            bool open = !lane->forked && !member_set_has(&r->scratch_cut.sealed, m);
            work = open && payload_backed_seq(r, m) > r->scratch_cut.tips[m].seq;
            for (uint32_t i = 0; i < r->peers[m].proofs && !work; i++) work = !r->peers[m].proof[i].in_chain;
            work = work || (r->peers[m].has_renewal && cut_may_renew(&r->scratch_cut, m, r->peers[m].renewal.begun));
        }
    }
    agreement_set_work(r->agreement, r->now.mono_us, work);
}
