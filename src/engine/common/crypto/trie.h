/* An updatable crit-bit trie with the hashes of crypto/trie_proof.h. Leaves are embedded in the caller's structures;
 * nodes come from its pool, one for each key, however the keys were chosen.
 *
 * Changes only mark their paths, and trie_seal hashes each marked node once. Nodes also cache the earliest due time
 * below them, so that due leaves are found in key order, which is the same at every member. */
#ifndef CRYPTO_TRIE_H
#define CRYPTO_TRIE_H

#include "base/pool.h"
#include "crypto/trie_proof.h"

#define TRIE_NEVER UINT64_MAX
/* What each key takes from the pool. */
enum { TRIE_NODE_BYTES = 64 };

/* The start of leaves and nodes. */
struct trie_head {
    struct hash hash;
    uint64_t due_us;
    uint16_t bit; /* TRIE_KEY_BITS in a leaf */
    bool is_stale;
    uint32_t tag; /* of a leaf, for its owner */
};

struct trie_leaf {
    struct trie_head head;
    struct hash key;
};

/* All zeros is empty. */
struct trie {
    struct trie_head *top;
    uint64_t count;
};

/* A leaf without a value, which is never due. */
struct trie_leaf trie_leaf_new(const struct hash *key);
/* Call trie_put afterwards. */
void trie_leaf_set(struct trie_leaf *leaf, struct slice value, uint64_t due_us);

/* Leaves whose values wait to be hashed side by side. All zeros is empty. */
struct trie_run {
    struct trie_leaf *leaves[TRIE_RUN_MAX];
    struct slice values[TRIE_RUN_MAX];
    size_t count;
    uint8_t bytes[TRIE_RUN_MAX][512];
};
/* As trie_leaf_set, but the leaf must stay where it is, and the trie unsealed, until trie_run_finish. */
void trie_run_add(struct trie_run *run, struct trie_leaf *leaf, struct slice value, uint64_t due_us);
void trie_run_finish(struct trie_run *run);

/* Adds the leaf, or puts it in place of the one with its key, which may be itself. The pool must have room (checked). */
void trie_put(struct trie *trie, struct pool *pool, struct trie_leaf *leaf);

/* The nodes that a search for a key has passed. Valid until a key is added or removed. */
struct trie_route {
    size_t depth;
    struct trie_head *heads[TRIE_KEY_BITS + 1]; /* and the leaf at which it ended */
};
/* As trie_find. */
struct trie_leaf *trie_search(const struct trie *trie, const struct hash *key, struct trie_route *ret_route);
/* As trie_put, after a search for the leaf's key. */
void trie_put_along(struct trie *trie, struct pool *pool, const struct trie_route *route, struct trie_leaf *leaf);

/* A leaf for trie_build, beside the first bytes of its key. */
struct trie_pending {
    uint64_t prefix;
    struct trie_leaf *leaf;
};
struct trie_pending trie_pending_of(struct trie_leaf *leaf);
/* Fills an empty trie, several times faster than trie_put would, and reorders the array. False if two keys are equal;
 * the trie then stays empty. */
bool trie_build(struct trie *trie, struct pool *pool, struct trie_pending *leaves, size_t count) MUST_USE;
/* Walks to several keys at once, so that their cache misses overlap, and fetches what follows each leaf. It affects only speed. */
enum { TRIE_FORESEE_MAX = 32 };
void trie_foresee(const struct trie *trie, const struct hash *keys, size_t count);

/* The key must be there (checked). */
void trie_remove(struct trie *trie, struct pool *pool, const struct hash *key);
/* NULL if it is absent. */
struct trie_leaf *trie_find(const struct trie *trie, const struct hash *key);
/* The first leaf after the key, which need not be there; from the start if `after` is NULL. NULL at the end. */
struct trie_leaf *trie_next(const struct trie *trie, const struct hash *after);

/* Returns whether to go on. It must not change the trie, but may put that leaf in its own place. */
typedef bool trie_visit(void *context, struct trie_leaf *leaf);
/* Visits the leaves that are due by then, in key order. With TRIE_NEVER, all are. */
void trie_each(const struct trie *trie, uint64_t due_us, trie_visit *visit, void *context);
/* Visits the leaves that trie_next would give one by one, several times faster. */
void trie_each_after(const struct trie *trie, const struct hash *after, trie_visit *visit, void *context);

/* Brings hashes and due times up to date. The functions below need that (checked). */
void trie_seal(struct trie *trie);
struct hash trie_root(const struct trie *trie);
uint64_t trie_next_due_us(const struct trie *trie);
/* Returns the leaf at which the search ends: that of the key or, if it is absent, another. NULL in an empty trie. */
struct trie_leaf *trie_prove(const struct trie *trie, const struct hash *key, struct trie_path *ret_path);

#endif
