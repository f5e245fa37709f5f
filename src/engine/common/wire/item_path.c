/* Makes and checks the path of an item (wire/item_path.h). A batch's tree is stored nowhere, so it is hashed again in runs: the path
 * leads through the item's own run, and then through the tree over the roots of all runs. */
#include "wire/item_path.h"

#include "base/check.h"
#include "base/num.h"
#include "wire/item.h"

enum { ITEM_PATH_RUNS_MAX = BATCH_ITEMS_MAX / MERKLE_RUN_MAX };
_Static_assert(BATCH_ITEMS_MAX % MERKLE_RUN_MAX == 0, "the runs cover a full batch");

/* A merkle_read over an array of leaf hashes. */
static enum status item_path_read_node(void *context, uint32_t level, uint64_t index, struct hash *ret_hash) {
    const struct hash *leaves = context;
    struct merkle_frontier frontier;
    merkle_frontier_init(&frontier);
    for (uint64_t i = index << level; i < (index + 1) << level; i++) merkle_append(&frontier, &leaves[i]);
    merkle_frontier_root(&frontier, ret_hash);
    return STATUS_OK;
}

static void item_path_extend(struct item_path *path, struct hash *leaves, uint32_t count, uint32_t index) {
    struct hash proof[MERKLE_PROOF_MAX];
    size_t hashes;
    MUST(merkle_inclusion_make(index, count, item_path_read_node, leaves, proof, &hashes));
    for (size_t i = 0; i < hashes; i++) path->proof[path->proof_count++] = proof[i];
}

static void item_path_begin(const struct slice *run, uint32_t count, uint32_t index, struct item_path *path) {
    struct hash leaves[MERKLE_RUN_MAX];
    for (uint32_t i = 0; i < count; i++) merkle_leaf(run[i], &leaves[i]);
    path->item = run[index];
    item_path_extend(path, leaves, count, index);
}

enum status item_path_make(struct slice body, uint32_t count, uint32_t index, struct item_path *ret_path) {
    struct item_path path = {.index = index};
    struct hash roots[ITEM_PATH_RUNS_MAX];
    struct item_cursor cursor;
    uint32_t runs = 0;
    if (index >= count || count > BATCH_ITEMS_MAX) return STATUS_NOT_FOUND;
    TRY(items_open(body, count, &cursor));
    for (; cursor.left > 0; runs++) {
        struct slice run[MERKLE_RUN_MAX];
        struct item item;
        const uint32_t length = (uint32_t)num_min_u64(cursor.left, MERKLE_RUN_MAX);
        for (uint32_t i = 0; i < length; i++) TRY(items_next(&cursor, &item, &run[i]));
        merkle_run_root(run, length, &roots[runs]);
        if (runs == index / MERKLE_RUN_MAX) item_path_begin(run, length, index % MERKLE_RUN_MAX, &path);
    }
    item_path_extend(&path, roots, runs, index / MERKLE_RUN_MAX);
    *ret_path = path;
    return STATUS_OK;
}

enum status item_path_check(const struct item_path *path, const struct header *header) {
    struct hash leaf;
    merkle_leaf(path->item, &leaf);
    return merkle_inclusion_check(&leaf, path->index, header->count, path->proof, path->proof_count, &header->root);
}
