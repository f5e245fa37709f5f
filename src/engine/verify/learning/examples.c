/* Invariant: the slots in use are exactly those below `count`. */
#include "learning/examples.h"

#include "learning/memory.h"
#include "learning/stored.h"

static float *examples_slot(const struct examples *examples, uint32_t slot) {
    return examples->slots + (size_t)slot * examples->blocks * INPUTS_PER_BLOCK;
}

bool examples_widen(struct examples *examples, uint32_t blocks, const struct credimus_heap *heap) {
    const size_t had = examples->blocks * INPUTS_PER_BLOCK;
    if (blocks <= examples->blocks) return true;
    float *slots = memory_resize(heap, examples->slots, EXAMPLES_MAX, blocks * INPUTS_PER_BLOCK * sizeof *slots);
    if (slots == NULL) return false;
    examples->slots = slots;
    examples->blocks = blocks;
    for (uint32_t slot = examples->count; slot-- > 0;) {
        memmove(examples_slot(examples, slot), slots + slot * had, had * sizeof *slots);
        inputs_pad(examples_slot(examples, slot), (uint32_t)(had / INPUTS_PER_BLOCK), blocks);
    }
    return true;
}

static bool examples_is_below(const struct examples_entry *entry, uint64_t major, uint64_t minor) {
    return entry->major != major ? entry->major < major : entry->minor < minor;
}

/* How many ranks are lower. Most examples rank above or below all others. */
static uint32_t examples_count_below(const struct examples *examples, uint64_t major, uint64_t minor) {
    const struct examples_entry *entries = examples->entries + examples->first;
    uint32_t low = 0, high = examples->count;
    if (high == 0 || examples_is_below(&entries[high - 1], major, minor)) return high;
    if (!examples_is_below(&entries[0], major, minor)) return 0;
    while (low < high) {
        const uint32_t middle = (low + high) / 2;
        const bool is_below = examples_is_below(&entries[middle], major, minor);
        low = is_below ? middle + 1 : low;
        high = is_below ? high : middle;
    }
    return low;
}

void examples_add(struct examples *examples, uint64_t major, uint64_t minor, const float *inputs) {
    uint32_t below = examples_count_below(examples, major, minor), slot = examples->count;
    if (examples->count == EXAMPLES_MAX) {
        if (below-- == 0) return;
        slot = examples->entries[examples->first++].slot;
        examples->count--;
    }
    struct examples_entry *entries = examples->entries + examples->first;
    if (examples->first + examples->count == 2 * EXAMPLES_MAX) {
        entries = memmove(examples->entries, entries, examples->count * sizeof *entries);
        examples->first = 0;
    }
    memmove(entries + below + 1, entries + below, (examples->count++ - below) * sizeof *entries);
    entries[below] = (struct examples_entry){major, minor, slot};
    memcpy(examples_slot(examples, slot), inputs, examples->blocks * INPUTS_PER_BLOCK * sizeof *inputs);
}

/* The example in the last slot moves into the free one. */
bool examples_remove(struct examples *examples, uint64_t major, uint64_t minor) {
    struct examples_entry *entries = examples->entries + examples->first;
    const uint32_t at = examples_count_below(examples, major, minor);
    if (at == examples->count || entries[at].major != major || entries[at].minor != minor) return false;
    const uint32_t slot = entries[at].slot, last = --examples->count;
    memmove(entries + at, entries + at + 1, (last - at) * sizeof *entries);
    memmove(examples_slot(examples, slot), examples_slot(examples, last),
            examples->blocks * INPUTS_PER_BLOCK * sizeof(float));
    for (uint32_t i = 0; i < last; i++)
        if (entries[i].slot == last) entries[i].slot = slot;
    return true;
}

void examples_save(const struct examples *examples, uint32_t blocks, struct writer *writer) {
    stored_put_u32(writer, examples->count);
    for (uint32_t i = 0; i < examples->count; i++) {
        const struct examples_entry *entry = &examples->entries[examples->first + i];
        stored_put_u64(writer, entry->major);
        stored_put_u64(writer, entry->minor);
        stored_put_floats(writer, examples_slot(examples, entry->slot), blocks * INPUTS_PER_BLOCK);
    }
}

enum status examples_load(struct examples *examples, uint32_t blocks, struct reader *reader) {
    uint32_t count;
    TRY(stored_take_count(reader, EXAMPLES_MAX, &count));
    examples->first = 0;
    for (uint32_t slot = 0; slot < count; slot++) {
        struct examples_entry entry = {.slot = slot};
        TRY(reader_u64(reader, &entry.major));
        TRY(reader_u64(reader, &entry.minor));
        if (examples_count_below(examples, entry.major, entry.minor) != slot) return STATUS_NOT_CANONICAL;
        TRY(stored_take_floats(reader, blocks * INPUTS_PER_BLOCK, -INPUT_MISSING, examples_slot(examples, slot)));
        inputs_pad(examples_slot(examples, slot), blocks, examples->blocks);
        examples->entries[examples->count++] = entry;
    }
    return STATUS_OK;
}
