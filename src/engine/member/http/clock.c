#include "http/clock.h"

#include <inttypes.h>

#include "http/server/state.h"

void http_clock_moved(struct http *http, const struct clock_move *move) { SERVICES_CALL(http, on_clock, http, move); }

bool http_clock_is_in_doubt(struct http *http) {
    (void)http_now(http);
    return http->backend.clock != NULL && http->backend.clock->is_in_doubt;
}

/* A host on this machine has this machine's clock, and so is no witness of it. */
int64_t http_clock_hear(struct request *request) {
    const struct http_backend *backend = http_backend(request->http);
    const char *text = head_value(request, MACHINE_CLOCK_HEADER);
    struct clock_reading theirs;
    if (text == NULL || !machine_clock_parse(slice_of_text(text), &theirs)) return 0;
    if (backend->clock != NULL && request->caller.name[0] != '\0' && theirs.boot != 0 &&
        theirs.boot != backend->clock->last.boot) {
        (void)http_now(request->http);
        clock_guard_hear(backend->clock, request->caller.name, theirs.wall_us);
        backend->judge_clock(backend->context, false);
    }
    return (int64_t)theirs.wall_us - (int64_t)http_now(request->http).wall_us;
}

void http_clock_handle_trust(struct request *request) {
    const struct http_backend *backend = http_backend(request->http);
    struct text text = {0};
    if (backend->clock != NULL) backend->judge_clock(backend->context, true);
    text_format(&text, "{\"wall_us\": %" PRIu64 "}\n", http_now(request->http).wall_us);
    answer_json(request, MHD_HTTP_OK, &text);
}
