/* Nodes know their parents, so that no walk needs a stack. */
#include "subject/tree.h"

#include <stddef.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "subject/packed.h"

enum { SUBJECT_V4_KEY_BITS = 8 + 32, SUBJECT_V4_TEXT_BYTES = 15 };

/* A text without a key gets one that contains no other. */
static void subject_tree_key(struct slice subject, struct cover_key *ret_key) {
    CHECK(subject.bytes <= SUBJECT_BYTES_MAX);
    if (cover_key_of(subject, ret_key) != COVER_NONE) return;
    ret_key->bytes[0] = 'x';
    memcpy(ret_key->bytes + 1, subject.data, subject.bytes);
    ret_key->bytes[1 + subject.bytes] = 0;
    ret_key->bits = 8 * ((uint32_t)subject.bytes + 2);
}

/* The IPv4 addresses that a key contains. Any other key comes after all of them. */
struct subject_span {
    uint64_t first;
    uint32_t last;
};

static bool subject_is_v4(struct cover_bits key) { return key.count >= 8 && key.bytes[0] == '4'; }

static bool subject_can_be_packed(struct cover_bits key) {
    return key.count == SUBJECT_V4_KEY_BITS && subject_is_v4(key);
}

static struct subject_span subject_span_of(struct cover_bits key) {
    uint64_t first = 0;
    if (!subject_is_v4(key)) return (struct subject_span){UINT64_C(1) << 32, UINT32_MAX};
    for (size_t i = 1; i < cover_bytes(key.count); i++) first |= (uint64_t)key.bytes[i] << 8 * (4 - i);
    return (struct subject_span){first, (uint32_t)(first + (UINT64_C(1) << (SUBJECT_V4_KEY_BITS - key.count)) - 1)};
}

static struct packed_record *subject_tree_find_packed(const struct subject_tree *tree, struct cover_bits key) {
    return subject_can_be_packed(key) ? packed_find(tree->packed, subject_span_of(key).last) : NULL;
}

static struct slice subject_spell_packed(const struct packed_record *record, uint8_t room[SUBJECT_V4_TEXT_BYTES]) {
    struct writer writer = writer_of(room, SUBJECT_V4_TEXT_BYTES);
    for (int shift = 24; shift >= 0; shift -= 8) {
        writer_put_decimal(&writer, record->address >> shift & 0xff);
        if (shift > 0) writer_put_u8(&writer, '.');
    }
    return writer_slice(&writer);
}

static struct cover_bits subject_node_bits(const struct subject_node *node) {
    return (struct cover_bits){node->key, node->bits};
}

/* After the key come the text's length in two bytes, the text, padding, and this. */
struct subject_tail {
    uint64_t due_us;
    uint8_t value[];
};

static size_t subject_text_offset(uint32_t bits) {
    return offsetof(struct subject_node, key) + cover_bytes(bits) + 2;
}

static size_t subject_tail_offset(uint32_t bits, size_t text_bytes) {
    const size_t step = _Alignof(struct subject_tail);
    return (subject_text_offset(bits) + text_bytes + step - 1) / step * step;
}

struct slice subject_node_text(const struct subject_node *node) {
    const uint8_t *text = (const uint8_t *)node + subject_text_offset(node->bits);
    return slice_of(text, (size_t)text[-2] << 8 | text[-1]);
}

/* Not const, since a node's holder may change its value. */
static struct subject_tail *subject_node_tail(const struct subject_node *node) {
    const union {
        const uint8_t *place;
        struct subject_tail *tail;
    } found = {(const uint8_t *)node + subject_tail_offset(node->bits, subject_node_text(node).bytes)};
    return found.tail;
}

void *subject_node_value(const struct subject_node *node) { return subject_node_tail(node)->value; }

static uint64_t subject_node_due_us(const struct subject_node *node) {
    return node->has_value ? subject_node_tail(node)->due_us : SUBJECT_NEVER_DUE;
}

/* The node of that key, or the one whose place it would take. NULL if it would be a new leaf. */
static struct subject_node *subject_tree_descend(const struct subject_tree *tree, struct cover_bits key,
                                                 struct subject_node **ret_parent) {
    struct subject_node *node = tree->root;
    *ret_parent = NULL;
    while (node != NULL && node->bits < key.count && cover_contains(subject_node_bits(node), key)) {
        *ret_parent = node;
        node = node->children[cover_bit(key, node->bits)];
    }
    return node;
}

static struct subject_node *subject_tree_find_key(const struct subject_tree *tree, struct cover_bits key) {
    struct subject_node *parent, *node = subject_tree_descend(tree, key, &parent);
    return node != NULL && node->has_value && cover_compare(subject_node_bits(node), key) == 0 ? node : NULL;
}

struct subject_node *subject_tree_find(const struct subject_tree *tree, struct slice subject) {
    struct cover_key key;
    subject_tree_key(subject, &key);
    return subject_tree_find_key(tree, cover_bits_of(&key));
}

void *subject_tree_value(const struct subject_tree *tree, struct slice subject) {
    struct cover_key key;
    subject_tree_key(subject, &key);
    struct packed_record *record = subject_tree_find_packed(tree, cover_bits_of(&key));
    if (record != NULL) return record->value;
    const struct subject_node *node = subject_tree_find_key(tree, cover_bits_of(&key));
    return node != NULL ? subject_node_value(node) : NULL;
}

/* Puts it in the place that its key has below `parent`. */
static void subject_tree_hang(struct subject_tree *tree, struct subject_node *parent, struct subject_node *node) {
    node->parent = parent;
    *(parent != NULL ? &parent->children[cover_bit(subject_node_bits(node), parent->bits)] : &tree->root) = node;
}

/* A node for so many bits of the key, in a block of at least that size. */
static struct subject_node *subject_node_new(const struct cover_key *key, uint32_t bits, size_t bytes) {
    struct subject_node *node = calloc(1, bytes > sizeof *node ? bytes : sizeof *node);
    CHECK(node != NULL);
    node->bits = (uint16_t)bits;
    node->soonest_us = SUBJECT_NEVER_DUE;
    memcpy(node->key, key->bytes, cover_bytes(bits));
    if (bits % 8 != 0) node->key[bits / 8] &= (uint8_t)(0xff00 >> bits % 8);
    return node;
}

static struct subject_node *subject_node_with_value(const struct subject_tree *tree, const struct cover_key *key,
                                                    struct slice subject) {
    size_t bytes = subject_tail_offset(key->bits, subject.bytes) + sizeof(struct subject_tail) + tree->value_bytes;
    struct subject_node *node = subject_node_new(key, key->bits, bytes);
    uint8_t *text = (uint8_t *)node + subject_text_offset(key->bits);
    text[-2] = (uint8_t)(subject.bytes >> 8);
    text[-1] = (uint8_t)subject.bytes;
    memcpy(text, subject.data, subject.bytes);
    node->kind = (uint8_t)key->kind;
    node->has_value = true;
    subject_node_tail(node)->due_us = SUBJECT_NEVER_DUE;
    return node;
}

/* Puts a new node between `parent` and `child`, which may both be NULL. A child with the same key gives way to it. */
static struct subject_node *subject_tree_insert(struct subject_tree *tree, struct subject_node *parent,
                                                struct subject_node *node, struct subject_node *child) {
    subject_tree_hang(tree, parent, node);
    if (child == NULL) return node;
    node->soonest_us = child->soonest_us;
    if (child->bits > node->bits) {
        subject_tree_hang(tree, node, child);
        return node;
    }
    subject_tree_hang(tree, node, child->children[0]);
    subject_tree_hang(tree, node, child->children[1]);
    free(child);
    return node;
}

struct subject_node *subject_tree_add(struct subject_tree *tree, struct slice subject) {
    struct cover_key key;
    struct subject_node *parent;
    subject_tree_key(subject, &key);
    struct subject_node *node = subject_tree_descend(tree, cover_bits_of(&key), &parent);
    uint32_t shared = node != NULL ? cover_shared(subject_node_bits(node), cover_bits_of(&key)) : key.bits;
    if (shared < key.bits) {
        size_t bytes = offsetof(struct subject_node, key) + cover_bytes(shared);
        parent = subject_tree_insert(tree, parent, subject_node_new(&key, shared, bytes), node);
        node = NULL;
    }
    if (node != NULL && node->bits == key.bits && node->has_value) return node;
    node = subject_tree_insert(tree, parent, subject_node_with_value(tree, &key, subject), node);
    struct packed_record *record = subject_tree_find_packed(tree, cover_bits_of(&key));
    if (record == NULL) return node;
    memcpy(subject_node_value(node), record->value, tree->value_bytes);
    subject_node_set_due(node, record->due_us);
    packed_remove(tree->packed, record);
    return node;
}

void subject_tree_remove(struct subject_tree *tree, struct subject_node *node) {
    subject_node_set_due(node, SUBJECT_NEVER_DUE);
    node->has_value = false;
    while (node != NULL && !node->has_value && (node->children[0] == NULL || node->children[1] == NULL)) {
        struct subject_node *parent = node->parent, *child = node->children[node->children[0] == NULL];
        *(parent != NULL ? &parent->children[parent->children[1] == node] : &tree->root) = child;
        if (child != NULL) child->parent = parent;
        free(node);
        node = parent;
    }
}

void subject_tree_pack(struct subject_tree *tree, struct subject_node *node) {
    const struct cover_bits key = subject_node_bits(node);
    if (!subject_can_be_packed(key)) return;
    if (tree->packed == NULL) tree->packed = packed_new(tree->value_bytes);
    if (packed_put(tree->packed, subject_span_of(key).last, subject_node_due_us(node), subject_node_value(node)))
        subject_tree_remove(tree, node);
}

bool subject_tree_is_empty(const struct subject_tree *tree) {
    return tree->root == NULL && packed_next(tree->packed, 0, UINT32_MAX) == NULL;
}

void subject_tree_free(struct subject_tree *tree) {
    packed_free(tree->packed);
    tree->packed = NULL;
    for (struct subject_node *node = tree->root, *next; node != NULL; node = next) {
        struct subject_node **child = &node->children[node->children[0] == NULL];
        next = *child != NULL ? *child : node->parent;
        if (*child != NULL) {
            *child = NULL;
            continue;
        }
        free(node);
    }
    tree->root = NULL;
}

/* Walks. */

/* The next node, with a value or without, that is not inside `node` but inside `top`; if that is NULL, anywhere. */
static struct subject_node *subject_node_skip(const struct subject_node *node, const struct subject_node *top) {
    for (; node != top && node->parent != NULL; node = node->parent)
        if (node->parent->children[1] != node && node->parent->children[1] != NULL) return node->parent->children[1];
    return NULL;
}

/* The same with those inside it. */
static struct subject_node *subject_node_step(const struct subject_node *node, const struct subject_node *top) {
    struct subject_node *child = node->children[node->children[0] == NULL];
    return child != NULL ? child : subject_node_skip(node, top);
}

/* The first node, with a value or without, that does not come before the key. */
static struct subject_node *subject_tree_seek(const struct subject_tree *tree, struct cover_bits key) {
    struct subject_node *parent, *node = subject_tree_descend(tree, key, &parent);
    if (node != NULL) return cover_compare(subject_node_bits(node), key) >= 0 ? node : subject_node_skip(node, NULL);
    if (parent == NULL) return NULL;
    return parent->children[1] != NULL ? parent->children[1] : subject_node_skip(parent, NULL);
}

/* Merges the nodes from this one on, as far as `top` contains them, with the packed addresses of a span. */
static bool subject_tree_walk(const struct subject_tree *tree, const struct subject_node *node, struct cover_bits top,
                              struct subject_span span, subject_visit *visit, void *context) {
    uint8_t text[SUBJECT_V4_TEXT_BYTES];
    struct packed_record *record = packed_next(tree->packed, span.first, span.last);
    for (;;) {
        while (node != NULL && !node->has_value) node = node->children[0];
        if (node != NULL && !cover_contains(top, subject_node_bits(node))) node = NULL;
        if (record != NULL && (node == NULL || record->address < subject_span_of(subject_node_bits(node)).first)) {
            if (!visit(context, subject_spell_packed(record, text), record->value)) return false;
            record = packed_next(tree->packed, record->address + 1, span.last);
        } else if (node != NULL) {
            if (!visit(context, subject_node_text(node), subject_node_value(node))) return false;
            node = subject_node_step(node, NULL);
        } else {
            return true;
        }
    }
}

bool subject_tree_each_after(const struct subject_tree *tree, struct slice after, subject_visit *visit,
                             void *context) {
    struct cover_key key;
    const struct cover_bits all = {(const uint8_t *)"", 0};
    if (after.bytes == 0)
        return subject_tree_walk(tree, tree->root, all, (struct subject_span){0, UINT32_MAX}, visit, context);
    subject_tree_key(after, &key);
    const struct cover_bits bits = cover_bits_of(&key);
    const struct subject_node *node = subject_tree_seek(tree, bits);
    if (node != NULL && cover_compare(subject_node_bits(node), bits) == 0) node = subject_node_step(node, NULL);
    const struct subject_span rest = {subject_span_of(bits).first + subject_can_be_packed(bits), UINT32_MAX};
    return subject_tree_walk(tree, node, all, rest, visit, context);
}

void subject_tree_each_within(const struct subject_tree *tree, struct slice subject, subject_visit *visit,
                              void *context) {
    struct cover_key key;
    subject_tree_key(subject, &key);
    const struct cover_bits top = cover_bits_of(&key);
    (void)subject_tree_walk(tree, subject_tree_seek(tree, top), top, subject_span_of(top), visit, context);
}

struct subject_node *subject_node_above(const struct subject_node *node) {
    struct subject_node *above = node->parent;
    while (above != NULL && !above->has_value) above = above->parent;
    return above;
}

/* What is due. */

static uint64_t subject_node_soonest_us(const struct subject_node *node) {
    return node != NULL ? node->soonest_us : SUBJECT_NEVER_DUE;
}

static void subject_node_tell_above(struct subject_node *node) {
    for (; node != NULL; node = node->parent) {
        uint64_t soonest_us =
            num_min_u64(subject_node_due_us(node), num_min_u64(subject_node_soonest_us(node->children[0]),
                                                               subject_node_soonest_us(node->children[1])));
        if (soonest_us == node->soonest_us) return;
        node->soonest_us = soonest_us;
    }
}

void subject_node_set_due(struct subject_node *node, uint64_t due_us) {
    subject_node_tail(node)->due_us = due_us;
    subject_node_tell_above(node);
}

uint64_t subject_tree_soonest_us(const struct subject_tree *tree) {
    return num_min_u64(subject_node_soonest_us(tree->root), packed_soonest_us(tree->packed));
}

void subject_tree_wake(struct subject_tree *tree, struct subject_node *node) {
    struct subject_node *top = node != NULL ? node : tree->root;
    const struct subject_span span =
        node != NULL ? subject_span_of(subject_node_bits(node)) : (struct subject_span){0, UINT32_MAX};
    for (struct subject_node *inside = top; inside != NULL; inside = subject_node_step(inside, top)) {
        inside->soonest_us = 0;
        if (inside->has_value) subject_node_tail(inside)->due_us = 0;
    }
    if (top != NULL) subject_node_tell_above(top->parent);
    if (span.first <= span.last) packed_wake(tree->packed, (uint32_t)span.first, span.last);
}

/* Nothing lies inside an address, so the packed ones come last. */
struct subject_node *subject_tree_due(struct subject_tree *tree, uint64_t now_us) {
    struct subject_node *node = tree->root;
    uint8_t text[SUBJECT_V4_TEXT_BYTES];
    CHECK(now_us < SUBJECT_NEVER_DUE);
    if (subject_node_soonest_us(node) > now_us) {
        const struct packed_record *record = packed_due(tree->packed, now_us);
        return record != NULL ? subject_tree_add(tree, subject_spell_packed(record, text)) : NULL;
    }
    while (subject_node_due_us(node) > now_us)
        node = node->children[subject_node_soonest_us(node->children[0]) > now_us];
    return node;
}
