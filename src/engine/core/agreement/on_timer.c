/* The view timer, the other reasons to nullify (rule 4), and retransmission when there is no progress.
 *
 * Invariant: with nothing pending, a member needs no tick and sends nothing. */
#include "agreement/state.h"
#include "base/check.h"
#include "base/num.h"
#include "base/planted_bug.h"

/* Resends wait 6 delta at first, doubled each time up to RESEND_DELTAS_MAX. */
enum { RESEND_DELTAS = 6, RESEND_DELTAS_MAX = 100, RESEND_VIEWS = 8 };

/* Once the window is scarce, the timer doubles at this interval. With a delta of 100 ms, exhausting the window takes
 * more than half a year. */
enum { SCARCE_VIEWS_PER_DOUBLING = 16 };

/* 3 delta, backing off to 64 times that, or further while the window is scarce. */
static uint64_t view_timeout_us(const struct agreement *a) {
    uint64_t doublings = a->doublings;
    uint64_t used = a->view - a->final_view;
    if (agreement_window_is_scarce(a))
        doublings =
            AGREEMENT_DOUBLINGS_MAX +
            num_min_u64(used - VIEWS_UNFINALIZED_MAX / 2, VIEWS_UNFINALIZED_MAX / 2) / SCARCE_VIEWS_PER_DOUBLING;
    /* Doubles for every view ever nullified, overflowing 32 bits. */
    if (PLANTED_BUG(TIMEOUT_OVERFLOW)) return (uint32_t)(3 * a->config.delta_us) << a->nullified % 32;
    return 3 * a->config.delta_us << doublings;
}

static void view_timer_lengthen(struct agreement *a) {
    if (a->doublings < AGREEMENT_DOUBLINGS_MAX) a->doublings++;
}

/* A proposal or notarization that arrives after the timeout shows that the timer was too short, so raise it to at
 * least twice the observed delay. Views before the previous one are ignored, as their messages arrive for other
 * reasons. */
void agreement_came_late(struct agreement *a, uint64_t now_us, struct view *view) {
    uint64_t since_us = view->given_up_us;
    view->given_up_us = 0;
    if (since_us == 0 || view->number + 1 < a->view) return;
    view_timer_lengthen(a);
    while (a->doublings < AGREEMENT_DOUBLINGS_MAX && 3 * a->config.delta_us << a->doublings < 2 * (now_us - since_us))
        view_timer_lengthen(a);
}

/* A silent view is its leader's fault, and a longer timer would only make the next one costlier. But after a full
 * rotation of leaders without a final block, the timer may be the cause. */
void agreement_left_unfinalized(struct agreement *a, uint64_t next) {
    uint64_t n = keyring_heads(&a->config.keyring);
    uint64_t left = num_max_u64(a->view - 1, a->final_view); /* a range makes views final that were never entered */
    if ((next - 1 - a->final_view) / n > (left - a->final_view) / n) view_timer_lengthen(a);
}

void agreement_view_succeeded(struct agreement *a, uint64_t now_us) {
    if (a->armed) a->took_us = now_us - a->armed_us;
}

/* On a final block, shrinks the timer as far as the last good view allows. That view's timer may have been armed only
 * by the proposal, and so have measured one delay of three. */
void agreement_shorten_timer(struct agreement *a) {
    while (a->doublings > 0 && 3 * a->took_us <= 3 * a->config.delta_us << (a->doublings - 1)) a->doublings--;
}

/* How long the leader waits for a notarized block to become final by itself. Each consecutive empty block doubles the
 * wait, until it exceeds the time to finality and the empty blocks stop. */
uint64_t agreement_empty_wait_us(const struct agreement *a) {
    return a->config.delta_us << num_min_u64(a->empties, AGREEMENT_DOUBLINGS_MAX);
}

static bool many_nullify(const struct agreement *a) {
    return agreement_nullifiers(a) >= keyring_heads(&a->config.keyring) - a->quorum + 1;
}

static bool proposal_is_held(const struct agreement *a) {
    const struct view *view = agreement_view_at(a, a->view);
    return view != NULL && view->proposal != NULL;
}

/* This view is empty, and a recovering member needs a later one. */
static bool only_turns(const struct agreement *a) {
    return a->view < a->turn_to && !a->work && !proposal_is_held(a) && !agreement_unfinalized(a);
}

/* The view timer runs only while something is pending, so an idle group stays silent. If that is just an unfinalized
 * block, the leader's wait before proposing is added. The deadline can only move earlier. */
void agreement_arm(struct agreement *a, uint64_t now_us) {
    bool soon = a->work || proposal_is_held(a) || many_nullify(a) || only_turns(a) || a->pending_view >= a->view;
    if (!soon && !agreement_unfinalized(a)) {
        a->armed = false;
        return;
    }
    uint64_t deadline = now_us + view_timeout_us(a) + (soon ? 0 : agreement_empty_wait_us(a));
    if (!a->armed) {
        a->armed = true;
        a->armed_us = now_us;
        a->deadline_us = UINT64_MAX;
        agreement_moved(a, now_us);
    }
    if (a->fired || deadline >= a->deadline_us) return;
    a->deadline_us = deadline;
    agreement_trace(a, TRACE_TIMER_SET, a->view, (struct agreement_trace){.number = deadline - now_us});
}

/* Rule 4. Never after a finalize vote in the same view. A vote that was restored without its certificate has not been
 * counted yet, and in a group of one no other vote comes to cause that. */
static void view_timer_nullify(struct agreement *a, uint64_t now_us, const char *reason) {
    const struct view *view = agreement_view_at(a, a->view);
    if ((view != NULL && agreement_is_bound(a, view)) || !agreement_may_sign(a, a->view)) return;
    if (view != NULL && view->voted[VOTE_NULLIFY]) {
        agreement_act_on_votes(a, now_us, view, VOTE_NULLIFY, &(struct hash){0});
        return;
    }
    agreement_trace(a, TRACE_VIEW_GIVEN_UP, a->view, (struct agreement_trace){.reason = reason});
    agreement_vote(a, now_us, a->view, VOTE_NULLIFY, NULL);
}

static bool leader_is_dead(const struct agreement *a) {
    uint32_t leader = agreement_leader(a, a->view);
    return leader != a->config.self && member_set_has(&a->seen, leader) && !member_set_has(&a->links, leader);
}

/* A leader that has voted to nullify its view proposes nothing in it. */
static bool leader_gave_up(const struct agreement *a) {
    const struct view *view = agreement_view_at(a, a->view);
    return view != NULL && member_set_has(&view->votes[VOTE_NULLIFY].from, agreement_leader(a, a->view));
}

/* A restarted member can't notarize in the reserved view, so it nullifies at once. */
static bool timer_abstains(const struct agreement *a) {
    const struct view *view = agreement_view_at(a, a->view);
    return a->view <= a->abstains_to && (view == NULL || !view->voted[VOTE_NOTARIZE]);
}

/* The leader depends only on the view, so members that know different proofs still agree on it. A liar keeps its
 * turn, but the view is nullified early. That is an ordinary nullify vote, which is safe whatever the reason.
 *
 * Liveness: proofs come from executed blocks and last for the epoch. So an honest member that has executed more skips
 * a superset of another's liars, or nobody. Hence at most n - q members are skipped by anyone. At least 2q - n of the
 * other q are honest and running, and their views get the full timeout. */
static bool leader_lied(const struct agreement *a) {
    uint32_t leader = agreement_leader(a, a->view);
    return leader != a->config.self && member_set_has(&a->liars, leader);
}

/* Rule 4, the reasons that need no timer; NULL when there is none. */
static const char *timer_early_reason(const struct agreement *a) {
    if (leader_lied(a)) return "its leader is a proven liar";
    if (timer_abstains(a)) return "this member may have voted here before it restarted";
    if (leader_is_dead(a) && !proposal_is_held(a)) return "its leader is disconnected";
    if (leader_gave_up(a) && !proposal_is_held(a)) return "its leader has given up";
    if (many_nullify(a)) return "too many others have given up";
    return only_turns(a) ? "a recovering member waits for a later view" : NULL;
}

void agreement_try_nullify(struct agreement *a, uint64_t now_us) {
    const char *reason = a->armed && !agreement_window_is_scarce(a) ? timer_early_reason(a) : NULL;
    if (reason != NULL) view_timer_nullify(a, now_us, reason);
}

/* Progress resets the resend backoff. */
void agreement_moved(struct agreement *a, uint64_t now_us) {
    a->resend_wait_us = RESEND_DELTAS * a->config.delta_us;
    a->resend_us = now_us + a->resend_wait_us;
}

/* When stalled, resends our recent votes and proposal, the certificate that began the view, and the newest
 * finalization. This covers lost messages and absent members, and duplicates are cheap to receive. */
static void view_timer_resend(struct agreement *a) {
    uint64_t first = a->view > RESEND_VIEWS ? a->view - RESEND_VIEWS : 1;
    if (a->view == a->final_view + 1 && a->final_finalization.bytes > 0)
        agreement_send_certificate(a, AGREEMENT_EVERYONE, a->final_finalization);
    for (uint64_t number = num_max_u64(first, a->final_view + 1); number <= a->view; number++) {
        const struct view *view = agreement_view_at(a, number);
        if (view == NULL) continue;
        if (number + 1 == a->view || number == a->finalization_view)
            agreement_send_certificates(a, AGREEMENT_EVERYONE, view);
        for (int kind = VOTE_NOTARIZE; kind < KINDS; kind++)
            agreement_send_own_vote(a, AGREEMENT_EVERYONE, view, (enum vote_kind)kind);
        if (number == a->view && agreement_leader(a, number) == a->config.self) agreement_send_proposal(a, view);
    }
}

static void resend_when_due(struct agreement *a, uint64_t now_us) {
    if (!a->armed || now_us < a->resend_us) return;
    a->resend_wait_us = num_min_u64(2 * a->resend_wait_us, RESEND_DELTAS_MAX * a->config.delta_us);
    a->resend_us = now_us + a->resend_wait_us;
    struct view *view = agreement_view_at(a, a->view);
    if (view != NULL) view->payload_waits = false;
    a->nothing_to_build = false;
    view_timer_resend(a);
}

void agreement_on_tick(struct agreement *a, uint64_t now_us) {
    if (a->armed && now_us >= a->deadline_us) {
        a->deadline_us = UINT64_MAX; /* it fires once a view */
        a->fired = true;
        view_timer_nullify(a, now_us, "the timer fired");
        struct view *view = agreement_view_at(a, a->view);
        if (view != NULL) view->given_up_us = a->armed_us;
        /* Also nullifies the previous view, even after voting finalize in it. */
        if (PLANTED_BUG(NULLIFY_AFTER_FINALIZE) && a->view > a->final_view + 1)
            agreement_vote(a, now_us, a->view - 1, VOTE_NULLIFY, NULL);
    }
    if (now_us >= a->empty_us) a->empty_us = 0; /* elapsed, so it needs no more ticks */
    resend_when_due(a, now_us);
    agreement_advance(a, now_us);
}

uint64_t agreement_deadline_us(const struct agreement *a) {
    if (!a->armed) return UINT64_MAX;
    uint64_t deadline = num_min_u64(a->deadline_us, a->resend_us);
    bool helps = agreement_leader(a, a->view) == a->config.self && agreement_unfinalized(a);
    return helps && a->empty_us != 0 ? num_min_u64(deadline, a->empty_us) : deadline;
}
