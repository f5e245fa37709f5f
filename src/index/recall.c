/* Reads this member's lane back in the background after a start, oldest first, so that retries are recognised across
 * a restart (index/dedup.h). */
#include <stdlib.h>

#include "base/check.h"
#include "index/index.h"

/* In one turn of the loop: about ten milliseconds. */
enum { ITEMS_A_STEP = 8192, BATCHES_A_STEP = 64 };

/* Moves to the next batch; a restarted lane skips numbers. */
static void go_on(struct index *index) {
    uint64_t next = replica_next_batch(index->source.replica, index->self, index->recall.seq);
    index->recall.seq = next != 0 ? next : UINT64_MAX;
}

/* Queued items come after everything that is read back. */
static void recall_waiting(void *context, struct replica_place place, struct slice bytes) {
    struct reader reader = reader_of(bytes);
    struct item item;
    if (item_take(&reader, &item, NULL) != STATUS_OK) return;
    struct index *index = context;
    recent_add(&index->recent, &item);
    const struct hashed_item hashed = hashed_item_of(&item, bytes);
    dedup_add(&index->dedup, &hashed, (struct dedup_place){place.seq, place.index});
}

void recall_start(struct index *index) {
    struct replica_lane lane;
    replica_each_waiting(index->source.replica, recall_waiting, index);
    replica_lane(index->source.replica, index->self, &lane);
    index->recall = (struct recall){.last = lane.tip.seq};
    go_on(index);
}

bool recall_is_whole(const struct index *index) { return index->recall.seq > index->recall.last; }

void recall_free(struct index *index) {
    free(index->recall.body);
    index->recall.body = NULL;
}

static void end_batch(struct index *index) {
    recall_free(index);
    go_on(index);
}

/* The body is copied, because the replica's next call invalidates it. */
static void begin_batch(struct index *index) {
    struct recall *recall = &index->recall;
    struct replica_batch batch;
    struct header header;
    if (index_read_batch(index, index->self, recall->seq, &batch, &header) != STATUS_OK || header.count == 0) {
        go_on(index); /* pruned or empty */
        return;
    }
    recall->body = malloc(batch.body.bytes);
    CHECK(recall->body != NULL);
    memcpy(recall->body, batch.body.data, batch.body.bytes);
    recall->index = 0;
    enum status opened = items_open(slice_of(recall->body, batch.body.bytes), header.count, &recall->cursor);
    if (opened != STATUS_OK) end_batch(index);
}

bool recall_step(struct index *index) {
    struct recall *recall = &index->recall;
    struct item item;
    struct slice bytes;
    unsigned batches = 0;
    dedup_mark(&index->dedup);
    for (unsigned i = 0; i < ITEMS_A_STEP && !recall_is_whole(index); i++) {
        if (recall->body == NULL) {
            if (batches++ == BATCHES_A_STEP) break;
            begin_batch(index);
        } else if (items_next(&recall->cursor, &item, &bytes) == STATUS_OK) {
            recent_add(&index->recent, &item);
            const struct hashed_item hashed = hashed_item_of(&item, bytes);
            dedup_add(&index->dedup, &hashed, (struct dedup_place){recall->seq, recall->index++});
        } else {
            end_batch(index);
        }
    }
    return !recall_is_whole(index);
}
