#include "subject/packed.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/num.h"

enum { PACKED_BITS = 14, PACKED_ARRAYS = 1 << PACKED_BITS };

struct packed_set {
    size_t value_bytes, record_bytes;
    uint8_t *arrays[PACKED_ARRAYS];
    uint16_t counts[PACKED_ARRAYS];
    /* A tournament tree from index 1, whose leaves are the arrays. Times are inverted, so that zero means never. */
    uint64_t urgencies[2 * PACKED_ARRAYS];
};

static size_t packed_array_of(uint64_t address) { return (size_t)(address >> (32 - PACKED_BITS)); }

static struct packed_record *packed_at(const struct packed_set *set, size_t array, size_t index) {
    return (void *)(set->arrays[array] + index * set->record_bytes);
}

/* The index of the first record that is not below the address. */
static size_t packed_seek(const struct packed_set *set, size_t array, uint64_t address) {
    size_t low = 0, high = set->counts[array];
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (packed_at(set, array, middle)->address < address)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

struct packed_set *packed_new(size_t value_bytes) {
    const size_t step = _Alignof(struct packed_record);
    struct packed_set *set = calloc(1, sizeof *set);
    CHECK(set != NULL);
    set->value_bytes = value_bytes;
    set->record_bytes = sizeof(struct packed_record) + (value_bytes + step - 1) / step * step;
    return set;
}

void packed_free(struct packed_set *set) {
    for (size_t array = 0; set != NULL && array < PACKED_ARRAYS; array++) free(set->arrays[array]);
    free(set);
}

/* Changes. */

static void packed_set_soonest(struct packed_set *set, size_t array, uint64_t soonest_us) {
    uint64_t urgency = ~soonest_us;
    for (size_t at = PACKED_ARRAYS + array; at > 0 && set->urgencies[at] != urgency; at /= 2) {
        set->urgencies[at] = urgency;
        urgency = num_max_u64(urgency, set->urgencies[at ^ 1]);
    }
}

static uint64_t packed_soonest_in(const struct packed_set *set, size_t array) {
    return ~set->urgencies[PACKED_ARRAYS + array];
}

static void packed_resize(struct packed_set *set, size_t array, size_t count) {
    uint8_t *records = count > 0 ? realloc(set->arrays[array], count * set->record_bytes) : NULL;
    CHECK(records != NULL || count == 0);
    if (count == 0) free(set->arrays[array]);
    set->arrays[array] = records;
    set->counts[array] = (uint16_t)count;
}

bool packed_put(struct packed_set *set, uint32_t address, uint64_t due_us, const void *value) {
    size_t array = packed_array_of(address), count = set->counts[array], index = packed_seek(set, array, address);
    if (count == PACKED_NEIGHBOURS_MAX) return false;
    packed_resize(set, array, count + 1);
    struct packed_record *record = packed_at(set, array, index);
    memmove(packed_at(set, array, index + 1), record, (count - index) * set->record_bytes);
    record->due_us = due_us;
    record->address = address;
    memcpy(record->value, value, set->value_bytes);
    packed_set_soonest(set, array, num_min_u64(packed_soonest_in(set, array), due_us));
    return true;
}

void packed_remove(struct packed_set *set, struct packed_record *record) {
    size_t array = packed_array_of(record->address), index = packed_seek(set, array, record->address);
    size_t count = set->counts[array] - (size_t)1;
    uint64_t soonest_us = UINT64_MAX;
    memmove(record, packed_at(set, array, index + 1), (count - index) * set->record_bytes);
    for (size_t i = 0; i < count; i++) soonest_us = num_min_u64(soonest_us, packed_at(set, array, i)->due_us);
    packed_resize(set, array, count);
    packed_set_soonest(set, array, soonest_us);
}

void packed_wake(struct packed_set *set, uint32_t first, uint32_t last) {
    for (struct packed_record *record = packed_next(set, first, last); record != NULL;
         record = packed_next(set, record->address + 1, last)) {
        record->due_us = 0;
        packed_set_soonest(set, packed_array_of(record->address), 0);
    }
}

/* Reading. */

struct packed_record *packed_next(const struct packed_set *set, uint64_t first, uint32_t last) {
    for (size_t array = packed_array_of(first); set != NULL && array <= packed_array_of(last); array++) {
        size_t index = packed_seek(set, array, first);
        if (index == set->counts[array]) continue;
        return packed_at(set, array, index)->address <= last ? packed_at(set, array, index) : NULL;
    }
    return NULL;
}

struct packed_record *packed_find(const struct packed_set *set, uint32_t address) {
    return packed_next(set, address, address);
}

uint64_t packed_soonest_us(const struct packed_set *set) { return set != NULL ? ~set->urgencies[1] : UINT64_MAX; }

struct packed_record *packed_due(const struct packed_set *set, uint64_t now_us) {
    size_t at = 1, index = 0;
    if (packed_soonest_us(set) > now_us) return NULL;
    while (at < PACKED_ARRAYS) at = 2 * at + (~set->urgencies[2 * at] > now_us);
    while (packed_at(set, at - PACKED_ARRAYS, index)->due_us > now_us) index++;
    return packed_at(set, at - PACKED_ARRAYS, index);
}
