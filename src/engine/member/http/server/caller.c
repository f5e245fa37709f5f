/* Who is asking: the token of a request and its address, and what the audit log is told about them. */
#include <arpa/inet.h>
#include <netinet/in.h>
#include <stdio.h>
#include <strings.h>

#include "codec/base64.h"
#include "crypto/secret.h"
#include "crypto/sha256.h"
#include "http/server/origin.h"
#include "http/server/state.h"

/* A token that reads is noted once in this time. */
enum { CALLER_READS_EVERY_MS = 3600 * 1000 };

/* What follows the scheme in the Authorization header; NULL when it has another one. */
static const char *caller_credentials(const struct request *request, const char *scheme) {
    const char *given = head_value(request, MHD_HTTP_HEADER_AUTHORIZATION);
    return given != NULL && strncasecmp(given, scheme, strlen(scheme)) == 0 ? given + strlen(scheme) : NULL;
}

/* RFC 7617: the token is the password, under any user name. */
static bool caller_hash_password(const char *credentials, struct hash *ret_hash) {
    uint8_t pair[512];
    size_t bytes;
    if (base64_decode(slice_of_text(credentials), pair, sizeof pair, &bytes) != STATUS_OK) return false;
    const uint8_t *colon = memchr(pair, ':', bytes);
    if (colon != NULL) sha256_of(slice_of(colon + 1, bytes - (size_t)(colon + 1 - pair)), ret_hash);
    return colon != NULL;
}

/* Basic is for TAXII and lists: a browser remembers it, and would add it to a write that another site has forged. */
static bool caller_hash_token(const struct request *request, struct hash *ret_hash) {
    const bool takes_basic =
        (request->service != NULL && request->service->takes_basic) || request->route->takes_basic;
    const char *basic = takes_basic ? caller_credentials(request, "Basic ") : NULL;
    if (basic != NULL) return caller_hash_password(basic, ret_hash);
    const char *bearer = caller_credentials(request, "Bearer ");
    if (bearer != NULL) sha256_of(slice_of_text(bearer), ret_hash);
    return bearer != NULL;
}

/* A look costs a system call. Within a run of the daemon, the last one holds until a caller has sent more. */
const struct token_table *caller_table(struct http *http) {
    static const struct token_table none;
    if (http->is_pumping && http->tokens_seen != NULL) return http->tokens_seen;
    http->tokens_seen = http->backend.tokens != NULL ? http->backend.tokens(http->backend.context) : &none;
    return http->tokens_seen;
}

const struct api_token *caller_identify(struct request *request) {
    struct http *http = request->http;
    const struct api_token *token = NULL;
    struct caller *caller = &request->caller;
    if (!caller_hash_token(request, &caller->hash)) return NULL;
    for (unsigned role = ROLE_READ; role <= ROLE_ADMIN; role++)
        if (crypto_equal(caller->hash.bytes, http->tokens[role].hash.bytes, HASH_BYTES) &&
            http->tokens[role].role != ROLE_NONE)
            token = &http->tokens[role];
    caller->has_file = token != NULL;
    if (token == NULL) token = token_find(caller_table(http), &caller->hash);
    if (token != NULL) memcpy(caller->name, token->name, sizeof caller->name);
    return token;
}

/* Shares. */

static enum share_role caller_share_role(const struct request *request) {
    const struct route *route = request->route;
    if (request->is_answered || route->role == ROLE_NONE) return SHARE_GUEST;
    if (route->role > ROLE_READ) return route->role < ROLE_STATION ? SHARE_REPORT : SHARE_WRITE;
    if (route->is_stream) return SHARE_STREAM;
    if (!request->caller.is_for_lists) return SHARE_READ;
    return request->caller.name[0] != '\0' ? SHARE_LIST : SHARE_PUBLIC;
}

void caller_join(struct request *request) {
    uint64_t key = guard_number_of(origin_address(request->connection));
    if (request->caller.name[0] != '\0') memcpy(&key, request->caller.hash.bytes, sizeof key);
    request->share = share_join(&request->http->shares, caller_share_role(request), key, uv_hrtime());
}

const struct api_token *caller_token_named(const struct http *http, const struct token_table *table,
                                           const char *name) {
    for (unsigned role = ROLE_READ; role <= ROLE_ADMIN; role++)
        if (strcmp(http->tokens[role].name, name) == 0) return &http->tokens[role];
    for (uint32_t i = 0; i < table->count; i++)
        if (strcmp(table->at[i].name, name) == 0) return &table->at[i];
    return NULL;
}

/* The audit log. */

const char *caller_spell_address(const struct request *request, char ret_text[INET6_ADDRSTRLEN]) {
    const struct sockaddr *address = origin_address(request->connection);
    struct sockaddr_in v4;
    struct sockaddr_in6 v6;
    if (address != NULL && address->sa_family == AF_INET) {
        memcpy(&v4, address, sizeof v4);
        return inet_ntop(AF_INET, &v4.sin_addr, ret_text, INET6_ADDRSTRLEN);
    }
    if (address == NULL || address->sa_family != AF_INET6) return NULL;
    memcpy(&v6, address, sizeof v6);
    if (IN6_IS_ADDR_V4MAPPED(&v6.sin6_addr))
        return inet_ntop(AF_INET, v6.sin6_addr.s6_addr + 12, ret_text, INET6_ADDRSTRLEN);
    return inet_ntop(AF_INET6, &v6.sin6_addr, ret_text, INET6_ADDRSTRLEN);
}

struct audit_time caller_audit_time(const struct http *http) {
    return (struct audit_time){http_now(http).wall_us, uv_now(http->loop)};
}

static void caller_note(const struct request *request, enum audit_kind kind, struct audit_entry entry) {
    char address[INET6_ADDRSTRLEN];
    entry.token = request->caller.name;
    entry.address = caller_spell_address(request, address);
    entry.forwarded_for = head_value(request, "X-Forwarded-For");
    entry.method = request->method;
    entry.path = request->path;
    audit_note(request->http->audit, kind, &entry, caller_audit_time(request->http));
}

void caller_note_refusal(const struct request *request, const char *reason, const struct refusal *refusal) {
    request->http->metrics.requests_refused++;
    caller_note(request, AUDIT_REFUSAL, (struct audit_entry){.reason = reason, .code = refusal_code_of(refusal)});
}

void caller_note_write(const struct request *request) {
    const struct submission *s = &request->submission;
    if (request->is_dry) return;
    caller_note(request, AUDIT_WRITE,
                (struct audit_entry){.code = request->is_answered ? request->code : 0,
                                     .items = s->accepted,
                                     .first_seq = s->first_new.seq,
                                     .first_index = s->first_new.index,
                                     .seq = s->last_new.seq,
                                     .index = s->last_new.index});
}

/* A token is remembered in the first of its slots that is free or its own. If all are taken, it is noted more often. */
void caller_note_read(const struct request *request) {
    enum { TRIES = 8 };
    struct http *http = request->http;
    uint64_t key, now_ms = uv_now(http->loop);
    struct caller_seen *free_slot = NULL;
    if (request->caller.name[0] == '\0') return;
    memcpy(&key, request->caller.hash.bytes, sizeof key);
    for (uint64_t i = 0; i < TRIES; i++) {
        struct caller_seen *slot = &http->readers_seen[(key + i) % CALLERS_SEEN_MAX];
        if (slot->until_ms > now_ms && slot->key == key) return;
        if (slot->until_ms <= now_ms && free_slot == NULL) free_slot = slot;
    }
    if (free_slot != NULL) *free_slot = (struct caller_seen){key, now_ms + CALLER_READS_EVERY_MS};
    caller_note(request, AUDIT_READ, (struct audit_entry){0});
}
