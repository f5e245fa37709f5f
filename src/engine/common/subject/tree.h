/* When a cover changes, so may all that lies inside it, and each subject goes by those above it. A **subject tree** keeps values by
 * subject in a radix tree of their keys (wire/lists/cover.h), in which both are quick to find. It also knows which subjects are **due**
 * to be looked at, and gives those from the outside in. Unlike the machine's tree, it lives on the heap and takes any text.
 *
 * A subject that its holder has **packed** (subject/packed.h) has a value and a due time like any other, but no node.
 *
 * Invariants: a node without a value has two children. No subject is both packed and a node. */
#ifndef SUBJECT_TREE_H
#define SUBJECT_TREE_H

#include "wire/lists/cover.h"

#define SUBJECT_NEVER_DUE UINT64_MAX

/* A list has two nodes for each entry, so they are small: all that only a subject needs follows the key, in the same block. */
struct subject_node {
    struct subject_node *parent, *children[2];
    uint64_t soonest_us; /* of it and all inside */
    uint16_t bits;
    uint8_t kind; /* enum cover_kind */
    bool has_value;
    uint8_t key[];
};

/* Empty with only the size set. */
struct subject_tree {
    size_t value_bytes;
    struct subject_node *root;
    struct packed_set *packed;
};

/* Subjects are valid (field_text_valid). Each of these gives only nodes with values, or NULL for none.
 * The first does not find a packed subject. */
struct subject_node *subject_tree_find(const struct subject_tree *tree, struct slice subject);
/* If the subject is new, its value is all zeros and it is never due. A packed one gets a node again. A node stays where it is until it
 * is removed or packed. */
struct subject_node *subject_tree_add(struct subject_tree *tree, struct slice subject);
/* One that is due by then, and lies in no other that is. If it was packed, it gets a node again. */
struct subject_node *subject_tree_due(struct subject_tree *tree, uint64_t now_us);
/* The nearest that contains it. */
struct subject_node *subject_node_above(const struct subject_node *node);

/* Saves memory if the subject is an IPv4 address. The node is no longer valid, and the value may move from then on. */
void subject_tree_pack(struct subject_tree *tree, struct subject_node *node);
/* Of any subject, packed or not; NULL if it is not there. Valid until the tree changes. */
void *subject_tree_value(const struct subject_tree *tree, struct slice subject);

/* Returns whether to go on. It may change the value, but not the tree. The subject is valid during the call. */
typedef bool subject_visit(void *context, struct slice subject, void *value);
/* Visits the subjects after one that need not be there; all if that is empty. Each is followed by those inside it. Returns whether
 * it came to the end. */
bool subject_tree_each_after(const struct subject_tree *tree, struct slice after, subject_visit *visit,
                             void *context);
/* Visits a subject, if it is there, and those inside it. */
void subject_tree_each_within(const struct subject_tree *tree, struct slice subject, subject_visit *visit,
                              void *context);

struct slice subject_node_text(const struct subject_node *node);
/* Aligned for 64-bit integers and pointers. */
void *subject_node_value(const struct subject_node *node);
uint64_t subject_tree_soonest_us(const struct subject_tree *tree);
bool subject_tree_is_empty(const struct subject_tree *tree);
void subject_node_set_due(struct subject_node *node, uint64_t due_us);
/* Makes the node and all inside it due at once; with NULL, every subject. */
void subject_tree_wake(struct subject_tree *tree, struct subject_node *node);
void subject_tree_remove(struct subject_tree *tree, struct subject_node *node);
/* Leaves it empty. */
void subject_tree_free(struct subject_tree *tree);

#endif
