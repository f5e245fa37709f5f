/* After Bernstein's crit-bit trees. Invariants: bits ascend along every path, and all nodes above a stale one are
 * stale. */
#include "crypto/trie.h"

#include "base/check.h"
#include "base/num.h"
#include "crypto/sha256.h"

struct trie_node {
    struct trie_head head;
    struct trie_head *children[2];
};

_Static_assert(sizeof(struct trie_node) <= TRIE_NODE_BYTES, "a node fits what is charged for it");

static bool trie_is_leaf(const struct trie_head *head) { return head->bit == TRIE_KEY_BITS; }

static struct trie_head **trie_children(struct trie_head *head) { return ((struct trie_node *)head)->children; }

static struct trie_head **trie_towards(struct trie_head *head, const struct hash *key) {
    return &trie_children(head)[trie_key_bit(key, head->bit)];
}

/* A leaf that shares the longest prefix with the key. */
static struct trie_leaf *trie_nearest(struct trie_head *head, const struct hash *key) {
    while (!trie_is_leaf(head)) head = *trie_towards(head, key);
    return (struct trie_leaf *)head;
}

struct trie_leaf trie_leaf_new(const struct hash *key) {
    return (struct trie_leaf){.head = {.due_us = TRIE_NEVER, .bit = TRIE_KEY_BITS}, .key = *key};
}

void trie_leaf_set(struct trie_leaf *leaf, struct slice value, uint64_t due_us) {
    struct hash hash;
    sha256_of(value, &hash);
    trie_hash_leaf(&leaf->key, &hash, &leaf->head.hash);
    leaf->head.due_us = due_us;
}

void trie_put(struct trie *trie, struct pool *pool, struct trie_leaf *leaf) {
    struct trie_head **link = &trie->top;
    if (*link == NULL) {
        *trie = (struct trie){&leaf->head, 1};
        return;
    }
    uint32_t bit = trie_first_difference(&trie_nearest(*link, &leaf->key)->key, &leaf->key);
    for (; (*link)->bit < bit; link = trie_towards(*link, &leaf->key)) (*link)->is_stale = true;
    if (bit < TRIE_KEY_BITS) {
        struct trie_node *node = pool_take_raw(pool, TRIE_NODE_BYTES);
        CHECK(node != NULL);
        *node = (struct trie_node){.head = {.bit = (uint16_t)bit, .is_stale = true}, .children = {*link, *link}};
        *link = &node->head;
        link = trie_towards(*link, &leaf->key);
        trie->count++;
    }
    *link = &leaf->head;
}

void trie_remove(struct trie *trie, struct pool *pool, const struct hash *key) {
    struct trie_head **link = &trie->top, **parent = NULL;
    CHECK(*link != NULL);
    for (; !trie_is_leaf(*link); link = trie_towards(*link, key)) {
        (*link)->is_stale = true;
        parent = link;
    }
    CHECK(hash_equal(&((struct trie_leaf *)*link)->key, key));
    trie->count--;
    *link = NULL;
    if (parent == NULL) return;
    struct trie_head *node = *parent;
    *parent = trie_children(node)[1 - trie_key_bit(key, node->bit)];
    pool_give(pool, node, TRIE_NODE_BYTES);
}

struct trie_leaf *trie_find(const struct trie *trie, const struct hash *key) {
    if (trie->top == NULL) return NULL;
    struct trie_leaf *leaf = trie_nearest(trie->top, key);
    return hash_equal(&leaf->key, key) ? leaf : NULL;
}

/* The leftmost subtree whose keys are all greater, or NULL. */
static struct trie_head *trie_subtree_after(struct trie_head *head, const struct hash *key) {
    uint32_t bit = trie_first_difference(&trie_nearest(head, key)->key, key);
    struct trie_head *right = NULL;
    for (; head->bit < bit; head = *trie_towards(head, key))
        if (trie_key_bit(key, head->bit) == 0) right = trie_children(head)[1];
    return bit < TRIE_KEY_BITS && trie_key_bit(key, bit) == 0 ? head : right;
}

struct trie_leaf *trie_next(const struct trie *trie, const struct hash *after) {
    struct trie_head *head = trie->top != NULL && after != NULL ? trie_subtree_after(trie->top, after) : trie->top;
    while (head != NULL && !trie_is_leaf(head)) head = trie_children(head)[0];
    return (struct trie_leaf *)head;
}

void trie_each(const struct trie *trie, uint64_t due_us, trie_visit *visit, void *context) {
    struct trie_head *stack[TRIE_KEY_BITS + 1];
    uint32_t count = 0;
    if (trie->top != NULL) stack[count++] = trie->top;
    while (count > 0) {
        struct trie_head *head = stack[--count];
        if (!head->is_stale && head->due_us > due_us) continue;
        if (trie_is_leaf(head)) {
            if (!visit(context, (struct trie_leaf *)head)) return;
            continue;
        }
        __builtin_prefetch(trie_children(head)[1]);
        stack[count++] = trie_children(head)[1];
        stack[count++] = trie_children(head)[0];
    }
}

// NOLINTNEXTLINE(misc-no-recursion): at most TRIE_KEY_BITS deep.
static void trie_seal_below(struct trie_head *head) {
    if (!head->is_stale) return;
    struct trie_head *left = trie_children(head)[0], *right = trie_children(head)[1];
    __builtin_prefetch(right);
    trie_seal_below(left);
    trie_seal_below(right);
    trie_hash_node(head->bit, &left->hash, &right->hash, &head->hash);
    head->due_us = num_min_u64(left->due_us, right->due_us);
    head->is_stale = false;
}

void trie_seal(struct trie *trie) {
    if (trie->top != NULL) trie_seal_below(trie->top);
}

static struct trie_head trie_sealed_top(const struct trie *trie) {
    if (trie->top == NULL) return (struct trie_head){.due_us = TRIE_NEVER};
    CHECK(!trie->top->is_stale);
    return *trie->top;
}

struct hash trie_root(const struct trie *trie) {
    return trie_sealed_top(trie).hash;
}

uint64_t trie_next_due_us(const struct trie *trie) { return trie_sealed_top(trie).due_us; }

struct trie_leaf *trie_prove(const struct trie *trie, const struct hash *key, struct trie_path *ret_path) {
    struct trie_head *head = trie->top;
    CHECK(head == NULL || !head->is_stale);
    ret_path->count = 0;
    for (; head != NULL && !trie_is_leaf(head); head = *trie_towards(head, key)) {
        const struct trie_head *sibling = trie_children(head)[1 - trie_key_bit(key, head->bit)];
        ret_path->steps[ret_path->count++] = (struct trie_step){(uint8_t)head->bit, sibling->hash};
    }
    return (struct trie_leaf *)head;
}
