/* Batches on hold: valid, but waiting for ancestors or deps, or dated ahead of our clock (docs/trust/protocol.md 2).
 *
 * Invariant: each lane has its own space, so none can crowd out another. */
#include "base/check.h"
#include "replica/state.h"

/* The next batch on hold that has this mark, after `last`, or from the first place if that is NULL. A member that is far
 * behind has all places taken, and makes hundreds of searches for every block. */
static const struct held *hold_next_marked(const struct hold *hold, const uint8_t *marks, uint8_t mark,
                                           const struct held *last) {
    if (hold->count == 0) return NULL;
    for (size_t i = last == NULL ? 0 : (size_t)(last - hold->places) + 1; i < HELD_LANE_MAX; i++) {
        const uint8_t *found = memchr(marks + i, mark, HELD_LANE_MAX - i);
        if (found == NULL) break;
        i = (size_t)(found - marks);
        if (hold->places[i].header != NULL) return &hold->places[i];
    }
    return NULL;
}

/* The batch on hold with this hash, or NULL. */
const struct held *replica_held(const struct replica *r, const struct tip *tip) {
    const struct hold *hold = &r->holds[tip->member];
    const struct held *held = NULL;
    while ((held = hold_next_marked(hold, hold->hash_marks, tip->hash.bytes[0], held)) != NULL) {
        if (hash_equal(&held->hash, &tip->hash)) return held;
    }
    return NULL;
}

/* Whether this batch is on hold. A zero hash matches any batch at that seq. */
bool replica_holds_back(const struct replica *r, const struct tip *tip) {
    if (r->held_count == 0) return false;
    if (!hash_is_zero(&tip->hash)) return replica_held(r, tip) != NULL;
    const struct hold *hold = &r->holds[tip->member];
    const struct held *held = NULL;
    while ((held = hold_next_marked(hold, hold->seq_marks, (uint8_t)tip->seq, held)) != NULL) {
        if (held->header->seq == tip->seq) return true;
    }
    return false;
}

/* Whether a later batch of this lane might find no place. */
bool replica_hold_is_full(const struct replica *r, uint32_t member) {
    const struct hold *hold = &r->holds[member];
    return hold->count == HELD_LANE_MAX || HELD_LANE_BYTES_MAX - hold->bytes < FRAME_BYTES_MAX;
}

void replica_release(struct replica *r, struct held *held) {
    struct hold *hold = &r->holds[held->header->member];
    pool_give(&hold->pool, held->memory, held->bytes);
    pool_give(&hold->pool, held->header, header_used_bytes(held->header));
    hold->bytes -= held->bytes;
    hold->count--;
    r->held_count--;
    *held = (struct held){0};
    /* Reset an empty pool to undo fragmentation. */
    if (hold->count == 0) pool_init(&hold->pool, hold->pool.region, hold->pool.capacity);
}

void replica_release_all(struct replica *r, uint32_t member) {
    for (uint32_t i = 0; i < HELD_LANE_MAX; i++) {
        struct held *held = &r->holds[member].places[i];
        if (held->header != NULL) replica_release(r, held);
    }
}

static struct held *hold_free_place(struct hold *hold, size_t bytes) {
    if (bytes > HELD_LANE_BYTES_MAX - hold->bytes) return NULL;
    for (uint32_t i = 0; i < HELD_LANE_MAX; i++) {
        if (hold->places[i].header == NULL) return &hold->places[i];
    }
    return NULL;
}

static struct held *last_after(struct hold *hold, uint64_t seq) {
    struct held *last = NULL;
    for (uint32_t i = 0; i < HELD_LANE_MAX; i++) {
        struct held *held = &hold->places[i];
        if (held->header == NULL || held->header->seq <= seq) continue;
        if (last == NULL || held->header->seq > last->header->seq) last = held;
    }
    return last;
}

/* Earlier batches evict the latest ones. Otherwise a member far behind would fill up with new batches and keep
 * refetching the ones it needs next. */
static struct held *hold_make_place(struct replica *r, const struct header *header, size_t bytes) {
    struct hold *hold = &r->holds[header->member];
    for (;;) {
        struct held *place = hold_free_place(hold, bytes);
        struct held *last = place == NULL ? last_after(hold, header->seq) : NULL;
        if (last == NULL) return place;
        if (r->restoring && header->member == r->self) r->own_lost = true;
        replica_release(r, last);
    }
}

/* False if earlier batches fill the lane's space; this one will be fetched again. */
bool replica_hold(struct replica *r, const struct header *header, const struct hash *hash, struct slice header_bytes,
                  struct slice body, struct slice contents, const struct tip *root) {
    struct hold *hold = &r->holds[header->member];
    size_t bytes = header_bytes.bytes + body.bytes + contents.bytes;
    struct held *place = hold_make_place(r, header, bytes);
    if (place == NULL) return false;
    uint8_t *copy = pool_take_raw(&hold->pool, bytes);
    struct header *kept = pool_take_raw(&hold->pool, header_used_bytes(header));
    if (copy == NULL || kept == NULL) {
        pool_give(&hold->pool, copy, bytes);
        pool_give(&hold->pool, kept, header_used_bytes(header));
        return false;
    }
    memcpy(kept, header, header_used_bytes(header));
    memcpy(copy, header_bytes.data, header_bytes.bytes);
    memcpy(copy + header_bytes.bytes, body.data, body.bytes);
    if (contents.bytes > 0) memcpy(copy + header_bytes.bytes + body.bytes, contents.data, contents.bytes);
    *place = (struct held){.header = kept,
                           .hash = *hash,
                           .root = *root,
                           .header_bytes = slice_of(copy, header_bytes.bytes),
                           .body = slice_of(copy + header_bytes.bytes, body.bytes),
                           .contents = slice_of(copy + header_bytes.bytes + body.bytes, contents.bytes),
                           .memory = copy,
                           .bytes = bytes};
    hold->hash_marks[place - hold->places] = hash->bytes[0];
    hold->seq_marks[place - hold->places] = (uint8_t)header->seq;
    hold->bytes += bytes;
    hold->count++;
    r->held_count++;
    return true;
}
