/* Requests that wait for news. Invariant: a request is suspended exactly while it is in the list, and the list never
 * holds more than HTTP_WAITING_MAX. */
#include "base/check.h"
#include "http/state.h"

enum { DEADLINES_EVERY_MS = 50 };
/* Less than the 30 s after which many clients give up. */
enum { INDEX_WAIT_MS = 20000 };

static void on_deadlines(uv_timer_t *timer) {
    struct http *http = timer->data;
    uint64_t now_ms = uv_now(http->loop);
    for (struct request *request = http->waiting; request != NULL; request = request->next) {
        if (request->deadline_ms > now_ms) continue;
        request->is_late = true;
        http->has_news = true;
    }
}

bool waiting_add(struct request *request, uint64_t wait_ms) {
    struct http *http = request->http;
    if (request->is_waiting) return !request->is_late;
    if (request->is_late || http->is_closing || http->waiting_count == HTTP_WAITING_MAX) return false;
    if (http->waiting_count == 0) {
        int started = uv_timer_start(&http->deadlines, on_deadlines, DEADLINES_EVERY_MS, DEADLINES_EVERY_MS);
        CHECK(started == 0);
    }
    request->is_waiting = true;
    request->deadline_ms = uv_now(http->loop) + wait_ms;
    request->previous = NULL;
    request->next = http->waiting;
    if (http->waiting != NULL) http->waiting->previous = request;
    http->waiting = request;
    http->waiting_count++;
    return true;
}

void waiting_renew(struct request *request, uint64_t wait_ms) {
    if (!request->is_waiting || request->http->is_closing) return;
    request->is_late = false;
    request->deadline_ms = uv_now(request->http->loop) + wait_ms;
}

void waiting_for_index(struct request *request) {
    request->http->awaits_index = true;
    http_hurry(request->http);
    if (!waiting_add(request, INDEX_WAIT_MS))
        answer_sentence(request, STATUS_BUSY, "this member is rebuilding its index; try again in a moment");
}

void waiting_remove(struct request *request) {
    struct http *http = request->http;
    if (!request->is_waiting) return;
    if (request->next != NULL) request->next->previous = request->previous;
    if (request->previous != NULL) {
        request->previous->next = request->next;
    } else {
        http->waiting = request->next;
    }
    request->is_waiting = false;
    http->waiting_count--;
    if (http->waiting_count == 0) (void)uv_timer_stop(&http->deadlines);
}

void waiting_release(struct request *request) {
    waiting_remove(request);
    MHD_resume_connection(request->connection);
}

bool waiting_settle(struct http *http) {
    bool has_news_for_reads = http->has_news_for_reads;
    bool is_any_ready = false;
    if (!http->has_news) return false;
    http->has_news = http->has_news_for_reads = false;
    for (struct request *request = http->waiting, *next; request != NULL; request = next) {
        next = request->next;
        if (request->route->role > ROLE_READ) {
            writes_resume(request);
        } else if ((has_news_for_reads && !request->is_long_read) || request->is_late) {
            request->route->handle(request);
        }
        if (!request->is_answered) continue;
        waiting_release(request);
        is_any_ready = true;
    }
    return is_any_ready;
}

void waiting_end(struct http *http) {
    for (struct request *request = http->waiting; request != NULL; request = request->next) request->is_late = true;
    http->has_news = true;
    (void)waiting_settle(http);
    CHECK(http->waiting_count == 0);
}

void waiting_note_refusal(struct submission *s, const struct replica_event *event) {
    if (s->refused_count < REFUSALS_NAMED) {
        s->refused[s->refused_count].seq = event->seq;
        s->refused[s->refused_count].index = event->item;
        s->refused[s->refused_count].why = event->status;
    }
    s->refused_count++;
}

/* Events are only noted: what an answer says, and whether it may be given yet, depends on all that one step did. */
static void note_refused(struct http *http, const struct replica_event *event) {
    for (struct request *request = http->waiting; request != NULL; request = request->next) {
        struct submission *s = &request->submission;
        if (!s->is_placed || event->seq < s->first_seq || event->seq > s->seq) continue;
        if (event->seq == s->first_seq && event->item < s->first_index) continue;
        if (event->seq == s->seq && event->item > s->index) continue;
        waiting_note_refusal(s, event);
    }
}

/* The first event at or after the last item gives its height. */
static void note_executed(struct http *http, const struct replica_event *event) {
    if (event->seq > http->executed_seq) http->executed_seq = event->seq;
    for (struct request *request = http->waiting; request != NULL; request = request->next) {
        struct submission *s = &request->submission;
        if (!s->is_placed || s->is_executed || s->is_adrift || s->is_void) continue;
        if (event->seq < s->seq || event->seq < s->awaited_seq) continue;
        s->is_executed = true;
        s->height = event->height;
    }
}

void http_on_event(struct http *http, const struct replica_event *event) {
    events_take(&http->events, http_replica(http), event);
    switch (event->kind) {
    case EVENT_CERTIFIED: certificates_note(http); return; /* http_committed brings the news */
    case EVENT_BATCH_AVAILABLE:
        if (event->seq > http->available_seq) http->available_seq = event->seq;
        break;
    case EVENT_BATCH_EXECUTED: note_executed(http, event); break;
    case EVENT_REFUSED:
        if (event->member != http->self) break;
        note_refused(http, event);
        break;
    case EVENT_EPOCH:
    case EVENT_LANE:
    case EVENT_QUEUE_MOVED:
    case EVENT_ITEM_MOVED: carry_on_event(http, event); break;
    default: return;
    }
    http->has_news = true;
}

bool http_is_watched(const struct http *http) { return http->waiting_count > 0 || http->streams.count > 0; }

void http_committed(struct http *http, struct replica_place own) {
    struct replica_status status;
    replica_status(http_replica(http), &status);
    if (place_is_behind(own, http->durable)) {
        http->durable = own;
        http->has_news = true;
    }
    if (status.checkpoint.height > http->durable_height) {
        http->durable_height = status.checkpoint.height;
        http->has_news = true;
    }
    if (status.certified_height > http->certified_height) {
        http->certified_height = status.certified_height;
        http->has_news = http->has_news_for_reads = true;
    }
    uint64_t since_us;
    (void)http_is_stale(http, &since_us); /* notes how long it was current, also while nobody reads */
    hosts_on_commit(http);
    stream_publish(http);
    bool has_streams = stream_settle(http);
    http_hurry(http);
    /* Resumed connections are only served by a run of the daemon; the loop may wait long before it would run by itself. */
    if (waiting_settle(http) || has_streams) http_pump(http);
}
