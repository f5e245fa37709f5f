/* Fetches the leaves that the log lacks before a snapshot, since the verdicts that the state has forgotten are only
 * there (docs/trust/protocol.md 9). The storage checks each piece against its own tree.
 *
 * One request is in flight at a time. A peer rests for several times as long as it took, so a slow one gets a small share
 * of the time; one that lacks the piece, lies or stays silent is left out until all have been. */
#include "base/num.h"
#include "replica/state.h"

#define BACKFILL_PATIENCE_US UINT64_C(5000000)
#define BACKFILL_PAUSE_US    UINT64_C(1000000)
/* Between two pieces, which leaves most of the time to other work. */
#define BACKFILL_REST_US UINT64_C(10000)
enum { BACKFILL_DOUBLINGS_MAX = 6, BACKFILL_RESTS = 8 };

void replica_want_past(struct replica *r, bool is_wanted) {
    if (is_wanted && r->backfill.due_us == 0 && r->ports.storage.find_gap != NULL) r->backfill.due_us = 1;
    if (!is_wanted) r->backfill = (struct backfill){0};
}

uint64_t replica_lost_before(const struct replica *r) {
    for (uint32_t m = 0; m < r->roster.members; m++)
        if (m != r->self && roster_has(&r->roster, m) && !member_set_has(&r->backfill.denying, m)) return 0;
    return r->backfill.denied_end;
}

uint64_t replica_backfill_deadline_us(const struct replica *r) {
    return r->backfill.due_us != 0 ? r->backfill.due_us : UINT64_MAX;
}

/* The peer that is rested first; MEMBERS_MAX if none is left. */
static uint32_t backfill_choose_peer(const struct replica *r) {
    uint32_t best = MEMBERS_MAX;
    for (uint32_t m = 0; m < r->roster.members; m++) {
        if (m == r->self || !roster_has(&r->roster, m) || member_set_has(&r->backfill.passed, m)) continue;
        if (!r->known[m].link_up) continue;
        if (best == MEMBERS_MAX || r->peers[m].rested_us < r->peers[best].rested_us) best = m;
    }
    return best;
}

static void backfill_end_request(struct replica *r, bool was_good) {
    struct backfill *backfill = &r->backfill;
    r->peers[backfill->peer].rested_us = r->now.mono_us + BACKFILL_RESTS * (r->now.mono_us - backfill->asked_us);
    if (!was_good) member_set_add(&backfill->passed, backfill->peer);
    if (was_good) backfill->pauses = 0;
    backfill->end = 0;
    backfill->due_us = r->now.mono_us + BACKFILL_REST_US;
}

/* Peers may come back, or get the leaves themselves. */
static void backfill_pause(struct replica *r) {
    struct backfill *backfill = &r->backfill;
    backfill->due_us = r->now.mono_us + (BACKFILL_PAUSE_US << backfill->pauses);
    backfill->pauses += member_set_count(&backfill->passed) > 0 && backfill->pauses < BACKFILL_DOUBLINGS_MAX;
    member_set_clear(&backfill->passed);
}

void replica_backfill_tick(struct replica *r) {
    struct backfill *backfill = &r->backfill;
    struct log_gap gap;
    if (r->now.mono_us < replica_backfill_deadline_us(r)) return;
    if (backfill->end != 0) backfill_end_request(r, false);
    enum status status = r->ports.storage.find_gap(r->ports.storage.context, &gap);
    backfill->due_us = status == STATUS_BUSY ? r->now.mono_us + BACKFILL_REST_US : 0;
    if (status != STATUS_OK) return;
    if (gap.end != backfill->denied_end) member_set_clear(&backfill->denying);
    backfill->denied_end = gap.end;
    backfill->peer = backfill_choose_peer(r);
    if (backfill->peer == MEMBERS_MAX) {
        backfill_pause(r);
        return;
    }
    backfill->end = gap.end;
    backfill->asked_us = r->now.mono_us;
    backfill->due_us = r->now.mono_us + BACKFILL_PATIENCE_US;
    r->out->type = FRAME_FETCH_PIECE;
    r->out->fetch_piece = gap;
    replica_send_frame(r, backfill->peer, r->out);
}

enum status replica_on_piece(struct replica *r, uint32_t from, const struct frame *frame) {
    const struct replica_storage *storage = &r->ports.storage;
    const struct slice piece = frame->piece.bytes;
    if (r->backfill.end == 0 || from != r->backfill.peer || frame->piece.end != r->backfill.end) return STATUS_STALE;
    enum status status =
        piece.bytes > 0 ? storage->fill_gap(storage->context, frame->piece.end, piece) : STATUS_NOT_FOUND;
    if (piece.bytes == 0) member_set_add(&r->backfill.denying, from);
    if (status == STATUS_OK) member_set_clear(&r->backfill.denying);
    backfill_end_request(r, status == STATUS_OK);
    return status;
}

/* An honest peer rests between two requests. */
enum status replica_on_fetch_piece(struct replica *r, uint32_t from, const struct frame *frame) {
    const struct replica_storage *storage = &r->ports.storage;
    const struct log_source source = {storage->context, storage->read_leaf, storage->read_node};
    struct writer writer = writer_of(r->scratch, LOG_PIECE_BYTES_MAX);
    uint32_t leaves = 0;
    if (r->now.mono_us < r->peers[from].piece_from_us) return STATUS_BUSY;
    r->peers[from].piece_from_us = r->now.mono_us + BACKFILL_REST_US / 2;
    bool has_it = log_piece_make(&source, frame->fetch_piece, &writer, &leaves) == STATUS_OK;
    r->out->type = FRAME_PIECE;
    r->out->piece.end = frame->fetch_piece.end;
    r->out->piece.bytes = has_it ? writer_slice(&writer) : slice_of(NULL, 0);
    replica_send_frame(r, from, r->out);
    return STATUS_OK;
}
