#include "index/gathered.h"

#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"

enum { GATHERED_MAX = 1 << 14, GATHERED_VALUE_BYTES = 24 * GATHERED_MAX };

struct gathered_room {
    uint16_t orders[2][GATHERED_MAX];
    struct gathered_entry {
        struct chunk_key key;
        uint32_t value_at;
        uint32_t value_bytes;
    } entries[GATHERED_MAX];
    uint8_t values[GATHERED_VALUE_BYTES];
};

bool gathered_add(struct gathered *gathered, const struct chunk_entry *entry) {
    size_t bytes = entry->value.bytes;
    CHECK(bytes <= CHUNK_VALUE_BYTES_MAX);
    if (gathered->count == GATHERED_MAX || gathered->value_bytes + bytes > GATHERED_VALUE_BYTES) return false;
    if (gathered->room == NULL) gathered->room = malloc(sizeof *gathered->room);
    CHECK(gathered->room != NULL);
    gathered->room->entries[gathered->count++] =
        (struct gathered_entry){entry->key, (uint32_t)gathered->value_bytes, (uint32_t)bytes};
    if (bytes > 0) memcpy(gathered->room->values + gathered->value_bytes, entry->value.data, bytes);
    gathered->value_bytes += bytes;
    return true;
}

/* Two sorted halves into one. New questions come in order, so often they only have to be copied. */
static void gathered_join(const struct gathered_entry *entries, const uint16_t *from, size_t half, size_t count,
                          uint16_t *ret_order) {
    size_t left = 0, right = half;
    if (half < count && chunk_key_precedes(&entries[from[half]].key, &entries[from[half - 1]].key)) {
        while (left < half && right < count) {
            bool is_right = chunk_key_precedes(&entries[from[right]].key, &entries[from[left]].key);
            *ret_order++ = from[is_right ? right : left];
            right += is_right;
            left += !is_right;
        }
    }
    while (left < half) *ret_order++ = from[left++];
    while (right < count) *ret_order++ = from[right++];
}

void gathered_sort(struct gathered *gathered) {
    struct gathered_room *room = gathered->room;
    size_t count = gathered->count, side = 0;
    for (size_t i = 0; i < count; i++) room->orders[0][i] = (uint16_t)i;
    for (size_t half = 1; half < count; half *= 2, side = 1 - side)
        for (size_t at = 0; at < count; at += 2 * half)
            gathered_join(room->entries, room->orders[side] + at, num_min_size(half, count - at),
                          num_min_size(2 * half, count - at), room->orders[1 - side] + at);
    gathered->order = room->orders[side];
}

bool gathered_take(struct gathered *gathered, struct chunk_entry *ret_entry) {
    const struct gathered_entry *entries = gathered->room->entries;
    while (gathered->taken < gathered->count) {
        const struct gathered_entry *entry = &entries[gathered->order[gathered->taken++]];
        if (gathered->taken < gathered->count &&
            !chunk_key_precedes(&entry->key, &entries[gathered->order[gathered->taken]].key))
            continue;
        *ret_entry =
            (struct chunk_entry){entry->key, slice_of(gathered->room->values + entry->value_at, entry->value_bytes)};
        return true;
    }
    *gathered = (struct gathered){.room = gathered->room};
    return false;
}

void gathered_free(struct gathered *gathered) {
    free(gathered->room);
    *gathered = (struct gathered){0};
}
