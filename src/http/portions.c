/* Long reads, done in portions between which the loop runs. They wait like other requests (waiting.c).
 *
 * Invariant: they are served in order of arrival, and one ends before the next begins, so they can share memory. */
#include "base/num.h"
#include "http/state.h"

/* Less than the 30 s after which many clients give up. */
enum { PORTIONS_WAIT_MS = 20000 };
/* Under load turns are long and few, and one portion in each would starve a read. So it may go on for a quarter of the
 * time that the rest of the turn took, up to a limit. */
enum { PORTIONS_SHARE = 4, PORTIONS_TURN_NS_MAX = 5000000 };

static struct request *portions_oldest(const struct http *http) {
    struct request *oldest = NULL;
    for (struct request *request = http->waiting; request != NULL; request = request->next)
        if (request->is_long_read) oldest = request;
    return oldest;
}

static void portions_on_idle(uv_idle_t *idle) {
    struct http *http = idle->data;
    struct request *request = portions_oldest(http);
    if (request == NULL) {
        (void)uv_idle_stop(idle);
        return;
    }
    uint64_t now_ns = uv_hrtime();
    uint64_t until_ns = now_ns + num_min_u64((now_ns - http->yielded_ns) / PORTIONS_SHARE, PORTIONS_TURN_NS_MAX);
    do {
        request->route->handle(request);
    } while (!request->is_answered && http->yielded_ns < until_ns);
    if (!request->is_answered) return;
    waiting_release(request);
    http_pump(http);
}

bool portions_run(struct request *request, bool (*portion)(struct request *request)) {
    struct http *http = request->http;
    const struct request *oldest = portions_oldest(http);
    if (oldest == NULL || oldest == request) {
        bool is_done = portion(request);
        request->has_begun = true;
        http->yielded_ns = uv_hrtime();
        if (is_done) return true;
    }
    request->is_long_read = true;
    if (waiting_add(request, PORTIONS_WAIT_MS))
        (void)uv_idle_start(&http->idle, portions_on_idle);
    else
        answer_sentence(request, STATUS_BUSY,
                        request->is_late ? "this read needs more time; try again in a moment"
                                         : "too many requests are waiting; try again in a moment");
    return false;
}
