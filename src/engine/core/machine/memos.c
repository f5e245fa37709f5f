#include "machine/memos.h"

void memos_clear(struct memo memos[MEMOS]) {
    for (size_t i = 0; i < MEMOS; i++) memos[i].key_bytes = 0;
}

struct memo *memos_find(struct memo memos[MEMOS], const struct row *row) {
    uint8_t key[sizeof memos->key];
    struct writer writer = writer_of(key, sizeof key);
    uint64_t hash = 0;
    writer_put_u8(&writer, row->topic);
    writer_put_u8(&writer, (uint8_t)(row->node != NULL ? row->node->kind : COVER_NONE));
    if (!row_ratios(row, &writer)) return NULL;
    for (size_t i = 0; i < writer.bytes; i++) hash = hash * 33 + key[i];
    struct memo *memo = &memos[hash * UINT64_C(0x9e3779b97f4a7c15) >> (64 - MEMOS_BITS)];
    if (slice_equal(slice_of(memo->key, memo->key_bytes), writer_slice(&writer))) return memo;
    memo->key_bytes = writer.bytes;
    memcpy(memo->key, key, writer.bytes);
    memo->is_filled = false;
    memo->stencil.bytes = 0;
    return memo;
}

static void memo_copy(struct record_belief *to, const struct record_belief *from, uint32_t hypotheses) {
    for (uint32_t j = 0; j < hypotheses; j++) to->log_odds[j] = from->log_odds[j];
    to->terms.min_support = from->terms.min_support;
    to->terms.decide_at = from->terms.decide_at;
    to->status = from->status;
    to->top = from->top;
    to->contributors = from->contributors;
    to->flip_margin = from->flip_margin;
    to->margin_exact = from->margin_exact;
    to->live = from->live;
    to->safe = from->safe;
    to->support = from->support;
    to->is_disputed = from->is_disputed;
}

void memo_fill(struct memo *memo, const struct record_belief *belief, const struct row_extra *extra) {
    memo_copy(&memo->belief, belief, belief->hypotheses_count);
    memo->list_support = extra->list_support;
    memo->is_placed = extra->is_placed;
    memo->placement = extra->placement;
    memo->charges = extra->charges;
    memo->is_filled = true;
}

void memo_recall(const struct memo *memo, struct record_belief *belief, struct row_extra *extra) {
    memo_copy(belief, &memo->belief, belief->hypotheses_count);
    extra->list_support = memo->list_support;
    extra->is_placed = memo->is_placed;
    extra->placement = memo->placement;
    extra->charges = memo->charges;
}
