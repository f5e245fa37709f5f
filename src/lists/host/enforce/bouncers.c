/* The server, over libmicrohttpd in the follower's loop. Connections are bounded for each key, and for strangers as one: whoever
 * opens one too many loses their own oldest. */
#include "enforce/bouncers.h"

#include <limits.h>
#include <microhttpd.h>
#include <netdb.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/check.h"
#include "base/num.h"
#include "enforce/bouncer_answer.h"
#include "enforce/bouncer_keys.h"
#include "home/log.h"

enum {
    BOUNCERS_CONNECTIONS_MAX = 512,
    BOUNCERS_SHARE = 128,
    BOUNCERS_CONNECTION_BYTES = 16384,
    BOUNCERS_IDLE_S = 120
};
enum { BOUNCERS_BODY_BYTES_MAX = 1 << 20, BOUNCERS_TICK_MS = 1000 };

struct bouncers_connection {
    uint64_t order; /* in which they were last used; 0: a free place */
    int64_t key;    /* 0: a stranger */
    int socket;     /* -1: it is being closed */
};

struct bouncers {
    struct blocked blocked;
    struct bouncers_settings settings;
    char scenario[TOPIC_NAME_BYTES_MAX + 1];
    struct decisions decisions;
    struct bouncer_keys keys;
    struct MHD_Daemon *daemon;
    uv_poll_t poll;
    uv_timer_t timer;
    bool is_in_step; /* the decisions are those of the last commit */
    bool has_failed; /* and could not be made so */
    uint64_t tended_ms;
    uint64_t openings; /* of the decisions; serials mean nothing across them */
    uint64_t order;
    struct bouncers_connection connections[BOUNCERS_CONNECTIONS_MAX];
    char trouble[BOUNCERS_DETAIL_BYTES];
};

struct bouncers_request {
    struct decisions_caller caller;
    struct bouncer_query query;
    bool is_malformed;
    bool moves_position; /* once it has been answered in full */
    size_t body_bytes;
    uint64_t opening;
    struct bouncer_answer answer;
};

static uint64_t bouncers_now_ms(void) {
    struct timespec now = {0};
    (void)clock_gettime(CLOCK_REALTIME, &now);
    return (uint64_t)now.tv_sec * 1000 + (uint64_t)now.tv_nsec / 1000000;
}

static void bouncers_explain(struct bouncers *bouncers) {
    bouncers->trouble[0] = '\0';
    if (bouncers->has_failed)
        (void)snprintf(bouncers->trouble, sizeof bouncers->trouble, "%.200s/" DECISIONS_FILE " can't be used: %s",
                       bouncers->settings.directory, bouncers->decisions.failure);
    else if (bouncers->keys.count == 0)
        (void)snprintf(bouncers->trouble, sizeof bouncers->trouble, "the bouncers' keys in %.200s can't be used: %s",
                       bouncers->settings.keys_path, bouncers->keys.failure);
    else if (bouncers->keys.failure[0] != '\0')
        (void)snprintf(bouncers->trouble, sizeof bouncers->trouble,
                       "%.200s, %s; that line is passed over, and the other keys work", bouncers->settings.keys_path,
                       bouncers->keys.failure);
}

static void bouncers_note_failure(struct bouncers *bouncers) {
    bouncers->has_failed = true;
    bouncers->is_in_step = false;
    bouncers_explain(bouncers);
}

/* Opens the decisions if need be, and gives them the list if there is one. */
static enum status bouncers_try_update(struct bouncers *bouncers) {
    struct decisions *decisions = &bouncers->decisions;
    char path[PATH_MAX];
    (void)snprintf(path, sizeof path, "%s/" DECISIONS_FILE, bouncers->settings.directory);
    if (decisions->is_damaged) {
        node_log(LOG_ERROR,
                 "%s is made anew (%s); restart the bouncers, or they may keep what has left the list meanwhile",
                 path, decisions->failure);
        decisions_close(decisions);
        decisions_remove(path);
    }
    if (decisions->db == NULL) {
        bouncers->openings++;
        bouncers->is_in_step = false;
        enum status status = decisions_open(decisions, path, bouncers->settings.lease_s);
        if (status != STATUS_OK) decisions_close(decisions);
        TRY(status);
    }
    if (!bouncers->blocked.is_committed) return STATUS_OK;
    bool was_in_step = bouncers->is_in_step;
    bouncers->is_in_step = false;
    TRY(decisions_update(decisions, &bouncers->blocked, was_in_step, bouncers_now_ms() / 1000));
    bouncers->is_in_step = true;
    return STATUS_OK;
}

static void bouncers_update(struct bouncers *bouncers) {
    enum status status = bouncers_try_update(bouncers);
    if (status != STATUS_OK && bouncers->decisions.is_damaged) status = bouncers_try_update(bouncers);
    bouncers->has_failed = status != STATUS_OK;
    bouncers_explain(bouncers);
}

/* Connections. */

static void bouncers_give(struct bouncers *bouncers, struct bouncers_connection *given, int64_t key) {
    struct bouncers_connection *oldest = given;
    size_t count = 0;
    given->key = key;
    given->order = ++bouncers->order;
    for (struct bouncers_connection *at = bouncers->connections;
         at < bouncers->connections + BOUNCERS_CONNECTIONS_MAX; at++) {
        if (at->order == 0 || at->key != key || at->socket < 0) continue;
        count++;
        if (at->order < oldest->order) oldest = at;
    }
    if (count <= BOUNCERS_SHARE) return;
    (void)shutdown(oldest->socket, SHUT_RDWR);
    oldest->socket = -1;
}

static void bouncers_on_connection(void *context, struct MHD_Connection *connection, void **state,
                                   enum MHD_ConnectionNotificationCode code) {
    struct bouncers *bouncers = context;
    struct bouncers_connection *place = *state;
    if (code == MHD_CONNECTION_NOTIFY_CLOSED) {
        if (place != NULL) place->order = 0;
        return;
    }
    for (size_t i = 0; i < BOUNCERS_CONNECTIONS_MAX && place == NULL; i++)
        if (bouncers->connections[i].order == 0) place = &bouncers->connections[i];
    if (place == NULL) return;
    place->socket = MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CONNECTION_FD)->connect_fd;
    bouncers_give(bouncers, place, 0);
    *state = place;
}

/* Answers. */

static enum MHD_Result bouncers_queue(struct MHD_Connection *connection, unsigned code,
                                      struct MHD_Response *response) {
    if (response == NULL) return MHD_NO;
    enum MHD_Result result = MHD_add_response_header(response, MHD_HTTP_HEADER_CONTENT_TYPE, "application/json");
    if (result == MHD_YES) result = MHD_queue_response(connection, code, response);
    MHD_destroy_response(response);
    return result;
}

static enum MHD_Result bouncers_say(struct MHD_Connection *connection, unsigned code, const char *message) {
    char body[160];
    int bytes = snprintf(body, sizeof body, "{\"message\":\"%s\"}", message);
    return bouncers_queue(connection, code,
                          MHD_create_response_from_buffer((size_t)bytes, body, MHD_RESPMEM_MUST_COPY));
}

static enum MHD_Result bouncers_say_unavailable(struct MHD_Connection *connection) {
    return bouncers_say(connection, MHD_HTTP_SERVICE_UNAVAILABLE,
                        "the follower has no list to give; its log says why");
}

/* As CrowdSec's, it needs no key. */
static enum MHD_Result bouncers_say_health(const struct bouncers *bouncers, struct MHD_Connection *connection) {
    char body[] = "{\"status\":\"up\"}";
    if (bouncers->has_failed || !bouncers->blocked.is_committed) return bouncers_say_unavailable(connection);
    return bouncers_queue(connection, MHD_HTTP_OK,
                          MHD_create_response_from_buffer(strlen(body), body, MHD_RESPMEM_MUST_COPY));
}

static bool bouncers_can_go_on(const struct bouncers *bouncers, const struct bouncers_request *request) {
    return bouncers->decisions.db != NULL && request->opening == bouncers->openings;
}

/* The library asks for as much as its buffer holds, which may be less than a portion. */
struct bouncers_flow {
    struct bouncers *bouncers;
    struct bouncers_request *request;
    size_t given, filled;
    uint8_t portion[BOUNCER_PORTION_BYTES];
};

static ssize_t bouncers_on_room(void *context, uint64_t offset, char *buffer, size_t capacity) {
    struct bouncers_flow *flow = context;
    (void)offset;
    if (flow->given == flow->filled) {
        struct writer writer = writer_of(flow->portion, sizeof flow->portion);
        if (flow->request->answer.part == BOUNCER_DONE) return MHD_CONTENT_READER_END_OF_STREAM;
        if (!bouncers_can_go_on(flow->bouncers, flow->request)) return MHD_CONTENT_READER_END_WITH_ERROR;
        if (bouncer_answer_next(&flow->request->answer, &writer) != STATUS_OK) {
            bouncers_note_failure(flow->bouncers);
            return MHD_CONTENT_READER_END_WITH_ERROR;
        }
        flow->given = 0;
        flow->filled = writer.bytes;
    }
    size_t bytes = num_min_size(capacity, flow->filled - flow->given);
    memcpy(buffer, flow->portion + flow->given, bytes);
    flow->given += bytes;
    return (ssize_t)bytes;
}

static enum MHD_Result bouncers_send(struct bouncers *bouncers, struct MHD_Connection *connection,
                                     struct bouncers_request *request, const struct decisions_caller *caller) {
    if (bouncers->has_failed) return bouncers_say_unavailable(connection);
    if (bouncer_answer_begin(&request->answer, &bouncers->decisions, &request->query, caller, bouncers_now_ms()) !=
        STATUS_OK) {
        bouncers_note_failure(bouncers);
        return bouncers_say_unavailable(connection);
    }
    /* Decisions of an earlier run must not be renewed for good while the follower has no list. */
    if (!bouncers->blocked.is_committed && request->answer.to.serial > 0) return bouncers_say_unavailable(connection);
    struct bouncers_flow *flow = calloc(1, sizeof *flow);
    if (flow == NULL) return MHD_NO;
    flow->bouncers = bouncers;
    flow->request = request;
    request->opening = bouncers->openings;
    struct MHD_Response *response =
        MHD_create_response_from_callback(MHD_SIZE_UNKNOWN, BOUNCERS_CONNECTION_BYTES, bouncers_on_room, flow, free);
    if (response == NULL) free(flow);
    return bouncers_queue(connection, MHD_HTTP_OK, response);
}

static enum MHD_Result bouncers_look_up(const struct bouncers *bouncers, struct MHD_Connection *connection,
                                        const struct bouncer_query *query) {
    uint8_t body[BOUNCER_DECISION_BYTES_MAX];
    struct writer writer = writer_of(body, sizeof body);
    if (bouncers->blocked.is_committed)
        bouncer_answer_lookup(&bouncers->blocked, query, bouncers->settings.lease_s, &writer);
    else
        writer_put_text(&writer, "null");
    return bouncers_queue(connection, MHD_HTTP_OK,
                          MHD_create_response_from_buffer(writer.bytes, body, MHD_RESPMEM_MUST_COPY));
}

static enum MHD_Result bouncers_route(struct bouncers *bouncers, struct MHD_Connection *connection,
                                      struct bouncers_request *request, const char *method, const char *path) {
    bool is_stream = strcmp(path, "/v1/decisions/stream") == 0, is_head = strcmp(method, MHD_HTTP_METHOD_HEAD) == 0;
    if (strcmp(path, "/v1/usage-metrics") == 0 && strcmp(method, MHD_HTTP_METHOD_POST) == 0)
        return bouncers_say(connection, MHD_HTTP_CREATED, "not kept");
    if (!is_stream && strcmp(path, "/v1/decisions") != 0)
        return bouncers_say(connection, MHD_HTTP_NOT_FOUND, "not found");
    if (is_head) return bouncers_say(connection, MHD_HTTP_OK, "");
    if (strcmp(method, MHD_HTTP_METHOD_GET) != 0)
        return bouncers_say(connection, MHD_HTTP_METHOD_NOT_ALLOWED, "decisions can only be read");
    if (request->is_malformed)
        return bouncers_say(connection, MHD_HTTP_BAD_REQUEST,
                            "ip and range take an address or a network, and contains true or false");
    request->query.wants_within &= !is_stream;
    if (!is_stream &&
        ((request->query.has_subject && !request->query.wants_within) || request->query.has_other_subject))
        return bouncers_look_up(bouncers, connection, &request->query);
    request->moves_position = is_stream;
    return bouncers_send(bouncers, connection, request, is_stream ? &request->caller : NULL);
}

/* Requests. */

static const char *bouncers_header(struct MHD_Connection *connection, const char *name) {
    const char *value = MHD_lookup_connection_value(connection, MHD_HEADER_KIND, name);
    return value != NULL ? value : "";
}

static enum MHD_Result bouncers_on_parameter(void *context, enum MHD_ValueKind kind, const char *name,
                                             size_t name_bytes, const char *value, size_t value_bytes) {
    struct bouncers_request *request = context;
    (void)kind;
    request->is_malformed |= bouncer_query_take(&request->query, slice_of(name, name_bytes),
                                                slice_of(value != NULL ? value : "", value_bytes)) != STATUS_OK;
    return MHD_YES;
}

/* By its address and its program, without the version: a firewall and a web server on one host may share a key. */
static void bouncers_name_caller(struct MHD_Connection *connection, struct decisions_caller *caller) {
    const struct sockaddr *address =
        MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CLIENT_ADDRESS)->client_addr;
    const char *agent = bouncers_header(connection, MHD_HTTP_HEADER_USER_AGENT);
    char host[64] = "";
    (void)getnameinfo(address,
                      address->sa_family == AF_INET6 ? sizeof(struct sockaddr_in6) : sizeof(struct sockaddr_in), host,
                      sizeof host, NULL, 0, NI_NUMERICHOST);
    (void)snprintf(caller->name, sizeof caller->name, "%s %.*s", host, (int)num_min_size(strcspn(agent, "/"), 60),
                   agent);
}

static enum MHD_Result bouncers_admit(struct bouncers *bouncers, struct MHD_Connection *connection,
                                      void **ret_state) {
    struct bouncers_connection *place =
        MHD_get_connection_info(connection, MHD_CONNECTION_INFO_SOCKET_CONTEXT)->socket_context;
    bouncer_keys_refresh(&bouncers->keys);
    int64_t key = bouncer_keys_find(&bouncers->keys, slice_of_text(bouncers_header(connection, "X-Api-Key")));
    if (key == 0) return bouncers_say(connection, MHD_HTTP_FORBIDDEN, "access forbidden");
    struct bouncers_request *request = place != NULL ? calloc(1, sizeof *request) : NULL;
    if (request == NULL) return MHD_NO;
    bouncers_give(bouncers, place, key);
    request->caller.key = key;
    request->query.scenario = bouncers->scenario;
    bouncers_name_caller(connection, &request->caller);
    bouncer_query_take_agent(&request->query, bouncers_header(connection, MHD_HTTP_HEADER_USER_AGENT),
                             bouncers->settings.may_keep);
    (void)MHD_get_connection_values_n(connection, MHD_GET_ARGUMENT_KIND, bouncers_on_parameter, request);
    *ret_state = request;
    return MHD_YES;
}

static enum MHD_Result bouncers_on_request(void *context, struct MHD_Connection *connection, const char *path,
                                           const char *method, const char *version, const char *body,
                                           size_t *body_bytes, void **state) {
    struct bouncers_request *request = *state;
    (void)version;
    (void)body;
    if (strcmp(path, "/health") == 0) return bouncers_say_health(context, connection);
    if (request == NULL) return bouncers_admit(context, connection, state);
    if (*body_bytes == 0) return bouncers_route(context, connection, request, method, path);
    request->body_bytes += *body_bytes;
    *body_bytes = 0;
    return request->body_bytes <= BOUNCERS_BODY_BYTES_MAX ? MHD_YES : MHD_NO;
}

static void bouncers_on_completed(void *context, struct MHD_Connection *connection, void **state,
                                  enum MHD_RequestTerminationCode why) {
    struct bouncers *bouncers = context;
    struct bouncers_request *request = *state;
    (void)connection;
    if (request == NULL) return;
    const struct bouncer_answer *answer = &request->answer;
    if (why == MHD_REQUEST_TERMINATED_COMPLETED_OK && request->moves_position && answer->part == BOUNCER_DONE &&
        bouncers_can_go_on(bouncers, request) &&
        (answer->from.serial != answer->to.serial || answer->from.turn != answer->to.turn) &&
        decisions_advance(&bouncers->decisions, &request->caller, answer->to, bouncers_now_ms() / 1000) != STATUS_OK)
        bouncers_note_failure(bouncers);
    free(request);
    *state = NULL;
}

/* The loop. */

static void bouncers_on_timer(uv_timer_t *timer);

/* Not on the timer, which steady requests keep putting off. */
static void bouncers_tend(struct bouncers *bouncers) {
    if (uv_now(bouncers->timer.loop) - bouncers->tended_ms < BOUNCERS_TICK_MS) return;
    bouncers->tended_ms = uv_now(bouncers->timer.loop);
    if (bouncers->has_failed) bouncers_update(bouncers);
    bouncer_keys_refresh(&bouncers->keys);
    bouncers_explain(bouncers);
}

static void bouncers_serve(struct bouncers *bouncers) {
    MHD_UNSIGNED_LONG_LONG wait_ms;
    bouncers_tend(bouncers);
    (void)MHD_run(bouncers->daemon);
    if (MHD_get_timeout(bouncers->daemon, &wait_ms) != MHD_YES) wait_ms = BOUNCERS_TICK_MS;
    /* Before libuv 1.45, a timer of 0 that starts itself again keeps the loop from polling. */
    (void)uv_timer_start(&bouncers->timer, bouncers_on_timer, num_min_u64(wait_ms + 1, BOUNCERS_TICK_MS), 0);
}

static void bouncers_on_timer(uv_timer_t *timer) { bouncers_serve(timer->data); }

static void bouncers_on_readable(uv_poll_t *poll, int status, int events) {
    (void)status;
    (void)events;
    bouncers_serve(poll->data);
}

/* The outlet. */

static void bouncers_on_commit(struct list_outlet *outlet) {
    struct bouncers *bouncers = (struct bouncers *)outlet;
    blocked_commit(&bouncers->blocked);
    bouncers_update(bouncers);
}

static const char *bouncers_trouble(const struct list_outlet *outlet) {
    const struct bouncers *bouncers = (const struct bouncers *)outlet;
    return bouncers->trouble[0] != '\0' ? bouncers->trouble : NULL;
}

static void bouncers_free(struct bouncers *bouncers) {
    if (bouncers->daemon != NULL) MHD_stop_daemon(bouncers->daemon);
    decisions_close(&bouncers->decisions);
    blocked_free(&bouncers->blocked);
    free(bouncers);
}

static void bouncers_on_timer_closed(uv_handle_t *handle) { bouncers_free(handle->data); }

static void bouncers_on_poll_closed(uv_handle_t *handle) {
    uv_close((uv_handle_t *)&((struct bouncers *)handle->data)->timer, bouncers_on_timer_closed);
}

static void bouncers_on_close(struct list_outlet *outlet) {
    struct bouncers *bouncers = (struct bouncers *)outlet;
    (void)uv_timer_stop(&bouncers->timer);
    uv_close((uv_handle_t *)&bouncers->poll, bouncers_on_poll_closed);
}

static enum status bouncers_start(struct bouncers *bouncers) {
    bouncers->daemon =
        MHD_start_daemon(MHD_USE_EPOLL, 0, NULL, NULL, bouncers_on_request, bouncers, MHD_OPTION_LISTEN_SOCKET,
                         bouncers->settings.listener, MHD_OPTION_NOTIFY_COMPLETED, bouncers_on_completed, bouncers,
                         MHD_OPTION_NOTIFY_CONNECTION, bouncers_on_connection, bouncers, MHD_OPTION_CONNECTION_LIMIT,
                         (unsigned)BOUNCERS_CONNECTIONS_MAX, MHD_OPTION_CONNECTION_TIMEOUT, (unsigned)BOUNCERS_IDLE_S,
                         MHD_OPTION_CONNECTION_MEMORY_LIMIT, (size_t)BOUNCERS_CONNECTION_BYTES, MHD_OPTION_END);
    return bouncers->daemon != NULL ? STATUS_OK : STATUS_IO;
}

static void bouncers_join_loop(struct bouncers *bouncers, uv_loop_t *loop) {
    bouncers->poll.data = bouncers->timer.data = bouncers;
    MUST(uv_timer_init(loop, &bouncers->timer));
    MUST(uv_timer_start(&bouncers->timer, bouncers_on_timer, BOUNCERS_TICK_MS, 0));
    MUST(uv_poll_init(loop, &bouncers->poll,
                      MHD_get_daemon_info(bouncers->daemon, MHD_DAEMON_INFO_EPOLL_FD)->epoll_fd));
    MUST(uv_poll_start(&bouncers->poll, UV_READABLE, bouncers_on_readable));
}

enum status bouncers_open(uv_loop_t *loop, const struct bouncers_settings *settings, struct list_outlet **ret_outlet,
                          char ret_detail[BOUNCERS_DETAIL_BYTES]) {
    struct bouncers *bouncers = calloc(1, sizeof *bouncers);
    CHECK(bouncers != NULL && settings->lease_s > 0 && topic_name_valid(settings->topic));
    blocked_init(&bouncers->blocked);
    bouncers->blocked.outlet.see = blocked_on_see;
    bouncers->blocked.outlet.commit = bouncers_on_commit;
    bouncers->blocked.outlet.trouble = bouncers_trouble;
    bouncers->blocked.outlet.close = bouncers_on_close;
    bouncers->settings = *settings;
    memcpy(bouncers->scenario, settings->topic.data, settings->topic.bytes);
    bouncers->keys.path = settings->keys_path;
    bouncer_keys_refresh(&bouncers->keys);
    enum status status = bouncers->keys.count > 0 ? bouncers_start(bouncers) : STATUS_BAD_VALUE;
    if (status != STATUS_OK) {
        bouncers_explain(bouncers);
        (void)snprintf(ret_detail, BOUNCERS_DETAIL_BYTES, "%s",
                       bouncers->keys.count == 0 ? bouncers->trouble : "the server for bouncers can't be started");
        (void)close(settings->listener);
        bouncers_free(bouncers);
        return status;
    }
    bouncers_join_loop(bouncers, loop);
    bouncers_update(bouncers);
    *ret_outlet = &bouncers->blocked.outlet;
    return STATUS_OK;
}
