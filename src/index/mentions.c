/* The questions that batches have evidence for (index/mentions.h). */
#include "index/mentions.h"

#include <stdlib.h>

#include "base/check.h"

struct mentions_batch {
    uint64_t seq;
    uint32_t first, end; /* its marks */
};

const struct question_id *mentions_question_of(const struct item *item) {
    if (item->kind == ITEM_TELL) return &item->tell.question;
    return item->kind == ITEM_RETRACT ? &item->retract.question : NULL;
}

/* Ids are hashes: any of their bits will do. */
static uint32_t mentions_mark_of(const struct question_id *id) {
    uint32_t mark;
    memcpy(&mark, id->bytes, sizeof mark);
    return mark;
}

/* Looking up. */

/* The number of known batches below `seq`. */
static uint32_t mentions_position(const struct mentions_lane *lane, uint64_t seq) {
    uint32_t low = 0, high = lane->batches_count;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (lane->batches[middle].seq < seq)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

static bool mentions_is_at(const struct mentions_lane *lane, uint32_t at, uint64_t seq) {
    return at < lane->batches_count && lane->batches[at].seq == seq;
}

/* NULL if no source knows the batch. */
static const struct mentions_lane *mentions_find(const struct mentions *mentions, uint32_t member, uint64_t seq) {
    for (unsigned source = 0; source < MENTIONS_SOURCES; source++) {
        const struct mentions_lane *lane = &mentions->lanes[source][member];
        if (mentions_is_at(lane, mentions_position(lane, seq), seq)) return lane;
    }
    return NULL;
}

uint64_t mentions_skip(const struct mentions *mentions, uint32_t member, uint64_t seq, const struct question_id *id) {
    const struct mentions_lane *lane = mentions_find(mentions, member, seq);
    if (lane == NULL) return seq;
    uint32_t mark = mentions_mark_of(id), at = mentions_position(lane, seq);
    for (uint32_t work = 0; work < MENTIONS_SKIP_WORK && mentions_is_at(lane, at, seq); at++, seq++) {
        const struct mentions_batch *batch = &lane->batches[at];
        for (uint32_t i = batch->first; i < batch->end; i++)
            if (lane->marks[i] == mark) return seq;
        work += 1 + batch->end - batch->first;
    }
    return seq;
}

/* Memory. */

static size_t mentions_lane_bytes(const struct mentions_lane *lane) {
    return lane->batches_count * sizeof *lane->batches + lane->marks_count * sizeof *lane->marks;
}

static void *mentions_make_room(void *array, uint32_t count, uint32_t *capacity, size_t size) {
    if (count < *capacity) return array;
    *capacity = count == 0 ? 64 : 2 * count;
    void *grown = realloc(array, *capacity * size);
    CHECK(grown != NULL);
    return grown;
}

static void mentions_forget(struct mentions *mentions, unsigned source, uint32_t member) {
    struct mentions_lane *lane = &mentions->lanes[source][member];
    mentions->bytes[source] -= mentions_lane_bytes(lane);
    free(lane->batches);
    free(lane->marks);
    *lane = (struct mentions_lane){0};
}

static uint32_t mentions_largest(const struct mentions_lane lanes[MEMBERS_MAX]) {
    uint32_t largest = 0;
    for (uint32_t m = 1; m < MEMBERS_MAX; m++)
        if (mentions_lane_bytes(&lanes[m]) > mentions_lane_bytes(&lanes[largest])) largest = m;
    return largest;
}

void mentions_free(struct mentions *mentions) {
    for (unsigned source = 0; source < MENTIONS_SOURCES; source++)
        for (uint32_t m = 0; m < MEMBERS_MAX; m++) mentions_forget(mentions, source, m);
}

/* Noting. */

static uint64_t mentions_last_seq(const struct mentions_lane *lane) {
    return lane->batches_count > 0 ? lane->batches[lane->batches_count - 1].seq : 0;
}

/* A reader may have begun in the middle of the lane. What it noted makes way for earlier batches. */
static void mentions_add_batch(struct mentions *mentions, enum mentions_source source, uint32_t member,
                               uint64_t seq) {
    struct mentions_lane *lane = &mentions->lanes[source][member];
    mentions->bytes[source] -= mentions_lane_bytes(lane);
    uint32_t at = mentions_position(lane, seq);
    if (at < lane->batches_count) lane->marks_count = lane->batches[at].first;
    lane->batches = mentions_make_room(lane->batches, at, &lane->batches_capacity, sizeof *lane->batches);
    lane->batches[at] = (struct mentions_batch){seq, lane->marks_count, lane->marks_count};
    lane->batches_count = at + 1;
    mentions->bytes[source] += mentions_lane_bytes(lane);
}

static void mentions_add_item(struct mentions *mentions, enum mentions_source source, uint32_t member,
                              const struct item *item) {
    const struct question_id *id = mentions_question_of(item);
    if (id == NULL) return;
    struct mentions_lane *lane = &mentions->lanes[source][member];
    struct mentions_batch *batch = &lane->batches[lane->batches_count - 1];
    uint32_t mark = mentions_mark_of(id), *recent = &mentions->recent[mark % MENTIONS_RECENT];
    if (*recent >= batch->first && *recent < batch->end && lane->marks[*recent] == mark) return;
    lane->marks = mentions_make_room(lane->marks, lane->marks_count, &lane->marks_capacity, sizeof mark);
    *recent = lane->marks_count;
    lane->marks[lane->marks_count++] = mark;
    batch->end = lane->marks_count;
    mentions->bytes[source] += sizeof mark;
}

void mentions_note_executed(struct mentions *mentions, uint32_t member, uint64_t seq, const struct item *items,
                            uint32_t count) {
    const struct mentions_lane *lanes = mentions->lanes[MENTIONS_EXECUTED];
    CHECK(seq > 0);
    if (seq != mentions_last_seq(&lanes[member])) {
        if (mentions->bytes[MENTIONS_EXECUTED] >= MENTIONS_BYTES_MAX)
            mentions_forget(mentions, MENTIONS_EXECUTED, mentions_largest(lanes));
        mentions_add_batch(mentions, MENTIONS_EXECUTED, member, seq);
    }
    for (uint32_t i = 0; i < count; i++) mentions_add_item(mentions, MENTIONS_EXECUTED, member, &items[i]);
}

void mentions_note_read(struct mentions *mentions, uint32_t member, uint64_t seq, struct item_cursor items) {
    struct item item;
    if (mentions->bytes[MENTIONS_READ] >= MENTIONS_BYTES_MAX || mentions_find(mentions, member, seq) != NULL) return;
    mentions_add_batch(mentions, MENTIONS_READ, member, seq);
    while (items_next(&items, &item, NULL) == STATUS_OK) mentions_add_item(mentions, MENTIONS_READ, member, &item);
}
