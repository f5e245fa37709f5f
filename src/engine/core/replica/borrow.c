#include "replica/borrow.h"

#include "replica/state.h"

#define BORROW_PATIENCE_US UINT64_C(500000)

static void borrow_ask(struct replica *r, uint32_t peer, uint64_t index) {
    if (peer == r->self || !r->known[peer].link_up) return;
    r->out->type = FRAME_FETCH_LEAF;
    r->out->fetch_leaf = index;
    replica_send_frame(r, peer, r->out);
}

/* It asks whoever answered first the last time, and one other in turn. So a slow peer soon loses that place. */
enum status replica_borrow_leaf(struct replica *r, struct replica_time now, uint64_t index, const struct hash *hash,
                                struct slice *ret_bytes) {
    struct borrowed *borrowed = &r->borrowed;
    if (r->ports.storage.read_leaf(r->ports.storage.context, index, ret_bytes) == STATUS_OK) return STATUS_OK;
    if (!hash_equal(hash, &borrowed->hash)) borrowed->due_us = borrowed->bytes = 0;
    borrowed->hash = *hash;
    if (borrowed->bytes > 0) {
        *ret_bytes = slice_of(borrowed->leaf, borrowed->bytes);
        return STATUS_OK;
    }
    if (now.mono_us < borrowed->due_us) return STATUS_MISSING;
    r->now = now;
    borrowed->due_us = now.mono_us + BORROW_PATIENCE_US;
    for (uint32_t tried = 0; tried < r->members; tried++) {
        borrowed->other = (borrowed->other + 1) % r->members;
        if (borrowed->other != borrowed->lender && borrowed->other != r->self && r->known[borrowed->other].link_up)
            break;
    }
    borrow_ask(r, borrowed->lender, index);
    borrow_ask(r, borrowed->other, index);
    return STATUS_MISSING;
}

bool replica_take_borrowed(struct replica *r, uint32_t from, struct slice leaf, const struct hash *hash) {
    struct borrowed *borrowed = &r->borrowed;
    if (!hash_equal(hash, &borrowed->hash)) return false;
    if (borrowed->bytes == 0) borrowed->lender = from;
    memcpy(borrowed->leaf, leaf.data, leaf.bytes);
    borrowed->bytes = (uint32_t)leaf.bytes;
    return true;
}
