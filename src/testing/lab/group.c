#include "lab/group.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/region.h"
#include "codec/cbor.h"
#include "crypto/ed25519.h"
#include "crypto/sha256.h"

/* Address space for the state; only what is used is touched. */
#define STATE_BYTES (UINT64_C(1) << 32)
enum { HEADER_BYTES = 128, BATCH_HEAD_BYTES = 8 };

/* A batch of the block that is being made. */
struct emitted_batch {
    struct machine_batch batch;
    size_t deps;   /* index of its first dep */
    size_t header; /* offsets into the block's bytes */
    size_t header_bytes;
    size_t body;
    size_t body_bytes;
};

/* Grows as needed, never shrinks. */
struct heap {
    uint8_t *data;
    size_t bytes;
    size_t capacity;
};

struct group_lane {
    uint64_t seq;
    struct hash tip;
};

struct group {
    uint32_t members;
    struct machine *machine;
    void *memory;
    size_t memory_bytes;
    struct group_ears ears;
    struct group_lane lanes[MEMBERS_MAX];
    struct checkpoint checkpoint;

    /* The batch that is being filled. */
    struct heap items;
    uint32_t items_count;

    /* The block that is being made. */
    struct heap bytes;
    struct heap batches; /* struct emitted_batch */
    struct heap deps;    /* struct tip */
    struct heap order;   /* struct machine_batch */
    uint32_t last_read;  /* the batch that was read last: the next is usually near */

    struct heap leaves;  /* bytes of all leaves of the log */
    struct heap offsets; /* size_t: where each ends */
};

/* Memory. */

static void *heap_add(struct heap *heap, size_t bytes) {
    if (heap->bytes + bytes > heap->capacity) {
        heap->capacity = 2 * (heap->bytes + bytes);
        heap->data = realloc(heap->data, heap->capacity);
        CHECK(heap->data != NULL);
    }
    heap->bytes += bytes;
    return heap->data + heap->bytes - bytes;
}

static struct emitted_batch *emitted_at(const struct group *group, size_t index) {
    return (struct emitted_batch *)(void *)group->batches.data + index;
}

static size_t emitted_count(const struct group *group) { return group->batches.bytes / sizeof(struct emitted_batch); }

/* Setup and teardown. */

static void fill_genesis(uint32_t members, uint32_t rules, struct genesis *ret_genesis) {
    memset(ret_genesis, 0, sizeof *ret_genesis);
    (void)snprintf(ret_genesis->name, sizeof ret_genesis->name, "lab");
    ret_genesis->created_us = 1;
    ret_genesis->threshold = THRESHOLD_DEFAULT;
    ret_genesis->members = members;
    ret_genesis->rules = rules;
    for (uint32_t m = 0; m < members; m++) {
        uint8_t seed[ED25519_SEED_BYTES] = {(uint8_t)m, 1};
        uint8_t secret[SECRET_BYTES];
        (void)snprintf(ret_genesis->member_names[m], sizeof ret_genesis->member_names[m], "member-%u", m);
        ed25519_from_seed(seed, secret, ret_genesis->keys[m]);
    }
}

static void group_keep_leaf(struct group *group, struct slice bytes) {
    memcpy(heap_add(&group->leaves, bytes.bytes), bytes.data, bytes.bytes);
    size_t end = group->leaves.bytes;
    memcpy(heap_add(&group->offsets, sizeof end), &end, sizeof end);
}

struct group *group_new(uint32_t members) {
    return group_new_by(members, RULES_NEWEST);
}

struct group *group_new_by(uint32_t members, uint32_t rules) {
    return group_new_within(members, rules, STATE_BYTES);
}

struct group *group_new_within(uint32_t members, uint32_t rules, uint64_t budget) {
    struct group *group = calloc(1, sizeof *group);
    struct genesis *genesis = calloc(1, sizeof *genesis);
    uint8_t *bytes = malloc(GENESIS_BYTES_MAX);
    CHECK(group != NULL && genesis != NULL && bytes != NULL && members >= MEMBERS_MIN && members <= MEMBERS_MAX);
    fill_genesis(members, rules, genesis);
    genesis->state_bytes_max = budget;
    group->members = members;
    group->memory_bytes = machine_bytes(genesis);
    group->memory = region_take(group->memory_bytes);
    CHECK(group->memory != NULL);
    group->machine = machine_init(group->memory, group->memory_bytes, genesis);
    struct writer writer = writer_of(bytes, GENESIS_BYTES_MAX);
    genesis_put(&writer, genesis);
    group_keep_leaf(group, writer_slice(&writer));
    free(bytes);
    free(genesis);
    return group;
}

void group_free(struct group *group) {
    struct heap *heaps[] = {&group->items, &group->bytes,  &group->batches, &group->deps,
                            &group->order, &group->leaves, &group->offsets};
    for (size_t i = 0; i < sizeof heaps / sizeof *heaps; i++) free(heaps[i]->data);
    region_give(group->memory, group->memory_bytes);
    free(group);
}

void group_listen(struct group *group, struct group_ears ears) { group->ears = ears; }
const struct machine *group_machine(const struct group *group) { return group->machine; }

const struct roster *group_roster(const struct group *group) {
    const struct roster *next = machine_next_roster(group->machine);
    return next != NULL ? next : machine_roster(group->machine);
}

/* Batches. */

struct question_id group_say(struct group *group, uint32_t member, const struct item *item) {
    struct question_id id = {{0}};
    size_t before = group->items.bytes;
    struct writer writer = writer_of(heap_add(&group->items, ITEM_BYTES_MAX), ITEM_BYTES_MAX);
    item_put(&writer, item);
    CHECK(writer_status(&writer) == STATUS_OK);
    group->items.bytes = before + writer.bytes;
    if (item->kind == ITEM_ASK) item_question_id(member, writer_slice(&writer), &id);
    group->items_count++;
    return id;
}

/* The batch's leaf: a simplified, unsigned header. */
static void fill_header(struct group *group, struct emitted_batch *emitted) {
    struct hash hash;
    sha256_of(slice_of(group->bytes.data + emitted->body, emitted->body_bytes), &hash);
    struct writer writer = writer_of(heap_add(&group->bytes, HEADER_BYTES), HEADER_BYTES);
    writer_put_text(&writer, "header");
    writer_put_u32(&writer, emitted->batch.member);
    writer_put_u64(&writer, emitted->batch.seq);
    writer_put_u64(&writer, emitted->batch.wall_us);
    writer_put(&writer, hash.bytes, HASH_BYTES);
    CHECK(writer_status(&writer) == STATUS_OK);
    sha256_of(writer_slice(&writer), &emitted->batch.hash);
    group->bytes.bytes -= HEADER_BYTES - writer.bytes;
    emitted->header_bytes = writer.bytes;
    emitted->header = group->bytes.bytes - writer.bytes;
}

static uint32_t add_deps(struct group *group, uint32_t member) {
    uint32_t count = 0;
    for (uint32_t m = 0; m < group->members; m++) {
        if (m == member || group->lanes[m].seq == 0) continue;
        struct tip tip = {m, group->lanes[m].seq, group->lanes[m].tip};
        memcpy(heap_add(&group->deps, sizeof tip), &tip, sizeof tip);
        count++;
    }
    return count;
}

void group_emit_batch(struct group *group, uint32_t member, uint64_t wall_us, bool sees_others) {
    struct group_lane *lane = &group->lanes[member];
    struct emitted_batch emitted = {.batch = {.member = member, .seq = ++lane->seq, .wall_us = wall_us},
                                    .body = group->bytes.bytes,
                                    .deps = group->deps.bytes / sizeof(struct tip)};
    uint8_t head[BATCH_HEAD_BYTES];
    struct writer writer = writer_of(head, sizeof head);
    cbor_put_array(&writer, group->items_count);
    emitted.body_bytes = writer.bytes + group->items.bytes;
    CHECK(emitted.body_bytes <= BATCH_BYTES_MAX && group->items_count <= BATCH_ITEMS_MAX);
    uint8_t *body = heap_add(&group->bytes, emitted.body_bytes);
    memcpy(body, head, writer.bytes);
    if (group->items.bytes > 0) memcpy(body + writer.bytes, group->items.data, group->items.bytes);
    fill_header(group, &emitted);
    if (sees_others) emitted.batch.deps_count = add_deps(group, member);
    lane->tip = emitted.batch.hash;
    memcpy(heap_add(&group->batches, sizeof emitted), &emitted, sizeof emitted);
    group->items.bytes = 0;
    group->items_count = 0;
}

/* Execution. */

static enum status group_read_batch(void *context, const struct hash *hash, struct slice *ret_header,
                                    struct slice *ret_body) {
    struct group *group = context;
    size_t count = emitted_count(group);
    for (size_t i = 0; i < count; i++) {
        uint32_t at = (uint32_t)((group->last_read + i) % count);
        const struct emitted_batch *emitted = emitted_at(group, at);
        if (!hash_equal(&emitted->batch.hash, hash)) continue;
        group->last_read = at;
        *ret_header = slice_of(group->bytes.data + emitted->header, emitted->header_bytes);
        *ret_body = slice_of(group->bytes.data + emitted->body, emitted->body_bytes);
        return STATUS_OK;
    }
    return STATUS_NOT_FOUND;
}

static void group_on_leaf(void *context, uint64_t index, struct slice bytes, const struct hash *hash) {
    struct group *group = context;
    struct record_suspicion suspicion;
    struct record_belief verdict;
    enum record_kind kind;
    (void)index;
    (void)hash;
    group_keep_leaf(group, bytes);
    if (group->ears.judged != NULL && record_belief_read(bytes, &kind, &verdict) == STATUS_OK)
        group->ears.judged(group->ears.context, &verdict);
    if (group->ears.alarmed != NULL && bytes.bytes <= RECORD_SUSPICION_BYTES_MAX &&
        record_suspicion_read(bytes, &suspicion) == STATUS_OK)
        group->ears.alarmed(group->ears.context, &suspicion);
}

static enum status group_read_leaf(void *context, uint64_t index, struct slice *ret_bytes) {
    const struct group *group = context;
    const size_t *ends = (const size_t *)(void *)group->offsets.data;
    if (index >= group->offsets.bytes / sizeof *ends) return STATUS_NOT_FOUND;
    size_t start = index == 0 ? 0 : ends[index - 1];
    *ret_bytes = slice_of(group->leaves.data + start, ends[index] - start);
    return STATUS_OK;
}

/* Finds the refused item by its index. */
static void group_on_refused(void *context, uint32_t member, uint64_t seq, uint32_t place, enum status why) {
    struct group *group = context;
    if (group->ears.refused == NULL) return;
    for (size_t i = 0; i < emitted_count(group); i++) {
        const struct emitted_batch *emitted = emitted_at(group, i);
        struct reader reader = reader_of(slice_of(group->bytes.data + emitted->body, emitted->body_bytes));
        uint64_t count;
        struct item item;
        if (emitted->batch.member != member || emitted->batch.seq != seq) continue;
        MUST(cbor_take_array(&reader, &count));
        CHECK(place < count);
        for (uint32_t n = 0; n <= place; n++) MUST(item_take(&reader, &item, NULL));
        group->ears.refused(group->ears.context, member, &item, why);
        return;
    }
}

/* The cut: the tip of each lane that advanced, members ascending. */
static void fill_entries(const struct group *group, struct block *block) {
    bool moved[MEMBERS_MAX] = {false};
    for (size_t i = 0; i < emitted_count(group); i++) moved[emitted_at(group, i)->batch.member] = true;
    for (uint32_t m = 0; m < group->members; m++) {
        if (moved[m])
            block->entries[block->entries_count++] = (struct tip){m, group->lanes[m].seq, group->lanes[m].tip};
    }
}

/* A new key's lane begins in its epoch. */
static void group_follow_keys(struct group *group) {
    const struct roster *now = machine_roster(group->machine), *next = group_roster(group);
    for (uint32_t m = 0; m < group->members; m++)
        if (memcmp(now->keys[m], next->keys[m], KEY_BYTES) != 0)
            group->lanes[m] = (struct group_lane){.seq = seq_base(next->epoch)};
}

void group_block(struct group *group) {
    static struct block block;
    size_t count = emitted_count(group);
    uint64_t height = machine_height(group->machine) + 1;
    struct hash block_hash;
    struct machine_ports ports = {
        group, group_read_batch, group_on_leaf, group_read_leaf, group_on_refused, NULL, NULL, NULL};
    memset(&block, 0, sizeof block);
    block.epoch = group_roster(group)->epoch;
    block.view = height;
    block.height = height;
    fill_entries(group, &block);
    sha256_of(slice_of(&height, sizeof height), &block_hash);
    group->order.bytes = 0;
    struct machine_batch *batches = heap_add(&group->order, (count + 1) * sizeof *batches);
    for (size_t i = 0; i < count; i++) {
        batches[i] = emitted_at(group, i)->batch;
        batches[i].deps = (const struct tip *)(void *)group->deps.data + emitted_at(group, i)->deps;
    }
    group->last_read = 0;
    machine_execute(group->machine, &block, &block_hash, batches, count, &ports, &group->checkpoint);
    group_follow_keys(group);
    group->bytes.bytes = 0;
    group->batches.bytes = 0;
    group->deps.bytes = 0;
}
