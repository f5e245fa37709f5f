/* The blocks held here, and how they link back to the newest final one (docs/trust/protocol.md 4, rules 2, 3 and 6).
 *
 * Invariant: a block becomes final only when every block between it and the newest final one is held, each one height
 * and at least one view above the one before. */
#include "agreement/state.h"
#include "base/check.h"
#include "base/num.h"
#include "base/planted_bug.h"

struct agreement_block *agreement_find_in(const struct view *view, const struct hash *hash) {
    if (view->proposal != NULL && hash_equal(&view->proposal->hash, hash)) return view->proposal;
    if (view->notarized != NULL && hash_equal(&view->notarized->hash, hash)) return view->notarized;
    return NULL;
}

static struct agreement_block *chain_find_down_from(const struct agreement *a, uint64_t top,
                                                    const struct hash *hash) {
    for (uint64_t number = top; number > a->final_view; number--) {
        const struct view *view = agreement_view_at(a, number);
        struct agreement_block *block = view != NULL ? agreement_find_in(view, hash) : NULL;
        if (block != NULL) return block;
    }
    return NULL;
}

struct agreement_block *agreement_find(const struct agreement *a, const struct hash *hash) {
    return chain_find_down_from(a, agreement_horizon(a), hash);
}

/* A member that is behind walks a chain for each pending view at every vote, so the search begins below the child.
 * Only a broken chain has the parent in the child's view or above. */
static struct agreement_block *chain_parent_of(const struct agreement *a, const struct agreement_block *child) {
    uint64_t below = num_min_u64(child->view - 1, agreement_horizon(a));
    struct agreement_block *parent = chain_find_down_from(a, below, &child->parent);
    return parent != NULL ? parent : agreement_find(a, &child->parent);
}

/* A finalization proves a notarization, too. */
static const enum vote_kind notarizing[] = {VOTE_FINALIZE, VOTE_NOTARIZE};

bool agreement_notarized_as(const struct view *view, const struct hash *hash) {
    for (size_t i = 0; i < 2; i++) {
        const struct view_certificate *held = &view->certificates[notarizing[i]];
        if (held->bytes.bytes > 0 && hash_equal(&held->block, hash)) return true;
    }
    return false;
}

bool agreement_names(const struct view *view, const struct hash *hash) {
    return agreement_notarized_as(view, hash) || hash_equal(&view->pending.block, hash);
}

bool agreement_notarized_hash(const struct view *view, struct hash *ret_hash) {
    for (size_t i = 0; i < 2; i++) {
        const struct view_certificate *held = &view->certificates[notarizing[i]];
        if (held->bytes.bytes == 0) continue;
        *ret_hash = held->block;
        return true;
    }
    return false;
}

/* Walks from `top` down to the newest final block, setting each view's successor. CHAIN_MISSING names the first
 * absent block; CHAIN_BROKEN means inconsistent heights or views, which only a lying quorum could certify. Views
 * strictly decrease, so this takes at most VIEWS_UNFINALIZED_MAX steps. */
enum chain agreement_chain(struct agreement *a, struct agreement_block *top, struct hash *ret_missing) {
    struct agreement_block *block = top;
    while (!hash_equal(&block->parent, &a->final_hash)) {
        struct agreement_block *parent = chain_parent_of(a, block);
        if (parent == NULL) {
            *ret_missing = block->parent;
            return CHAIN_MISSING;
        }
        if (parent->view >= block->view || parent->height + 1 != block->height) return CHAIN_BROKEN;
        struct view *view = agreement_view_at(a, parent->view);
        CHECK(view != NULL);
        view->successor = block;
        block = parent;
    }
    return block->height == a->final_height + 1 ? CHAIN_HELD : CHAIN_BROKEN;
}

struct agreement_block *agreement_fetch_chain(struct agreement *a, uint64_t now_us, enum ask why,
                                              const struct view *view, const struct hash *hash) {
    struct hash missing = *hash;
    struct agreement_block *block = agreement_find_in(view, hash);
    enum chain chain = block != NULL ? agreement_chain(a, block, &missing) : CHAIN_MISSING;
    if (chain == CHAIN_MISSING) agreement_ask_block(a, now_us, why, &missing);
    return chain == CHAIN_HELD ? block : NULL;
}

/* Whether `parent` may be extended in `view`: it is notarized at some u < view (or the newest final block), and every
 * view between is nullified. On false `ret_gap` is the newest view whose certificate is missing, 0 when none could
 * help. */
bool agreement_parent_proven(const struct agreement *a, uint64_t view, const struct hash *parent,
                             uint64_t *ret_parent_view, uint64_t *ret_gap) {
    *ret_gap = 0;
    for (uint64_t number = view - 1; number > a->final_view; number--) {
        const struct view *v = agreement_view_at(a, number);
        if (v != NULL && agreement_notarized_as(v, parent)) {
            *ret_parent_view = number;
            return true;
        }
        if (PLANTED_BUG(PARENTS_NULLIFICATIONS_NOT_CHECKED)) continue;
        if (v == NULL || v->certificates[VOTE_NULLIFY].bytes.bytes == 0) {
            *ret_gap = number;
            return false;
        }
    }
    *ret_parent_view = a->final_view;
    return hash_equal(parent, &a->final_hash);
}

/* A notarized block is not final yet, so the next leader must propose, even an empty block. */
bool agreement_unfinalized(const struct agreement *a) { return a->notarized_view > a->final_view; }

/* Hands the host each new block up to `last`, oldest first, along the successors set by agreement_chain. */
static void finalize_up_to(struct agreement *a, struct agreement_block *last) {
    struct agreement_block *block = last;
    while (!hash_equal(&block->parent, &a->final_hash)) {
        block = chain_parent_of(a, block);
        CHECK(block != NULL);
    }
    for (;;) {
        const struct view *view = agreement_view_at(a, block->view);
        const struct view_certificate *own = &view->certificates[VOTE_FINALIZE];
        bool covered = own->bytes.bytes == 0 || !hash_equal(&own->block, &block->hash);
        CHECK(block->height == a->final_height + 1);
        a->final_hash = block->hash;
        a->final_height = block->height;
        agreement_trace(a, TRACE_BLOCK_FINAL, block->view,
                        (struct agreement_trace){.number = block->height, .block = &block->hash});
        a->host.finalized(a->host.context, block, covered ? slice_of(NULL, 0) : own->bytes);
        if (block == last) return;
        block = view->successor;
    }
}

/* The oldest unapplied finalization, which must exist. A member catching up receives old chains while hearing of
 * newer ones, and can use them only by starting from the oldest. */
static const struct view *oldest_finalization(const struct agreement *a) {
    for (uint64_t number = a->final_view + 1; number <= a->finalization_view; number++) {
        const struct view *view = agreement_view_at(a, number);
        if (view != NULL && view->certificates[VOTE_FINALIZE].bytes.bytes > 0) return view;
    }
    CHECK(false); /* finalization_view has one */
    return NULL;
}

static bool finalize_oldest(struct agreement *a, uint64_t now_us) {
    const struct view *view = oldest_finalization(a);
    const struct view_certificate *finalization = &view->certificates[VOTE_FINALIZE];
    struct agreement_block *last = agreement_fetch_chain(a, now_us, ASK_FINAL, view, &finalization->block);
    if (last == NULL) return false;
    finalize_up_to(a, last);
    agreement_shorten_timer(a);
    a->final_us = now_us;
    agreement_keep_final(a, last->view, finalization->bytes);
    agreement_moved(a, now_us);
    return true;
}

/* Rule 6: finalizes a chain once it is all held; otherwise fetches the first missing block. */
void agreement_try_finalize(struct agreement *a, uint64_t now_us) {
    while (a->finalization_view > a->final_view && finalize_oldest(a, now_us)) {
    }
}
