#include "crypto/trie_proof.h"

#include "base/check.h"
#include "crypto/sha256.h"
#include "crypto/sha256_many.h"

/* 0 and 1 belong to the trees of RFC 9162. */
enum { TRIE_LEAF_PREFIX = 2, TRIE_NODE_PREFIX = 3 };

uint32_t trie_first_difference(const struct hash *a, const struct hash *b) {
    for (uint32_t i = 0; i < HASH_BYTES; i++) {
        uint32_t difference = (uint32_t)(a->bytes[i] ^ b->bytes[i]);
        if (difference != 0) return 8 * i + (uint32_t)__builtin_clz(difference << 24);
    }
    return TRIE_KEY_BITS;
}

void trie_hash_leaf(const struct hash *key, const struct hash *value, struct hash *ret_hash) {
    uint8_t bytes[1 + 2 * HASH_BYTES] = {TRIE_LEAF_PREFIX};
    memcpy(bytes + 1, key->bytes, HASH_BYTES);
    memcpy(bytes + 1 + HASH_BYTES, value->bytes, HASH_BYTES);
    sha256_of(slice_of(bytes, sizeof bytes), ret_hash);
}

void trie_hash_leaves(const struct hash *keys, const struct slice *values, size_t count, struct hash *ret_hashes) {
    struct hash pairs[TRIE_RUN_MAX][2];
    struct slice messages[TRIE_RUN_MAX] = {0};
    CHECK(count <= TRIE_RUN_MAX);
    sha256_many(SHA256_NO_PREFIX, values, count, ret_hashes);
    for (size_t i = 0; i < count; i++) {
        pairs[i][0] = keys[i];
        pairs[i][1] = ret_hashes[i];
        messages[i] = slice_of(pairs[i], sizeof pairs[i]);
    }
    sha256_many(TRIE_LEAF_PREFIX, messages, count, ret_hashes);
}

void trie_spell_node(uint32_t bit, const struct hash *left, const struct hash *right,
                     uint8_t ret_bytes[TRIE_NODE_HASHED_BYTES]) {
    ret_bytes[0] = TRIE_NODE_PREFIX;
    ret_bytes[1] = (uint8_t)bit;
    memcpy(ret_bytes + 2, left->bytes, HASH_BYTES);
    memcpy(ret_bytes + 2 + HASH_BYTES, right->bytes, HASH_BYTES);
}

void trie_hash_node(uint32_t bit, const struct hash *left, const struct hash *right, struct hash *ret_hash) {
    uint8_t bytes[TRIE_NODE_HASHED_BYTES];
    trie_spell_node(bit, left, right, bytes);
    sha256_of(slice_of(bytes, sizeof bytes), ret_hash);
}

/* The key chooses the side at each node, so a path can only be the one that a search for it takes. */
static struct hash trie_climb(const struct trie_path *path, const struct hash *key, struct hash hash) {
    for (uint32_t i = path->count; i > 0; i--) {
        const struct trie_step *step = &path->steps[i - 1];
        bool is_right = trie_key_bit(key, step->bit) == 1;
        trie_hash_node(step->bit, is_right ? &step->sibling : &hash, is_right ? &hash : &step->sibling, &hash);
    }
    return hash;
}

static struct hash trie_leaf_of(const struct hash *key, struct slice value) {
    struct hash hash;
    sha256_of(value, &hash);
    trie_hash_leaf(key, &hash, &hash);
    return hash;
}

enum status trie_check_presence(const struct hash *root, const struct hash *key, struct slice value,
                                const struct trie_path *path) {
    struct hash found = trie_climb(path, key, trie_leaf_of(key, value));
    return hash_equal(&found, root) ? STATUS_OK : STATUS_BAD_PROOF;
}

enum status trie_check_absence(const struct hash *root, const struct hash *key, const struct trie_absence *absence) {
    struct hash leaf;
    if (hash_is_zero(root)) {
        bool is_empty = absence->path.count == 0 && hash_is_zero(&absence->key) && hash_is_zero(&absence->value);
        return is_empty ? STATUS_OK : STATUS_BAD_PROOF;
    }
    trie_hash_leaf(&absence->key, &absence->value, &leaf);
    struct hash found = trie_climb(&absence->path, key, leaf);
    return hash_equal(&found, root) && !hash_equal(key, &absence->key) ? STATUS_OK : STATUS_BAD_PROOF;
}

/* Two subtrees are siblings if they part later from each other than from their neighbours. */
static bool trie_builder_has_siblings(const struct trie_builder *builder, size_t left, bool is_complete) {
    const struct trie_step *subtrees = builder->subtrees;
    if (left + 1 >= builder->subtrees_count || (left > 0 && subtrees[left].bit > subtrees[left + 1].bit))
        return false;
    return left + 2 < builder->subtrees_count ? subtrees[left + 2].bit < subtrees[left + 1].bit : is_complete;
}

/* Joins a run of siblings. Where there are none, the bits ascend, so at most TRIE_KEY_BITS + 1 subtrees are left. */
static void trie_builder_join(struct trie_builder *builder, bool is_complete) {
    uint8_t bytes[TRIE_RUN_MAX][TRIE_NODE_HASHED_BYTES];
    struct slice messages[TRIE_RUN_MAX] = {0};
    struct hash hashes[TRIE_RUN_MAX];
    size_t places[TRIE_RUN_MAX], joined = 0, kept = 0;
    for (size_t i = 0; i < builder->subtrees_count; i++) {
        const struct trie_step *left = &builder->subtrees[i];
        if (joined < TRIE_RUN_MAX && trie_builder_has_siblings(builder, i, is_complete)) {
            const struct trie_step *right = &builder->subtrees[++i];
            trie_spell_node(right->bit, &left->sibling, &right->sibling, bytes[joined]);
            messages[joined] = slice_of(bytes[joined], sizeof bytes[joined]);
            places[joined++] = kept;
        }
        builder->subtrees[kept++] = *left;
    }
    CHECK(joined > 0);
    builder->subtrees_count = kept;
    sha256_many(SHA256_NO_PREFIX, messages, joined, hashes);
    for (size_t i = 0; i < joined; i++) builder->subtrees[places[i]].sibling = hashes[i];
}

enum status trie_builder_add(struct trie_builder *builder, const struct hash *keys, const struct slice *values,
                             size_t count) {
    struct hash leaves[TRIE_RUN_MAX];
    for (size_t i = builder->count == 0; i < count; i++)
        if (hash_compare(i > 0 ? &keys[i - 1] : &builder->key, &keys[i]) >= 0) return STATUS_NOT_CANONICAL;
    trie_hash_leaves(keys, values, count, leaves);
    for (size_t i = 0; i < count; i++) {
        uint32_t bit = trie_first_difference(&builder->key, &keys[i]);
        builder->subtrees[builder->subtrees_count++] = (struct trie_step){(uint8_t)bit, leaves[i]};
        builder->key = keys[i];
    }
    builder->count += count;
    while (builder->subtrees_count > TRIE_KEY_BITS + 1) trie_builder_join(builder, false);
    return STATUS_OK;
}

void trie_builder_root(struct trie_builder *builder, struct hash *ret_root) {
    while (builder->subtrees_count > 1) trie_builder_join(builder, true);
    *ret_root = builder->subtrees[0].sibling;
}
