/* A stored shelf has, for each of its rows in any order, its slot and its class in a byte each, its length in two, and its
 * bytes. The table `shelved` says which shelves have rows of each class. */
#include "index/shelf.h"

#include "base/check.h"

enum { SHELF_HEAD_BYTES = 4 };

static size_t shelf_slot_of(int64_t number) { return (size_t)(number & (SHELF_ROWS - 1)); }

static uint32_t shelf_classes(const struct shelf *shelf) {
    uint32_t classes = 0;
    for (size_t i = 0; i < SHELF_ROWS; i++) classes |= (uint32_t)(shelf->slots[i].bytes > 0) << shelf->slots[i].class;
    return classes;
}

void shelf_settle(struct shelf *shelf, struct index_store *store) {
    if (!shelf->is_changed) return;
    uint32_t classes = shelf_classes(shelf);
    sqlite3_stmt *put = STORE_BIND(store, classes != 0 ? STORE_SHELF_PUT : STORE_SHELF_DELETE, shelf->index);
    if (classes != 0) store_bind_bytes(put, 2, slice_of(shelf->data, shelf->bytes));
    (void)store_step(store, put);
    for (unsigned class = 0; class < SHELF_CLASSES; class ++) {
        enum store_statement name = classes >> class & 1 ? STORE_SHELVED_PUT : STORE_SHELVED_DELETE;
        if ((classes ^ shelf->stored_classes) >> class & 1)
            (void)store_step(store, STORE_BIND(store, name, class, shelf->index));
    }
    shelf->stored_classes = classes;
    shelf->is_changed = false;
}

/* The pages have sums, so this fails only for a file that somebody has edited. */
static bool shelf_take(struct shelf *shelf, struct slice stored) {
    if (stored.bytes == 0 || stored.bytes > sizeof shelf->data) return false;
    memcpy(shelf->data, stored.data, stored.bytes);
    while (shelf->bytes < stored.bytes) {
        const uint8_t *head = shelf->data + shelf->bytes;
        size_t at = shelf->bytes + SHELF_HEAD_BYTES;
        if (at > stored.bytes || head[0] >= SHELF_ROWS || head[1] >= SHELF_CLASSES) return false;
        struct shelf_slot slot = {(uint32_t)at, (uint16_t)(head[2] << 8 | head[3]), head[1]};
        if (slot.bytes == 0 || slot.bytes > SHELF_ROW_BYTES_MAX || at + slot.bytes > stored.bytes) return false;
        if (shelf->slots[head[0]].bytes > 0) return false;
        shelf->slots[head[0]] = slot;
        shelf->bytes = at + slot.bytes;
    }
    return true;
}

static void shelf_turn_to(struct shelf *shelf, struct index_store *store, int64_t index) {
    if (shelf->is_open && shelf->index == index) return;
    shelf_settle(shelf, store);
    shelf->is_open = true;
    shelf->index = index;
    shelf->bytes = 0;
    memset(shelf->slots, 0, sizeof shelf->slots);
    sqlite3_stmt *result = STORE_BIND(store, STORE_SHELF_GET, index);
    bool is_stored = !(shelf->knows_last && index > shelf->last >> SHELF_BITS) && store_step(store, result);
    if (is_stored && !shelf_take(shelf, store_column_bytes(result, 0))) store_fail(store);
    (void)sqlite3_reset(result);
    shelf->stored_classes = shelf_classes(shelf);
}

int64_t shelf_last(struct shelf *shelf, struct index_store *store) {
    if (shelf->knows_last) return shelf->last;
    shelf->last = INT64_MAX;
    if (!shelf_next(shelf, store, UINT32_MAX, false, &shelf->last)) shelf->last = INT64_MIN;
    shelf->knows_last = true;
    return shelf->last;
}

struct slice shelf_get(struct shelf *shelf, struct index_store *store, int64_t number, unsigned *ret_class) {
    const struct shelf_slot *slot = &shelf->slots[shelf_slot_of(number)];
    shelf_turn_to(shelf, store, number >> SHELF_BITS);
    *ret_class = slot->class;
    return slice_of(shelf->data + slot->at, slot->bytes);
}

static void shelf_remove(struct shelf *shelf, struct shelf_slot *slot) {
    uint32_t start = slot->at - SHELF_HEAD_BYTES, end = slot->at + slot->bytes;
    memmove(shelf->data + start, shelf->data + end, shelf->bytes - end);
    shelf->bytes -= end - start;
    *slot = (struct shelf_slot){0};
    for (size_t i = 0; i < SHELF_ROWS; i++) shelf->slots[i].at -= shelf->slots[i].at > start ? end - start : 0;
}

void shelf_put(struct shelf *shelf, struct index_store *store, int64_t number, unsigned class, struct slice row) {
    struct shelf_slot *slot = &shelf->slots[shelf_slot_of(number)];
    bool is_last = number > shelf_last(shelf, store);
    CHECK(row.bytes <= SHELF_ROW_BYTES_MAX && class < SHELF_CLASSES);
    shelf_turn_to(shelf, store, number >> SHELF_BITS);
    shelf->is_changed = true;
    if (slot->bytes > 0) shelf_remove(shelf, slot);
    if (row.bytes == 0) return;
    const uint8_t head[SHELF_HEAD_BYTES] = {(uint8_t)shelf_slot_of(number), (uint8_t) class,
                                            (uint8_t)(row.bytes >> 8), (uint8_t)row.bytes};
    *slot = (struct shelf_slot){(uint32_t)(shelf->bytes + sizeof head), (uint16_t)row.bytes, (uint8_t) class};
    memcpy(shelf->data + shelf->bytes, head, sizeof head);
    memcpy(shelf->data + slot->at, row.data, row.bytes);
    shelf->bytes = slot->at + row.bytes;
    if (is_last) shelf->last = number;
}

/* The nearest shelf beyond the open one that has one of the classes. */
static bool shelf_find(struct shelf *shelf, struct index_store *store, uint32_t classes, bool is_ascending,
                       int64_t *ret_index) {
    enum store_statement name = is_ascending ? STORE_SHELVED_UP : STORE_SHELVED_DOWN;
    bool is_found = false;
    for (unsigned class = 0; class < SHELF_CLASSES; class ++) {
        sqlite3_stmt *result = STORE_BIND(store, name, class, shelf->index);
        if (!(classes >> class & 1) || !store_step(store, result)) continue;
        int64_t index = sqlite3_column_int64(result, 0);
        (void)sqlite3_reset(result);
        if (!is_found || (index < *ret_index) == is_ascending) *ret_index = index;
        is_found = true;
    }
    return is_found;
}

bool shelf_next(struct shelf *shelf, struct index_store *store, uint32_t classes, bool is_ascending,
                int64_t *number) {
    int64_t way = is_ascending ? 1 : -1, index = *number >> SHELF_BITS, slot = (int64_t)shelf_slot_of(*number) + way;
    for (bool is_near = true;; is_near = false, slot = is_ascending ? 0 : SHELF_ROWS - 1) {
        shelf_turn_to(shelf, store, index);
        for (; slot >= 0 && slot < SHELF_ROWS; slot += way) {
            if (shelf->slots[slot].bytes == 0 || !(classes >> shelf->slots[slot].class & 1)) continue;
            *number = index * SHELF_ROWS + slot;
            return true;
        }
        index += way;
        if (!is_near && !shelf_find(shelf, store, classes, is_ascending, &index)) return false;
    }
}
