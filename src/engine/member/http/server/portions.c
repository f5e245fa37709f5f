/* Long reads, done in portions between which the loop runs. They wait like other requests (waiting.c). The next to begin is the
 * oldest of the caller that has had the least time lately (http/server/shares.h), so nobody's queue holds up anybody else.
 *
 * Invariant: one ends before the next begins, so they can share memory. */
#include "base/num.h"
#include "http/server/state.h"

/* Less than the 30 s after which many clients give up. */
enum { PORTIONS_WAIT_MS = 20000 };
/* Under load turns are long and few, and one portion in each would starve a read. So it may go on for a quarter of the
 * time that the rest of the turn took, up to a limit. */
enum { PORTIONS_SHARE = 4, PORTIONS_TURN_NS_MAX = 5000000 };

/* NULL if none waits, or all have to pause. */
static struct request *portions_choose(const struct http *http) {
    struct request *chosen = NULL;
    uint64_t now_ns = uv_hrtime(), least_ns = UINT64_MAX;
    for (size_t role = SHARE_READ; role < SHARE_ROLES; role++) {
        for (struct request *request = http->reads[role].first; request != NULL; request = request->next) {
            if (!request->is_long_read || !share_has_time(&request->share, SHARE_LONG, now_ns)) continue;
            uint64_t debt_ns = share_debt_ns(&request->share, SHARE_LONG, now_ns);
            if (debt_ns == 0) return request;
            if (debt_ns < least_ns) chosen = request;
            least_ns = num_min_u64(least_ns, debt_ns);
        }
    }
    return chosen;
}

static void portions_on_idle(uv_idle_t *idle) {
    struct http *http = idle->data;
    if (http->long_read == NULL) http->long_read = portions_choose(http);
    struct request *request = http->long_read;
    if (request == NULL) {
        (void)uv_idle_stop(idle);
        if (http->long_reads_count > 0) waiting_look_by(http, 0);
        return;
    }
    uint64_t now_ns = uv_hrtime();
    uint64_t until_ns = now_ns + num_min_u64((now_ns - http->yielded_ns) / PORTIONS_SHARE, PORTIONS_TURN_NS_MAX);
    do {
        waiting_handle(request);
    } while (!request->is_answered && uv_hrtime() < until_ns);
    if (!request->is_answered) return;
    waiting_release(request);
    http_pump(http);
}

void portions_wake(struct http *http) {
    if (http->long_reads_count > 0 && !http->is_closing) (void)uv_idle_start(&http->idle, portions_on_idle);
}

void portions_forget(struct request *request) {
    struct http *http = request->http;
    http->long_reads_count -= request->is_long_read;
    request->is_long_read = false;
    if (http->long_read == request) http->long_read = NULL;
}

static bool portions_is_turn(const struct request *request) {
    const struct http *http = request->http;
    return http->long_read == request ||
           (http->long_reads_count == 0 && share_has_time(&request->share, SHARE_LONG, uv_hrtime()));
}

bool portions_run(struct request *request, bool (*portion)(struct request *request)) {
    struct http *http = request->http;
    bool is_turn = portions_is_turn(request);
    if (!request->has_begun && !share_has_memory(&request->share)) {
        answer_over_share(request, "memory");
        return false;
    }
    if (is_turn) {
        bool is_done = portion(request);
        request->has_begun = true;
        http->yielded_ns = uv_hrtime();
        if (is_done) return true;
    }
    if (!waiting_add(request, PORTIONS_WAIT_MS)) {
        if (request->is_late)
            answer_sentence(request, STATUS_BUSY, "this read needs more time; try again in a moment");
        else
            answer_over_share(request, "waiting places");
        return false;
    }
    http->long_reads_count += !request->is_long_read;
    request->is_long_read = true;
    if (is_turn) http->long_read = request;
    portions_wake(http);
    return false;
}
