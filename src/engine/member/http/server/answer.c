/* What all responses share. A refusal is a problem document (RFC 9457). Reads carry the hash of their body as an ETag
 * (RFC 9110, 8.8.3), so clients can revalidate cheaply. */
#include <gnutls/gnutls.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "codec/rfc3339.h"
#include "crypto/sha256.h"
#include "http/server/resource.h"
#include "http/server/state.h"

static const char answer_json_type[] = "application/json";
static const char answer_problem_type[] = "application/problem+json";
static char out_of_memory[] =
    "{\"type\": \"" REFUSAL_TYPE "BUSY\", \"title\": \"the member is busy: try again later\", \"status\": 503, "
    "\"detail\": \"the answer does not fit in memory\", \"error\": "
    "\"BUSY\"}\n";

void answer_text(struct request *request, unsigned code, const char *type, struct text *text) {
    CHECK(!request->is_answered);
    request->is_answered = true;
    request->code = code;
    request->type = type;
    request->text = *text;
    *text = (struct text){0};
}

void answer_header(struct request *request, const char *name, const char *value) {
    CHECK(request->headers_count < ANSWER_HEADERS_MAX && strlen(value) < ANSWER_HEADER_BYTES);
    request->headers[request->headers_count].name = name;
    memcpy(request->headers[request->headers_count++].value, value, strlen(value) + 1);
}

void answer_json(struct request *request, unsigned code, struct text *text) {
    answer_text(request, code, answer_json_type, text);
}

/* Whether it says that the group does not have something. */
static bool answer_denies(const struct request *request, enum status status) {
    if (request->route == NULL || request->submission.accepted > 0) return false;
    if (status == STATUS_NOT_FOUND || status == STATUS_TOO_EARLY)
        return request->route->scope != SCOPE_CLOSED && request->route->scope != SCOPE_GROUP;
    return status == STATUS_UNKNOWN_TOPIC || status == STATUS_UNKNOWN_QUESTION || status == STATUS_UNKNOWN_FAMILY ||
           status == STATUS_UNKNOWN_OBSERVATION;
}

void answer_recovering(struct request *request) {
    struct refusal refusal;
    struct text text = {0};
    (void)refusal_say(
        &refusal, STATUS_BUSY,
        "this member is recovering or catching up, and may not have this yet; try again, and see: credimus status");
    refusal_open(&text, &refusal, request->instance);
    text_put_text(&text, ", \"recovering\": true}\n");
    answer_text(request, refusal_code_of(&refusal), answer_problem_type, &text);
}

/* A member that is recovering can't know what the group lacks, and a client that believed it would give up, or skip results. */
void answer_problem(struct request *request, const struct refusal *refusal, struct text *text) {
    if (answer_denies(request, refusal->status) && http_is_recovering(request->http)) {
        text_free(text);
        answer_recovering(request);
        return;
    }
    answer_text(request, refusal_code_of(refusal), answer_problem_type, text);
}

void answer_refusal(struct request *request, const struct refusal *refusal) {
    struct text text = {0};
    if (request->service != NULL && request->service->refuse != NULL) {
        request->service->refuse(request, refusal);
        return;
    }
    refusal_put(&text, refusal, request->instance);
    answer_problem(request, refusal, &text);
}

void answer_refusal_with(struct request *request, const struct refusal *refusal, const char *field,
                         const char *word) {
    struct text text = {0};
    refusal_open(&text, refusal, request->instance);
    text_format(&text, ", \"%s\": \"%s\"}\n", field, word);
    answer_problem(request, refusal, &text);
}

void answer_status(struct request *request, enum status status, const char *what) {
    struct refusal refusal;
    (void)refusal_of(&refusal, status, what);
    answer_refusal(request, &refusal);
}

void answer_sentence(struct request *request, enum status status, const char *sentence) {
    struct refusal refusal;
    (void)refusal_say(&refusal, status, "%s", sentence);
    answer_refusal(request, &refusal);
}

void answer_over_share(struct request *request, const char *resource) {
    struct refusal refusal;
    (void)refusal_say(&refusal, STATUS_BUSY,
                      "this %s has used up its share of the member's %s; try again in a moment",
                      request->caller.name[0] != '\0' ? "token" : "address", resource);
    share_note_refusal(&request->share);
    answer_refusal(request, &refusal);
}

void answer_ready(struct request *request, struct ready *ready) {
    CHECK(!request->is_answered);
    request->is_answered = true;
    request->code = MHD_HTTP_OK;
    request->ready = ready_hold(ready);
    memcpy(request->tag, ready->tag, sizeof request->tag);
}

void answer_withdraw(struct request *request) {
    text_free(&request->text);
    ready_release(request->ready);
    request->ready = NULL;
    request->headers_count = 0;
    request->tag[0] = '\0';
    request->is_answered = request->is_packed = request->is_temporary = false;
}

/* Tags. */

/* Volatile answers aren't worth an ETag. */
static bool is_tagged(const struct request *request) {
    const struct route *route = request->route;
    return request->code == MHD_HTTP_OK && route != NULL && route->role <= ROLE_READ && !route->is_volatile;
}

void answer_tag(struct slice text, char ret_tag[ANSWER_TAG_BYTES]) {
    struct hash hash;
    sha256_of(text, &hash);
    ret_tag[0] = '"';
    bytes_to_hex(hash.bytes, ANSWER_TAG_HASH_BYTES, ret_tag + 1);
    ret_tag[ANSWER_TAG_BYTES - 2] = '"';
    ret_tag[ANSWER_TAG_BYTES - 1] = '\0';
}

/* Whether If-None-Match has this tag, weak or strong, or is "*" (RFC 9110, 13.1.2). */
static bool has_tag_already(const struct request *request) {
    if (request->tag[0] == '\0') return false;
    const char *at = head_value(request, MHD_HTTP_HEADER_IF_NONE_MATCH);
    if (at == NULL) return false;
    if (strcmp(at, "*") == 0) return true;
    return strstr(at, request->tag) != NULL;
}

/* Headers. */

static bool answer_add_header(struct MHD_Response *response, const char *name, const char *value) {
    return MHD_add_response_header(response, name, value) == MHD_YES;
}

/* Clients may cache but must revalidate; shared caches must not store. */
static bool answer_add_common_headers(struct MHD_Response *response, const char *tag) {
    const char *cache = tag[0] != '\0' ? "private, no-cache" : "no-store";
    return answer_add_header(response, MHD_HTTP_HEADER_CACHE_CONTROL, cache) &&
           answer_add_header(response, "X-Content-Type-Options", "nosniff") &&
           (tag[0] == '\0' || answer_add_header(response, MHD_HTTP_HEADER_ETAG, tag));
}

struct MHD_Response *answer_response(struct text *text, const char *type, const char *tag) {
    struct MHD_Response *response = MHD_create_response_from_buffer(text->bytes, text->data, MHD_RESPMEM_MUST_FREE);
    if (response == NULL) {
        text_free(text);
        return NULL;
    }
    *text = (struct text){0};
    return answer_describe(response, type, tag);
}

struct ready *ready_of_text(struct text *text, const char *type, const char *tag) {
    size_t bytes = text->bytes;
    struct ready *ready = ready_make(answer_response(text, type, tag), tag);
    if (ready != NULL) ready->bytes = bytes;
    return ready;
}

struct MHD_Response *answer_describe(struct MHD_Response *response, const char *type, const char *tag) {
    const char *policy = page_policy(type);
    if (answer_add_header(response, MHD_HTTP_HEADER_CONTENT_TYPE, type) && answer_add_common_headers(response, tag) &&
        (policy == NULL || answer_add_header(response, "Content-Security-Policy", policy)))
        return response;
    MHD_destroy_response(response);
    return NULL;
}

static struct MHD_Response *answer_not_modified(struct request *request) {
    struct MHD_Response *response = MHD_create_response_from_buffer(0, out_of_memory, MHD_RESPMEM_PERSISTENT);
    request->code = MHD_HTTP_NOT_MODIFIED;
    if (response == NULL || answer_add_common_headers(response, request->tag)) return response;
    MHD_destroy_response(response);
    return NULL;
}

static struct MHD_Response *too_large(struct request *request) {
    struct MHD_Response *response =
        MHD_create_response_from_buffer(sizeof out_of_memory - 1, out_of_memory, MHD_RESPMEM_PERSISTENT);
    text_free(&request->text);
    request->code = MHD_HTTP_SERVICE_UNAVAILABLE;
    if (response == NULL || (answer_add_header(response, MHD_HTTP_HEADER_CONTENT_TYPE, answer_problem_type) &&
                             answer_add_common_headers(response, "")))
        return response;
    MHD_destroy_response(response);
    return NULL;
}

/* Many clients send a password only when they are asked for one, and some read only the first challenge. */
static bool answer_add_challenges(struct MHD_Response *response, const struct request *request) {
    if (request->route != NULL && request->route->takes_basic &&
        !answer_add_header(response, MHD_HTTP_HEADER_WWW_AUTHENTICATE, "Basic realm=\"Credimus lists\""))
        return false;
    return answer_add_header(response, MHD_HTTP_HEADER_WWW_AUTHENTICATE, "Bearer");
}

/* Headers that only some answers need: authentication, allowed methods, retry time, encoding. */
static bool add_by_code(struct MHD_Response *response, const struct request *request) {
    unsigned code = request->code;
    for (unsigned i = 0; i < request->headers_count; i++)
        if (!answer_add_header(response, request->headers[i].name, request->headers[i].value)) return false;
    if (code == MHD_HTTP_UNAUTHORIZED) return answer_add_challenges(response, request);
    if (code == MHD_HTTP_SERVICE_UNAVAILABLE || code == MHD_HTTP_TOO_MANY_REQUESTS || request->is_temporary)
        return answer_add_header(response, MHD_HTTP_HEADER_RETRY_AFTER, "1");
    if (code == MHD_HTTP_OK && request->is_packed)
        return answer_add_header(response, MHD_HTTP_HEADER_CONTENT_ENCODING, "gzip");
    return true;
}

/* A response for this request only; the caller destroys it. */
static struct MHD_Response *response_of(struct request *request) {
    if (request->text.failed) return too_large(request);
    if (has_tag_already(request)) {
        text_free(&request->text);
        return answer_not_modified(request);
    }
    return answer_response(&request->text, request->type, request->tag);
}

/* A shared response may still have the header from an earlier request. */
static void answer_date_staleness(struct request *request, struct MHD_Response *response) {
    static const char NAME[] = "Credimus-Stale-Since";
    char time[RFC3339_BYTES];
    uint64_t since_us;
    const char *earlier = MHD_get_response_header(response, NAME);
    if (earlier != NULL) (void)MHD_del_response_header(response, NAME, earlier);
    if (request->route == NULL || request->route->role == ROLE_NONE || request->route->role > ROLE_READ) return;
    if (request->code == MHD_HTTP_UNAUTHORIZED) return;
    if (http_is_stale(request->http, &since_us))
        (void)answer_add_header(response, NAME, rfc3339_put(since_us, RFC3339_SECONDS, time));
}

static enum MHD_Result answer_queue(struct request *request, struct MHD_Response *response) {
    answer_date_staleness(request, response);
    if (request->code / 100 <= 5) request->http->metrics.answers[request->code / 100]++;
    return MHD_queue_response(request->connection, request->code, response);
}

/* A write has happened, so its answer is never taken back. */
static bool answer_fits_share(struct request *request) {
    const struct ready *ready = request->ready;
    if (request->share.role < SHARE_READ || has_tag_already(request)) return true;
    return ready != NULL ? share_hold_answer(&request->share, ready->body, ready->bytes)
                         : share_hold_answer(&request->share, request, request->text.bytes);
}

enum MHD_Result answer_send(struct request *request) {
    CHECK(request->is_answered);
    if (request->ready == NULL && !request->text.failed && is_tagged(request))
        answer_tag(slice_of(request->text.data, request->text.bytes), request->tag);
    if (!answer_fits_share(request)) {
        answer_withdraw(request);
        answer_over_share(request, "memory");
    }
    if (request->ready != NULL && !has_tag_already(request)) return answer_queue(request, request->ready->response);
    struct MHD_Response *response = response_of(request);
    if (response == NULL) return MHD_NO;
    enum MHD_Result queued = add_by_code(response, request) ? answer_queue(request, response) : MHD_NO;
    MHD_destroy_response(response);
    return queued;
}

static enum MHD_Result answer_put_header(void *reply, enum MHD_ValueKind kind, const char *name, const char *value) {
    (void)kind;
    text_format(reply, "%s: %s\r\n", name, value);
    return MHD_YES;
}

static void answer_write_directly(const struct request *request, const struct text *reply) {
    const union MHD_ConnectionInfo *info =
        MHD_get_connection_info(request->connection, MHD_CONNECTION_INFO_GNUTLS_SESSION);
    if (request->http->identity != NULL)
        (void)gnutls_record_send(info->tls_session, reply->data, reply->bytes);
    else
        (void)send(request->link->fd, reply->data, reply->bytes, MSG_NOSIGNAL);
}

void answer_send_early(struct request *request) {
    const struct slice body = slice_of(request->text.data, request->text.bytes);
    struct text reply = {0};
    CHECK(request->is_answered && !request->is_sent);
    if (request->text.failed || request->link == NULL) return;
    request->is_sent = true;
    struct MHD_Response *response = answer_response(&request->text, request->type, "");
    if (response == NULL) return;
    (void)add_by_code(response, request);
    text_format(&reply, "HTTP/1.1 %u %s\r\nConnection: close\r\nContent-Length: %zu\r\n", request->code,
                MHD_get_reason_phrase_for(request->code), body.bytes);
    (void)MHD_get_response_headers(response, answer_put_header, &reply);
    text_put_text(&reply, "\r\n");
    text_put(&reply, body.data, body.bytes);
    if (!reply.failed) answer_write_directly(request, &reply);
    text_free(&reply);
    MHD_destroy_response(response);
}
