/* Opening the index, and handing the member's events to its parts (index/index.h). */
#include "index/index.h"

#include <stdlib.h>

#include "base/check.h"
#include "index/timeline.h"

const struct machine *index_machine(const struct index *index) { return replica_machine(index->source.replica); }

struct replica_time index_now(const struct index *index) {
    struct replica_time now;
    index->source.now(index->source.context, &now);
    return now;
}

bool index_has_room(const struct index *index) {
    return index->source.has_room == NULL || index->source.has_room(index->source.context);
}

enum status index_read_batch(const struct index *index, uint32_t member, uint64_t seq,
                             struct replica_batch *ret_batch, struct header *ret_header) {
    struct hash hash;
    TRY(replica_batch(index->source.replica, member, seq, ret_batch));
    return header_read(ret_batch->header, machine_chain(index_machine(index)), ret_header, &hash);
}

struct index *index_open(const struct index_source *source, const char *directory) {
    struct index *index = calloc(1, sizeof *index);
    struct replica_status status;
    CHECK(index != NULL);
    replica_status(source->replica, &status);
    index->source = *source;
    index->self = status.self;
    index->certified_height = status.certified_height;
    sidecar_init(&index->timeline, &timeline_layout, directory);
    follow_load(index);
    publisher_init(index, directory);
    remember_recall(index);
    recall_start(index);
    return index;
}

void index_close(struct index *index) {
    if (index == NULL) return;
    catalog_free(&index->catalog);
    mentions_free(&index->mentions);
    sidecar_free(&index->timeline);
    sidecar_free(&index->publisher.collection);
    dedup_free(&index->dedup);
    recall_free(index);
    remember_free(index);
    free(index);
}

void index_on_event(struct index *index, const struct replica_event *event) {
    if (event->kind == EVENT_BELIEF) follow_note(index, event->belief);
    if (event->kind == EVENT_EXECUTED) remember_executed(index, event->height);
    if (event->kind == EVENT_REFUSED && event->member == index->self) remember_refused(index, event);
}

void index_on_executed(struct index *index, uint32_t member, uint64_t seq, const struct item *items, uint32_t count) {
    mentions_note_executed(&index->mentions, member, seq, items, count);
}

void index_committed(struct index *index) {
    struct replica_status status;
    replica_status(index->source.replica, &status);
    index->certified_height = status.certified_height;
}
