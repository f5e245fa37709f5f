/* Which steps need no commit of their own (src/engine/core/replica/README.md, "Ordering contract").
 *
 * Four writes can wait for the next commit: another member's batch, a notarize vote in a reserved view, an executed
 * height, and its certificate. Only the frames and events that are listed here can accompany them; anything else makes the
 * commit due at once.
 *
 * Invariant: nothing that leaves before its commit can be contradicted after a crash, or claims that something is durable. */
#include "base/planted_bug.h"
#include "replica/state.h"

/* Acknowledgements and clients wait for the commit, so it is put off by this fraction of delta at most. */
enum { DEFERRALS_PER_DELTA = 10 };

void replica_defer_write(struct replica *r) {
    if (r->commit_due_us == 0) r->commit_due_us = r->now.mono_us + r->delta_us / DEFERRALS_PER_DELTA;
}

void replica_defer_vote(struct replica *r, bool is_reserved) {
    if (is_reserved) replica_defer_write(r);
    r->must_commit = r->must_commit || !is_reserved;
}

/* Our votes in these frames were classified when they were persisted. */
void replica_defer_frame(struct replica *r, enum frame_type type) {
    switch (type) {
    case FRAME_PROPOSAL:
    case FRAME_VOTE:
    case FRAME_CERTIFICATE:
    case FRAME_ATTESTATION:
    case FRAME_HEARTBEAT:
    case FRAME_PRESENCE:
    case FRAME_FETCH_BATCH:
    case FRAME_FETCH_BLOCK: break;
    /* An ack vouches only for earlier writes. */
    case FRAME_ACK: r->must_commit = r->must_commit || r->commit_due_us != 0; break;
    default: r->must_commit = true;
    }
}

void replica_defer_event(struct replica *r, enum replica_event_kind kind) {
    switch (kind) {
    case EVENT_EXECUTED:
    case EVENT_CERTIFIED: replica_defer_write(r); break;
    case EVENT_BATCH_AVAILABLE:
    case EVENT_BATCH_EXECUTED:
    case EVENT_BELIEF:
    case EVENT_REFUSED: break;
    default: r->must_commit = true;
    }
}

/* A member whose rules are not known has never had a link. It may run the first release, which acts on a notarization without its
 * block, and which others would pass an early vote on to. */
bool replica_may_defer(const struct replica *r, struct replica_time now) {
    if (r->queue_count > 0 && replica_saves_first(r, agreement_final_height(r->agreement))) return false;
    if (r->must_commit || now.mono_us >= r->commit_due_us || r->own.filled.items > 0) return false;
    for (uint32_t m = 0; m < r->members; m++)
        if (m != r->self && keyring_has(&r->keyring, m) && r->known[m].rules == 0) return false;
    return true;
}

/* A finalization that our own vote completes is none until that vote is durable: after a crash we could vote to nullify the
 * view, and another block would take the height. A member that is alone completes every one. */
bool replica_saves_first(const struct replica *r, uint64_t height) {
    bool is_at_risk = r->heads == 1 || r->hasty_height > r->saved_height;
    if (PLANTED_BUG(EXECUTED_BEFORE_OWN_VOTE) && !quorum_is_small(r->heads)) return false;
    return is_at_risk && r->signer != NULL && !r->restoring && height > r->saved_height;
}
