/* An old machine boots beside the one that was restored in its place. Two honest processes then have one key, and would
 * convict their owner (docs/trust/protocol.md 2). Partners serve only one of them, so the other can't finish asking. Here the
 * two learn of each other, and one gives way: it falls silent, so that partners who served it turn to the other, and takes
 * over with amnesia only once that one is gone.
 *
 * Invariant: a member gives way only for a signature of its own key that it has not made. What partners merely say changes
 * nothing but the status. */
#include "base/num.h"
#include "quorum/quorum.h"
#include "replica/state.h"

/* An answer proves a twin for this long, so a partner can't keep one for later. */
#define ANSWER_US (3 * PRESENCE_KNOCK_US)
/* A twin counts as gone after this. It outlasts an ordinary restart, so that the two don't change places at each. */
#define GONE_US UINT64_C(10000000)
/* A partner knocks once or twice at a member whose former link is half open. Each knock leads to two presences. */
enum { KNOCKS_ALLEGING = 4, PRESENCES_PER_KNOCK_MAX = 8 };

static bool twin_is_recent(const struct replica *r, uint64_t at_us, uint64_t for_us) {
    return at_us != 0 && r->now.mono_us < at_us + for_us;
}

/* A process that is behind may not be in its roster yet. */
static const uint8_t *twin_secret(const struct replica *r) { return r->signer != NULL ? r->signer : r->secret; }

static enum presence_rank twin_rank(const struct replica *r) {
    uint32_t heard = 1;
    if (replica_is_silent(r)) return RANK_GAVE_WAY;
    if (r->recovering || r->signer == NULL) return RANK_ASKING;
    for (uint32_t m = 0; m < r->members; m++)
        heard +=
            member_set_has(&r->twin.served_by, m) && twin_is_recent(r, r->known[m].heard_us, PRESENCE_SILENCE_US);
    return heard >= r->quorum ? RANK_WORKING : RANK_CUT_OFF;
}

static void twin_answer(struct replica *r, uint32_t partner, const struct presence *heard) {
    struct presence own = {.member = r->self,
                           .step = (enum presence_step)(heard->step + 1),
                           .rank = twin_rank(r),
                           .run = r->recover_nonce,
                           .stamp_us = r->now.mono_us,
                           .heard_run = heard->run,
                           .heard_stamp_us = heard->stamp_us};
    presence_sign(&own, &r->chain, twin_secret(r));
    r->out->type = FRAME_PRESENCE;
    r->out->presence = own;
    replica_send_frame(r, partner, r->out);
}

/* It can't know what the other signs from now on, or has signed without sending. */
static void twin_give_way(struct replica *r) {
    bool was_silent = replica_is_silent(r);
    r->twin.gave_way_us = r->now.mono_us;
    if (was_silent || r->is_unread) return;
    replica_forget(r);
    replica_event(r, &(struct replica_event){.kind = EVENT_LANE, .member = r->self});
}

static void twin_meet(struct replica *r, const struct presence *other) {
    enum presence_rank rank = twin_rank(r);
    r->twin.met_us = r->now.mono_us;
    /* A silent twin outranks nobody. It may be silent for good, and would keep this one so too. */
    if (other->rank == RANK_GAVE_WAY) return;
    if (other->rank != rank ? other->rank > rank : other->run > r->recover_nonce) twin_give_way(r);
}

static void twin_note_knock(struct replica *r, struct twin_partner *partner) {
    if (!twin_is_recent(r, partner->knocked_us, ANSWER_US)) partner->knocks = 0;
    partner->knocks += partner->knocks < KNOCKS_ALLEGING;
    r->twin.knocked_us = partner->knocked_us = r->now.mono_us;
}

static bool twin_has_allowance(const struct replica *r, struct twin_partner *partner) {
    if (!twin_is_recent(r, partner->counted_us, PRESENCE_KNOCK_US)) {
        partner->counted_us = r->now.mono_us;
        partner->presences = 0;
    }
    if (partner->presences == PRESENCES_PER_KNOCK_MAX) return false;
    partner->presences++;
    return true;
}

/* A partner passes presences on unchecked, so it is not to blame for a bad one. */
enum status replica_on_presence(struct replica *r, uint32_t from, const struct frame *frame) {
    const struct presence heard = frame->presence;
    if (heard.member != r->self || heard.run == r->recover_nonce || r->twin.is_unguarded) return STATUS_STALE;
    if (!twin_has_allowance(r, &r->twin.partners[from])) return STATUS_BUSY;
    if (heard.step == PRESENCE_KNOCK)
        twin_note_knock(r, &r->twin.partners[from]);
    else if (presence_verify(&heard, &r->chain, twin_secret(r) + SECRET_BYTES - KEY_BYTES) != STATUS_OK)
        return STATUS_STALE;
    if (heard.heard_run == r->recover_nonce && twin_is_recent(r, heard.heard_stamp_us, ANSWER_US))
        twin_meet(r, &heard);
    if (heard.step != PRESENCE_LAST) twin_answer(r, from, &heard);
    return STATUS_OK;
}

void replica_twin_tick(struct replica *r) {
    if (r->twin.gave_way_us == 0 || twin_is_recent(r, r->twin.gave_way_us, GONE_US)) return;
    r->twin.gave_way_us = r->twin.met_us = 0;
    r->recover_since_us = r->now.mono_us;
    for (uint32_t m = 0; m < r->members; m++)
        if (r->known[m].link_up) replica_greet(r, m);
}

static bool twin_is_convicted(const struct replica *r) {
    return r->self < r->members && (r->peers[r->self].proofs > 0 || r->lanes.lanes[r->self].sealed);
}

bool replica_withholds_proof(struct replica *r, uint32_t guilty) {
    if (guilty != r->self || !replica_is_guarded(r) || twin_is_convicted(r)) return false;
    r->twin.is_contradicted |= r->recovering || r->restoring;
    return r->twin.is_contradicted;
}

/* A ledger's proofs are restored after its batches. */
void replica_twin_start(struct replica *r) { r->twin.is_contradicted &= !twin_is_convicted(r); }

enum replica_twin replica_twin(const struct replica *r, struct member_set *ret_partners) {
    member_set_clear(ret_partners);
    for (uint32_t m = 0; m < r->roster.members && twin_is_recent(r, r->twin.knocked_us, ANSWER_US); m++) {
        const struct twin_partner *partner = &r->twin.partners[m];
        if (partner->knocks == KNOCKS_ALLEGING && twin_is_recent(r, partner->knocked_us, ANSWER_US))
            member_set_add(ret_partners, m);
    }
    if (r->twin.is_contradicted) return TWIN_CONTRADICTS;
    if (r->twin.gave_way_us != 0) return TWIN_GOES_ON;
    if (twin_is_recent(r, r->twin.met_us, GONE_US)) return TWIN_GIVES_WAY;
    return member_set_count(ret_partners) > r->heads - r->quorum ? TWIN_ALLEGED : TWIN_NONE;
}
