#include "wire/log_piece.h"

#include "base/check.h"
#include "base/num.h"
#include "codec/cbor.h"
#include "wire/field.h"

struct log_gap log_gap_of(uint64_t from, uint64_t end) {
    CHECK(from < end);
    return (struct log_gap){
        end, (uint32_t)num_min_u64((uint64_t)__builtin_ctzll(end), 63 - (uint64_t)__builtin_clzll(end - from))};
}

bool log_gap_valid(struct log_gap gap) {
    return gap.end > LOG_GAP_FLOOR && gap.end <= INT64_MAX && gap.top <= (uint32_t)__builtin_ctzll(gap.end);
}

static uint32_t log_piece_level_max(struct log_gap gap) {
    uint32_t level = gap.top < LOG_PIECE_LEVEL_MAX ? gap.top : LOG_PIECE_LEVEL_MAX;
    return gap.end == UINT64_C(1) << level ? level - 1 : level;
}

/* A source with gaps of its own may have fewer leaves than fit. */
static enum status log_piece_measure(const struct log_source *source, struct log_gap gap, uint32_t *ret_level) {
    uint64_t count = 0, most = UINT64_C(1) << log_piece_level_max(gap);
    enum status status = STATUS_OK;
    for (size_t bytes = 0; count < most; count++) {
        struct slice leaf;
        status = source->read_leaf(source->context, gap.end - 1 - count, &leaf);
        if (status == STATUS_OK && (bytes += leaf.bytes) > LOG_PIECE_LEAVES_BYTES) status = STATUS_TOO_LARGE;
        if (status != STATUS_OK) break;
    }
    if (count == 0) return status;
    *ret_level = 63 - (uint32_t)__builtin_clzll(count);
    return STATUS_OK;
}

enum status log_piece_make(const struct log_source *source, struct log_gap gap, struct writer *writer,
                           uint32_t *ret_leaves) {
    uint32_t level = 0;
    CHECK(log_gap_valid(gap));
    TRY(log_piece_measure(source, gap, &level));
    uint32_t count = UINT32_C(1) << level;
    cbor_put_array(writer, 2);
    cbor_put_array(writer, count);
    for (uint64_t index = gap.end - count; index < gap.end; index++) {
        struct slice leaf;
        TRY(source->read_leaf(source->context, index, &leaf));
        cbor_put_bytes(writer, leaf);
    }
    cbor_put_array(writer, gap.top - level);
    for (; level < gap.top; level++) {
        struct hash sibling;
        TRY(source->read_node(source->context, level, (gap.end >> level) - 2, &sibling));
        field_put_hash(writer, &sibling);
    }
    TRY(writer_status(writer));
    *ret_leaves = count;
    return STATUS_OK;
}

struct log_piece_walker {
    struct reader reader;
    struct log_gap gap;
    log_piece_visit *visit;
    void *context;
};

static enum status log_piece_pass(const struct log_piece_walker *walker, uint32_t level, uint64_t index,
                                  const struct hash *hash, struct slice leaf) {
    if (walker->visit == NULL || (level == walker->gap.top && leaf.bytes == 0)) return STATUS_OK;
    return walker->visit(walker->context, level, index, hash, leaf);
}

static enum status log_piece_walk_leaves(struct log_piece_walker *walker, uint32_t count, struct hash *ret_root) {
    struct merkle_frontier frontier;
    merkle_frontier_init(&frontier);
    for (uint64_t index = walker->gap.end - count; index < walker->gap.end; index++) {
        struct hash hash, nodes[MERKLE_LEVELS_MAX];
        struct slice leaf;
        TRY(field_take_blob(&walker->reader, LEAF_BYTES_MAX, &leaf));
        merkle_leaf(leaf, &hash);
        TRY(log_piece_pass(walker, 0, index, &hash, leaf));
        uint32_t levels = merkle_append_nodes(&frontier, &hash, nodes);
        for (uint32_t level = 1; level < levels; level++)
            TRY(log_piece_pass(walker, level, index >> level, &nodes[level], slice_of(NULL, 0)));
    }
    merkle_frontier_root(&frontier, ret_root);
    return STATUS_OK;
}

enum status log_piece_walk(struct slice piece, struct log_gap gap, log_piece_visit *visit, void *context,
                           struct hash *ret_top) {
    struct log_piece_walker walker = {reader_of(piece), gap, visit, context};
    uint32_t fields, count, siblings;
    struct hash hash, sibling;
    CHECK(log_gap_valid(gap));
    TRY(field_take_count(&walker.reader, 2, &fields));
    TRY(field_take_count(&walker.reader, UINT32_C(1) << log_piece_level_max(gap), &count));
    if (fields != 2 || __builtin_popcount(count) != 1) return STATUS_BAD_VALUE;
    TRY(log_piece_walk_leaves(&walker, count, &hash));
    TRY(field_take_count(&walker.reader, MERKLE_LEVELS_MAX, &siblings));
    if ((uint32_t)__builtin_ctz(count) + siblings != gap.top) return STATUS_BAD_VALUE;
    for (uint32_t level = gap.top - siblings; level < gap.top; level++) {
        TRY(cbor_take_hash(&walker.reader, &sibling));
        TRY(log_piece_pass(&walker, level, (gap.end >> level) - 2, &sibling, slice_of(NULL, 0)));
        merkle_node(&sibling, &hash, &hash);
        TRY(log_piece_pass(&walker, level + 1, (gap.end >> (level + 1)) - 1, &hash, slice_of(NULL, 0)));
    }
    TRY(reader_end(&walker.reader));
    *ret_top = hash;
    return STATUS_OK;
}
