/* Access: whether a caller may have what it asks for (docs/operate/access.md; http/server/origin.h says who counts as local).
 *
 * Invariant: once a named token has ended, no request of it is handled, and no answer or event for it is begun. */
#include <strings.h>

#include "codec/rfc3339.h"
#include "home/address.h"
#include "http/server/origin.h"
#include "http/server/state.h"

static bool access_is_local(const struct request *request) {
    return !request->is_proxied && address_is_loopback(origin_address(request->connection));
}

/* Prevents DNS rebinding: a request without a token must address this machine by IP address or as localhost. */
static bool access_names_this_machine(const struct request *request) {
    const char *host = head_value(request, MHD_HTTP_HEADER_HOST);
    if (host == NULL || host[0] == '[') return true;
    size_t bytes = strcspn(host, ":");
    if (bytes == strlen("localhost") && strncasecmp(host, "localhost", bytes) == 0) return true;
    return bytes > 0 && strspn(host, "0123456789.") >= bytes;
}

/* Looked up once per connection, since the peer process doesn't change. */
static enum origin_user access_user(const struct request *request) {
    struct guard_link *link = request->link;
    if (link == NULL) return USER_SERVICE;
    if (link->user == 0) link->user = (uint8_t)origin_user_at(link->fd);
    return link->user;
}

bool access_may_be_proxied(const struct request *request) {
    return request->is_proxied || (access_is_local(request) && access_user(request) == USER_SERVICE);
}

static enum status access_check_stranger(const struct request *request, struct refusal *ret_refusal) {
    enum http_readers readers = request->http->readers;
    enum role needed = request->route->role;
    if (needed <= ROLE_READ && request->is_proxied)
        return refusal_say(
            ret_refusal, STATUS_UNAUTHORIZED,
            "reading through a proxy needs a valid token, such as the one in the member's token-read file");
    if (needed > ROLE_READ || readers == HTTP_READERS_NOBODY || !access_is_local(request))
        return refusal_of(ret_refusal, STATUS_UNAUTHORIZED, NULL);
    if (!access_names_this_machine(request))
        return refusal_say(ret_refusal, STATUS_NOT_ALLOWED,
                           "send a token, or address this member as localhost or by its IP address");
    if (readers == HTTP_READERS_MACHINE || request->route->is_probe || access_user(request) == USER_OWNER)
        return STATUS_OK;
    if (access_user(request) != USER_SERVICE)
        return readers == HTTP_READERS_PEOPLE
                   ? STATUS_OK
                   : refusal_say(
                         ret_refusal, STATUS_UNAUTHORIZED,
                         "only root and the member's own user read without a token; send one, or set \"reads_without_token\" to \"people\"");
    return refusal_say(ret_refusal, STATUS_UNAUTHORIZED,
                       "system services need a token to read, because they could be proxies; "
                       "send one, or set \"reads_without_token\" to \"machine\"");
}

/* What admits a request, or why nothing does. */
struct access_ruling {
    bool is_for_lists; /* it may see or report to only lists, and only these: */
    const struct token_topics *topics;
    enum marking marking;
    const char *reason;            /* for the audit log */
    const struct api_token *named; /* the caller's token, if that is a named one */
};

static enum status access_rule_on_token(const struct request *request, const struct api_token *token,
                                        struct access_ruling *ruling, struct refusal *ret_refusal) {
    enum token_state state = token_state_at(token, token->expires_us != 0 ? http_now(request->http).wall_us : 0);
    enum role needed = request->route->role;
    *ruling = (struct access_ruling){token_has_scope(token), &token->topics, token->marking,
                                     state == TOKEN_VALID     ? "role"
                                     : state == TOKEN_EXPIRED ? "expired token"
                                                              : "revoked token",
                                     request->caller.has_file ? NULL : token};
    if (state != TOKEN_VALID)
        return refusal_say(ret_refusal, STATUS_UNAUTHORIZED, "the token \"%s\" is %s%s", token->name,
                           token_state_name(state),
                           request->submission.accepted > 0 ? ", but what it has written may still count" : "");
    if (token_may(token, needed)) return STATUS_OK;
    if (request->caller.has_file)
        return refusal_say(ret_refusal, STATUS_NOT_ALLOWED,
                           "this is the %s token, but the request needs the %s token", role_name(token->role),
                           role_name(needed == ROLE_REPORT || needed == ROLE_STATION ? ROLE_WRITE
                                     : needed == ROLE_ENROL                          ? ROLE_ADMIN
                                                                                     : needed));
    return refusal_say(
        ret_refusal, STATUS_NOT_ALLOWED, "the token \"%s\" has the role %s, but the request needs %s%s", token->name,
        token_role_name(token), role_name(needed),
        token->role == ROLE_REPORT ? "; the role report is only for bans, and a station takes the role station" : "");
}

static enum status access_rule(struct request *request, struct access_ruling *ruling, struct refusal *ret_refusal) {
    const struct http *http = request->http;
    if (request->route->role == ROLE_NONE) return STATUS_OK;
    const struct api_token *token = caller_identify(request);
    request->caller.is_watched = token != NULL && !request->caller.has_file;
    if (token != NULL && token_is_limited(token)) request->caller.topics = token->topics;
    if (token != NULL) return access_rule_on_token(request, token, ruling, ret_refusal);
    ruling->reason = head_value(request, MHD_HTTP_HEADER_AUTHORIZATION) != NULL ? "unknown token" : "no token";
    enum status status = access_check_stranger(request, ret_refusal);
    if (status == STATUS_OK || request->route->role != ROLE_LIST || http->public_lists.count == 0) return status;
    *ruling = (struct access_ruling){true, &http->public_lists, MARKING_GREEN, ruling->reason, NULL};
    request->caller.is_watched = true;
    return STATUS_OK;
}

static bool access_has_topic(const struct request *request, const struct access_ruling *ruling) {
    struct machine_topic topic;
    return token_topics_admit(ruling->topics, slice_of_text(request->topic)) &&
           machine_find_topic(http_machine(request->http), slice_of_text(request->topic), &topic) == STATUS_OK &&
           topic_is_list(&topic.record.terms) &&
           (request->route->role == ROLE_REPORT || topic.record.terms.marking <= ruling->marking);
}

/* The answer then becomes "try again", and not a refusal of the token. */
static bool access_may_get_topic(const struct request *request, const struct access_ruling *ruling) {
    return token_topics_admit(ruling->topics, slice_of_text(request->topic)) && !request->rounds.has_time &&
           http_is_recovering(request->http);
}

/* The refusal is the same whether or not the topic exists. With a time, a certificate would be that of a subject's
 * question, which shows reports that have not made the list. */
static enum status access_rule_on_topic(const struct request *request, struct access_ruling *ruling,
                                        struct refusal *ret_refusal) {
    if (!ruling->is_for_lists || request->topic[0] == '\0') return STATUS_OK;
    if (request->wants_ranks) {
        ruling->reason = "role";
        return refusal_say(ret_refusal,
                           ruling->topics == &request->http->public_lists ? STATUS_UNAUTHORIZED : STATUS_NOT_ALLOWED,
                           "the best entries tell what this member reports, so they need a token with the role read");
    }
    if (access_has_topic(request, ruling) && !request->rounds.has_time) return STATUS_OK;
    if (access_may_get_topic(request, ruling)) return refusal_of(ret_refusal, STATUS_UNKNOWN_TOPIC, NULL);
    if (ruling->topics == &request->http->public_lists)
        return refusal_say(ret_refusal, STATUS_UNAUTHORIZED, "this is not a public list, so it needs a valid token");
    ruling->reason = "topic";
    if (request->route->role == ROLE_REPORT)
        return refusal_say(ret_refusal, STATUS_NOT_ALLOWED,
                           "this is not among the lists that the token \"%s\" may report to", request->caller.name);
    return refusal_say(ret_refusal, STATUS_NOT_ALLOWED,
                       "this is not among the lists that the token \"%s\" may see, by name and marking",
                       request->caller.name);
}

/* A question of another topic looks like one that does not exist. */
static enum status access_rule_on_question(const struct request *request, struct refusal *ret_refusal) {
    struct index_question question;
    const struct token_topics *topics = &request->caller.topics;
    if (topics->count == 0 || request->route->scope != SCOPE_QUESTION) return STATUS_OK;
    if (index_look(request->http->index, &request->id, &question) &&
        token_topics_admit(topics, question.belief.topic))
        return STATUS_OK;
    return refusal_of(ret_refusal, follow_is_whole(request->http->index) ? STATUS_UNKNOWN_QUESTION : STATUS_BUSY,
                      NULL);
}

enum status access_check_topic(const struct request *request, struct slice topic, struct refusal *ret_refusal) {
    if (token_topics_admit(&request->caller.topics, topic)) return STATUS_OK;
    (void)refusal_say(ret_refusal, STATUS_NOT_ALLOWED, "the token \"%s\" is limited to some topics, such as %s; %s",
                      request->caller.name, request->caller.topics.names[0],
                      request->route->scope == SCOPE_CLOSED ? "this request needs one that is not"
                                                            : "name one of them");
    caller_note_refusal(request, "topic", ret_refusal);
    return STATUS_NOT_ALLOWED;
}

/* Without a token, a route that is open to all may be reached by anybody, also through a proxy that does not show. */
enum marking access_clearance(const struct request *request) {
    const bool is_open = request->route->is_probe || request->route->role == ROLE_NONE;
    const bool has_token = request->caller.has_file || request->caller.name[0] != '\0';
    return is_open && !has_token ? MARKING_GREEN : MARKING_RED;
}

static enum status access_refuse(struct request *request, const char *reason, const struct refusal *refusal) {
    request->caller.is_watched = false;
    caller_note_refusal(request, reason, refusal);
    return refusal->status;
}

enum status access_check(struct request *request, struct refusal *ret_refusal) {
    struct access_ruling ruling = {0};
    if (access_rule(request, &ruling, ret_refusal) != STATUS_OK)
        return access_refuse(request, ruling.reason, ret_refusal);
    request->caller.is_for_lists = ruling.is_for_lists;
    if (ruling.named != NULL) services_see_caller(request, ruling.named);
    return request->route->scope == SCOPE_CLOSED ? access_check_topic(request, slice_of(NULL, 0), ret_refusal)
                                                 : STATUS_OK;
}

enum status access_check_again(struct request *request, struct refusal *ret_refusal) {
    struct access_ruling ruling = {0};
    if (access_rule(request, &ruling, ret_refusal) != STATUS_OK ||
        access_rule_on_topic(request, &ruling, ret_refusal) != STATUS_OK)
        return access_refuse(request, ruling.reason, ret_refusal);
    if (request->is_answered) return STATUS_OK;
    if (request->route->scope == SCOPE_TOPIC || request->topic[0] != '\0')
        return access_check_topic(request, slice_of_text(request->topic), ret_refusal);
    return access_rule_on_question(request, ret_refusal);
}

bool access_holds(struct request *request) {
    struct refusal refusal;
    if (!request->caller.is_watched || access_check_again(request, &refusal) == STATUS_OK) return true;
    answer_withdraw(request);
    answer_refusal(request, &refusal);
    return false;
}

static bool access_has_news(struct http *http) {
    const struct token_table *table = caller_table(http);
    uint64_t now_us = http_now(http).wall_us;
    bool has_news = table->changes != http->access_swept.changes;
    for (uint32_t i = 0; i < table->count; i++)
        has_news |= table->at[i].expires_us > http->access_swept.wall_us && table->at[i].expires_us <= now_us;
    http->access_swept.changes = table->changes;
    http->access_swept.wall_us = now_us;
    return has_news;
}

bool access_sweep(struct http *http) {
    if (!access_has_news(http)) return false;
    waiting_check_all(http);
    stream_check_all(http);
    return true;
}

enum status access_check_rate(struct request *request, struct refusal *ret_refusal) {
    struct http *http = request->http;
    if (guard_admits(&http->guard, origin_address(request->connection), access_is_local(request), uv_now(http->loop)))
        return STATUS_OK;
    (void)refusal_of(ret_refusal, STATUS_TOO_OFTEN, NULL);
    return access_refuse(request, "rate", ret_refusal);
}

static void access_put_token(struct text *text, const struct api_token *token) {
    char time[RFC3339_BYTES];
    text_format(text, ", \"name\": \"%s\"", token->name);
    if (token->expires_us != 0)
        text_format(text, ", \"expires\": \"%s\"", rfc3339_put(token->expires_us, RFC3339_SECONDS, time));
    if (token_has_marking(token)) text_format(text, ", \"marking\": \"%s\"", marking_names[token->marking]);
    for (uint32_t i = 0; i < token->topics.count; i++)
        text_format(text, "%s\"%s\"", i == 0 ? ", \"topics\": [" : ", ", token->topics.names[i]);
    if (token->topics.count > 0) text_put_text(text, "]");
}

/* Other reads overlook an unknown token from this machine. Someone who is signing in has to hear about it. */
void access_handle_token(struct request *request) {
    const struct api_token *token = caller_identify(request);
    struct refusal refusal;
    struct text text = {0};
    if (token == NULL && head_value(request, MHD_HTTP_HEADER_AUTHORIZATION) != NULL) {
        (void)refusal_of(&refusal, STATUS_UNAUTHORIZED, NULL);
        caller_note_refusal(request, "unknown token", &refusal);
        answer_refusal(request, &refusal);
        return;
    }
    if (token == NULL)
        text_put_text(&text, "{\"role\": null");
    else
        text_format(&text, "{\"role\": \"%s\"", token_role_name(token));
    if (token != NULL && !request->caller.has_file) access_put_token(&text, token);
    text_put_text(&text, "}\n");
    answer_json(request, MHD_HTTP_OK, &text);
}
