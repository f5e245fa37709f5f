/* The hashes and proofs of a crit-bit trie over 256-bit keys (docs/clients/formats.md, "Tries"):
 *
 *     leaf = SHA-256(02 || key || SHA-256(value))
 *     node = SHA-256(03 || first differing bit, one byte || left || right)
 *
 * Bit 0 is the highest of the first byte. The root of an empty trie is all zeros. A set of keys has exactly one shape,
 * so a root can also prove that a key is absent, and that a list of keys is complete. */
#ifndef CRYPTO_TRIE_PROOF_H
#define CRYPTO_TRIE_PROOF_H

#include "base/bytes.h"
#include "base/status.h"

enum { TRIE_KEY_BITS = 8 * HASH_BYTES };

static inline unsigned trie_key_bit(const struct hash *key, uint32_t bit) {
    return (unsigned)key->bytes[bit / 8] >> (7 - bit % 8) & 1;
}
/* TRIE_KEY_BITS if the keys are equal. */
uint32_t trie_first_difference(const struct hash *a, const struct hash *b);

/* `value` is the value's SHA-256. */
void trie_hash_leaf(const struct hash *key, const struct hash *value, struct hash *ret_hash);
/* The hashes of up to TRIE_RUN_MAX leaves, from the values themselves. */
enum { TRIE_RUN_MAX = 64 };
void trie_hash_leaves(const struct hash *keys, const struct slice *values, size_t count, struct hash *ret_hashes);
/* The result may overlap the children. */
void trie_hash_node(uint32_t bit, const struct hash *left, const struct hash *right, struct hash *ret_hash);
/* The bytes that it hashes. */
enum { TRIE_NODE_HASHED_BYTES = 2 + 2 * HASH_BYTES };
void trie_spell_node(uint32_t bit, const struct hash *left, const struct hash *right,
                     uint8_t ret_bytes[TRIE_NODE_HASHED_BYTES]);

struct trie_step {
    uint8_t bit;
    struct hash sibling;
};

/* The nodes that a search for some key passes, from the root down. */
struct trie_path {
    uint32_t count;
    struct trie_step steps[TRIE_KEY_BITS];
};

/* A search for an absent key, which ends at another one. All zeros in an empty trie. */
struct trie_absence {
    struct trie_path path;
    struct hash key;
    struct hash value; /* its SHA-256 */
};

/* Both return STATUS_BAD_PROOF unless the claim holds under `root`. */
enum status trie_check_presence(const struct hash *root, const struct hash *key, struct slice value,
                                const struct trie_path *path) MUST_USE;
enum status trie_check_absence(const struct hash *root, const struct hash *key,
                               const struct trie_absence *absence) MUST_USE;

/* Computes a root from all leaves in one pass. All zeros is empty. */
struct trie_builder {
    uint64_t count;
    struct hash key; /* the last one */
    /* Finished subtrees in key order, each with the bit at which it parts from the one before it. */
    struct trie_step subtrees[TRIE_KEY_BITS + 1 + TRIE_RUN_MAX];
    size_t subtrees_count;
};
/* Adds up to TRIE_RUN_MAX leaves. STATUS_NOT_CANONICAL unless the keys ascend strictly; then none is added. */
enum status trie_builder_add(struct trie_builder *builder, const struct hash *keys, const struct slice *values,
                             size_t count) MUST_USE;
/* Nothing can be added afterwards. */
void trie_builder_root(struct trie_builder *builder, struct hash *ret_root);

#endif
