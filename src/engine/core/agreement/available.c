/* A notarization counts only once its block is available here (src/engine/core/replica/README.md, "Ordering contract").
 *
 * Notarize votes may leave before the block and its batches are durable, so every honest voter can lose them in a crash.
 * A notarization therefore stays pending until this member holds the block, its ancestors and their payloads. Meanwhile
 * the view's timer runs as if there were none: a block that nobody has ends in a nullification.
 *
 * Invariant: whoever votes to finalize a block has persisted everything that is needed to execute it. */
#include "agreement/state.h"
#include "base/num.h"
#include "base/planted_bug.h"

/* Pending blocks are fetched in turns, since any of them may be lost for good. */
enum { FETCH_TURN_DELTAS = 2 };

bool agreement_is_available(struct agreement *a, const struct view *view, const struct hash *hash) {
    struct agreement_block *block = agreement_find_in(view, hash);
    struct hash missing;
    if (PLANTED_BUG(UNAVAILABLE_BLOCK_FINALIZED)) return true;
    return block != NULL && agreement_chain(a, block, &missing) == CHAIN_HELD && a->host.holds(a->host.context, hash);
}

void agreement_persist_chain(struct agreement *a, const struct hash *top) {
    for (struct agreement_block *block = agreement_find(a, top); block != NULL;) {
        if (!block->is_persisted) a->host.persist_block(a->host.context, block);
        block->is_persisted = true;
        block = agreement_find(a, &block->parent);
    }
}

/* The first view above `after` with a pending notarization; NULL. */
static struct view *pending_after(const struct agreement *a, uint64_t after) {
    for (uint64_t number = num_max_u64(after, a->final_view) + 1; number <= a->pending_view; number++) {
        struct view *view = agreement_view_at(a, number);
        if (view != NULL && view->pending.bytes.bytes > 0) return view;
    }
    return NULL;
}

static void pending_accept(struct agreement *a, uint64_t now_us, struct view *view) {
    view->certificates[VOTE_NOTARIZE] = view->pending;
    view->pending = (struct view_certificate){0};
    a->notarized_view = num_max_u64(a->notarized_view, view->number);
    a->fetch.doublings = 0;
    agreement_act_on_certificate(a, now_us, view, VOTE_NOTARIZE);
}

/* Turns grow until they are long enough for any network. */
static const struct view *pending_in_turn(struct agreement *a, uint64_t now_us) {
    const struct view *view = agreement_view_at(a, a->fetch.view);
    bool is_pending = view != NULL && view->pending.bytes.bytes > 0;
    if (is_pending && now_us < a->fetch.until_us) return view;
    if (is_pending && a->fetch.doublings < AGREEMENT_DOUBLINGS_MAX) a->fetch.doublings++;
    view = pending_after(a, a->fetch.view);
    if (view == NULL) view = pending_after(a, 0);
    a->fetch.view = view != NULL ? view->number : 0;
    a->fetch.until_us = now_us + (FETCH_TURN_DELTAS * a->config.delta_us << a->fetch.doublings);
    return view;
}

void agreement_try_pending(struct agreement *a, uint64_t now_us) {
    for (struct view *view = pending_after(a, 0); view != NULL; view = pending_after(a, view->number))
        if (agreement_is_available(a, view, &view->pending.block)) pending_accept(a, now_us, view);
    const struct view *wanted = pending_in_turn(a, now_us);
    if (wanted != NULL && agreement_fetch_chain(a, now_us, ASK_PENDING, wanted, &wanted->pending.block) != NULL)
        a->host.fetch(a->host.context, &wanted->pending.block);
}
