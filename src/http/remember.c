/* Records this member's items that execution refused (api/ignored.h). They are noted during a block and looked up
 * afterwards, reading each batch once.
 *
 * Invariant: the record is stored in the step that executes the block, so both become durable together. */
#include <stdlib.h>

#include "base/check.h"
#include "http/state.h"

/* Further refusals in one block are not counted. */
enum { REFUSED_MAX = 1 << 20 };

void remember_refused(struct http *http, const struct replica_event *event) {
    struct refused_list *list = &http->refused;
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

static void remember_item(struct http *http, const struct item *item, const struct refused_item *refused,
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
    ignored_add(&http->ignored, is_retract ? &item->retract.question : &item->tell.question, &ignored);
}

/* Looks up the refusals of one batch, which are in item order. */
static void remember_look_up(struct http *http, const struct refused_item *refused, size_t count, uint64_t height) {
    struct replica_batch batch;
    struct item_cursor cursor;
    struct item item;
    struct slice bytes;
    struct header header;
    if (http_read_batch(http, http->self, refused->seq, &batch, &header) != STATUS_OK) return;
    if (items_open(batch.body, header.count, &cursor) != STATUS_OK) return;
    for (uint32_t i = 0; count > 0 && items_next(&cursor, &item, &bytes) == STATUS_OK; i++) {
        if (i != refused->index) continue;
        remember_item(http, &item, refused, height);
        refused++;
        count--;
    }
}

void remember_executed(struct http *http, uint64_t height) {
    struct refused_list *list = &http->refused;
    for (size_t from = 0, to; from < list->count; from = to) {
        to = from + 1;
        while (to < list->count && list->items[to].seq == list->items[from].seq) to++;
        remember_look_up(http, list->items + from, to - from, height);
    }
    if (list->capacity > 0) remember_free(http);
    if (http->backend.keep_note == NULL) return;
    for (uint32_t number = ignored_changed(&http->ignored); number < IGNORED_QUESTIONS;
         number = ignored_changed(&http->ignored)) {
        uint8_t bytes[IGNORED_BYTES];
        struct writer writer = writer_of(bytes, sizeof bytes);
        ignored_put(&http->ignored, number, &writer);
        CHECK(writer_status(&writer) == STATUS_OK);
        http->backend.keep_note(http->backend.context, number, writer_slice(&writer));
    }
}

/* A retry of a refused item must not be answered as accepted. */
static void recall_note(void *context, uint32_t number, struct slice bytes) {
    struct http *http = context;
    if (ignored_take(&http->ignored, number, bytes) != STATUS_OK) return;
    const struct ignored_question *question = &http->ignored.questions[number];
    for (uint32_t i = 0; i < question->named; i++)
        dedup_refused(&http->dedup, (struct dedup_place){question->newest[i].seq, question->newest[i].index});
}

void remember_recall(struct http *http) {
    if (http->backend.each_note != NULL) http->backend.each_note(http->backend.context, recall_note, http);
}

void remember_free(struct http *http) {
    free(http->refused.items);
    http->refused = (struct refused_list){0};
}
