/* Relays messages between members that have no direct link (docs/trust/protocol.md 4).
 *
 * With each heartbeat, a member reports the peers it cannot hear. One member that hears both sides forwards each of
 * their batches, votes and proposals once. The message's view or seq (its `word`) selects the relay, so everyone
 * picks the same one, and it rotates in case one withholds. These messages are signed, so a relay can drop but not
 * alter them. Acks are unsigned and not relayed, so a relayed member is assumed to hold the batches.
 *
 * Invariant: only messages received directly from their author are relayed, with every signature verified. */
#include "base/num.h"
#include "base/planted_bug.h"
#include "replica/state.h"

/* How long a `missed` report is valid, and how long a relayed vote shows that its author is alive. */
enum { MISSED_HEARTBEATS = 4 };
#define CARRIED_US UINT64_C(60000000)

static bool relay_hears(const struct replica *r, uint32_t member) {
    return r->known[member].link_up && !member_set_has(&r->monitor.missing, member) && !replica_ignores(r, member);
}

/* A peer never heard may still be connecting; the monitor allows for that. */
static bool is_missed(const struct replica *r, uint32_t member) {
    if (member == r->self || !roster_has(&r->roster, member) || relay_hears(r, member)) return false;
    return r->known[member].heard_us != 0 || member_set_has(&r->monitor.missing, member);
}

static bool relay_misses(const struct replica *r, uint32_t who, uint32_t member) {
    const struct peer_state *peer = &r->peers[who];
    return r->now.mono_us < peer->missed_until_us && member_set_has(&peer->missed, member);
}

/* Whether frames go from `from` over `carrier` to `to`, as far as is known here. */
static bool relay_carries(const struct replica *r, uint32_t from, uint32_t carrier, uint32_t to) {
    return carrier != from && carrier != to && relay_hears(r, carrier) && !relay_misses(r, carrier, from) &&
           !relay_misses(r, to, carrier);
}

static bool is_heard_over_others(const struct replica *r, uint32_t member) {
    const struct peer_state *peer = &r->peers[member];
    if (peer->carried_us == 0 || r->now.mono_us >= peer->carried_us + CARRIED_US) return false;
    for (uint32_t c = 0; c < r->members; c++)
        if (c != r->self && c != member && relay_hears(r, c) && !relay_misses(r, c, member)) return true;
    return false;
}

/* A leader heard by relay counts as connected. */
void replica_look_at_links(struct replica *r) {
    r->carried = 0;
    for (uint32_t m = 0; m < r->members; m++) {
        if (m == r->self) continue;
        bool is_carried = is_missed(r, m) && is_heard_over_others(r, m);
        bool up = (r->known[m].link_up && !replica_ignores(r, m)) || is_carried;
        r->carried += is_carried;
        if (up == member_set_has(&r->reached, m)) continue;
        if (up)
            member_set_add(&r->reached, m);
        else
            member_set_remove(&r->reached, m);
        agreement_on_link(r->agreement, r->now.mono_us, m, up);
    }
}

/* --- who misses whom --- */

void replica_missed_tick(struct replica *r) {
    r->out->type = FRAME_MISSED;
    member_set_clear(&r->out->missed);
    for (uint32_t m = 0; m < r->members; m++)
        if (is_missed(r, m)) member_set_add(&r->out->missed, m);
    if (r->roster.rules >= 2 && member_set_count(&r->out->missed) > 0)
        replica_send_frame(r, REPLICA_EVERYONE, r->out);
    replica_look_at_links(r);
}

enum status replica_on_missed(struct replica *r, uint32_t from, const struct frame *frame) {
    r->peers[from].missed = frame->missed;
    r->peers[from].missed_until_us = r->now.mono_us + MISSED_HEARTBEATS * r->heartbeat_us;
    r->missed_until_us = r->peers[from].missed_until_us;
    replica_look_at_links(r);
    return STATUS_OK;
}

void replica_was_carried(struct replica *r, uint32_t member) {
    r->peers[member].carried_us = r->now.mono_us;
    if (!r->known[member].link_up) replica_look_at_links(r);
}

/* A peer that we hear, and that does not report the member missing, vouches for it. It takes more of them than can be
 * lying. Under rules 1 nobody reports. */
bool replica_link_is_stalled(const void *context, uint32_t member) {
    const struct replica *r = context;
    uint32_t vouchers = 0;
    if (r->roster.rules < 2 || !r->known[member].link_up) return false;
    for (uint32_t m = 0; m < r->roster.members; m++)
        vouchers += m != r->self && roster_has(&r->roster, m) && r->known[m].heard_us != 0 && relay_hears(r, m) &&
                    !relay_misses(r, m, member);
    return vouchers > r->heads - r->quorum;
}

/* --- relaying --- */

static bool is_missed_by_anybody(const struct replica *r, uint32_t member) {
    for (uint32_t m = 0; m < r->members && r->now.mono_us < r->missed_until_us; m++)
        if (relay_misses(r, m, member)) return true;
    return false;
}

uint64_t replica_own_word(struct replica *r, uint32_t from) {
    const struct frame *frame = r->frame;
    struct hash hash;
    if (!is_missed_by_anybody(r, from)) return 0;
    if (frame->type == FRAME_VOTE) return frame->vote.member == from ? frame->vote.view : 0;
    if (frame->type == FRAME_BATCH) {
        bool good = header_read(frame->batch.header, &r->chain, r->header, &hash) == STATUS_OK;
        return good && r->header->member == from ? r->header->seq : 0;
    }
    if (frame->type != FRAME_PROPOSAL || block_read(frame->proposal.block, &r->chain, r->block, &hash) != STATUS_OK)
        return 0;
    return agreement_leader(r->agreement, r->block->view) == from ? r->block->view : 0;
}

/* Whether we are the first eligible relay, counting from a place selected by `word`. */
static bool is_mine_to_carry(const struct replica *r, uint32_t from, uint32_t to, uint64_t word) {
    uint32_t places = r->roster.members, first = (uint32_t)((word + from + to) % places);
    for (uint32_t i = 0; i < places; i++) {
        uint32_t member = (first + i) % places;
        if (member == r->self) return true;
        if (relay_carries(r, from, member, to)) return false;
    }
    return false;
}

static enum status relay_verify_proposal(struct replica *r, uint32_t leader, const struct frame *frame) {
    struct vote vote = {.kind = VOTE_NOTARIZE, .member = leader};
    struct vote_certificate certificate;
    TRY(block_read(frame->proposal.block, &r->chain, r->block, &vote.block));
    vote.epoch = r->block->epoch;
    vote.view = r->block->view;
    memcpy(vote.signature, frame->proposal.signature, SIGNATURE_BYTES);
    TRY(vote_verify(&vote, &r->chain, &r->keyring));
    for (uint32_t i = frame->proposal.parent.bytes == 0; i <= frame->proposal.nullifications_count; i++) {
        struct reader reader = reader_of(i == 0 ? frame->proposal.parent : frame->proposal.nullifications[i - 1]);
        TRY(vote_certificate_take(&reader, &certificate));
        TRY(vote_certificate_verify(&certificate, &r->chain, &r->keyring, r->roster.threshold));
    }
    return STATUS_OK;
}

/* Handlers skip what they know already, but it may be new to the receiver, who would charge us for a forgery. */
static enum status relay_verify(struct replica *r, uint32_t from, uint64_t word) {
    const struct frame *frame = r->frame;
    struct hash hash;
    if (frame->type == FRAME_VOTE) return vote_verify(&frame->vote, &r->chain, &r->keyring);
    if (frame->type == FRAME_PROPOSAL) return relay_verify_proposal(r, from, frame);
    TRY(replica_check_seq_epoch(r, from, word));
    return replica_check_batch(r, frame->batch.header, frame->batch.body, frame->batch.contents, false, r->header,
                               &hash);
}

enum status replica_pass_on(struct replica *r, uint32_t from, uint64_t word, struct slice bytes) {
    bool is_verified = PLANTED_BUG(UNVERIFIED_BYTES_RELAYED);
    for (uint32_t to = 0; to < r->members; to++) {
        if (to == r->self || to == from || !relay_misses(r, to, from) || relay_misses(r, to, r->self)) continue;
        if (!is_mine_to_carry(r, from, to, word) || !replica_may_reply(r, to)) continue;
        if (!is_verified) TRY(relay_verify(r, from, word));
        is_verified = true;
        replica_charge(r, to, bytes.bytes);
        replica_send(r, to, bytes);
    }
    return STATUS_OK;
}
