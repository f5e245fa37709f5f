#include "crypto/trie_proof.h"

#include "crypto/sha256.h"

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

/* The next key branches off at `bit`, which completes every node below that. */
static void trie_builder_branch(struct trie_builder *builder, uint32_t bit) {
    struct trie_path *left = &builder->left;
    while (left->count > 0 && left->steps[left->count - 1].bit > bit) {
        const struct trie_step *step = &left->steps[--left->count];
        trie_hash_node(step->bit, &step->sibling, &builder->right, &builder->right);
    }
    left->steps[left->count++] = (struct trie_step){(uint8_t)bit, builder->right};
}

enum status trie_builder_add(struct trie_builder *builder, const struct hash *key, struct slice value) {
    if (builder->count > 0) {
        if (hash_compare(&builder->key, key) >= 0) return STATUS_NOT_CANONICAL;
        trie_builder_branch(builder, trie_first_difference(&builder->key, key));
    }
    builder->key = *key;
    builder->right = trie_leaf_of(key, value);
    builder->count++;
    return STATUS_OK;
}

void trie_builder_root(const struct trie_builder *builder, struct hash *ret_root) {
    *ret_root = trie_climb(&builder->left, &builder->key, builder->right);
}
