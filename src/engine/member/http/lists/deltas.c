#include "http/lists/deltas.h"

#include <inttypes.h>

#include "http/server/arguments.h"
#include "http/server/resource.h"
#include "wire/line.h"

/* Less than the 30 s after which many clients give up. */
enum { DELTAS_WAIT_MS = 20000 };

static enum status deltas_take_since(struct request *request, const char *value) {
    request->delta.has_since = true;
    return line_decimal(slice_of_text(value), &request->delta.since);
}

static enum status deltas_take_wait(struct request *request, const char *value) {
    return argument_take_bool(value, &request->delta.may_wait);
}

const struct argument_kind deltas_since = {deltas_take_since, "the height of the list that you have"};
const struct argument_kind deltas_wait = {deltas_take_wait, "true or false"};

/* Answers. */

/* The newest ones first, which nearly everybody wants. */
static struct ready *deltas_find(struct deltas *deltas, const struct request *request, const struct list_span *span) {
    for (uint64_t i = 1; i <= DELTAS_KEPT_MAX; i++) {
        const struct deltas_kept *kept = &deltas->kept[(deltas->built - i) % DELTAS_KEPT_MAX];
        if (kept->ready != NULL && kept->span.height == span->height && kept->span.since == span->since &&
            kept->first_epoch == request->epoch && strcmp(kept->topic, request->topic) == 0)
            return kept->ready;
    }
    return NULL;
}

static enum status deltas_answer_new(struct request *request, const struct list_span *span) {
    const struct http_backend *backend = http_backend(request->http);
    struct deltas *deltas = http_deltas(request->http);
    struct text text = {0};
    TRY(backend->delta(backend->context, slice_of_text(request->topic), span, request->epoch, &text));
    bool is_kept = text.bytes <= DELTAS_KEPT_BYTES_MAX;
    struct ready *ready = ready_of_text(&text, "text/plain; charset=utf-8", "");
    if (ready == NULL) return STATUS_BUSY;
    answer_ready(request, ready);
    struct deltas_kept *kept = &deltas->kept[deltas->built++ % DELTAS_KEPT_MAX];
    ready_release(kept->ready);
    *kept = (struct deltas_kept){.span = *span, .first_epoch = request->epoch, .ready = is_kept ? ready : NULL};
    memcpy(kept->topic, request->topic, sizeof kept->topic);
    if (!is_kept) ready_release(ready);
    return STATUS_OK;
}

static enum status deltas_answer(struct request *request, const struct list_span *span) {
    struct deltas *deltas = http_deltas(request->http);
    struct ready *ready = deltas_find(deltas, request, span);
    if (ready != NULL)
        answer_ready(request, ready);
    else
        TRY(deltas_answer_new(request, span));
    deltas->sent++;
    return STATUS_OK;
}

static void deltas_refuse_height(struct request *request) {
    struct refusal refusal;
    (void)refusal_say(
        &refusal, STATUS_TOO_EARLY,
        "this member has certified only height %" PRIu64 ", not %" PRIu64
        ": it is behind or was restored from a backup, so ask another. "
        "If your list is of another group or from before a refounding, get the new genesis.json from someone you trust",
        http_certified_height(request->http), request->delta.since);
    answer_refusal(request, &refusal);
}

/* Waiting. */

/* False once it has waited long enough. An empty delta in place of a refusal would bring the follower back at once. */
static bool deltas_await_news(struct request *request) {
    struct deltas_wanted *wanted = &request->delta;
    if (!wanted->may_wait || wanted->stage == DELTAS_IS_DUE) return false;
    if (wanted->stage == DELTAS_BEGUN) waiting_renew(request, DELTAS_WAIT_MS);
    wanted->stage = DELTAS_AWAITS_NEWS;
    if (waiting_add(request, DELTAS_WAIT_MS)) return true;
    if (!request->is_late) answer_over_share(request, "waiting places");
    return request->is_answered;
}

/* A follower that has just heard from another member is often ahead of this one, for a moment. */
static void deltas_await_certificate(struct request *request, enum status status) {
    if (request->is_late && request->delta.stage == DELTAS_AWAITS_NEWS) {
        request->delta.stage = DELTAS_IS_DUE;
        waiting_renew(request, HTTP_READ_WAIT_MS);
    }
    if (waiting_add(request, HTTP_READ_WAIT_MS)) return;
    if (status == STATUS_TOO_EARLY)
        deltas_refuse_height(request);
    else
        certificates_answer_failed(request, status);
}

bool deltas_handle(struct request *request) {
    const struct http_backend *backend = http_backend(request->http);
    struct deltas_wanted *wanted = &request->delta;
    struct list_span span;
    if (wanted->stage == DELTAS_IS_WHOLE) return false;
    enum status status = backend->span(backend->context, slice_of_text(request->topic), wanted->since, &span);
    if (status == STATUS_NOT_FOUND) {
        wanted->stage = DELTAS_IS_WHOLE;
        http_deltas(request->http)->whole++;
        return false;
    }
    if (status == STATUS_OK && !span.has_news && deltas_await_news(request)) return true;
    if (status == STATUS_OK) status = deltas_answer(request, &span);
    if (status == STATUS_NOT_FINAL || status == STATUS_TOO_EARLY)
        deltas_await_certificate(request, status);
    else if (status != STATUS_OK)
        certificates_answer_failed(request, status);
    return true;
}

void deltas_free(struct deltas *deltas) {
    for (size_t i = 0; i < DELTAS_KEPT_MAX; i++) ready_release(deltas->kept[i].ready);
}
