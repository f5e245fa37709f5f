/* Records this member's items that execution refused (api/ignored.h). They are noted during a block and looked up
 * afterwards, reading each batch once.
 *
 * Invariant: the record is stored in the step that executes the block, so both become durable together. */
#include <stdlib.h>

#include "base/check.h"
#include "index/index.h"

/* Further refusals in one block are not counted. */
enum { REFUSED_MAX = 1 << 20 };

void remember_refused(struct index *index, const struct replica_event *event) {
    struct refused_list *list = &index->refused;
    if (list->count == REFUSED_MAX) return;
    if (list->count == list->capacity) {
        size_t capacity = list->capacity == 0 ? 64 : 2 * list->capacity;
        struct refused_item *items = realloc(list->items, capacity * sizeof *items);
        CHECK(items != NULL);
        list->items = items;
        list->capacity = capacity;
    }
    list->items[list->count++] = (struct refused_item){event->seq, event->item, event->status};
}

static void remember_item(struct index *index, const struct item *item, const struct refused_item *refused,
                          uint64_t height) {
    bool is_retract = item->kind == ITEM_RETRACT;
    if (item->kind != ITEM_TELL && !is_retract) return;
    struct slice observation = is_retract ? item->retract.observation : item->tell.observation;
    struct ignored_item ignored = {.seq = refused->seq,
                                   .index = refused->index,
                                   .height = height,
                                   .why = refused->why,
                                   .is_retract = is_retract,
                                   .observation_bytes = (uint32_t)observation.bytes};
    memcpy(ignored.observation, observation.data, observation.bytes);
    ignored_add(&index->ignored, is_retract ? &item->retract.question : &item->tell.question, &ignored);
}

/* Looks up the refusals of one batch, which are in item order. */
static void remember_look_up(struct index *index, const struct refused_item *refused, size_t count, uint64_t height) {
    struct replica_batch batch;
    struct item_cursor cursor;
    struct item item;
    struct slice bytes;
    struct header header;
    if (index_read_batch(index, index->self, refused->seq, &batch, &header) != STATUS_OK) return;
    if (items_open(batch.body, header.count, &cursor) != STATUS_OK) return;
    for (uint32_t i = 0; count > 0 && items_next(&cursor, &item, &bytes) == STATUS_OK; i++) {
        if (i != refused->index) continue;
        remember_item(index, &item, refused, height);
        refused++;
        count--;
    }
}

void remember_executed(struct index *index, uint64_t height) {
    struct refused_list *list = &index->refused;
    for (size_t from = 0, to; from < list->count; from = to) {
        to = from + 1;
        while (to < list->count && list->items[to].seq == list->items[from].seq) to++;
        remember_look_up(index, list->items + from, to - from, height);
    }
    if (list->capacity > 0) remember_free(index);
    if (index->source.keep_note == NULL) return;
    for (uint32_t number = ignored_changed(&index->ignored); number < IGNORED_QUESTIONS;
         number = ignored_changed(&index->ignored)) {
        uint8_t bytes[IGNORED_BYTES];
        struct writer writer = writer_of(bytes, sizeof bytes);
        ignored_put(&index->ignored, number, &writer);
        CHECK(writer_status(&writer) == STATUS_OK);
        index->source.keep_note(index->source.context, number, writer_slice(&writer));
    }
}

/* A retry of a refused item must not be answered as accepted. */
static void recall_note(void *context, uint32_t number, struct slice bytes) {
    struct index *index = context;
    if (ignored_take(&index->ignored, number, bytes) != STATUS_OK) return;
    const struct ignored_question *question = &index->ignored.questions[number];
    for (uint32_t i = 0; i < question->named; i++)
        dedup_refused(&index->dedup, (struct dedup_place){question->newest[i].seq, question->newest[i].index});
}

/* The state has a member's report for as long as a second one would be a duplicate. Beyond that, only the notes can vouch for it. */
bool remember_is_in_doubt(const struct index *index, const struct hashed_item *hashed, struct dedup_place place) {
    const struct question_id *id = mentions_question_of(hashed->item);
    const bool was_heard = index->heard_from != 0 && place.seq >= index->heard_from;
    struct replica_lane lane;
    if (id == NULL || (was_heard && !dedup_may_have_forgotten(&index->dedup, place))) return false;
    replica_lane(index_replica(index), index->self, &lane);
    return place.seq <= lane.committed_seq &&
           machine_check_hashed(index_machine(index), index->self, hashed) != STATUS_DUPLICATE_OBSERVATION &&
           ignored_may_have(&index->ignored, id, place.seq, place.index);
}

void remember_recall(struct index *index) {
    if (index->source.each_note != NULL) index->source.each_note(index->source.context, recall_note, index);
}

void remember_free(struct index *index) {
    free(index->refused.items);
    index->refused = (struct refused_list){0};
}
