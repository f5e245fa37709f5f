/* Items queued for this member's lane, or in flight in it (docs/trust/protocol.md 2). */
#include "replica/own.h"

#include "base/arena.h"
#include "base/check.h"
#include "base/probe.h"
#include "codec/cbor.h"
#include "crypto/sha256.h"
#include "wire/frame.h"

/* The array head of the body, and what each content adds: index, length, array head. */
enum { BODY_HEAD_BYTES = 5, CONTENT_EXTRA_BYTES = 11 };

/* The key table doubles as it fills, so a short queue touches little memory. Each size lives after all smaller
 * ones. */
enum { WIDTH_FIRST = 1024, WIDTH_MAX = 2 * OWN_KEYS_MAX, KEY_SLOTS = 2 * WIDTH_MAX };

_Static_assert(ITEM_BYTES_MAX <= UINT16_MAX, "an item's size fits its entry");

size_t own_bytes(void) {
    return arena_rounded(OWN_BYTES_MAX) + arena_rounded(OWN_CONTENT_BYTES_MAX) +
           arena_rounded(OWN_ITEMS_MAX * sizeof(struct own_item)) + arena_rounded(KEY_SLOTS * sizeof(uint64_t));
}

void own_init(struct own *own, void *memory, size_t bytes) {
    CHECK(bytes >= own_bytes());
    struct arena arena;
    arena_init(&arena, memory, bytes);
    *own = (struct own){0};
    own->body = arena_take(&arena, OWN_BYTES_MAX);
    own->contents = arena_take(&arena, OWN_CONTENT_BYTES_MAX);
    own->items = arena_take(&arena, OWN_ITEMS_MAX * sizeof(struct own_item));
    own->keys = arena_take(&arena, KEY_SLOTS * sizeof(uint64_t));
    own->keys_width = WIDTH_FIRST;
    own->number = own->kept = 1;
}

static uint64_t own_key_of(const struct item *item, struct slice bytes) {
    const struct hashed_item hashed = hashed_item_of(item, bytes);
    return hashed_item_key(&hashed);
}

/* Execution's status for a duplicate. */
static enum status said_twice(enum item_kind kind) {
    switch (kind) {
    case ITEM_ASK: return STATUS_QUESTION_EXISTS;
    case ITEM_TELL: return STATUS_DUPLICATE_OBSERVATION;
    case ITEM_RETRACT: return STATUS_UNKNOWN_OBSERVATION;
    case ITEM_CLOSE: return STATUS_QUESTION_CLOSED;
    case ITEM_ANSWER:
    case ITEM_TOPIC:
    case ITEM_CHECK:
    case ITEM_TRUTH:
    case ITEM_RECONFIGURE:
    case ITEM_LEVEL: return STATUS_DUPLICATE;
    case ITEM_REVEAL: return STATUS_OPENED;
    case ITEM_CLOSE_FAMILY: return STATUS_FAMILY_CLOSED;
    }
    return STATUS_BAD_VALUE;
}

static struct probe_table own_table(const struct own *own) {
    return (struct probe_table){own->keys + own->keys_width, own->keys_width, 1};
}

static bool own_has_key(const struct own *own, uint64_t key) { return *probe_find(own_table(own), key) == key; }

static void own_widen(struct own *own) {
    const struct probe_table narrow = own_table(own);
    own->keys_width *= 2;
    probe_copy_all(narrow, own_table(own));
    memset(narrow.words, 0, narrow.slots * sizeof *narrow.words);
}

static void own_add_key(struct own *own, uint64_t key) {
    if (own_has_key(own, key)) return;
    CHECK(own->keys_count < OWN_KEYS_MAX);
    if (2 * own->keys_count == own->keys_width) own_widen(own);
    *probe_find(own_table(own), key) = key;
    own->keys_count++;
}

static void own_remove_key(struct own *own, uint64_t key) {
    if (!own_has_key(own, key)) return;
    probe_remove(own_table(own), key);
    own->keys_count--;
}

bool own_has_told(const struct own *own, const struct question_id *question, struct slice observation) {
    struct hash hash;
    sha256_of(observation, &hash);
    return own_has_key(own, hashed_key_of(ITEM_TELL, question, &hash)) &&
           !own_has_key(own, hashed_key_of(ITEM_RETRACT, question, &hash));
}

bool own_knows(const struct own *own, const struct item *item, struct slice bytes) {
    return own_has_key(own, own_key_of(item, bytes));
}

void own_remember(struct own *own, const struct item *item, struct slice bytes) {
    own->promised_bytes = OWN_PROMISED_UNKNOWN;
    if (own->keys_count < OWN_KEYS_MAX) own_add_key(own, own_key_of(item, bytes));
}

void own_foresee(const struct own *own, uint64_t key) { PROBE_FORESEE(own_table(own), key); }

void own_forget(struct own *own, const struct hashed_run *run) {
    uint64_t keys[HASHED_RUN_MAX];
    const uint32_t count = run->count;
    for (uint32_t i = 0; i < count; i++) {
        keys[i] = hashed_item_key(&run->hashed[i]);
        PROBE_FORESEE(own_table(own), keys[i]);
    }
    for (uint32_t i = 0; i < count; i++) own_remove_key(own, keys[i]);
}

/* Whether the item fits in the last batch. */
static bool fits_last(const struct replica_mark *filled, size_t bytes, size_t content_bytes) {
    return filled->batches > 0 && filled->last_items < BATCH_ITEMS_MAX && filled->last_changes < BATCH_CHANGES_MAX &&
           filled->last_bytes + bytes + BODY_HEAD_BYTES <= BATCH_BYTES_MAX &&
           filled->last_content_bytes + content_bytes + BODY_HEAD_BYTES <= BATCH_CONTENT_BYTES_MAX;
}

static void own_count_item(struct replica_mark *filled, const struct own_item *item) {
    size_t content_bytes = item->content_bytes > 0 ? item->content_bytes + CONTENT_EXTRA_BYTES : 0;
    if (!fits_last(filled, item->bytes, content_bytes)) {
        filled->batches++;
        filled->last_items = filled->last_bytes = filled->last_content_bytes = filled->last_changes = 0;
    }
    filled->items++;
    filled->bytes += item->bytes;
    filled->content_bytes += item->content_bytes;
    filled->last_items++;
    filled->last_changes += item->is_change;
    filled->last_bytes += item->bytes;
    filled->last_content_bytes += (uint32_t)content_bytes;
}

/* Automatic items have reserved space that clients cannot use. */
static bool own_has_room(const struct own *own, enum item_kind kind, size_t bytes, size_t content_bytes) {
    bool is_said = kind == ITEM_LEVEL || kind == ITEM_ANSWER;
    uint32_t items_max = is_said ? OWN_ITEMS_MAX : OWN_ITEMS_MAX - OWN_SAID_ITEMS;
    uint32_t bytes_max = is_said ? OWN_BYTES_MAX : OWN_BYTES_MAX - OWN_SAID_BYTES;
    const struct replica_mark *filled = &own->filled;
    return filled->items < items_max && filled->bytes + bytes <= bytes_max &&
           filled->content_bytes + content_bytes <= OWN_CONTENT_BYTES_MAX && own->keys_count < OWN_KEYS_MAX;
}

enum status own_append(struct own *own, enum item_kind kind, uint64_t key, struct slice bytes, struct slice content,
                       uint32_t *ret_batch, uint32_t *ret_index) {
    if (!own_has_room(own, kind, bytes.bytes, content.bytes)) return STATUS_BUSY;
    struct own_item entry = {.bytes = (uint16_t)bytes.bytes,
                             .is_change = kind == ITEM_RECONFIGURE,
                             .content_bytes = (uint32_t)content.bytes,
                             .key = key,
                             .number = own->number};
    if (own_has_key(own, entry.key)) return said_twice(kind);
    own_add_key(own, entry.key);
    memcpy(own->body + own->filled.bytes, bytes.data, bytes.bytes);
    if (content.bytes > 0) memcpy(own->contents + own->filled.content_bytes, content.data, content.bytes);
    own->items[own->filled.items] = entry;
    own->number++;
    own_count_item(&own->filled, &entry);
    *ret_batch = own->filled.batches - 1;
    *ret_index = own->filled.last_items - 1;
    return STATUS_OK;
}

void own_rewind(struct own *own, struct replica_mark mark) {
    CHECK(mark.items <= own->filled.items);
    for (uint32_t i = mark.items; i < own->filled.items; i++) {
        CHECK(own->items[i].number >= own->kept);
        own_remove_key(own, own->items[i].key);
    }
    own->filled = mark;
}

/* --- batching --- */

/* The first queued batch, split by the same rule as on append. */
static struct replica_mark first_batch(const struct own *own, uint32_t *ret_contents) {
    struct replica_mark counter = {0}, batch = {0};
    *ret_contents = 0;
    for (uint32_t i = 0; i < own->filled.items; i++) {
        own_count_item(&counter, &own->items[i]);
        if (counter.batches > 1) break;
        batch = counter;
        *ret_contents += own->items[i].content_bytes > 0;
    }
    return batch;
}

static void remove_first(struct own *own, const struct replica_mark *batch) {
    struct replica_mark *filled = &own->filled;
    filled->items -= batch->items;
    filled->bytes -= batch->bytes;
    filled->content_bytes -= batch->content_bytes;
    filled->batches--;
    if (filled->items == 0) *filled = (struct replica_mark){0};
    memmove(own->items, own->items + batch->items, filled->items * sizeof *own->items);
    memmove(own->body, own->body + batch->bytes, filled->bytes);
    memmove(own->contents, own->contents + batch->content_bytes, filled->content_bytes);
}

uint32_t own_take_batch(struct own *own, struct writer *ret_body, struct writer *ret_contents, uint64_t *ret_forget) {
    uint32_t contents_count, content = 0;
    struct replica_mark batch = first_batch(own, &contents_count);
    cbor_put_array(ret_body, batch.items);
    writer_put(ret_body, own->body, batch.bytes);
    frame_contents_put(ret_contents, contents_count);
    for (uint32_t i = 0; i < batch.items; i++) {
        const struct own_item *item = &own->items[i];
        if (item->content_bytes == 0) continue;
        frame_content_put(ret_contents, i, slice_of(own->contents + content, item->content_bytes));
        content += item->content_bytes;
    }
    bool is_kept = batch.items > 0 && own->items[0].number < own->kept;
    *ret_forget = is_kept ? own->items[batch.items - 1].number + 1 : 0;
    remove_first(own, &batch);
    return batch.items;
}

/* --- persistence --- */

void own_keep(struct own *own, const struct replica_storage *storage) {
    uint32_t first = own->filled.items, byte = own->filled.bytes, content = own->filled.content_bytes;
    while (first > 0 && own->items[first - 1].number >= own->kept) {
        first--;
        byte -= own->items[first].bytes;
        content -= own->items[first].content_bytes;
    }
    for (uint32_t i = first; i < own->filled.items; i++) {
        const struct own_item *item = &own->items[i];
        storage->persist_waiting(storage->context, item->number, slice_of(own->body + byte, item->bytes),
                                 slice_of(own->contents + content, item->content_bytes));
        byte += item->bytes;
        content += item->content_bytes;
    }
    own->kept = own->number;
}

enum status own_restore(struct own *own, uint64_t number, const struct item *item, struct slice bytes,
                        struct slice content) {
    uint32_t batch, index;
    if (number < own->number) return STATUS_CORRUPT;
    /* Its row stays in the ledger even if the item is in a batch already, so its number is taken. */
    own->number = own->kept = number + 1;
    if (own_knows(own, item, bytes)) return STATUS_OK;
    own->number = number;
    own->promised_bytes = OWN_PROMISED_UNKNOWN;
    enum status status = own_append(own, item->kind, own_key_of(item, bytes), bytes, content, &batch, &index);
    own->kept = own->number;
    return status;
}

void own_each(const struct own *own, own_item_visit *visit, void *context) {
    struct replica_mark counter = {0};
    for (uint32_t i = 0; i < own->filled.items; i++) {
        const struct own_item *item = &own->items[i];
        struct slice bytes = slice_of(own->body + counter.bytes, item->bytes);
        own_count_item(&counter, item);
        visit(context, counter.batches - 1, counter.last_items - 1, bytes);
    }
}

static struct replica_place own_last_place(const struct replica_mark *filled) {
    return (struct replica_place){filled->batches - 1, filled->last_items - 1};
}

uint64_t own_sift(struct own *own, own_judge *judge, own_moved *moved, void *context) {
    struct replica_mark all = {0}, kept = {0};
    uint32_t byte = 0, content = 0, items = own->filled.items;
    for (uint32_t i = 0; i < items; i++) {
        struct own_item entry = own->items[i];
        struct slice bytes = slice_of(own->body + byte, entry.bytes);
        struct reader reader = reader_of(bytes);
        struct item item;
        MUST(item_take(&reader, &item, NULL));
        const struct hashed_item hashed = hashed_item_of(&item, bytes);
        enum status verdict = judge(context, &hashed);
        struct replica_mark next = kept;
        own_count_item(&all, &entry);
        own_count_item(&next, &entry);
        if (verdict != STATUS_OK || next.items < all.items)
            moved(context, &hashed, own_last_place(&all), own_last_place(&next), verdict);
        if (verdict == STATUS_OK) {
            memmove(own->body + kept.bytes, own->body + byte, entry.bytes);
            memmove(own->contents + kept.content_bytes, own->contents + content, entry.content_bytes);
            own->items[kept.items] = entry;
            kept = next;
        } else {
            own_remove_key(own, entry.key);
        }
        byte += entry.bytes;
        content += entry.content_bytes;
    }
    own->filled = kept;
    return kept.items > 0 ? own->items[0].number : own->number;
}

void own_forget_emitted(struct own *own) {
    memset(own_table(own).words, 0, own->keys_width * sizeof *own->keys);
    own->keys_count = 0;
    own->keys_width = WIDTH_FIRST;
    for (uint32_t i = 0; i < own->filled.items; i++) own_add_key(own, own->items[i].key);
}
