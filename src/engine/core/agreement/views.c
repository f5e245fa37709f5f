/* The ring of views between the newest final one and the horizon, and their memory.
 *
 * Invariant: what less than a quorum can make us store is bounded, and cannot crowd out what the rules need. A few
 * size classes keep freed memory reusable. Every view in the window has space for votes, certificates and blocks
 * without proofs. Blocks with proofs are rare and share a smaller budget; unvalidated ones are held only for the
 * current view and the next VIEWS_AHEAD_MAX. */
#include "agreement/state.h"
#include "base/check.h"
#include "base/num.h"

/* Budget for blocks with proofs: one unvalidated for each view open to proposals, and as many validated. Further ones
 * are refused with STATUS_BUSY. */
enum { LARGE_BLOCKS_MAX = 2 * (VIEWS_AHEAD_MAX + 1) };

static size_t votes_bytes(uint32_t members) { return members * sizeof(struct block_vote); }

static size_t views_certificate_bytes(uint32_t members) { return (size_t)members * 72 + 80; }

static size_t views_block_bytes(uint32_t members, size_t bytes) {
    size_t small = block_plain_bytes(members);
    return bytes <= small ? small : BLOCK_BYTES_ENCODED_MAX;
}

size_t agreement_pool_bytes(uint32_t members) {
    size_t block = pool_rounded(sizeof(struct agreement_block));
    size_t view =
        (KINDS - 1) * (pool_rounded(votes_bytes(members)) + pool_rounded(views_certificate_bytes(members))) +
        2 * (pool_rounded(block_plain_bytes(members)) + block);
    /* Two more certificates: the newest finalization, while it replaces the one before. */
    return VIEWS_UNFINALIZED_MAX * view + 2 * pool_rounded(views_certificate_bytes(members)) +
           LARGE_BLOCKS_MAX * pool_rounded(BLOCK_BYTES_ENCODED_MAX);
}

uint64_t agreement_horizon(const struct agreement *a) {
    uint64_t ahead = num_max_u64(a->view + VIEWS_AHEAD_MAX, a->pending_view + 1);
    return num_min_u64(ahead, a->final_view + VIEWS_UNFINALIZED_MAX);
}

bool agreement_in_window(const struct agreement *a, uint64_t view) {
    bool is_near = view <= a->view + VIEWS_AHEAD_MAX || view == a->pending_view + 1;
    return is_near && view > a->final_view && view <= agreement_horizon(a);
}

bool agreement_window_is_scarce(const struct agreement *a) {
    return a->view - a->final_view > VIEWS_UNFINALIZED_MAX / 2;
}

struct view *agreement_view_at(const struct agreement *a, uint64_t number) {
    struct view *view = &a->views[number % VIEWS_UNFINALIZED_MAX];
    return number != 0 && view->number == number ? view : NULL;
}

struct view *agreement_view_open(struct agreement *a, uint64_t number) {
    if (number <= a->final_view || number > a->final_view + VIEWS_UNFINALIZED_MAX) return NULL;
    struct view *view = &a->views[number % VIEWS_UNFINALIZED_MAX];
    if (view->number == number) return view;
    CHECK(view->number == 0); /* final views are dropped, so slots never collide */
    view->number = number;
    return view;
}

struct view_votes *agreement_votes_open(struct agreement *a, struct view *view, enum vote_kind kind) {
    struct view_votes *votes = &view->votes[kind];
    if (votes->votes == NULL) votes->votes = pool_take_raw(&a->pool, votes_bytes(a->config.members));
    CHECK(votes->votes != NULL); /* the pool is sized for every view */
    return votes;
}

struct agreement_block *agreement_block_new(struct agreement *a, const struct block *block, const struct hash *hash,
                                            struct slice bytes) {
    bool is_large = bytes.bytes > block_plain_bytes(a->config.members);
    if (is_large && a->large_blocks == LARGE_BLOCKS_MAX) return NULL;
    uint8_t *copy = pool_take_raw(&a->pool, views_block_bytes(a->config.members, bytes.bytes));
    if (copy == NULL) return NULL;
    struct agreement_block *held = pool_take_raw(&a->pool, sizeof *held);
    if (held == NULL) {
        pool_give(&a->pool, copy, views_block_bytes(a->config.members, bytes.bytes));
        return NULL;
    }
    a->large_blocks += is_large;
    memcpy(copy, bytes.data, bytes.bytes);
    *held = (struct agreement_block){.hash = *hash,
                                     .parent = block->parent,
                                     .view = block->view,
                                     .height = block->height,
                                     .bytes = slice_of(copy, bytes.bytes),
                                     .empty = block_is_empty(block)};
    return held;
}

static void drop_block(struct agreement *a, struct agreement_block **block) {
    if (*block == NULL) return;
    struct slice bytes = (*block)->bytes;
    a->large_blocks -= bytes.bytes > block_plain_bytes(a->config.members);
    pool_give(&a->pool, (void *)(uintptr_t)bytes.data, views_block_bytes(a->config.members, bytes.bytes));
    pool_give(&a->pool, *block, sizeof **block);
    *block = NULL;
}

static void drop_certificate(struct agreement *a, struct slice bytes) {
    if (bytes.bytes > 0)
        pool_give(&a->pool, (void *)(uintptr_t)bytes.data, views_certificate_bytes(a->config.members));
}

static void drop_view(struct agreement *a, struct view *view) {
    for (int kind = VOTE_NOTARIZE; kind < KINDS; kind++) {
        pool_give(&a->pool, view->votes[kind].votes, votes_bytes(a->config.members));
        drop_certificate(a, view->certificates[kind].bytes);
    }
    drop_certificate(a, view->pending.bytes);
    drop_block(a, &view->proposal);
    drop_block(a, &view->notarized);
    *view = (struct view){0};
}

static struct view_certificate views_encode(struct agreement *a, const struct vote_certificate *certificate) {
    uint8_t *bytes = pool_take_raw(&a->pool, views_certificate_bytes(a->config.members));
    CHECK(bytes != NULL); /* the pool is sized for every view */
    struct writer writer = writer_of(bytes, views_certificate_bytes(a->config.members));
    vote_certificate_put(&writer, certificate);
    CHECK(writer_status(&writer) == STATUS_OK);
    return (struct view_certificate){writer_slice(&writer), certificate->block};
}

const struct view_certificate *agreement_certificate_of(const struct view *view, enum vote_kind kind) {
    if (kind == VOTE_NOTARIZE && view->pending.bytes.bytes > 0) return &view->pending;
    return view->certificates[kind].bytes.bytes > 0 ? &view->certificates[kind] : NULL;
}

void agreement_keep_pending(struct agreement *a, struct view *view, const struct vote_certificate *notarization) {
    CHECK(agreement_certificate_of(view, VOTE_NOTARIZE) == NULL);
    view->pending = views_encode(a, notarization);
    a->pending_view = num_max_u64(a->pending_view, view->number);
}

/* Stores a certificate, unless its view has one of that kind. */
enum status agreement_keep_certificate(struct agreement *a, const struct vote_certificate *certificate) {
    struct view *view = agreement_view_open(a, certificate->view);
    if (view == NULL) return STATUS_TOO_MANY;
    struct view_certificate *held = &view->certificates[certificate->kind];
    if (held->bytes.bytes > 0) return STATUS_DUPLICATE;
    *held = views_encode(a, certificate);
    if (certificate->kind != VOTE_NULLIFY) a->notarized_view = num_max_u64(a->notarized_view, certificate->view);
    if (certificate->kind == VOTE_FINALIZE)
        a->finalization_view = num_max_u64(a->finalization_view, certificate->view);
    return STATUS_OK;
}

/* Makes `view` the newest final one and drops all views up to it. Only `finalization` is kept, for lagging peers; an
 * empty one clears the previous one. */
void agreement_keep_final(struct agreement *a, uint64_t view, struct slice finalization) {
    CHECK(view >= a->final_view);
    CHECK(finalization.bytes <= views_certificate_bytes(a->config.members));
    uint8_t *bytes = NULL;
    if (finalization.bytes > 0) {
        bytes = pool_take_raw(&a->pool, views_certificate_bytes(a->config.members));
        CHECK(bytes != NULL);
        memcpy(bytes, finalization.data, finalization.bytes);
    }
    drop_certificate(a, a->final_finalization);
    a->final_finalization = slice_of(bytes, finalization.bytes);
    uint64_t last = num_min_u64(view, a->final_view + VIEWS_UNFINALIZED_MAX);
    for (uint64_t number = a->final_view + 1; number <= last; number++) {
        struct view *held = agreement_view_at(a, number);
        if (held != NULL) drop_view(a, held);
    }
    a->final_view = view;
}

/* Leaves views [from, to). Proposals that we did not vote for are unvalidated, and dropped unless a certificate names
 * them. Their voters can still serve them. */
void agreement_leave(struct agreement *a, uint64_t from, uint64_t to) {
    for (uint64_t number = num_max_u64(from, a->final_view + 1); number < to; number++) {
        struct view *view = agreement_view_at(a, number);
        if (view == NULL || view->proposal == NULL || view->proposal->is_persisted) continue;
        if (!agreement_names(view, &view->proposal->hash)) drop_block(a, &view->proposal);
    }
}
