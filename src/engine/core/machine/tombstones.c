#include "machine/tombstones.h"

#include "base/num.h"

/* Ids are hashes. */
static uint32_t tombstones_chain(const struct question_id *id) {
    return (id->bytes[0] | (uint32_t)id->bytes[1] << 8) % TOMBSTONE_CHAINS;
}

static uint64_t tombstones_gone(const struct tombstones *tombstones) {
    return tombstones->count - num_min_u64(tombstones->count, TOMBSTONES_MAX);
}

bool tombstones_have(const struct tombstones *tombstones, const struct question_id *id) {
    for (uint64_t n = tombstones->newest[tombstones_chain(id)]; n > tombstones_gone(tombstones);
         n = tombstones->ring[n % TOMBSTONES_MAX].older)
        if (question_id_equal(&tombstones->ring[n % TOMBSTONES_MAX].id, id)) return true;
    return false;
}

void tombstones_add(struct tombstones *tombstones, const struct question_id *id) {
    uint64_t *newest = &tombstones->newest[tombstones_chain(id)];
    tombstones->ring[++tombstones->count % TOMBSTONES_MAX] = (struct tombstone){*id, *newest};
    *newest = tombstones->count;
}

/* Oldest first. Their numbers mean nothing outside this memory. */
void tombstones_save(const struct tombstones *tombstones, struct outlet *outlet) {
    outlet_put_u32(outlet, (uint32_t)(tombstones->count - tombstones_gone(tombstones)));
    for (uint64_t n = tombstones_gone(tombstones) + 1; n <= tombstones->count; n++)
        outlet_put(outlet, tombstones->ring[n % TOMBSTONES_MAX].id.bytes, QUESTION_ID_BYTES);
}

enum status tombstones_load(struct tombstones *tombstones, struct reader *reader) {
    uint32_t count;
    TRY(reader_u32_to(reader, TOMBSTONES_MAX, &count));
    if (tombstones->count > 0) memset(tombstones, 0, sizeof *tombstones);
    for (uint32_t i = 0; i < count; i++) {
        struct question_id id;
        struct slice bytes;
        TRY(reader_take(reader, QUESTION_ID_BYTES, &bytes));
        memcpy(id.bytes, bytes.data, QUESTION_ID_BYTES);
        tombstones_add(tombstones, &id);
    }
    return STATUS_OK;
}
