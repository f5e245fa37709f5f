#include "machine/cover_tree.h"

#include "base/check.h"

_Static_assert(8 * COVER_KEY_BYTES_MAX <= UINT16_MAX, "a node can count a key's bits");

static size_t cover_node_bytes(uint32_t bits) { return offsetof(struct cover_node, key) + cover_bytes(bits); }

/* Its last byte may have further bits, which nothing reads. */
static struct cover_node *cover_node_new(struct pool *pool, struct cover_bits key) {
    struct cover_node *node = pool_take(pool, cover_node_bytes(key.count));
    CHECK(node != NULL);
    node->bits = (uint16_t)key.count;
    memcpy(node->key, key.bytes, cover_bytes(key.count));
    return node;
}

/* Finds or makes the node of a key. Where the key leaves the tree, a node goes in above what is there. */
static struct cover_node *cover_tree_reach(struct cover_node **link, struct pool *pool, struct cover_bits key) {
    while (*link != NULL) {
        struct cover_node *node = *link;
        uint32_t shared = cover_shared(cover_node_bits(node), key);
        if (shared < node->bits) {
            *link = cover_node_new(pool, (struct cover_bits){key.bytes, shared});
            (*link)->children[cover_bit(cover_node_bits(node), shared)] = node;
        }
        if (shared == key.count) return *link;
        link = &(*link)->children[cover_bit(key, shared)];
    }
    return *link = cover_node_new(pool, key);
}

struct cover_node *cover_tree_add(struct cover_node **root, struct pool *pool, const struct cover_key *key,
                                  struct row *row) {
    struct cover_node *node = cover_tree_reach(root, pool, cover_bits_of(key));
    if (node->row != NULL) return NULL;
    node->row = row;
    node->kind = (uint8_t)key->kind;
    return node;
}

/* Drops the node if it neither has a row nor forks. */
static void cover_tree_prune(struct cover_node **link, struct pool *pool) {
    struct cover_node *node = *link;
    if (node->row != NULL || (node->children[0] != NULL && node->children[1] != NULL)) return;
    *link = node->children[node->children[0] == NULL];
    pool_give(pool, node, cover_node_bytes(node->bits));
}

void cover_tree_remove(struct cover_node **root, struct pool *pool, struct cover_node *node) {
    struct cover_node **link = root, **parent = NULL;
    while (*link != node) {
        parent = link;
        link = &(*link)->children[cover_bit(cover_node_bits(node), (*link)->bits)];
    }
    node->row = NULL;
    cover_tree_prune(link, pool);
    if (parent != NULL) cover_tree_prune(parent, pool);
}

/* Forks are passed unchecked: a wrong turn shows at the next row. */
void cover_tree_search(const struct cover_node *root, struct cover_bits key, struct cover_path *ret_path) {
    ret_path->own = NULL;
    ret_path->count = 0;
    for (const struct cover_node *node = root; node != NULL && node->bits <= key.count;) {
        if (node->row != NULL && !cover_contains(cover_node_bits(node), key)) return;
        if (node->bits == key.count) {
            ret_path->own = node->row != NULL ? node : NULL;
            return;
        }
        CHECK(node->row == NULL || ret_path->count < COVERS_ABOVE_MAX);
        if (node->row != NULL) ret_path->above[ret_path->count++] = node;
        node = node->children[cover_bit(key, node->bits)];
    }
}

/* No deeper than a key has bits. */
// NOLINTNEXTLINE(misc-no-recursion)
bool cover_tree_each_inside(const struct cover_node *node, cover_tree_visit *visit, void *context) {
    for (size_t i = 0; i < 2; i++) {
        const struct cover_node *child = node->children[i];
        if (child == NULL) continue;
        if (child->row != NULL && !visit(context, child->row)) return false;
        if (!cover_tree_each_inside(child, visit, context)) return false;
    }
    return true;
}
