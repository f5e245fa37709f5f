/* The batches that have evidence for each question (index/mentions.h). */
#include "index/mentions.h"

#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "index/index.h"
#include "machine/topic_reads.h"

/* Items in one portion of old batches, and what opening a batch counts for. */
enum { MENTIONS_PORTION = 4096, MENTIONS_BATCH_WORK = 32 };
enum { MENTIONS_SKIPPED_MAX = 4 };
/* Questions that are looked up side by side. */
enum { MENTIONS_GROUP = 32 };

const struct question_id *mentions_question_of(const struct item *item) {
    if (item->kind == ITEM_TELL) return &item->tell.question;
    return item->kind == ITEM_RETRACT ? &item->retract.question : NULL;
}

static struct chunk_key mentions_key(int64_t number, struct store_lane_place batch) {
    return (struct chunk_key){number, batch.member, (int64_t)num_min_u64(batch.seq, INT64_MAX - 1)};
}

static void mentions_put(struct index_store *store, int64_t number, struct store_lane_place batch) {
    if (store_failure(store) == NULL)
        runs_put(store->file.runs, &(struct chunk_entry){.key = mentions_key(number, batch)});
}

/* New batches. */

static uint32_t *mentions_recent(struct mentions *mentions, const struct question_id *id) {
    return &mentions->recent[(id->bytes[0] | (unsigned)id->bytes[1] << 8) % MENTIONS_RECENT];
}

static void mentions_add(struct mentions *mentions, const struct question_id *id, struct store_lane_place batch) {
    uint32_t *recent = mentions_recent(mentions, id);
    const struct mention *same = *recent < mentions->count ? &mentions->block[*recent] : NULL;
    if (same != NULL && question_id_equal(&same->id, id) && same->batch.seq == batch.seq &&
        same->batch.member == batch.member)
        return;
    if (mentions->count == mentions->capacity) {
        mentions->capacity = mentions->capacity == 0 ? 16 : 2 * mentions->capacity;
        struct mention *block = realloc(mentions->block, mentions->capacity * sizeof *block);
        CHECK(block != NULL);
        mentions->block = block;
    }
    mentions->block[mentions->count] = (struct mention){*id, batch, *recent};
    *recent = (uint32_t)mentions->count++;
}

void mentions_note(struct mentions *mentions, struct store_lane_place batch, const struct item *items,
                   uint32_t count) {
    if (mentions->heard_from[batch.member] == 0) mentions->heard_from[batch.member] = batch.seq;
    for (uint32_t i = 0; i < count; i++) {
        const struct question_id *id = mentions_question_of(&items[i]);
        if (id != NULL) mentions_add(mentions, id, batch);
    }
}

static bool mentions_is_at(const struct mentions *mentions, size_t at, const struct question_id *id) {
    return at < mentions->count && mentions->block[at].batch.seq != 0 &&
           question_id_equal(&mentions->block[at].id, id);
}

void mentions_changed(struct index *index, const struct question_id *id, int64_t number) {
    struct mentions *mentions = &index->mentions;
    size_t at = mentions->next;
    while (at < mentions->count && at < mentions->next + MENTIONS_SKIPPED_MAX && !mentions_is_at(mentions, at, id))
        at++;
    if (!mentions_is_at(mentions, at, id)) at = *mentions_recent(mentions, id);
    if (!mentions_is_at(mentions, at, id)) return;
    mentions_put(&index->store, number, mentions->block[at].batch);
    mentions->block[at].batch.seq = 0;
    mentions->next = at + 1;
}

/* The walk is bounded, since ids can be made to share a slot. What it misses is looked up at the end of the block. */
void mentions_case_changed(struct index *index, const struct question_id *id, int64_t number) {
    struct mentions *mentions = &index->mentions;
    const uint32_t *recent = mentions_recent(mentions, id);
    for (size_t at = *recent, end = mentions->count, steps = 0; at < end && steps < MEMBERS_MAX; steps++) {
        struct mention *mention = &mentions->block[at];
        if (mentions_recent(mentions, &mention->id) != recent) return;
        if (mentions_is_at(mentions, at, id)) {
            mentions_put(&index->store, number, mention->batch);
            mention->batch.seq = 0;
        }
        end = at;
        at = mention->earlier;
    }
}

void mentions_free(struct mentions *mentions) {
    free(mentions->block);
    mentions->block = NULL;
    mentions->count = mentions->capacity = mentions->next = 0;
}

static void mentions_foresee(const struct machine *machine, const struct mentions *mentions, size_t from) {
    struct question_id ids[MENTIONS_GROUP];
    size_t count = 0;
    for (size_t i = from; i < num_min_size(from + MENTIONS_GROUP, mentions->count); i++)
        if (mentions->block[i].batch.seq != 0) ids[count++] = mentions->block[i].id;
    if (count > 0) machine_foresee_subjects(machine, ids, count);
}

void mentions_end_block(struct index *index) {
    const struct machine *machine = index_machine(index);
    for (size_t i = 0; i < index->mentions.count; i++) {
        const struct mention *mention = &index->mentions.block[i];
        struct sealed_case sealed;
        uint64_t at;
        if (i % MENTIONS_GROUP == 0) mentions_foresee(machine, &index->mentions, i);
        if (mention->batch.seq == 0) continue;
        if (machine_find_question(machine, &mention->id, &at) == STATUS_OK)
            mentions_put(&index->store, (int64_t)machine_glance(machine, at).number, mention->batch);
        else if (sealed_find(&index->sealed, &mention->id, &sealed))
            mentions_put(&index->store, sealed.number, mention->batch);
    }
    mentions_free(&index->mentions);
}

/* Old batches. */

/* A question that the catalog doesn't have yet gets its row later. */
static void mentions_read_item(struct index *index, const struct item *item, struct store_lane_place batch) {
    const struct question_id *id = mentions_question_of(item);
    int64_t number;
    if (id != NULL && index_look_number(index, id, &number)) mentions_put(&index->store, number, batch);
}

/* Returns the work done; 0 if the batch is damaged, and has to be tried again once it is repaired. */
static uint32_t mentions_read_batch(struct index *index, struct store_lane_place *place) {
    uint32_t from = index->mentions.items_read, at = 0;
    struct replica_batch batch;
    struct header header;
    struct item_cursor items = {0};
    struct item item;
    enum status status = index_read_batch(index, place->member, place->seq, &batch, &header);
    if (status != STATUS_OK && status != STATUS_NOT_FOUND) return 0;
    if (status == STATUS_OK && items_open(batch.body, header.count, &items) != STATUS_OK) items.left = 0;
    for (; items.left > 0 && at < from + MENTIONS_PORTION && items_next(&items, &item, NULL) == STATUS_OK; at++)
        if (at >= from) mentions_read_item(index, &item, *place);
    bool is_done = at < from + MENTIONS_PORTION;
    index->mentions.items_read = is_done ? 0 : at;
    place->seq += is_done;
    return MENTIONS_BATCH_WORK + at;
}

bool mentions_read_old(struct index *index) {
    struct store_lane_place *place = &index->store.position.unread_batch;
    uint32_t members = machine_members(index_machine(index));
    if (!follow_is_whole(index) || !index_has_room(index)) return false;
    for (uint32_t work = 0, done; work < MENTIONS_PORTION && place->member < members; work += done) {
        struct replica_lane lane;
        replica_lane(index_replica(index), place->member, &lane);
        uint64_t heard_from = index->mentions.heard_from[place->member];
        uint64_t seq = replica_next_batch(index_replica(index), place->member, place->seq > 0 ? place->seq - 1 : 0);
        if (seq != place->seq) index->mentions.items_read = 0;
        index->follower.is_dirty = true;
        done = 1;
        if (seq == 0 || seq > lane.committed_seq || (heard_from != 0 && seq >= heard_from)) {
            *place = (struct store_lane_place){.member = place->member + 1};
            continue;
        }
        place->seq = seq;
        done = mentions_read_batch(index, place);
        if (done == 0) return false;
    }
    return place->member < members;
}

/* Looking up. */

uint64_t mentions_next(struct index *index, int64_t number, struct store_lane_place from) {
    const struct store_lane_place *unread = &index->store.position.unread_batch;
    struct chunk_entry found;
    bool is_found = follow_is_whole(index) && runs_seek(index->store.file.runs, mentions_key(number, from), &found) &&
                    found.key.number == number && found.key.part == from.member;
    uint64_t next = is_found ? num_max_u64((uint64_t)found.key.step, from.seq) : UINT64_MAX;
    if (!follow_is_whole(index) || from.member > unread->member) return from.seq;
    return from.member < unread->member ? next : num_min_u64(next, num_max_u64(from.seq, unread->seq));
}

/* Pruning. */

struct mentions_sieve {
    struct index *index;
    uint64_t first[MEMBERS_MAX]; /* the oldest batch of each lane */
};

static bool mentions_keeps(void *context, const struct chunk_key *key) {
    struct mentions_sieve *sieve = context;
    return (uint64_t)key->step >= sieve->first[key->part % MEMBERS_MAX] &&
           pruning_keeps_question(sieve->index, key->number);
}

bool mentions_sweep(struct index *index, struct runs_place *place) {
    struct mentions_sieve sieve = {.index = index};
    for (uint32_t m = 0; m < machine_members(index_machine(index)) && index->pruning.base > 0; m++) {
        sieve.first[m] = replica_next_batch(index_replica(index), m, 0);
        if (sieve.first[m] == 0) sieve.first[m] = UINT64_MAX;
    }
    return store_failure(&index->store) == NULL &&
           runs_sweep(index->store.file.runs, place, (struct runs_sieve){mentions_keeps, &sieve});
}
