/* The view timer, the other reasons to nullify (rule 4), and retransmission when there is no progress.
 *
 * Invariant: a member for which nothing is pending wants no tick and sends nothing. */
#include "agreement/state.h"
#include "base/check.h"
#include "base/num.h"
#include "base/planted_bug.h"

/* Resends wait 6 delta at first, doubled each time up to RESEND_DELTAS_MAX. */
enum { RESEND_DELTAS = 6, RESEND_DELTAS_MAX = 100, RESEND_VIEWS = 8 };

/* Once the window is scarce the timer doubles again with every so many views: with a delta of 100 ms a stall would have
 * to last for more than half a year to use it up. */
enum { SCARCE_VIEWS_PER_DOUBLING = 16 };

/* The view timer: 3 delta, doubled up to 64 times, beyond that only while the window is scarce. */
static uint64_t view_timeout_us(const struct agreement *a) {
    uint64_t doublings = a->doublings;
    uint64_t used = a->view - a->final_view;
    if (agreement_window_is_scarce(a))
        doublings =
            AGREEMENT_DOUBLINGS_MAX +
            num_min_u64(used - VIEWS_UNFINALIZED_MAX / 2, VIEWS_UNFINALIZED_MAX / 2) / SCARCE_VIEWS_PER_DOUBLING;
    /* Doubled with every view that was ever nullified, in 32 bits. */
    if (PLANTED_BUG(TIMEOUT_OVERFLOW)) return (uint32_t)(3 * a->config.delta_us) << a->nullified % 32;
    return 3 * a->config.delta_us << doublings;
}

static void view_timer_lengthen(struct agreement *a) {
    if (a->doublings < AGREEMENT_DOUBLINGS_MAX) a->doublings++;
}

/* The proposal or the notarization of a view came, whatever was thought of it: had the timer waited for it, the view
 * would have done its work. Then the next one waits at least twice as long as this would have taken. Of older views than
 * the last one things come for other reasons. */
void agreement_came_late(struct agreement *a, uint64_t now_us, struct view *view) {
    uint64_t since_us = view->given_up_us;
    view->given_up_us = 0;
    if (since_us == 0 || view->number + 1 < a->view) return;
    view_timer_lengthen(a);
    while (a->doublings < AGREEMENT_DOUBLINGS_MAX && 3 * a->config.delta_us << a->doublings < 2 * (now_us - since_us))
        view_timer_lengthen(a);
}

/* A view that fails in silence is its leader's fault, and a longer timer makes the next such leader more expensive. But
 * once everybody has led since the newest final block the timer may be the reason, whatever else it looks like. */
void agreement_left_unfinalized(struct agreement *a, uint64_t next) {
    uint64_t n = keyring_heads(&a->config.keyring);
    uint64_t left = num_max_u64(a->view - 1, a->final_view); /* a range makes views final that were never entered */
    if ((next - 1 - a->final_view) / n > (left - a->final_view) / n) view_timer_lengthen(a);
}

void agreement_view_succeeded(struct agreement *a, uint64_t now_us) {
    if (a->armed) a->took_us = now_us - a->armed_us;
}

/* A block became final: the timer falls back at once, as far as views like the last good one are left room. It may have
 * been armed by the proposal only, one message of three. */
void agreement_shorten_timer(struct agreement *a) {
    while (a->doublings > 0 && 3 * a->took_us <= 3 * a->config.delta_us << (a->doublings - 1)) a->doublings--;
}

/* How long the leader waits for a notarized block to become final by itself. Each empty block in a row that did not
 * help doubles it: when finality takes longer than delta, the wait soon takes longer still, and the chain of empty
 * blocks ends. */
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

/* Nothing is to be decided in this view, and somebody waits for a later one. */
static bool only_turns(const struct agreement *a) {
    return a->view < a->turn_to && !a->work && !proposal_is_held(a) && !agreement_unfinalized(a);
}

/* Arms the timer of the current view while there is something to wait for, and only then: an idle cluster stays
 * silent. A leader that has nothing but an unfinalized block waits before it proposes, and is given that time. A new
 * reason may bring the deadline forward, never back. */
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

/* Rule 4. Never after a finalize vote in the same view. */
static void view_timer_nullify(struct agreement *a, uint64_t now_us, const char *reason) {
    const struct view *view = agreement_view_at(a, a->view);
    if (view != NULL && (view->voted[VOTE_NULLIFY] || view->voted[VOTE_FINALIZE])) return;
    if (!agreement_may_sign(a, a->view)) return;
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

/* After a restart this member can't help to notarize the reserved view, and says so at once. */
static bool timer_abstains(const struct agreement *a) {
    const struct view *view = agreement_view_at(a, a->view);
    return a->view <= a->abstains_to && (view == NULL || !view->voted[VOTE_NOTARIZE]);
}

/* Who leads follows from the view alone, so members that know of other proofs still agree on it: a liar is not left out of the turns,
 * its view is only given up before its timer. That is a nullify vote like any other, and safety asks for no reason.
 *
 * Liveness: proofs come from executed blocks and none is taken back within an epoch. So of two honest members the one that executed
 * more passes over whom the other does, and others besides, or nobody. All that anybody passes over are n - q members at most, whoever
 * executed how much; at least 2q - n of the other q are honest and running, and their views are given all their time. */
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

/* Something moved: the waiting before the next resend starts again. */
void agreement_moved(struct agreement *a, uint64_t now_us) {
    a->resend_wait_us = RESEND_DELTAS * a->config.delta_us;
    a->resend_us = now_us + a->resend_wait_us;
}

/* Standstill: own votes of the newest views, the certificate that led here, the newest finalization, and an own
 * proposal. Lost messages and members that were away are the reason; a duplicate costs its receiver next to nothing. */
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
        /* The view before is given up as well, although its block may have got a finalize vote. */
        if (PLANTED_BUG(NULLIFY_AFTER_FINALIZE) && a->view > a->final_view + 1)
            agreement_vote(a, now_us, a->view - 1, VOTE_NULLIFY, NULL);
    }
    if (now_us >= a->empty_us) a->empty_us = 0; /* stays in the past, and asks for no more ticks */
    resend_when_due(a, now_us);
    agreement_advance(a, now_us);
}

uint64_t agreement_deadline_us(const struct agreement *a) {
    if (!a->armed) return UINT64_MAX;
    uint64_t deadline = num_min_u64(a->deadline_us, a->resend_us);
    bool helps = agreement_leader(a, a->view) == a->config.self && agreement_unfinalized(a);
    return helps && a->empty_us != 0 ? num_min_u64(deadline, a->empty_us) : deadline;
}
