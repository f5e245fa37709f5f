/* After Bernstein's crit-bit trees. Invariants: bits ascend along every path, and all nodes above a stale one are
 * stale. */
#include "crypto/trie.h"

#include "base/check.h"
#include "base/num.h"
#include "crypto/sha256.h"
#include "crypto/sha256_many.h"

struct trie_node {
    struct trie_head head;
    struct trie_head *children[2];
};

_Static_assert(sizeof(struct trie_node) <= TRIE_NODE_BYTES, "a node fits what is charged for it");

static bool trie_is_leaf(const struct trie_head *head) { return head->bit == TRIE_KEY_BITS; }

static struct trie_head **trie_children(struct trie_head *head) { return ((struct trie_node *)head)->children; }

/* Nodes and leaves may straddle two cache lines. */
static void trie_prefetch(struct trie_head *head) {
    __builtin_prefetch(head);
    __builtin_prefetch(trie_children(head) + 1);
}

/* A leaf begins what its owner will read next. */
static void trie_prefetch_owner(const struct trie_head *leaf) {
    for (size_t at = 64; at < 256; at += 64) __builtin_prefetch((const uint8_t *)leaf + at);
}

static uint64_t trie_key_word(const struct hash *key, uint32_t word) {
    uint64_t value = 0;
    for (uint32_t i = 0; i < 8; i++) value = value << 8 | key->bytes[8 * word + i];
    return value;
}

static struct trie_head **trie_towards(struct trie_head *head, const struct hash *key) {
    return &trie_children(head)[trie_key_bit(key, head->bit)];
}

/* The same child, with one load less. `prefix` is the key's first word. */
static struct trie_head *trie_child(struct trie_head *head, const struct hash *key, uint64_t prefix) {
    if (__builtin_expect(head->bit >= 64, 0)) return *trie_towards(head, key);
    return trie_children(head)[prefix << head->bit >> 63];
}

/* A leaf that shares the longest prefix with the key. */
static struct trie_leaf *trie_nearest(struct trie_head *head, const struct hash *key) {
    for (uint64_t prefix = trie_key_word(key, 0); !trie_is_leaf(head);) head = trie_child(head, key, prefix);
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

void trie_run_add(struct trie_run *run, struct trie_leaf *leaf, struct slice value, uint64_t due_us) {
    if (value.bytes > sizeof run->bytes[0]) {
        trie_leaf_set(leaf, value, due_us);
        return;
    }
    leaf->head.due_us = due_us;
    run->leaves[run->count] = leaf;
    run->values[run->count] = slice_of(memmove(run->bytes[run->count], value.data, value.bytes), value.bytes);
    if (++run->count == TRIE_RUN_MAX) trie_run_finish(run);
}

void trie_run_finish(struct trie_run *run) {
    struct hash keys[TRIE_RUN_MAX], hashes[TRIE_RUN_MAX];
    if (run->count == 0) return;
    for (size_t i = 0; i < run->count; i++) keys[i] = run->leaves[i]->key;
    trie_hash_leaves(keys, run->values, run->count, hashes);
    for (size_t i = 0; i < run->count; i++) run->leaves[i]->head.hash = hashes[i];
    run->count = 0;
}

struct trie_leaf *trie_search(const struct trie *trie, const struct hash *key, struct trie_route *ret_route) {
    struct trie_head *head = trie->top;
    size_t depth = 0;
    for (uint64_t prefix = trie_key_word(key, 0); head != NULL && !trie_is_leaf(head);
         head = trie_child(head, key, prefix))
        ret_route->heads[depth++] = head;
    ret_route->heads[depth] = head;
    ret_route->depth = depth;
    return head != NULL && hash_equal(&((struct trie_leaf *)head)->key, key) ? (struct trie_leaf *)head : NULL;
}

void trie_put_along(struct trie *trie, struct pool *pool, const struct trie_route *route, struct trie_leaf *leaf) {
    struct trie_head **link = &trie->top, *const *path = route->heads;
    size_t depth = route->depth;
    if (path[depth] == NULL) {
        *trie = (struct trie){&leaf->head, 1};
        return;
    }
    uint32_t bit = trie_first_difference(&((struct trie_leaf *)path[depth])->key, &leaf->key);
    while (depth > 0 && path[depth - 1]->bit >= bit) depth--;
    if (depth > 0) link = trie_towards(path[depth - 1], &leaf->key);
    while (depth > 0 && !path[depth - 1]->is_stale) path[--depth]->is_stale = true;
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

void trie_put(struct trie *trie, struct pool *pool, struct trie_leaf *leaf) {
    struct trie_route route;
    (void)trie_search(trie, &leaf->key, &route);
    trie_put_along(trie, pool, &route, leaf);
}

struct trie_pending trie_pending_of(struct trie_leaf *leaf) {
    return (struct trie_pending){trie_key_word(&leaf->key, 0), leaf};
}

/* Moves those whose bit is 0 to the front, and returns their number. */
static size_t trie_partition(struct trie_pending *leaves, size_t count, uint32_t bit) {
    size_t zeros = 0;
    for (size_t i = 0; bit > 0 && bit % 64 == 0 && i < count; i++)
        leaves[i].prefix = trie_key_word(&leaves[i].leaf->key, bit / 64);
    for (size_t i = 0; i < count; i++) {
        struct trie_pending each = leaves[i];
        leaves[i] = leaves[zeros];
        leaves[zeros] = each;
        zeros += ~each.prefix >> (63 - bit % 64) & 1;
    }
    return zeros;
}

/* The keys agree before `bit`. NULL if two of them are equal. */
// NOLINTNEXTLINE(misc-no-recursion): at most TRIE_KEY_BITS deep.
static struct trie_head *trie_build_below(struct pool *pool, struct trie_pending *leaves, size_t count,
                                          uint32_t bit) {
    if (count == 1) return &leaves->leaf->head;
    for (; bit < TRIE_KEY_BITS; bit++) {
        size_t zeros = trie_partition(leaves, count, bit);
        if (zeros == 0 || zeros == count) continue;
        struct trie_node *node = pool_take_raw(pool, TRIE_NODE_BYTES);
        CHECK(node != NULL);
        *node = (struct trie_node){.head = {.bit = (uint16_t)bit, .is_stale = true}};
        node->children[0] = trie_build_below(pool, leaves, zeros, bit + 1);
        node->children[1] = trie_build_below(pool, leaves + zeros, count - zeros, bit + 1);
        return node->children[0] != NULL && node->children[1] != NULL ? &node->head : NULL;
    }
    return NULL;
}

bool trie_build(struct trie *trie, struct pool *pool, struct trie_pending *leaves, size_t count) {
    CHECK(trie->top == NULL);
    if (count == 0) return true;
    trie->top = trie_build_below(pool, leaves, count, 0);
    trie->count = trie->top != NULL ? count : 0;
    return trie->top != NULL;
}

void trie_foresee(const struct trie *trie, const struct hash *keys, size_t count) {
    struct trie_walk {
        struct trie_head *head;
        const struct hash *key;
        uint64_t prefix;
    } walks[TRIE_FORESEE_MAX];
    CHECK(count <= TRIE_FORESEE_MAX);
    if (trie->count < 2) return;
    for (size_t i = 0; i < count; i++) walks[i] = (struct trie_walk){trie->top, &keys[i], trie_key_word(&keys[i], 0)};
    for (size_t left = 0; count > 0; count = left, left = 0) {
        for (size_t i = 0; i < count; i++) {
            struct trie_walk walk = walks[i];
            if (trie_is_leaf(walk.head)) {
                trie_prefetch_owner(walk.head);
                continue;
            }
            walk.head = trie_child(walk.head, walk.key, walk.prefix);
            __builtin_prefetch(&walk.head->bit);
            __builtin_prefetch(trie_children(walk.head) + 1);
            walks[left++] = walk;
        }
    }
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

/* Subtrees in key order, which are walked level by level so that their cache misses overlap. */
struct trie_front {
    struct trie_head *heads[TRIE_FORESEE_MAX];
    size_t count;
};

static void trie_prefetch_children(const struct trie_front *front) {
    for (size_t i = 0; i < front->count; i++) {
        if (trie_is_leaf(front->heads[i])) continue;
        trie_prefetch(trie_children(front->heads[i])[0]);
        trie_prefetch(trie_children(front->heads[i])[1]);
    }
}

static void trie_add_if_due(struct trie_front *front, struct trie_head *head, uint64_t due_us) {
    if (!head->is_stale && head->due_us > due_us) return;
    if (trie_is_leaf(head)) trie_prefetch_owner(head);
    front->heads[front->count++] = head;
}

/* A leaf waits in the front until those before it have been visited. */
// NOLINTNEXTLINE(misc-no-recursion): at most TRIE_KEY_BITS deep.
static bool trie_each_below(const struct trie_front *front, uint64_t due_us, trie_visit *visit, void *context) {
    struct trie_front next = {.count = 0};
    trie_prefetch_children(front);
    for (size_t i = 0; i < front->count; i++) {
        struct trie_head *head = front->heads[i];
        if (!trie_is_leaf(head)) {
            trie_add_if_due(&next, trie_children(head)[0], due_us);
            trie_add_if_due(&next, trie_children(head)[1], due_us);
        } else if (next.count > 0) {
            next.heads[next.count++] = head;
        } else if (!visit(context, (struct trie_leaf *)head)) {
            return false;
        }
        if (next.count + 2 <= TRIE_FORESEE_MAX && i + 1 < front->count) continue;
        if (!trie_each_below(&next, due_us, visit, context)) return false;
        next.count = 0;
    }
    return true;
}

void trie_each(const struct trie *trie, uint64_t due_us, trie_visit *visit, void *context) {
    struct trie_front front = {.count = 0};
    if (trie->top != NULL) trie_add_if_due(&front, trie->top, due_us);
    (void)trie_each_below(&front, due_us, visit, context);
}

void trie_each_after(const struct trie *trie, const struct hash *after, trie_visit *visit, void *context) {
    struct trie_head *later[TRIE_KEY_BITS + 1], *head = trie->top; /* subtrees, the last one first */
    size_t count = 0;
    if (head == NULL) return;
    uint32_t bit = after != NULL ? trie_first_difference(&trie_nearest(head, after)->key, after) : 0;
    for (; head->bit < bit; head = *trie_towards(head, after))
        if (trie_key_bit(after, head->bit) == 0) later[count++] = trie_children(head)[1];
    if (after == NULL || (bit < TRIE_KEY_BITS && trie_key_bit(after, bit) == 0)) later[count++] = head;
    while (count > 0)
        if (!trie_each_below(&(struct trie_front){{later[--count]}, 1}, TRIE_NEVER, visit, context)) return;
}

/* Their children are sealed. Not inlined, to keep its arrays out of the recursion. */
__attribute__((noinline)) static void trie_seal_nodes(const struct trie_front *front) {
    uint8_t bytes[TRIE_FORESEE_MAX][TRIE_NODE_HASHED_BYTES];
    struct slice messages[TRIE_FORESEE_MAX] = {0};
    struct hash hashes[TRIE_FORESEE_MAX];
    for (size_t i = 0; i < front->count; i++) {
        struct trie_head *head = front->heads[i], *left = trie_children(head)[0], *right = trie_children(head)[1];
        head->due_us = num_min_u64(left->due_us, right->due_us);
        head->is_stale = false;
        trie_spell_node(head->bit, &left->hash, &right->hash, bytes[i]);
        messages[i] = slice_of(bytes[i], sizeof bytes[i]);
    }
    sha256_many(SHA256_NO_PREFIX, messages, front->count, hashes);
    for (size_t i = 0; i < front->count; i++) front->heads[i]->hash = hashes[i];
}

/* All in the front are stale. */
// NOLINTNEXTLINE(misc-no-recursion): at most TRIE_KEY_BITS deep.
static void trie_seal_below(const struct trie_front *front) {
    struct trie_front next = {.count = 0};
    trie_prefetch_children(front);
    for (size_t i = 0; i < 2 * front->count; i++) {
        struct trie_head *child = trie_children(front->heads[i / 2])[i % 2];
        if (child->is_stale) next.heads[next.count++] = child;
        if (next.count < TRIE_FORESEE_MAX && i + 1 < 2 * front->count) continue;
        trie_seal_below(&next);
        next.count = 0;
    }
    trie_seal_nodes(front);
}

void trie_seal(struct trie *trie) {
    if (trie->top != NULL && trie->top->is_stale) trie_seal_below(&(struct trie_front){{trie->top}, 1});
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
