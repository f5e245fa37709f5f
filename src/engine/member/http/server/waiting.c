/* Requests that wait for news. Invariant: a request is suspended exactly while it is in a queue, and only one that has a place
 * (http/server/shares.h) is.
 *
 * Writes are answered as soon as there is news. Reads are looked at in rounds, a few of each role in a turn of the loop, so that
 * the member goes on voting and writing while it answers a thousand followers. */
#include "base/beat.h"
#include "base/check.h"
#include "base/num.h"
#include "http/server/state.h"

/* Deadlines are met to within this, and requests that wait for their share of time are looked at so often. */
enum { DEADLINES_EVERY_MS = 50 };
/* Less than the 30 s after which many clients give up. */
enum { INDEX_WAIT_MS = 20000, PAUSE_WAIT_MS = 20000 };
/* What a role's reads get at a time, about a millisecond. Fewer answers would cost more, because each run of libmicrohttpd that
 * resumes any goes through all suspended connections. That is worth it while a write waits, which takes many turns. */
enum { ROUND_LOOKS = 512, ROUND_ANSWERS = 32, ROUND_ANSWERS_BESIDE_WRITES = 8 };

static struct waiting_queue *waiting_queue_of(const struct request *request) {
    return request->share.role < SHARE_READ ? &request->http->writes : &request->http->reads[request->share.role];
}

static void on_deadlines(uv_timer_t *timer);

void waiting_look_by(struct http *http, uint64_t due_ms) {
    uint64_t now_ms = uv_now(http->loop);
    due_ms = num_max_u64(due_ms, now_ms + 1) - 1;
    uint64_t wait_ms = due_ms - now_ms + beat_wait(due_ms, DEADLINES_EVERY_MS);
    bool is_set = uv_is_active((uv_handle_t *)&http->deadlines) && uv_timer_get_due_in(&http->deadlines) <= wait_ms;
    if (!is_set && !http->is_closing) MUST(uv_timer_start(&http->deadlines, on_deadlines, wait_ms, 0));
}

/* True if any has something to be looked at. */
static bool waiting_mark_late(struct waiting_queue *queue, uint64_t now_ms) {
    bool is_any = false;
    for (struct request *request = queue->first; request != NULL; request = request->next) {
        request->is_late |= request->deadline_ms <= now_ms;
        is_any |= request->is_late || request->is_paused;
        waiting_look_by(request->http, request->is_paused ? 0 : request->deadline_ms);
    }
    queue->is_behind |= is_any;
    return is_any;
}

static void waiting_mark_all_late(struct http *http, uint64_t now_ms) {
    http->has_news |= waiting_mark_late(&http->writes, now_ms);
    for (size_t role = SHARE_READ; role < SHARE_ROLES; role++) (void)waiting_mark_late(&http->reads[role], now_ms);
}

static void on_deadlines(uv_timer_t *timer) {
    struct http *http = timer->data;
    waiting_mark_all_late(http, uv_now(http->loop));
    portions_wake(http);
}

bool waiting_add(struct request *request, uint64_t wait_ms) {
    struct http *http = request->http;
    struct waiting_queue *queue = waiting_queue_of(request);
    if (request->is_waiting) return !request->is_late;
    if (request->is_late || http->is_closing || !request->share.has_place) return false;
    http->waiting_count++;
    request->is_waiting = true;
    request->deadline_ms = uv_now(http->loop) + wait_ms;
    waiting_look_by(http, request->deadline_ms);
    request->next = NULL;
    request->previous = queue->last;
    *(queue->last != NULL ? &queue->last->next : &queue->first) = request;
    queue->last = request;
    return true;
}

void waiting_renew(struct request *request, uint64_t wait_ms) {
    if (!request->is_waiting || request->http->is_closing) return;
    request->is_late = false;
    request->deadline_ms = uv_now(request->http->loop) + wait_ms;
    waiting_look_by(request->http, request->deadline_ms);
}

void waiting_for_index(struct request *request) {
    request->http->awaits_index = true;
    http_hurry(request->http);
    if (!waiting_add(request, INDEX_WAIT_MS))
        answer_sentence(request, STATUS_BUSY, "this member is rebuilding its index; try again in a moment");
}

void waiting_remove(struct request *request) {
    struct http *http = request->http;
    struct waiting_queue *queue = waiting_queue_of(request);
    if (!request->is_waiting) return;
    if (queue->awake == request) queue->awake = request->next;
    *(request->next != NULL ? &request->next->previous : &queue->last) = request->previous;
    *(request->previous != NULL ? &request->previous->next : &queue->first) = request->next;
    request->is_waiting = request->is_paused = false;
    portions_forget(request);
    if (--http->waiting_count == 0) (void)uv_timer_stop(&http->deadlines);
}

void waiting_release(struct request *request) {
    waiting_remove(request);
    MHD_resume_connection(request->connection);
}

/* Reads. */

void waiting_handle(struct request *request) {
    uint64_t begun_ns = uv_hrtime();
    request->news_seen = request->http->news;
    request->route->handle(request);
    share_spend(&request->share, request->has_begun ? SHARE_LONG : SHARE_QUICK, begun_ns, uv_hrtime());
}

void waiting_begin_read(struct request *request) {
    if (request->route->is_probe || share_has_time(&request->share, SHARE_QUICK, uv_hrtime())) {
        waiting_remove(request); /* a handler must not take a pause for a wait of its own */
        waiting_handle(request);
    } else if (waiting_add(request, PAUSE_WAIT_MS)) {
        request->is_paused = true;
        waiting_look_by(request->http, 0);
    } else {
        answer_over_share(request, "time");
    }
}

static void waiting_look_at(struct request *request) {
    if (request->is_paused)
        waiting_begin_read(request);
    else if (request->is_late || (request->news_seen != request->http->news && !request->is_long_read))
        waiting_handle(request);
}

/* The current round finishes before the next begins. True if any was answered. */
static bool waiting_go_round(struct waiting_queue *queue, unsigned answers_max) {
    unsigned answers = 0;
    if (queue->awake == NULL && queue->is_behind) {
        queue->awake = queue->first;
        queue->is_behind = false;
    }
    for (unsigned looks = 0; queue->awake != NULL && looks < ROUND_LOOKS && answers < answers_max; looks++) {
        struct request *request = queue->awake;
        queue->awake = request->next;
        waiting_look_at(request);
        if (request->is_answered) waiting_release(request);
        answers += request->is_answered;
    }
    return answers > 0;
}

/* It only keeps the loop from sleeping. */
static void waiting_on_round(uv_idle_t *idle) { (void)idle; }

static bool waiting_settle_reads(struct http *http) {
    bool is_any_ready = false, is_more = false;
    http->news += http->has_news_for_reads;
    for (struct waiting_queue *queue = http->reads + SHARE_READ; queue < http->reads + SHARE_ROLES; queue++) {
        queue->is_behind |= http->has_news_for_reads;
        is_any_ready |=
            waiting_go_round(queue, http->writes.first != NULL ? ROUND_ANSWERS_BESIDE_WRITES : ROUND_ANSWERS);
        is_more |= queue->awake != NULL || queue->is_behind;
    }
    http->has_news_for_reads = false;
    (void)(is_more ? uv_idle_start(&http->round, waiting_on_round) : uv_idle_stop(&http->round));
    return is_any_ready;
}

bool waiting_is_in_round(const struct http *http) { return uv_is_active((const uv_handle_t *)&http->round) != 0; }

static bool waiting_settle_writes(struct http *http) {
    bool is_any_ready = false;
    if (!http->has_news) return false;
    http->has_news = false;
    for (struct request *request = http->writes.first, *next; request != NULL; request = next) {
        next = request->next;
        writes_resume(request);
        if (!request->is_answered) continue;
        waiting_release(request);
        is_any_ready = true;
    }
    return is_any_ready;
}

bool waiting_settle(struct http *http) {
    bool has_writes = waiting_settle_writes(http);
    return waiting_settle_reads(http) || has_writes;
}

static void waiting_check_queue(const struct waiting_queue *queue) {
    for (struct request *request = queue->first, *next; request != NULL; request = next) {
        next = request->next;
        if (!access_holds(request)) waiting_release(request);
    }
}

void waiting_check_all(struct http *http) {
    waiting_check_queue(&http->writes);
    for (size_t role = SHARE_READ; role < SHARE_ROLES; role++) waiting_check_queue(&http->reads[role]);
}

void waiting_end(struct http *http) {
    waiting_mark_all_late(http, UINT64_MAX);
    do {
        (void)waiting_settle(http);
    } while (waiting_is_in_round(http));
    CHECK(http->waiting_count == 0);
}

/* Writes. */

void waiting_note_refusal(struct submission *s, const struct replica_event *event) {
    if (s->skips_late && s->accepted > 0 &&
        (event->status == STATUS_QUESTION_CLOSED || event->status == STATUS_SEALED)) {
        s->accepted--;
        s->late++;
        return;
    }
    if (s->refused_count < REFUSALS_NAMED) {
        s->refused[s->refused_count].seq = event->seq;
        s->refused[s->refused_count].index = event->item;
        s->refused[s->refused_count].why = event->status;
    }
    s->refused_count++;
}

/* Events are only noted: what an answer says, and whether it may be given yet, depends on all that one step did. */
static void note_refused(struct http *http, const struct replica_event *event) {
    for (struct request *request = http->writes.first; request != NULL; request = request->next) {
        struct submission *s = &request->submission;
        if (!s->is_placed || event->seq < s->first_seq || event->seq > s->seq) continue;
        if (event->seq == s->first_seq && event->item < s->first_index) continue;
        if (event->seq == s->seq && event->item > s->index) continue;
        waiting_note_refusal(s, event);
        truths_on_event(s->truths, event);
    }
}

/* The first event at or after the last item gives its height. */
static void note_executed(struct http *http, const struct replica_event *event) {
    if (event->seq > http->executed_seq) http->executed_seq = event->seq;
    for (struct request *request = http->writes.first; request != NULL; request = request->next) {
        struct submission *s = &request->submission;
        if (!s->is_placed || s->is_executed || s->is_adrift || s->is_void) continue;
        if (event->seq < s->seq || event->seq < s->awaited_seq) continue;
        s->is_executed = true;
        s->height = event->height;
    }
}

void http_on_event(struct http *http, const struct replica_event *event) {
    events_take(&http->events, http_replica(http), event);
    SERVICES_CALL(http, on_event, http, event);
    if (event->kind == EVENT_EPOCH) http->absences = (struct absences){.latest_us = 0};
    switch (event->kind) {
    case EVENT_BELIEF: absences_on_change(&http->absences, http_machine(http), event->change); return;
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
    SERVICES_CALL(http, on_commit, http);
    stream_publish(http);
    bool has_streams = stream_settle(http);
    http_hurry(http);
    /* Resumed connections are only served by a run of the daemon; the loop may wait long before it would run by itself. */
    if (waiting_settle(http) || has_streams) http_pump(http);
}
