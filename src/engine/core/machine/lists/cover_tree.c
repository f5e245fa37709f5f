#include "machine/lists/cover_tree.h"

#include "base/check.h"
#include "base/num.h"

_Static_assert(8 * COVER_KEY_BYTES_MAX <= UINT16_MAX, "a node can count a key's bits");

/* Marking so many takes about a millisecond. */
enum { COVER_MARKS_MAX = 16384 };

static size_t cover_node_bytes(uint32_t bits) { return offsetof(struct cover_node, key) + cover_bytes(bits); }

/* Its last byte may have further bits, which nothing reads. */
static struct cover_node *cover_node_new(struct pool *pool, struct cover_bits key, bool is_inside) {
    struct cover_node *node = pool_take(pool, cover_node_bytes(key.count));
    CHECK(node != NULL);
    node->bits = (uint16_t)key.count;
    node->is_inside = is_inside;
    memcpy(node->key, key.bytes, cover_bytes(key.count));
    return node;
}

/* How many bits the key shares with the nearest in the tree. As in a PATRICIA tree, only the last node is compared. */
static uint32_t cover_tree_shared(const struct cover_node *node, struct cover_bits key) {
    while (node->bits < key.count && node->children[cover_bit(key, node->bits)] != NULL)
        node = node->children[cover_bit(key, node->bits)];
    return cover_shared(cover_node_bits(node), key);
}

/* Finds or makes the node of a key. Where the key leaves the tree, a node goes in above what is there. */
static struct cover_node *cover_tree_reach(struct cover_tree *tree, struct pool *pool, struct cover_bits key,
                                           struct cover_node *near) {
    /* Nothing goes in above a node that contains the key, so the link to that one is never written. */
    struct cover_node **link = near != NULL && cover_contains(cover_node_bits(near), key) ? &near : &tree->root;
    uint32_t shared = *link != NULL ? cover_tree_shared(*link, key) : 0;
    bool is_inside = false;
    for (struct cover_node *node; (node = *link) != NULL; link = &node->children[cover_bit(key, node->bits)]) {
        if (shared < node->bits) {
            *link = cover_node_new(pool, (struct cover_bits){key.bytes, shared}, is_inside);
            (*link)->children[cover_bit(cover_node_bits(node), shared)] = node;
            node = *link;
        }
        if (node->bits == key.count) return node;
        if (node->row != NULL) tree->cover_bits_max = num_max_u64(tree->cover_bits_max, node->bits);
        is_inside = node->is_inside || node->row != NULL;
    }
    return *link = cover_node_new(pool, key, is_inside);
}

/* False if more than `left` nodes below it were unmarked. No deeper than a key has bits. */
// NOLINTNEXTLINE(misc-no-recursion)
static bool cover_tree_mark_below(struct cover_node *node, uint32_t *left) {
    for (size_t i = 0; i < 2; i++) {
        struct cover_node *child = node->children[i];
        if (child == NULL || child->is_inside) continue;
        if (--*left == 0 || !cover_tree_mark_below(child, left)) return false;
        child->is_inside = true;
    }
    return true;
}

struct cover_node *cover_tree_add(struct cover_tree *tree, struct pool *pool, const struct cover_key *key,
                                  struct cover_node *near, struct row *row) {
    struct cover_node *node = cover_tree_reach(tree, pool, cover_bits_of(key), near);
    if (node->row != NULL) return NULL;
    node->row = row;
    node->kind = key->kind & 127u;
    if (!cover_node_is_leaf(node)) tree->cover_bits_max = num_max_u64(tree->cover_bits_max, node->bits);
    if (key->kind == COVER_NETWORK) tree->network_bits_max = num_max_u64(tree->network_bits_max, node->bits);
    uint32_t left = COVER_MARKS_MAX;
    tree->has_unmarked = tree->has_unmarked || !cover_tree_mark_below(node, &left);
    return node;
}

/* Drops the node if it neither has a row nor forks. */
static void cover_tree_prune(struct cover_node **link, struct pool *pool) {
    struct cover_node *node = *link;
    if (node->row != NULL || (node->children[0] != NULL && node->children[1] != NULL)) return;
    *link = node->children[node->children[0] == NULL];
    pool_give(pool, node, cover_node_bytes(node->bits));
}

void cover_tree_remove(struct cover_tree *tree, struct pool *pool, struct cover_node *node) {
    struct cover_node **link = &tree->root, **parent = NULL;
    while (*link != node) {
        parent = link;
        link = &(*link)->children[cover_bit(cover_node_bits(node), (*link)->bits)];
    }
    node->row = NULL;
    cover_tree_prune(link, pool);
    if (parent != NULL) cover_tree_prune(parent, pool);
}

void cover_tree_foresee(struct cover_walk *walks, size_t count) {
    struct cover_walk *going[COVER_WALKS_MAX];
    CHECK(count <= COVER_WALKS_MAX);
    for (size_t i = 0; i < count; i++) going[i] = &walks[i];
    for (uint32_t step = 0, left = 0; count > 0; step++, count = left, left = 0) {
        for (size_t i = 0; i < count; i++) {
            struct cover_walk *walk = going[i];
            struct cover_node *node = walk->nodes[step % COVER_WALK_NODES];
            node = node != NULL && node->bits < walk->key.count ? node->children[cover_bit(walk->key, node->bits)]
                                                                : NULL;
            if (node == NULL) continue;
            __builtin_prefetch(node);
            __builtin_prefetch(node->key);
            walk->steps = step + 1;
            walk->nodes[walk->steps % COVER_WALK_NODES] = node;
            going[left++] = walk;
        }
    }
}

/* Forks are passed unchecked: a wrong turn shows at the next row. */
void cover_tree_search(const struct cover_tree *tree, struct cover_bits key, struct cover_path *ret_path) {
    ret_path->own = NULL;
    ret_path->count = 0;
    for (const struct cover_node *node = tree->root; node != NULL && node->bits <= key.count;) {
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

void cover_tree_above(const struct cover_tree *tree, const struct cover_node *node, struct cover_path *ret_path) {
    ret_path->own = node;
    ret_path->count = 0;
    if (!node->is_inside && !tree->has_unmarked) return;
    for (const struct cover_node *at = tree->root; at != node && at->bits <= tree->cover_bits_max;
         at = at->children[cover_bit(cover_node_bits(node), at->bits)]) {
        CHECK(at->row == NULL || ret_path->count < COVERS_ABOVE_MAX);
        if (at->row != NULL) ret_path->above[ret_path->count++] = at;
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
