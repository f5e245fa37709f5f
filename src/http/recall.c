/* Reads this member's lane back in the background after a start, oldest first, so that retries are recognised across
 * a restart (api/dedup.h). */
#include <stdlib.h>

#include "base/check.h"
#include "http/state.h"

/* In one turn of the loop: about ten milliseconds. */
enum { ITEMS_A_STEP = 8192, BATCHES_A_STEP = 64 };

/* Moves to the next batch; a restarted lane skips numbers. */
static void go_on(struct http *http) {
    uint64_t next = replica_next_batch(http_replica(http), http->self, http->recall.seq);
    http->recall.seq = next != 0 ? next : UINT64_MAX;
}

/* Queued items come after everything that is read back. */
static void recall_waiting(void *context, struct replica_place place, struct slice bytes) {
    struct reader reader = reader_of(bytes);
    struct item item;
    if (item_take(&reader, &item, NULL) != STATUS_OK) return;
    struct http *http = context;
    recent_add(&http->recent, &item);
    const struct hashed_item hashed = hashed_item_of(&item, bytes);
    dedup_add(&http->dedup, &hashed, (struct dedup_place){place.seq, place.index});
}

void recall_start(struct http *http) {
    struct replica_lane lane;
    replica_each_waiting(http_replica(http), recall_waiting, http);
    replica_lane(http_replica(http), http->self, &lane);
    http->recall = (struct recall){.last = lane.tip.seq};
    go_on(http);
}

bool recall_is_whole(const struct http *http) { return http->recall.seq > http->recall.last; }

void recall_free(struct http *http) {
    free(http->recall.body);
    http->recall.body = NULL;
}

static void end_batch(struct http *http) {
    recall_free(http);
    go_on(http);
}

/* The body is copied, because the replica's next call invalidates it. */
static void begin_batch(struct http *http) {
    struct recall *recall = &http->recall;
    struct replica_batch batch;
    struct header header;
    if (http_read_batch(http, http->self, recall->seq, &batch, &header) != STATUS_OK || header.count == 0) {
        go_on(http); /* pruned or empty */
        return;
    }
    recall->body = malloc(batch.body.bytes);
    CHECK(recall->body != NULL);
    memcpy(recall->body, batch.body.data, batch.body.bytes);
    recall->index = 0;
    enum status opened = items_open(slice_of(recall->body, batch.body.bytes), header.count, &recall->cursor);
    if (opened != STATUS_OK) end_batch(http);
}

bool recall_step(struct http *http) {
    struct recall *recall = &http->recall;
    struct item item;
    struct slice bytes;
    unsigned batches = 0;
    dedup_mark(&http->dedup);
    for (unsigned i = 0; i < ITEMS_A_STEP && !recall_is_whole(http); i++) {
        if (recall->body == NULL) {
            if (batches++ == BATCHES_A_STEP) break;
            begin_batch(http);
        } else if (items_next(&recall->cursor, &item, &bytes) == STATUS_OK) {
            recent_add(&http->recent, &item);
            const struct hashed_item hashed = hashed_item_of(&item, bytes);
            dedup_add(&http->dedup, &hashed, (struct dedup_place){recall->seq, recall->index++});
        } else {
            end_batch(http);
        }
    }
    return !recall_is_whole(http);
}
