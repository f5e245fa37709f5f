/* The head of a request: framing, route, caller and arguments, all checked before a byte of the body is kept. */
#include <stdlib.h>
#include <strings.h>

#include "base/check.h"
#include "base/decimal.h"
#include "base/num.h"
#include "http/server/resource.h"
#include "http/server/state.h"

const char *head_value(const struct request *request, const char *name) {
    return MHD_lookup_connection_value(request->connection, MHD_HEADER_KIND, name);
}

/* Its size. */

/* Half of a connection's memory. libmicrohttpd itself refuses a head that does not fit into that memory. */
enum { HEAD_BYTES_MAX = 16 * 1024 };

static enum MHD_Result head_count_header(void *context, enum MHD_ValueKind kind, const char *name,
                                         const char *value) {
    (void)kind;
    *(size_t *)context += strlen(name) + strlen(value);
    return MHD_YES;
}

static enum status head_check_size(const struct request *request, struct refusal *ret_refusal) {
    const union MHD_ConnectionInfo *info =
        MHD_get_connection_info(request->connection, MHD_CONNECTION_INFO_REQUEST_HEADER_SIZE);
    size_t headers_bytes = 0;
    if (info == NULL || info->header_size <= HEAD_BYTES_MAX) return STATUS_OK;
    (void)MHD_get_connection_values(request->connection, MHD_HEADER_KIND, head_count_header, &headers_bytes);
    (void)refusal_say(ret_refusal, STATUS_TOO_LARGE, "a URL and its headers have at most %d bytes", HEAD_BYTES_MAX);
    ret_refusal->code =
        headers_bytes > info->header_size / 2 ? MHD_HTTP_REQUEST_HEADER_FIELDS_TOO_LARGE : MHD_HTTP_URI_TOO_LONG;
    return STATUS_TOO_LARGE;
}

/* The body that is announced. */

struct head_framing {
    const char *length;
    unsigned encodings;
    bool is_ambiguous;
};

static enum MHD_Result head_note_framing(void *context, enum MHD_ValueKind kind, const char *name,
                                         const char *value) {
    struct head_framing *framing = context;
    (void)kind;
    if (strcasecmp(name, MHD_HTTP_HEADER_CONTENT_LENGTH) == 0) {
        framing->is_ambiguous |= framing->length != NULL && strcmp(framing->length, value) != 0;
        framing->length = value;
    } else if (strcasecmp(name, MHD_HTTP_HEADER_TRANSFER_ENCODING) == 0) {
        framing->is_ambiguous |= framing->encodings++ > 0 || strcasecmp(value, "chunked") != 0;
    }
    return MHD_YES;
}

/* If a proxy could see the body end elsewhere, nothing more on this connection can be trusted (RFC 9112, 6.1, 6.3). */
static enum status head_check_framing(struct request *request, const char *version, struct refusal *ret_refusal) {
    struct head_framing framing = {0};
    (void)MHD_get_connection_values(request->connection, MHD_HEADER_KIND, head_note_framing, &framing);
    bool may_be_chunked = framing.length == NULL && strcmp(version, MHD_HTTP_VERSION_1_0) != 0;
    if (!framing.is_ambiguous && (framing.encodings == 0 || may_be_chunked)) return STATUS_OK;
    request->ends_connection = true;
    answer_header(request, MHD_HTTP_HEADER_CONNECTION, "close");
    return refusal_say(
        ret_refusal, STATUS_BAD_FORMAT,
        "the length of the body is ambiguous: send either one Content-Length or Transfer-Encoding: chunked");
}

static enum status head_check_length(const struct request *request, struct refusal *ret_refusal) {
    const char *text = head_value(request, MHD_HTTP_HEADER_CONTENT_LENGTH);
    size_t most = http_body_bytes_max(request->http);
    int64_t length;
    if (text == NULL) return STATUS_OK;
    if (decimal_parse(slice_of_text(text), 0, &length) == STATUS_OK && length >= 0 && (uint64_t)length <= most)
        return STATUS_OK;
    return refusal_say(ret_refusal, STATUS_TOO_LARGE, "a body has at most %zu bytes", most);
}

static bool head_is_type(const char *type, const char *wanted) {
    size_t bytes = strlen(wanted);
    return type != NULL && strncasecmp(type, wanted, bytes) == 0 &&
           (type[bytes] == '\0' || strchr("; \t", type[bytes]) != NULL);
}

static bool head_is_json_lines(const char *type) {
    static const char *const types[] = {"application/x-ndjson", "application/jsonl", "application/x-jsonlines",
                                        "application/jsonlines"};
    for (size_t i = 0; i < sizeof types / sizeof types[0]; i++)
        if (head_is_type(type, types[i])) return true;
    return false;
}

/* Arguments. */

struct head_query {
    struct request *request;
    struct refusal *refusal;
    enum status status;
    bool is_given[ROUTE_ARGUMENTS_MAX];
};

static enum status head_read_argument(struct head_query *query, const char *name, const char *value) {
    const struct route_argument *argument = router_argument(query->request->route, name);
    if (argument == NULL)
        return refusal_say(query->refusal, STATUS_BAD_VALUE, "%.40s: there is no such argument", name);
    bool *is_given = &query->is_given[argument - query->request->route->arguments];
    if (*is_given && query->request->service != NULL && query->request->service->refuses_repeats)
        return refusal_say(query->refusal, STATUS_BAD_VALUE, "%s: given twice", name);
    *is_given = true;
    enum status status = argument->kind->read(query->request, value);
    if (status == STATUS_OK) return STATUS_OK;
    return refusal_say(query->refusal, status, "%s: expected %s", name, argument->kind->expected);
}

static enum MHD_Result head_on_argument(void *context, enum MHD_ValueKind kind, const char *name, const char *value) {
    struct head_query *query = context;
    (void)kind;
    query->status = head_read_argument(query, name, value != NULL ? value : "");
    return query->status == STATUS_OK ? MHD_YES : MHD_NO;
}

static enum status head_read_query(struct request *request, struct refusal *ret_refusal) {
    struct head_query query = {.request = request, .refusal = ret_refusal};
    for (const struct route_argument *argument = request->route->arguments; argument->name != NULL; argument++)
        if (argument->fallback != NULL) MUST(argument->kind->read(request, argument->fallback));
    (void)MHD_get_connection_values(request->connection, MHD_GET_ARGUMENT_KIND, head_on_argument, &query);
    return query.status;
}

static enum status head_read_patience(struct request *request, struct refusal *ret_refusal) {
    const char *text = head_value(request, "Credimus-Wait");
    if (text == NULL) return STATUS_OK;
    if (form_read_number(slice_of_text(text), INT64_MAX, &request->patience_ms) != STATUS_OK)
        return refusal_say(ret_refusal, STATUS_BAD_VALUE, "Credimus-Wait: expected a whole number of milliseconds");
    request->has_patience = true;
    request->patience_ms = num_min_u64(request->patience_ms, PATIENCE_MS_MAX);
    return STATUS_OK;
}

/* The route. */

static const struct route *head_routes(const struct request *request) {
    return request->service != NULL ? request->service->routes : routes;
}

static void head_set_service(struct request *request, const struct service *service) {
    request->service = service;
    if (service->request_bytes == 0) return;
    request->service_state = calloc(1, service->request_bytes);
    CHECK(request->service_state != NULL);
}

static void head_find_prefix(struct request *request) {
    for (const struct service *const *at = request->http->services; *at != NULL && request->service == NULL; at++)
        if ((*at)->prefix != NULL && strncmp(request->path, (*at)->prefix, strlen((*at)->prefix)) == 0)
            head_set_service(request, *at);
}

/* As router_find. A path that the server lacks may be a service's. */
static enum status head_find_route(struct request *request, struct route_match *ret_match) {
    enum status found = router_find(head_routes(request), request->method, request->path, ret_match);
    for (const struct service *const *at = request->http->services;
         *at != NULL && request->service == NULL && found == STATUS_NOT_FOUND; at++) {
        found = router_find((*at)->routes, request->method, request->path, ret_match);
        if (found != STATUS_NOT_FOUND) head_set_service(request, *at);
    }
    return found;
}

static enum status head_refuse_method(struct request *request, const char *path, struct refusal *ret_refusal) {
    char methods[ROUTER_METHODS_BYTES];
    router_methods(head_routes(request), path, methods);
    answer_header(request, MHD_HTTP_HEADER_ALLOW, methods);
    (void)refusal_say(ret_refusal, STATUS_USAGE, "wrong method: this path only takes %s", methods);
    ret_refusal->code = MHD_HTTP_METHOD_NOT_ALLOWED;
    return STATUS_USAGE;
}

static enum status head_route(struct request *request, const char *path, struct refusal *ret_refusal) {
    struct route_match match;
    enum status found = head_find_route(request, &match);
    if (found != STATUS_OK || !match.route->is_probe) TRY(access_check_rate(request, ret_refusal));
    if (services_screen(request)) return STATUS_OK;
    if (found == STATUS_NOT_FOUND) return refusal_say(ret_refusal, found, "there is no such path");
    if (found != STATUS_OK) return head_refuse_method(request, path, ret_refusal);
    request->route = match.route;
    TRY(access_check(request, ret_refusal));
    TRY(head_check_length(request, ret_refusal));
    for (int i = 0; i < ROUTE_KEYS_MAX && match.route->keys[i] != NULL; i++)
        TRY(match.route->keys[i](request, match.keys[i], ret_refusal));
    const char *type = head_value(request, MHD_HTTP_HEADER_CONTENT_TYPE);
    request->is_lines = head_is_json_lines(type);
    request->is_binary = head_is_type(type, "application/cbor-seq");
    TRY(head_read_query(request, ret_refusal));
    TRY(head_read_patience(request, ret_refusal));
    bool is_by_topic =
        match.route->role == ROLE_LIST || match.route->role == ROLE_OWN || match.route->role == ROLE_REPORT;
    return is_by_topic ? access_check_again(request, ret_refusal) : STATUS_OK;
}

void head_read(struct request *request, const char *method, const char *path, const char *version) {
    struct refusal refusal;
    request->method = method;
    request->path = path;
    refusal_put_instance(path, request->instance);
    head_find_prefix(request);
    enum status status = head_check_framing(request, version, &refusal);
    if (status == STATUS_OK) status = head_check_size(request, &refusal);
    if (status == STATUS_OK) status = head_route(request, path, &refusal);
    if (status != STATUS_OK) answer_refusal(request, &refusal);
}
