/* Clients' writes and the fleet's corrections share one lane. If either went past the index, a retry would not be recognised, and a
 * change of a list would not be credited to this member. So both enter the lane here. */
#include "http/best.h"
#include "http/state.h"

void submitting_begin(struct http *http) {
    recall_queue(http->index);
    dedup_mark(&http->index->dedup);
}

enum status submitting_add(struct http *http, struct replica_time now, const struct hashed_item *hashed,
                           struct slice content, struct dedup_place *ret_place) {
    struct dedup_place place;
    TRY(replica_submit_hashed(http_replica(http), now, hashed, content, &place.seq, &place.index));
    recall_submitted(http->index, hashed, place);
    if (hashed->item->kind == ITEM_TELL) {
        moves_note_report(&http->index->moves, http_machine(http), http->self, &hashed->item->tell);
        best_note_report(http, &hashed->item->tell);
    }
    *ret_place = place;
    return STATUS_OK;
}

void submitting_end(struct http *http, uint64_t count) {
    http->metrics.items_accepted += count;
    http->backend.submitted(http->backend.context);
}
