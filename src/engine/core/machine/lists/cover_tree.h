/* Rows are found by a hash, which says nothing about what contains what. This radix tree has one topic's rows by their keys
 * (wire/lists/cover.h), like a routing table: those above a subject lie on the way to it, and those inside it below its node.
 *
 * Invariants: a node without a row has two children. So the shape follows from the rows alone, and needs no saving. */
#ifndef MACHINE_COVER_TREE_H
#define MACHINE_COVER_TREE_H

#include "base/pool.h"
#include "wire/lists/cover.h"

struct row;

struct cover_node {
    struct cover_node *children[2]; /* by the bit after its key */
    struct row *row;                /* NULL: it is only a fork */
    uint16_t bits;
    unsigned kind : 7;  /* of its row's key */
    bool is_inside : 1; /* a row is or was above it, and then all below it say so too */
    uint8_t key[];
};

/* All zeros is empty. */
struct cover_tree {
    struct cover_node *root;
    bool has_unmarked;         /* a cover has had too many nodes to tell them all that they are inside it */
    uint64_t cover_bits_max;   /* no row that has ever had another inside it has a longer key */
    uint64_t network_bits_max; /* likewise for all networks, with or without */
};

static inline struct cover_bits cover_node_bits(const struct cover_node *node) {
    return (struct cover_bits){node->key, node->bits};
}
static inline bool cover_node_is_leaf(const struct cover_node *node) {
    return node->children[0] == NULL && node->children[1] == NULL;
}

/* NULL if the key has a row already. The pool must have room (checked). The node stays where it is while it has the row.
 * `near` is NULL or any node of the tree, and saves the way down to it if it contains the key. */
struct cover_node *cover_tree_add(struct cover_tree *tree, struct pool *pool, const struct cover_key *key,
                                  struct cover_node *near, struct row *row);
void cover_tree_remove(struct cover_tree *tree, struct pool *pool, struct cover_node *node);

/* Fetches the ways to several keys into the cache side by side, so that the misses overlap. */
enum { COVER_WALKS_MAX = 16, COVER_WALK_NODES = 4 };
struct cover_walk {
    struct cover_bits key;
    struct cover_node
        *nodes[COVER_WALK_NODES]; /* the last few on the way, as a ring; at first only the root, or none */
    uint32_t steps;
};
void cover_tree_foresee(struct cover_walk *walks, size_t count);
/* Afterwards: NULL, or a node near the key's place that probably contains it. */
static inline struct cover_node *cover_walk_near(const struct cover_walk *walk) {
    return walk->nodes[(walk->steps + 1) % COVER_WALK_NODES];
}

/* The nodes with rows that contain a key. */
struct cover_path {
    const struct cover_node *own; /* NULL: the key has no row */
    uint32_t count;
    const struct cover_node *above[COVERS_ABOVE_MAX]; /* widest first */
};
void cover_tree_search(const struct cover_tree *tree, struct cover_bits key, struct cover_path *ret_path);
/* Only the nodes above one that is in the tree, and faster: most rows lie in no other, and covers are near the root. */
void cover_tree_above(const struct cover_tree *tree, const struct cover_node *node, struct cover_path *ret_path);

/* Visits the rows inside a node's, as long as `visit` returns true, and returns whether that was all. It must not change the tree. */
typedef bool cover_tree_visit(void *context, struct row *row);
bool cover_tree_each_inside(const struct cover_node *node, cover_tree_visit *visit, void *context);

#endif
