/* The server: libmicrohttpd without threads, on the loop of its owner (http/http.h).
 *
 * The loop watches its epoll descriptor and runs one timer for its timeouts. A request is created on the first
 * callback, collects its body, and is handled once. It is suspended while it waits; after it resumes, libmicrohttpd
 * calls again and the answer is sent. */
#include "http/http.h"

#include <gnutls/abstract.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>

#include "base/beat.h"
#include "base/check.h"
#include "base/decimal.h"
#include "base/num.h"
#include "crypto/sha256.h"
#include "home/listen.h"
#include "http/server/origin.h"
#include "http/server/state.h"

/* Memory per connection: the headers and one read of the body. */
enum { CONNECTION_BYTES = 32 * 1024 };
/* A refused body up to this size is read to its end, so that the client reads the answer instead of a broken
 * connection. */
enum { DISCARD_BYTES = 64 * 1024 };
enum { BODY_BYTES_FIRST = 16 * 1024 };
/* Runs of libmicrohttpd while closing: enough to write answers that fit the sockets' buffers. */
enum { PUMPS_AT_END = 4 };

/* Bodies. */

static void free_body(struct request *request) {
    if (request->body == NULL) return;
    request->http->bodies_bytes -= request->body_capacity;
    (void)share_hold_body(&request->share, 0);
    free(request->body);
    request->body = NULL;
    request->body_bytes = request->body_capacity = 0;
}

static enum status reserve_body(struct request *request, size_t bytes) {
    struct http *http = request->http;
    if (bytes > http->body_bytes_max - request->body_bytes) return STATUS_TOO_LARGE;
    size_t wanted = request->body_bytes + bytes;
    if (wanted <= request->body_capacity) return STATUS_OK;
    size_t capacity = request->body_capacity == 0 ? BODY_BYTES_FIRST : 2 * request->body_capacity;
    while (capacity < wanted) capacity *= 2;
    if (capacity > http->body_bytes_max) capacity = http->body_bytes_max;
    size_t added = capacity - request->body_capacity;
    if (!share_hold_body(&request->share, capacity)) return STATUS_BUSY;
    uint8_t *body = realloc(request->body, capacity);
    if (body == NULL) return STATUS_BUSY;
    request->body = body;
    request->body_capacity = capacity;
    http->bodies_bytes += added;
    return STATUS_OK;
}

/* Takes a piece of the body. MHD_NO drops the connection after too much unwanted data. */
static enum MHD_Result take_body(struct request *request, const char *data, size_t bytes) {
    struct refusal refusal;
    bool is_wanted = !request->is_answered && (request->route->role > ROLE_READ || request->route->has_body);
    if (is_wanted) {
        enum status status = reserve_body(request, bytes);
        if (status == STATUS_OK) {
            memcpy(request->body + request->body_bytes, data, bytes);
            request->body_bytes += bytes;
            return MHD_YES;
        }
        (void)refusal_say(&refusal, status,
                          "%s: a body has at most %zu bytes, and a caller's bodies in progress share its memory",
                          status_text(status), request->http->body_bytes_max);
        refusal.code = MHD_HTTP_CONTENT_TOO_LARGE;
        request->is_temporary = status == STATUS_BUSY;
        answer_refusal(request, &refusal);
        free_body(request);
    }
    request->discarded += bytes;
    /* The body may never end. Reading on gives the client time to notice the refusal. */
    if (request->is_answered && request->discarded > DISCARD_BYTES && !request->is_sent) answer_send_early(request);
    return request->discarded <= DISCARD_BYTES + request->http->body_bytes_max ? MHD_YES : MHD_NO;
}

/* Requests. */

static bool announces_much(const struct request *request) {
    const char *text = head_value(request, MHD_HTTP_HEADER_CONTENT_LENGTH);
    int64_t length;
    return text != NULL && (decimal_parse(slice_of_text(text), 0, &length) != STATUS_OK || length > DISCARD_BYTES);
}

static enum MHD_Result server_begin_request(struct http *http, struct MHD_Connection *connection, const char *path,
                                            const char *method, const char *version, void **ret_request) {
    struct request *request = calloc(1, sizeof *request);
    if (request == NULL) return MHD_NO;
    request->http = http;
    request->connection = connection;
    const union MHD_ConnectionInfo *info = MHD_get_connection_info(connection, MHD_CONNECTION_INFO_SOCKET_CONTEXT);
    request->link = info != NULL ? info->socket_context : NULL;
    *ret_request = request;
    request->is_proxied = origin_is_proxied(connection, version);
    head_read(request, method, path, version);
    caller_join(request);
    (request->share.has_place ? guard_expect_body : guard_expect_head)(&http->guard, request->link,
                                                                       uv_now(http->loop));
    return request->is_answered && (request->ends_connection || announces_much(request)) ? answer_send(request)
                                                                                         : MHD_YES;
}

static void server_handle_request(struct request *request) {
    if (request->route->role > ROLE_READ) {
        if (writes_admit(request)) request->route->handle(request);
        caller_note_write(request);
    } else {
        caller_note_read(request);
        waiting_begin_read(request);
    }
    if (!request->route->has_body || request->is_answered) free_body(request);
    CHECK(request->is_answered != request->is_waiting);
}

static enum MHD_Result server_on_request(void *context, struct MHD_Connection *connection, const char *path,
                                         const char *method, const char *version, const char *data, size_t *bytes,
                                         void **state) {
    struct request *request = *state;
    struct http *http = context;
    if (request == NULL || *bytes > 0) http->tokens_seen = NULL;
    if (request == NULL) return server_begin_request(http, connection, path, method, version, state);
    if (*bytes > 0) {
        size_t taken = *bytes;
        *bytes = 0;
        return take_body(request, data, taken);
    }
    if (request->is_sent) return MHD_NO;
    if (request->share.has_place) guard_expect_nothing(&request->http->guard, request->link);
    /* Time has passed, for the body or while the request waited. */
    if (access_holds(request) && !request->is_answered) server_handle_request(request);
    if (request->is_answered) return answer_send(request);
    MHD_suspend_connection(connection);
    return MHD_YES;
}

static size_t server_unescape(void *context, struct MHD_Connection *connection, char *text) {
    (void)context;
    (void)connection;
    return router_unescape(text);
}

static void server_on_completed(void *context, struct MHD_Connection *connection, void **state,
                                enum MHD_RequestTerminationCode why) {
    struct request *request = *state;
    (void)context;
    (void)connection;
    (void)why;
    if (request == NULL) return;
    guard_expect_head(&request->http->guard, request->link, uv_now(request->http->loop));
    waiting_remove(request);
    stream_free(request);
    free_body(request);
    text_free(&request->text);
    text_free(&request->submission.asked);
    truths_free(request->submission.truths);
    text_free(&request->evidence.text);
    text_free(&request->lookup.text);
    filter_free(&request->lookup.filter);
    text_free(&request->witnesses.text);
    free(request->entries.page);
    if (request->service != NULL && request->service->end_request != NULL) request->service->end_request(request);
    free(request->service_state);
    text_free(&request->verdicts.text);
    text_free(&request->docket.lines);
    text_free(&request->docket.calls);
    text_free(&request->docket.jurors);
    text_free(&request->docket.late.lines);
    search_free(request->search);
    share_leave(&request->share);
    ready_release(request->ready);
    free(request);
    *state = NULL;
}

/* Connections. */

static void server_on_connection(void *context, struct MHD_Connection *connection, void **state,
                                 enum MHD_ConnectionNotificationCode code) {
    struct http *http = context;
    struct guard_link *link = *state;
    if (code == MHD_CONNECTION_NOTIFY_CLOSED) {
        if (link != NULL) handshake_free(link->handshake);
        guard_end(&http->guard, link);
        *state = NULL;
        return;
    }
    const union MHD_ConnectionInfo *info = MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CONNECTION_FD);
    *state = link = guard_begin(&http->guard, info != NULL ? info->connect_fd : -1, uv_now(http->loop));
    if (link == NULL || http->identity == NULL) return;
    if (guard_admits_handshake(&http->guard, origin_address(connection), uv_now(http->loop)))
        link->handshake = handshake_begin(http, connection, link->fd);
    else
        guard_shut(&http->guard, link);
}

/* The loop. */

/* The interval of background work when idle, and when more is pending. */
enum { PULSE_MS = 1000, PULSE_SOON_MS = 1 };

static void server_on_pulse(uv_timer_t *timer) {
    struct http *http = timer->data;
    uint64_t now_ms = uv_now(http->loop);
    if (beat_has_passed(http->swept_ms, now_ms, PULSE_MS)) {
        http->swept_ms = now_ms;
        guard_sweep(&http->guard, now_ms);
        (void)http_lane_waits_us(http);
        stream_sweep(http, now_ms);
        audit_flush(http->audit, caller_audit_time(http));
        if (access_sweep(http)) http_pump(http);
        passes_count(http, PERIODIC_ACCESS);
    }
    uint64_t passes = http->index->publisher.passes;
    bool is_more = index_step(http->index);
    is_more |= objectors_step(http);
    late_asks_step(http);
    check_desk_step(&http->desk);
    is_more |= check_desk_is_due(&http->desk);
    bool is_whole = follow_is_whole(http->index);
    if (http->index->publisher.passes != passes || (is_whole && http->awaits_index))
        http->has_news = http->has_news_for_reads = true;
    if (is_whole) http->awaits_index = false;
    if (stream_settle(http)) http_pump(http);
    uint64_t wait_ms = is_more ? PULSE_SOON_MS : num_min_u64(stream_patience_ms(http), beat_wait(now_ms, PULSE_MS));
    (void)uv_timer_start(&http->pulse, server_on_pulse, wait_ms, 0);
}

void http_hurry(struct http *http) {
    uint64_t wait_ms = index_is_due(http->index) ? 0 : stream_patience_ms(http);
    if (check_desk_is_due(&http->desk))
        wait_ms = num_min_u64(wait_ms, num_min_u64(PULSE_SOON_MS, uv_timer_get_due_in(&http->pulse)));
    if (wait_ms < PULSE_MS && !http->is_closing) (void)uv_timer_start(&http->pulse, server_on_pulse, wait_ms, 0);
}

static void server_on_timer(uv_timer_t *timer);

static void server_serve(struct http *http) {
    if (http->backend.holds_requests != NULL && http->backend.holds_requests(http->backend.context))
        (void)uv_timer_start(&http->timer, server_on_timer, 1, 0);
    else
        http_pump(http);
}

static void server_on_timer(uv_timer_t *timer) { server_serve(timer->data); }

/* When descriptors run out, libmicrohttpd stops polling its listener until the first run after a connection closes.
 * If that was the last connection, no event would trigger that run. */
enum { RUN_EVERY_MS = 1000 };

void http_pump(struct http *http) {
    MHD_UNSIGNED_LONG_LONG wait_ms;
    http->tokens_seen = NULL;
    http->is_pumping = true;
    (void)MHD_run(http->daemon);
    http->is_pumping = false;
    handshake_suspend_all(http);
    if (MHD_get_timeout(http->daemon, &wait_ms) != MHD_YES) wait_ms = RUN_EVERY_MS;
    (void)uv_timer_start(&http->timer, server_on_timer,
                         num_min_u64(wait_ms, beat_wait(uv_now(http->loop), RUN_EVERY_MS)), 0);
}

static void server_on_readable(uv_poll_t *poll, int status, int events) {
    (void)status;
    (void)events;
    server_serve(poll->data);
}

/* Where turns are long and few, a few answers in each would take seconds to reach all followers. So a round may go on for half
 * the time that the rest of the turn took, up to a limit. */
enum { ROUND_SHARE = 2, ROUND_TURN_NS_MAX = 10000000 };

static void server_on_prepare(uv_prepare_t *prepare) {
    struct http *http = prepare->data;
    uint64_t now_ns = uv_hrtime(), until_ns = now_ns;
    if (http->round_left_ns > 0)
        until_ns += num_min_u64((now_ns - http->round_left_ns) / ROUND_SHARE, ROUND_TURN_NS_MAX);
    do {
        if (waiting_settle(http)) http_pump(http);
    } while (waiting_is_in_round(http) && uv_hrtime() < until_ns);
    http->round_left_ns = waiting_is_in_round(http) ? uv_hrtime() : 0;
}

void http_hold(struct http *http) { http->handles++; }

void http_release(struct http *http) {
    if (--http->handles > 0) return;
    audit_close(http->audit);
    https_identity_release(http->identity);
    events_free(&http->events);
    cache_free(http);
    late_cases_free(&http->late);
    deltas_free(&http->deltas);
    objectors_free(&http->objectors);
    services_free(http);
    free(http->directory);
    if (http->closed != NULL) http->closed(http->closed_context);
    free(http);
}

static void server_on_handle_closed(uv_handle_t *handle) { http_release(handle->data); }

static void server_close_handle(struct http *http, uv_handle_t *handle) {
    handle->data = http;
    uv_close(handle, server_on_handle_closed);
}

/* The handles whose initialisation can't fail. */
enum { HANDLES_CERTAIN = 6 };

static void close_handles(struct http *http) {
    server_close_handle(http, (uv_handle_t *)&http->timer);
    server_close_handle(http, (uv_handle_t *)&http->deadlines);
    server_close_handle(http, (uv_handle_t *)&http->prepare);
    server_close_handle(http, (uv_handle_t *)&http->pulse);
    server_close_handle(http, (uv_handle_t *)&http->idle);
    server_close_handle(http, (uv_handle_t *)&http->round);
    if (http->has_poll) server_close_handle(http, (uv_handle_t *)&http->poll);
    SERVICES_CALL(http, close, http);
}

/* Opening. */

/* libmicrohttpd insists on a source of certificates. This one is asked only if a connection was given no identity. */
static int server_refuse_handshake(gnutls_session_t session, const gnutls_datum_t *issuers, int issuers_count,
                                   const gnutls_pk_algorithm_t *algorithms, int algorithms_count,
                                   gnutls_pcert_st **ret_chain, unsigned *ret_count, gnutls_privkey_t *ret_key) {
    (void)session, (void)issuers, (void)issuers_count, (void)algorithms, (void)algorithms_count;
    *ret_chain = NULL;
    *ret_count = 0;
    *ret_key = NULL;
    return -1;
}

static struct MHD_Daemon *start_daemon(struct http *http, int listener) {
    const bool is_tls = http->identity != NULL;
    const unsigned flags = MHD_USE_EPOLL | MHD_ALLOW_SUSPEND_RESUME | (is_tls ? MHD_USE_TLS : 0);
    return MHD_start_daemon(
        flags, 0, NULL, NULL, server_on_request, http, MHD_OPTION_LISTEN_SOCKET, listener,
        MHD_OPTION_NOTIFY_COMPLETED, server_on_completed, http, MHD_OPTION_NOTIFY_CONNECTION, server_on_connection,
        http, MHD_OPTION_CONNECTION_LIMIT, http->guard.most, MHD_OPTION_CONNECTION_TIMEOUT, (unsigned)HTTP_IDLE_S,
        MHD_OPTION_CONNECTION_MEMORY_LIMIT, (size_t)CONNECTION_BYTES, MHD_OPTION_UNESCAPE_CALLBACK, server_unescape,
        NULL, MHD_OPTION_STRICT_FOR_CLIENT, 1, is_tls ? MHD_OPTION_HTTPS_PRIORITIES : MHD_OPTION_END,
        HTTPS_PRIORITIES, MHD_OPTION_HTTPS_CERT_CALLBACK, server_refuse_handshake, MHD_OPTION_END);
}

/* Only the last handle can fail, which keeps closing simple. */
static bool server_open_handles(struct http *http) {
    const union MHD_DaemonInfo *info = MHD_get_daemon_info(http->daemon, MHD_DAEMON_INFO_EPOLL_FD);
    if (info == NULL || uv_poll_init(http->loop, &http->poll, info->epoll_fd) != 0) return false;
    http->has_poll = true;
    http_hold(http);
    return uv_poll_start(&http->poll, UV_READABLE, server_on_readable) == 0 &&
           uv_prepare_start(&http->prepare, server_on_prepare) == 0 &&
           uv_timer_start(&http->pulse, server_on_pulse, PULSE_SOON_MS, 0) == 0;
}

static void init_handles(struct http *http) {
    int failed = uv_timer_init(http->loop, &http->timer) | uv_timer_init(http->loop, &http->deadlines) |
                 uv_prepare_init(http->loop, &http->prepare) | uv_timer_init(http->loop, &http->pulse) |
                 uv_idle_init(http->loop, &http->idle) | uv_idle_init(http->loop, &http->round);
    CHECK(failed == 0); /* libuv documents no failure of these */
    http->timer.data = http->deadlines.data = http->prepare.data = http->poll.data = http->pulse.data = http;
    http->idle.data = http;
    http->handles = HANDLES_CERTAIN;
}

static void server_set_access(struct http *http, const struct http_config *config) {
    const char *const tokens[] = {
        [ROLE_READ] = config->token_read, [ROLE_WRITE] = config->token_write, [ROLE_ADMIN] = config->token};
    for (unsigned role = ROLE_READ; role <= ROLE_ADMIN; role++) {
        struct api_token *token = &http->tokens[role];
        *token = (struct api_token){0};
        if (tokens[role] == NULL || tokens[role][0] == '\0') continue;
        token->role = (enum role)role;
        (void)snprintf(token->name, sizeof token->name, "%s", role_files[role]);
        sha256_of(slice_of_text(tokens[role]), &token->hash);
    }
    http->readers = config->readers;
    http->public_lists = config->public_lists;
}

/* Raises the soft file limit as far as needed, up to the hard limit. */
static uint64_t files_of_process(void) {
    struct rlimit limit;
    if (getrlimit(RLIMIT_NOFILE, &limit) != 0) return 0;
    rlim_t wanted = (rlim_t)shares_connections_wanted() + HTTP_FILES_SPARED;
    if (limit.rlim_cur < wanted) {
        limit.rlim_cur = limit.rlim_max < wanted ? limit.rlim_max : wanted;
        if (setrlimit(RLIMIT_NOFILE, &limit) != 0 && getrlimit(RLIMIT_NOFILE, &limit) != 0) return 0;
    }
    return limit.rlim_cur;
}

static void set_limits(struct http *http, const struct http_config *config) {
    uint64_t files = files_of_process();
    uint64_t connections = files > HTTP_FILES_SPARED ? files - HTTP_FILES_SPARED : files / 2;
    connections = num_min_u64(connections, shares_connections_wanted());
    shares_init(&http->shares, (uint32_t)connections, http->body_bytes_max);
    guard_init(&http->guard, (uint32_t)connections, config->requests_per_second);
}

static struct http *server_create(const struct http_config *config) {
    static const struct service *const none[] = {NULL};
    struct http *http = calloc(1, sizeof *http);
    struct replica_status status;
    if (http == NULL) return NULL;
    http->loop = config->loop;
    http->backend = *config->backend;
    http->index = config->index;
    http->services = config->services != NULL ? config->services : none;
    http->identity = https_identity_hold(config->identity);
    http->body_bytes_max = config->body_bytes_max != 0 ? config->body_bytes_max : HTTP_BODY_BYTES_MAX;
    server_set_access(http, config);
    http->directory = config->audit_directory != NULL ? strdup(config->audit_directory) : NULL;
    http->audit = audit_open(config->audit_directory);
    replica_status(http_replica(http), &status);
    http->self = status.self;
    http->certified_height = status.certified_height; /* nothing ran yet: it is from the ledger */
    http->durable_height = status.checkpoint.height;
    set_limits(http, config);
    http->metrics.started_us = http_now(http).mono_us;
    events_init(&http->events, http_replica(http), http_now(http).wall_us);
    certificates_note(http);
    return http;
}

enum status http_open(const struct http_config *config, struct http **ret_http, char *ret_detail,
                      size_t detail_bytes) {
    int listener;
    uint16_t port;
    if (config->loop == NULL || config->backend == NULL || config->token == NULL || config->token[0] == '\0') {
        (void)snprintf(ret_detail, detail_bytes, "the API needs a loop, a member and a token");
        return STATUS_BAD_VALUE;
    }
    const char *host = config->host != NULL ? config->host : "127.0.0.1";
    TRY(listen_open(host, config->port, &listener, &port, ret_detail, detail_bytes));
    struct http *http = server_create(config);
    CHECK(http != NULL);
    http->port = port;
    init_handles(http);
    spot_checks_open_desk(http);
    services_open(http, config);
    http->daemon = start_daemon(http, listener);
    if (http->daemon == NULL || !server_open_handles(http)) {
        (void)snprintf(ret_detail, detail_bytes, "the HTTP server cannot be started on port %u of %s", port, host);
        if (http->daemon != NULL) MHD_stop_daemon(http->daemon);
        http->is_closing = true;
        close_handles(http);
        return STATUS_IO;
    }
    *ret_http = http;
    return STATUS_OK;
}

enum status http_reconfigure(struct http *http, const struct http_config *config) {
    if (config->token == NULL || config->token[0] == '\0') return STATUS_BAD_VALUE;
    server_set_access(http, config);
    stream_check_all(http);
    http_hurry(http);
    http->guard.requests_per_second = config->requests_per_second;
    return STATUS_OK;
}

void http_set_identity(struct http *http, struct https_identity *identity) {
    CHECK(http->identity != NULL && identity != NULL);
    struct https_identity *old = http->identity;
    http->identity = https_identity_hold(identity);
    https_identity_release(old);
}

const struct https_identity *http_identity(const struct http *http) { return http->identity; }

uint16_t http_port(const struct http *http) { return http->port; }

void http_close(struct http *http, void (*closed)(void *context), void *context) {
    http->is_closing = true;
    http->closed = closed;
    http->closed_context = context;
    waiting_end(http);
    check_desk_close(&http->desk);
    text_free(&http->late_asks.items);
    stream_end_all(http);
    handshake_resume_all(http);
    for (int i = 0; i < PUMPS_AT_END; i++) (void)MHD_run(http->daemon);
    (void)uv_poll_stop(&http->poll);
    MHD_stop_daemon(http->daemon);
    close_handles(http);
}
