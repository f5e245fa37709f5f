/* Clients' writes and the fleet's corrections share one lane. If either went past the index, a retry would not be recognised, and a
 * change of a list would not be credited to this member. So both enter the lane here. */
#include "http/server/state.h"

void submitting_begin(struct http *http) {
    recall_queue(http->index);
    dedup_mark(&http->index->dedup);
}

static bool submitting_is_on_subject(const struct machine *machine, const struct item_tell *tell) {
    uint64_t row;
    return tell->subject.topic.bytes > 0 ||
           (machine_find_question(machine, &tell->question, &row) == STATUS_OK && machine_is_subject(row));
}

enum status submitting_add(struct http *http, struct replica_time now, const struct hashed_item *hashed,
                           struct slice content, struct dedup_place *ret_place) {
    struct dedup_place place;
    TRY(replica_submit_hashed(http_replica(http), now, hashed, content, &place.seq, &place.index));
    recall_submitted(http->index, hashed, place);
    const struct item_tell *tell = &hashed->item->tell;
    if (hashed->item->kind == ITEM_TELL && moves_is_listing(tell) &&
        submitting_is_on_subject(http_machine(http), tell))
        text_put(&http->uncounted, hashed->bytes.data, hashed->bytes.bytes);
    *ret_place = place;
    return STATUS_OK;
}

void submitting_rewind(struct http *http, struct replica_mark mark) {
    replica_rewind(http_replica(http), mark);
    dedup_rewind(&http->index->dedup);
    text_free(&http->uncounted);
}

void submitting_announce(struct http *http, uint64_t count) {
    http->metrics.items_accepted += count;
    http->backend.submitted(http->backend.context);
}

void submitting_end(struct http *http, uint64_t count) {
    struct reader reader = reader_of(slice_of(http->uncounted.data, http->uncounted.bytes));
    struct item report;
    while (item_take(&reader, &report, NULL) == STATUS_OK) {
        moves_note_report(&http->index->moves, http_machine(http), http->self, &report.tell);
        SERVICES_CALL(http, on_report, http, &report.tell);
    }
    text_free(&http->uncounted);
    submitting_announce(http, count);
}
