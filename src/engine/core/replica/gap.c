/* A block can be proposed only with the certificates of all views since its parent's. If every member of a small group has
 * lost one of them, views go on failing for ever, although all members answer. Release 0.4.0 could end its recovery too
 * early, and leave a group in that state. A lone member is in a like state if it admits a partner, and loses the block that
 * did so before the partner has it.
 *
 * Voting in that view again is not safe, since it may have made a block final. So the member keeps asking for the
 * certificate, and says when nobody has it. The way on is a successor. */
#include "replica/state.h"

/* An answer takes one round trip. */
#define GAP_LONG_US UINT64_C(10000000)

/* Whether all others have passed that view too, with nothing more final, so that they should have its certificate. */
static bool gap_is_behind_all(const struct replica *r, uint64_t view) {
    for (uint32_t m = 0; m < r->members; m++) {
        const struct replica_peer *peer = &r->known[m];
        if (m == r->self || !roster_has(&r->roster, m)) continue;
        if (!peer->link_up || peer->view <= view || peer->height != machine_height(r->machine)) return false;
    }
    return true;
}

/* Whether all members of the later epoch are heard, and none is further than this one. */
static bool gap_nobody_is_ahead(const struct replica *r) {
    const struct member_set *later = &r->learned_members;
    for (uint32_t m = member_set_next(later, 0); m < MEMBERS_MAX; m = member_set_next(later, m + 1)) {
        const struct replica_peer *peer = &r->known[m];
        if (m != r->self && (!peer->link_up || peer->view == 0 || peer->height > machine_height(r->machine)))
            return false;
    }
    return true;
}

static uint64_t gap_find(struct replica *r) {
    if (!quorum_is_small(r->heads) || r->signer == NULL || r->is_unread) return 0;
    if (r->roster.epoch < r->learned_epoch)
        return r->forgot && gap_nobody_is_ahead(r) ? agreement_final_view(r->agreement) + 1 : 0;
    if (agreement_is_behind(r->agreement, agreement_view(r->agreement))) return 0;
    uint64_t view = agreement_seek_gap(r->agreement, r->now.mono_us);
    return gap_is_behind_all(r, view) ? view : 0;
}

void replica_gap_tick(struct replica *r) {
    uint64_t view = gap_find(r);
    if (view != r->gap_view) r->gap_since_us = r->now.mono_us;
    r->gap_view = view;
}

uint64_t replica_lost_view(const struct replica *r) {
    return r->now.mono_us >= r->gap_since_us + GAP_LONG_US ? r->gap_view : 0;
}
