/* Carries waiting writes along when their items move: when this member's lane restarts, and when batches that it had
 * forgotten come in ahead of its queue (docs/trust/protocol.md 2).
 *
 * Invariant: a write is never acknowledged on the strength of a batch that only took its promised position. */
#include "base/num.h"
#include "http/server/state.h"

static void carry_cast_off(struct submission *s) {
    s->is_adrift = true;
    s->old_first = (struct replica_place){s->first_seq, s->first_index};
    s->old_last = (struct replica_place){s->seq, s->index};
}

/* The old lane ends at its last executed batch. */
static void carry_lane(struct http *http) {
    struct replica_lane lane;
    replica_lane(http_replica(http), http->self, &lane);
    if (lane.begun <= http->durable.seq) return;
    if (!replica_is_resubmitting(http_replica(http)) || http->abandoned.last <= http->executed_seq)
        http->abandoned.first = http->executed_seq + 1;
    http->abandoned.last = lane.begun;
    for (struct request *request = http->writes.first; request != NULL; request = request->next) {
        struct submission *s = &request->submission;
        if (!s->is_placed || s->is_executed) continue;
        s->is_void = s->seq < lane.begun;
        if (s->is_void || !s->is_adrift) carry_cast_off(s);
    }
}

static void carry_queue(struct submission *s, const struct replica_event *event) {
    uint64_t *seqs[] = {&s->first_seq, &s->seq, &s->old_first.seq, &s->old_last.seq};
    for (size_t i = 0; i < sizeof seqs / sizeof seqs[0]; i++)
        if (*seqs[i] >= event->seq) *seqs[i] += event->to_seq - event->seq;
    truths_on_event(s->truths, event);
}

static void carry_left_out(struct submission *s, const struct replica_event *event) {
    if (!replica_was_said(event->status)) {
        waiting_note_refusal(s, event);
    } else if (s->accepted > 0) {
        s->accepted--;
        s->duplicates++;
        s->existed = s->is_ask && s->asked.bytes == 0;
    }
}

static void carry_item(struct submission *s, const struct replica_event *event) {
    const struct replica_place from = {event->seq, event->item};
    bool is_kept = event->status == STATUS_OK;
    /* The queue is sifted before the lane's restart is announced. */
    if (!s->is_adrift) carry_cast_off(s);
    if (place_is_behind(s->old_first, from) || place_is_behind(from, s->old_last)) return;
    truths_on_event(s->truths, event);
    if (!is_kept) carry_left_out(s, event);
    if (!place_is_behind(from, s->old_first)) {
        s->first_seq = event->to_seq;
        s->first_index = event->to_item;
    }
    if (place_is_behind(s->old_last, from)) return;
    s->is_void = false;
    s->seq = event->to_seq;
    s->index = event->to_item;
    if (is_kept) return;
    s->seq -= s->index == 0;
    s->index = s->index == 0 ? BATCH_ITEMS_MAX - 1 : s->index - 1;
}

void carry_on_event(struct http *http, const struct replica_event *event) {
    if (event->kind == EVENT_EPOCH || event->kind == EVENT_LANE) {
        carry_lane(http);
        return;
    }
    for (struct request *request = http->writes.first; request != NULL; request = request->next) {
        struct submission *s = &request->submission;
        if (s->is_placed && !s->is_executed) (event->kind == EVENT_QUEUE_MOVED ? carry_queue : carry_item)(s, event);
    }
}

void carry_repeated(struct request *request, uint64_t seq) {
    const struct http *http = request->http;
    if (seq >= http->abandoned.first && seq <= http->abandoned.last && replica_is_resubmitting(http_replica(http)))
        request->submission.is_adrift = true;
}

void carry_settle(struct request *request) {
    struct submission *s = &request->submission;
    struct replica_lane lane;
    if (!s->is_adrift || replica_is_resubmitting(http_replica(request->http))) return;
    replica_lane(http_replica(request->http), request->http->self, &lane);
    s->is_adrift = false;
    /* A repetition does not know which of the resubmitted batches have its items. */
    if (s->duplicates > 0) s->awaited_seq = lane.tip.seq;
    if (s->is_void && s->accepted > 0) return;
    s->is_void = false;
    if (s->is_executed) return;
    s->is_executed = num_max_u64(s->seq, s->awaited_seq) <= lane.committed_seq;
    s->height = machine_height(http_machine(request->http));
}
