/* A node's key in the table `sealed` is a 1 followed by the hexadecimal digits that lead to it (index/sealed.h). */
#include "index/sealed.h"

enum { SEALED_ROOT = 1, SEALED_CHILDREN = 16, SEALED_LEVELS = 2 * SEALED_FIELD_BYTES };
enum sealed_field { SEALED_ID, SEALED_NUMBER, SEALED_LEAF };
/* Numbers may be negative. */
#define SEALED_NUMBER_ZERO (INT64_C(1) << (8 * SEALED_FIELD_BYTES - 1))

static uint64_t sealed_field(const uint8_t *entry, size_t field) {
    uint64_t value = 0;
    for (size_t i = 0; i < SEALED_FIELD_BYTES; i++) value = value << 8 | entry[field * SEALED_FIELD_BYTES + i];
    return value;
}

static void sealed_set_field(uint8_t *entry, size_t field, uint64_t value) {
    for (size_t i = SEALED_FIELD_BYTES; i-- > 0; value >>= 8) entry[field * SEALED_FIELD_BYTES + i] = (uint8_t)value;
}

static int sealed_digit(const uint8_t *id, unsigned level) { return id[level / 2] >> (level % 2 == 0 ? 4 : 0) & 15; }

/* Nodes. One that was never written is empty, and has no children. */

static void sealed_read(struct index_store *store, int64_t key, struct sealed_node *ret_node) {
    sqlite3_stmt *result = STORE_BIND(store, STORE_SEALED_GET, key);
    ret_node->count = 0;
    ret_node->has_children = ret_node->is_changed = false;
    ret_node->loaded = store->renewals + 1;
    if (!store_step(store, result)) return;
    ret_node->has_children = sqlite3_column_int(result, 1) != 0;
    struct slice stored = store_column_bytes(result, 0);
    if (stored.bytes > sizeof ret_node->entries || stored.bytes % SEALED_ENTRY_BYTES != 0) {
        store_fail(store);
    } else if (stored.bytes > 0) {
        memcpy(ret_node->entries, stored.data, stored.bytes);
        ret_node->count = stored.bytes / SEALED_ENTRY_BYTES;
    }
    (void)sqlite3_reset(result);
}

static void sealed_write(struct index_store *store, int64_t key, struct sealed_node *node) {
    if (!node->is_changed || node->loaded != store->renewals + 1) return;
    node->is_changed = false;
    sqlite3_stmt *put = STORE_BIND(store, STORE_SEALED_PUT, key, node->has_children);
    store_bind_bytes(put, 3, slice_of(node->entries, node->count * SEALED_ENTRY_BYTES));
    (void)store_step(store, put);
}

/* One of the upper nodes, or else `spare`. */
static struct sealed_node *sealed_node_at(struct sealed *sealed, int64_t key, struct sealed_node *spare) {
    struct index_store *store = sealed->catalog->store;
    struct sealed_node *node = key < SEALED_UPPER_KEYS ? &sealed->upper[key] : spare;
    if (node == spare || node->loaded != store->renewals + 1) sealed_read(store, key, node);
    return node;
}

void sealed_settle(struct sealed *sealed) {
    for (int64_t key = SEALED_ROOT; key < SEALED_UPPER_KEYS; key++)
        sealed_write(sealed->catalog->store, key, &sealed->upper[key]);
}

/* Finding. */

bool sealed_find(struct sealed *sealed, const struct question_id *id, struct sealed_case *ret_case) {
    uint64_t start = sealed_field(id->bytes, SEALED_ID);
    uint32_t *absent = &sealed->absent[start % SEALED_ABSENT_SLOTS],
             rest = (uint32_t)(start / SEALED_ABSENT_SLOTS) + 1;
    struct sealed_node spare;
    struct catalog_row row;
    int64_t key = SEALED_ROOT;
    /* The root is empty only if the tree is. */
    if (sealed_node_at(sealed, key, &spare)->count == 0 || *absent == rest) return false;
    *absent = rest;
    for (unsigned level = 0;; level++) {
        const struct sealed_node *node = sealed_node_at(sealed, key, &spare);
        for (size_t i = 0; i < node->count; i++) {
            if (memcmp(node->entries[i], id->bytes, SEALED_FIELD_BYTES) != 0) continue;
            int64_t number = (int64_t)sealed_field(node->entries[i], SEALED_NUMBER) - SEALED_NUMBER_ZERO;
            *absent = 0;
            if (!catalog_get(sealed->catalog, number, &row) || !question_id_equal(&row.id, id)) continue;
            *ret_case = (struct sealed_case){number, sealed_field(node->entries[i], SEALED_LEAF)};
            return true;
        }
        key = key * SEALED_CHILDREN + sealed_digit(id->bytes, level);
        if (level == SEALED_LEVELS || !node->has_children) return false;
    }
}

/* Adding. */

/* All zeros if there is none. */
static struct sealed_mark sealed_mark_after(struct index_store *store, int64_t leaf) {
    sqlite3_stmt *result = STORE_BIND(store, STORE_MARK_OLDEST, leaf);
    if (!store_step(store, result)) return (struct sealed_mark){0};
    const struct sealed_mark mark = {sqlite3_column_int64(result, 0), sqlite3_column_int64(result, 1),
                                     sqlite3_column_int64(result, 2)};
    (void)sqlite3_reset(result);
    return mark;
}

/* Frees the entries of cases that retention has dropped, so that the tree stops growing. */
static void sealed_sift(struct index_store *store, struct sealed_node *node) {
    uint64_t first = (uint64_t)sealed_mark_after(store, 0).leaf;
    for (size_t i = node->count; i-- > 0;)
        if (sealed_field(node->entries[i], SEALED_LEAF) < first)
            memmove(node->entries[i], node->entries[--node->count], SEALED_ENTRY_BYTES);
}

/* It recurses at most SEALED_LEVELS deep. */
// NOLINTNEXTLINE(misc-no-recursion)
static void sealed_add(struct sealed *sealed, int64_t key, unsigned level, struct sealed_node *node,
                       const uint8_t *entry) {
    struct index_store *store = sealed->catalog->store;
    if (node->count == SEALED_NODE_ENTRIES) sealed_sift(store, node);
    if (node->count == SEALED_NODE_ENTRIES) {
        if (level == SEALED_LEVELS) store_fail(store);
        for (int digit = 0; digit < SEALED_CHILDREN && level < SEALED_LEVELS; digit++) {
            int64_t child_key = key * SEALED_CHILDREN + digit;
            struct sealed_node spare, *child = sealed_node_at(sealed, child_key, &spare);
            for (size_t i = 0; i < node->count; i++)
                if (sealed_digit(node->entries[i], level) == digit)
                    sealed_add(sealed, child_key, level + 1, child, node->entries[i]);
            if (child == &spare) sealed_write(store, child_key, child);
        }
        node->count = 0;
        node->has_children = true;
    }
    memcpy(node->entries[node->count++], entry, SEALED_ENTRY_BYTES);
    node->is_changed = true;
}

void sealed_put(struct sealed *sealed, const struct catalog_row *row, uint64_t leaf) {
    struct index_store *store = sealed->catalog->store;
    const struct sealed_mark mark = {(int64_t)leaf, row->verdict_height, row->number >> SHELF_BITS};
    uint8_t entry[SEALED_ENTRY_BYTES];
    struct sealed_case kept;
    bool is_kept = sealed_find(sealed, &row->id, &kept);
    struct sealed_node *root = &sealed->upper[SEALED_ROOT]; /* which that has read */
    if (root->count == 0 || mark.height != sealed->mark.height || mark.shelf != sealed->mark.shelf ||
        mark.leaf < sealed->mark.leaf)
        (void)store_step(store, STORE_BIND(store, STORE_MARK_PUT, mark.leaf, mark.height, mark.shelf));
    sealed->mark = mark;
    if (root->count == 0) sealed->spared_leaf = 0;
    if (is_kept) return;
    memcpy(entry, row->id.bytes, SEALED_FIELD_BYTES);
    sealed_set_field(entry, SEALED_NUMBER, (uint64_t)(row->number + SEALED_NUMBER_ZERO));
    sealed_set_field(entry, SEALED_LEAF, leaf);
    sealed_add(sealed, SEALED_ROOT, 0, root, entry);
    sealed->absent[sealed_field(entry, SEALED_ID) % SEALED_ABSENT_SLOTS] = 0;
}

/* Dropping. */

void sealed_forget(struct sealed *sealed, const struct question_id *id, int64_t below) {
    struct sealed_case kept;
    struct catalog_row row;
    if (sealed_find(sealed, id, &kept) && kept.number < below && catalog_get(sealed->catalog, kept.number, &row))
        catalog_replace(sealed->catalog, &row, NULL);
}

bool sealed_has_before(struct sealed *sealed, uint64_t leaf) {
    const int64_t first = sealed_mark_after(sealed->catalog->store, 0).leaf;
    return first > 0 && (uint64_t)first < leaf;
}

/* A block's cases are mostly of one jury, so all stay with their first, and the others' leaves need not be read. */
bool sealed_forget_below(struct sealed *sealed, uint64_t height, sealed_spares *spares, void *context) {
    struct index_store *store = sealed->catalog->store;
    const struct sealed_mark mark = sealed_mark_after(store, sealed->spared_leaf);
    bool is_empty = true;
    if (mark.leaf == 0 || (uint64_t)mark.height >= height) return false;
    sealed->spared_leaf = mark.leaf;
    if (spares(context, (uint64_t)mark.leaf)) return true;
    for (int64_t i = 0; i < SHELF_ROWS; i++) {
        struct catalog_row row;
        struct sealed_case kept;
        if (!catalog_get(sealed->catalog, mark.shelf * SHELF_ROWS + i, &row) || row.verdict_height != mark.height ||
            !sealed_find(sealed, &row.id, &kept))
            continue;
        if (spares(context, kept.leaf))
            is_empty = false;
        else
            sealed_forget(sealed, &row.id, row.number + 1);
    }
    if (is_empty) (void)store_step(store, STORE_BIND(store, STORE_MARK_DELETE, mark.leaf));
    sealed->mark = (struct sealed_mark){0};
    return true;
}
