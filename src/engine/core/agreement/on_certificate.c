/* Notarizations, nullifications and finalizations, formed here or received (rules 5 and 6).
 *
 * Votes are broadcast, so members usually form their own certificates, and all-to-all forwarding would dominate
 * traffic. A certificate goes only to the next leader, whose proposal spreads it, and to peers whose heartbeats show
 * that they lack it.
 *
 * Invariant: every stored certificate was verified, as a whole or vote by vote. */
#include "agreement/state.h"
#include "base/check.h"
#include "base/num.h"

void agreement_send(struct agreement *a, uint32_t to, struct slice frame) {
    if (to == AGREEMENT_EVERYONE) {
        a->host.broadcast(a->host.context, frame);
    } else if (to < a->config.members && to != a->config.self) {
        a->host.send(a->host.context, to, frame);
    }
}

void agreement_send_certificate(struct agreement *a, uint32_t to, struct slice certificate) {
    struct writer writer = writer_of(a->buffer, a->buffer_bytes);
    struct frame frame; /* large, so set only the fields used */
    frame.type = FRAME_CERTIFICATE;
    frame.certificate = certificate;
    frame_put(&writer, &frame);
    CHECK(writer_status(&writer) == STATUS_OK);
    agreement_send(a, to, writer_slice(&writer));
}

void agreement_send_certificates(struct agreement *a, uint32_t to, const struct view *view) {
    for (int kind = VOTE_NOTARIZE; kind < KINDS; kind++) {
        struct slice bytes = view->certificates[kind].bytes;
        if (bytes.bytes > 0) agreement_send_certificate(a, to, bytes);
    }
}

/* Sends the next leader the certificate that starts its view, unless its finalize vote shows that it has one. */
static void tell_next_leader(struct agreement *a, const struct view *view, enum vote_kind kind) {
    uint32_t leader = agreement_leader(a, view->number + 1);
    if (view->number < a->view || (kind == VOTE_NOTARIZE && member_set_has(&view->votes[VOTE_FINALIZE].from, leader)))
        return;
    agreement_send_certificate(a, leader, view->certificates[kind].bytes);
}

/* Persists and forwards a certificate that was just kept, and moves on. */
void agreement_act_on_certificate(struct agreement *a, uint64_t now_us, struct view *view, enum vote_kind kind) {
    uint64_t number = view->number;
    struct hash block = view->certificates[kind].block;
    agreement_trace(a, TRACE_CERTIFICATE, number, (struct agreement_trace){.vote = kind, .block = &block});
    a->host.persist_certificate(a->host.context, number, kind, view->certificates[kind].bytes);
    tell_next_leader(a, view, kind);
    agreement_moved(a, now_us);
    if (kind == VOTE_NULLIFY) {
        a->nullified++;
    } else {
        agreement_came_late(a, now_us, view);
        if (number == a->view) agreement_view_succeeded(a, now_us);
        agreement_persist_chain(a, &block);
    }
    /* Rule 5, the only place that votes to finalize. */
    if (kind == VOTE_NOTARIZE && !view->voted[VOTE_NULLIFY]) agreement_vote(a, now_us, number, VOTE_FINALIZE, &block);
    if (a->view <= number) agreement_enter(a, now_us, number + 1);
}

/* Accepts a new, verified certificate. It may be in the scratch, which this call can overwrite. */
enum status agreement_take_certificate(struct agreement *a, uint64_t now_us,
                                       const struct vote_certificate *certificate) {
    struct view *view = agreement_view_open(a, certificate->view);
    if (view == NULL) return STATUS_TOO_MANY;
    if (certificate->kind == VOTE_NOTARIZE && !agreement_is_available(a, view, &certificate->block)) {
        agreement_trace(a, TRACE_CERTIFICATE, view->number,
                        (struct agreement_trace){.vote = VOTE_NOTARIZE,
                                                 .block = &certificate->block,
                                                 .reason = "fetching it or its batches first"});
        agreement_keep_pending(a, view, certificate);
        return STATUS_OK;
    }
    TRY(agreement_keep_certificate(a, certificate));
    agreement_act_on_certificate(a, now_us, view, certificate->kind);
    return STATUS_OK;
}

/* Whether a certificate of this view and kind is held, and whether it names another block. */
static bool already_held(const struct agreement *a, const struct vote_certificate *c, bool *ret_conflicts) {
    const struct view *view = agreement_view_at(a, c->view);
    const struct view_certificate *held = view != NULL ? agreement_certificate_of(view, c->kind) : NULL;
    if (held == NULL) return false;
    *ret_conflicts = !hash_equal(&held->block, &c->block);
    return true;
}

/* Decodes into the scratch. STATUS_CONFLICT also means verified. */
static enum status read_certificate(struct agreement *a, struct slice bytes) {
    struct reader reader = reader_of(bytes);
    TRY(vote_certificate_take(&reader, a->scratch));
    TRY(reader_end(&reader));
    if (a->scratch->epoch < a->config.epoch) return STATUS_STALE;
    if (a->scratch->epoch > a->config.epoch) return STATUS_WRONG_EPOCH;
    if (a->scratch->view <= a->final_view) return STATUS_STALE;
    /* A quorum signed it, so VIEWS_AHEAD_MAX does not apply. */
    if (a->scratch->view > a->final_view + VIEWS_UNFINALIZED_MAX) return STATUS_TOO_MANY;
    bool conflicts = false;
    if (already_held(a, a->scratch, &conflicts) && !conflicts) return STATUS_DUPLICATE;
    TRY(vote_certificate_verify(a->scratch, &a->config.chain, &a->config.keyring, a->config.threshold));
    return conflicts ? STATUS_CONFLICT : STATUS_OK;
}

typedef enum status keep_vote(struct agreement *a, const struct vote *vote);

/* A certificate's votes may expose an equivocation, now or later. */
static void keep_votes_inside(struct agreement *a, const struct vote_certificate *c, keep_vote *keep) {
    struct vote vote = {.epoch = c->epoch, .view = c->view, .kind = c->kind, .block = c->block};
    for (uint32_t i = 0; i < c->count; i++) {
        vote.member = c->votes[i].member;
        memcpy(vote.signature, c->votes[i].signature, SIGNATURE_BYTES);
        enum status kept = keep(a, &vote);
        (void)kept; /* conflicts are already reported; duplicates are harmless */
    }
}

enum status agreement_receive_certificate(struct agreement *a, uint64_t now_us, struct slice bytes) {
    enum status status = read_certificate(a, bytes);
    if (status != STATUS_OK && status != STATUS_CONFLICT) return status;
    keep_votes_inside(a, a->scratch, agreement_keep_received);
    return status == STATUS_OK ? agreement_take_certificate(a, now_us, a->scratch) : status;
}

enum status agreement_on_certificate(struct agreement *a, uint64_t now_us, uint32_t from, struct slice bytes) {
    (void)from;
    TRY(agreement_receive_certificate(a, now_us, bytes));
    agreement_advance(a, now_us);
    return STATUS_OK;
}

/* One outside the window can be fetched again. */
enum status agreement_restore_certificate(struct agreement *a, struct slice bytes) {
    enum status status = read_certificate(a, bytes);
    if (status == STATUS_STALE || status == STATUS_DUPLICATE || status == STATUS_TOO_MANY) return STATUS_OK;
    TRY(status);
    keep_votes_inside(a, a->scratch, agreement_keep_vote);
    TRY(agreement_keep_certificate(a, a->scratch));
    a->view = num_max_u64(a->view, a->scratch->view + 1);
    return STATUS_OK;
}

enum status agreement_on_fetch_views(struct agreement *a, uint32_t from, uint64_t from_view, uint64_t to_view) {
    if (to_view < from_view || to_view - from_view >= PROPOSAL_NULLIFICATIONS_MAX) return STATUS_BAD_VALUE;
    if (from_view <= a->final_view && a->final_finalization.bytes > 0)
        agreement_send_certificate(a, from, a->final_finalization);
    uint64_t last = num_min_u64(to_view, a->view); /* all certificates are below the current view */
    for (uint64_t number = num_max_u64(from_view, a->final_view + 1); number <= last; number++) {
        const struct view *view = agreement_view_at(a, number);
        if (view != NULL) agreement_send_certificates(a, from, view);
    }
    return STATUS_OK;
}

/* The newest certificates advance a lagging peer the furthest. */
uint64_t agreement_prove_view(struct agreement *a, uint32_t to) {
    for (uint64_t newest = a->view - 1; newest > a->final_view; newest--) {
        const struct view *view = agreement_view_at(a, newest);
        struct hash hash;
        if (view == NULL) continue;
        if (!agreement_notarized_hash(view, &hash) && view->certificates[VOTE_NULLIFY].bytes.bytes == 0) continue;
        agreement_send_certificates(a, to, view);
        return newest + 1;
    }
    if (a->final_finalization.bytes > 0) agreement_send_certificate(a, to, a->final_finalization);
    return a->final_view + 1;
}

/* In a busy group, a lag of a view or two is just messages in transit. */
enum { FAR_BEHIND_VIEWS = 4 };

void agreement_on_heartbeat(struct agreement *a, uint64_t now_us, uint32_t from, uint64_t view, uint64_t height) {
    bool is_late = now_us >= a->entered_us + a->config.delta_us || view + FAR_BEHIND_VIEWS < a->view;
    if (view < a->view && is_late) {
        agreement_prove_view(a, from);
    } else if (height < a->final_height && now_us >= a->final_us + a->config.delta_us) {
        if (a->final_finalization.bytes > 0) agreement_send_certificate(a, from, a->final_finalization);
    }
}
