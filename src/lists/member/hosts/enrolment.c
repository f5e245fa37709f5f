/* One line sets up any number of hosts, and each must still end up with a token that can be revoked alone. So the line holds a
 * short-lived token of the role enrol, with which a host registers the hash of a token that it has drawn itself.
 *
 * With that token the host then checks in (hosts/host_records.h), and keeps its addresses on the allow list up to date.
 *
 * Invariant: the new token can report to and read only the lists that the caller may read. */
#include <jansson.h>

#include "base/num.h"
#include "crypto/sha256.h"
#include "home/token_file.h"
#include "hosts/allowed.h"
#include "hosts/hosts.h"
#include "http/server/state.h"

/* More addresses than a host may declare, since private ones don't count. */
enum { ENROLMENT_BODY_BYTES_MAX = 32768, ENROLMENT_ADDRESSES_MAX = 256 };

/* Each change of a host's addresses is written to the disk, and reaches all hosts. */
enum { ENROLMENT_CHANGE_EVERY_US = 60 * 1000000, ENROLMENT_CHANGES_AT_ONCE = 20 };

struct enrolment_body {
    json_t *json; /* has the texts */
    bool declares;
    int replaces;
    bool names_machine;
    uint64_t machine;
    const char *addresses[ENROLMENT_ADDRESSES_MAX];
    struct allow_wish wish;
};

static bool enrolment_load(const struct request *request, struct enrolment_body *body) {
    if (request->body_bytes == 0 || request->body_bytes > ENROLMENT_BODY_BYTES_MAX) return false;
    body->json = json_loadb((const char *)request->body, request->body_bytes, JSON_REJECT_DUPLICATES, NULL);
    return body->json != NULL;
}

/* NULL has none. */
static bool enrolment_take_texts(const json_t *texts, struct enrolment_body *body) {
    if (texts != NULL && !json_is_array(texts)) return false;
    for (size_t i = 0; i < json_array_size(texts); i++) {
        const char *text = json_string_value(json_array_get(texts, i));
        if (text == NULL || body->wish.count == ENROLMENT_ADDRESSES_MAX) return false;
        body->addresses[body->wish.count++] = text;
    }
    return true;
}

/* The fields that both requests have. `machine` is empty if the host can't tell. */
static bool enrolment_take_host(const json_t *addresses, const json_t *sessions, const char *machine,
                                struct enrolment_body *body) {
    uint8_t bytes[sizeof body->machine] = {0};
    body->declares = addresses != NULL;
    body->names_machine = machine != NULL;
    body->wish = (struct allow_wish){.texts = body->addresses, .sessions = json_array_size(sessions)};
    if (machine != NULL && machine[0] != '\0' &&
        bytes_from_hex(slice_of_text(machine), bytes, sizeof bytes) != STATUS_OK)
        return false;
    memcpy(&body->machine, bytes, sizeof bytes);
    return enrolment_take_texts(addresses, body) && enrolment_take_texts(sessions, body);
}

static bool enrolment_take_body(const struct request *request, struct enrolment_body *body, struct hash *ret_hash) {
    const char *digits, *machine = NULL;
    json_t *addresses = NULL, *sessions = NULL;
    return enrolment_load(request, body) &&
           json_unpack(body->json, "{s:s, s?o, s?o, s?s, s?b !}", "sha256", &digits, "addresses", &addresses,
                       "sessions", &sessions, "machine", &machine, "replace", &body->replaces) == 0 &&
           enrolment_take_host(addresses, sessions, machine, body) &&
           bytes_from_hex(slice_of_text(digits), ret_hash->bytes, HASH_BYTES) == STATUS_OK;
}

/* Whether the name may be that of a host which lives on another machine; the request is then answered. A clone has its token too, and is
 * told only if it can act on that. */
static bool enrolment_would_cut_off(struct request *request, const struct api_token *token,
                                    const struct enrolment_body *body) {
    const struct api_token *earlier = caller_token_named(request->http, caller_table(request->http), token->name);
    if (earlier == NULL || !earlier->has_own_too || token_state_at(earlier, token->created_us) != TOKEN_VALID)
        return false;
    bool is_same = hash_equal(&earlier->hash, &token->hash);
    if (!is_same && body->replaces != 0 && host_records_may_return(request->http, earlier))
        answer_sentence(
            request, STATUS_BUSY,
            "this member has just started, and does not know yet whether that host lives; try again in ten seconds");
    else if ((body->names_machine || !is_same) &&
             host_records_is_elsewhere(request, earlier, body->machine, body->addresses,
                                       body->wish.count - body->wish.sessions))
        answer_refusal_with(
            request,
            &(struct refusal){.status = STATUS_CONFLICT, .detail = "a host of this name is alive on another machine"},
            "why", "alive");
    return request->is_answered;
}

static void enrolment_note(struct request *request, const struct api_token *token,
                           const struct enrolment_body *body) {
    struct http *http = request->http;
    if (host_records_find(http, &token->hash) == NULL) followers_forget(&hosts_of(http)->followers, token->name);
    struct host_record *record = host_records_hear(http, token);
    host_record_note_caller(record, body->machine, record->heard_us);
    record->enrolled_us = record->heard_us;
    record->declared = (struct hash){0};
    (void)caller_spell_address(request, record->enrolled_from);
}

/* An administrator may enrol a host from elsewhere, but a line is used on the host itself. */
static enum status enrolment_allow(struct request *request, const struct api_token *token,
                                   const struct enrolment_body *body, struct text *answer,
                                   struct config_detail *ret_detail) {
    struct http *http = request->http;
    http->tokens_seen = NULL;
    hosts_of(http)->tokens = caller_table(http);
    const struct api_token *caller = caller_identify(request);
    bool is_on_host = caller != NULL && caller->role == ROLE_ENROL;
    char address[INET6_ADDRSTRLEN];
    struct allow_wish wish = body->wish;
    wish.has_line = true;
    enrolment_note(request, token, body);
    if (is_on_host) allowed_see_host(http, token, caller_spell_own_address(request, address));
    if (body->declares) TRY(allowed_declare(http, token, &wish, answer, ret_detail));
    text_put_text(answer, body->declares ? "}\n" : "{}\n");
    return STATUS_OK;
}

static void enrolment_store(struct request *request, const struct api_token *token,
                            const struct enrolment_body *body) {
    char path[CONFIG_PATH_BYTES];
    struct config_detail detail = {"this member has no directory for tokens"};
    struct text text = {0};
    const char *directory = hosts_of(request->http)->fleet.directory;
    enum status status =
        directory != NULL ? config_path(directory, TOKENS_FILE, path, sizeof path) : STATUS_NOT_FOUND;
    if (status == STATUS_OK) status = token_file_enrol(path, token, body->replaces != 0, &detail);
    if (status == STATUS_OK) status = enrolment_allow(request, token, body, &text, &detail);
    if (status != STATUS_OK) text_free(&text);
    if (status == STATUS_OK) {
        answer_json(request, MHD_HTTP_OK, &text);
    } else if (status == STATUS_CONFLICT) {
        answer_sentence(request, status, "another token has this name or this hash");
    } else if (status == STATUS_TOO_MANY) {
        answer_sentence(request, status, "this member has no room for further hosts; revoke tokens there");
    } else {
        if (status != STATUS_BUSY) node_log(LOG_ERROR, "the host %s can't be enrolled: %s", token->name, detail.text);
        answer_sentence(request, STATUS_BUSY, "this member can't change its tokens now; try again, or see its log");
    }
}

void enrolment_handle(struct request *request) {
    const struct api_token *caller = caller_identify(request);
    struct api_token token = {.role = ROLE_REPORT,
                              .has_list_too = true,
                              .has_own_too = true,
                              .created_us = http_now(request->http).wall_us,
                              .topics = {1, {TOPIC_THREATS}}};
    struct enrolment_body body = {0};
    memcpy(token.name, hosts_part(request)->hosts.name, sizeof token.name);
    if (caller == NULL) {
        answer_status(request, STATUS_UNAUTHORIZED, NULL);
    } else if (!token_name_valid(token.name)) {
        answer_sentence(request, STATUS_BAD_FORMAT,
                        "a token's name is a lower-case letter, then such letters, digits and any of -_.@");
    } else if (!enrolment_take_body(request, &body, &token.hash)) {
        answer_sentence(
            request, STATUS_BAD_FORMAT,
            "the body must be {\"sha256\": \"64 hex digits\"}, and may have up to 256 texts in \"addresses\"");
    } else {
        token.marking = caller->marking;
        token.bounds = TOKEN_BOUNDS_OF_HOSTS;
        token.is_enrolled = true;
        memcpy(token.enrolled_by, caller->hash.bytes, sizeof token.enrolled_by);
        if (caller->topics.count > 0) token.topics = caller->topics;
        if (!enrolment_would_cut_off(request, &token, &body)) enrolment_store(request, &token, &body);
    }
    json_decref(body.json);
}

/* Checking in. */

static struct hash enrolment_digest(const struct allow_wish *wish) {
    struct text all = {0};
    struct hash digest;
    for (size_t i = 0; i < wish->count; i++) text_put(&all, wish->texts[i], strlen(wish->texts[i]) + 1);
    text_format(&all, "%zu", wish->sessions);
    sha256_of(slice_of(all.data, all.bytes), &digest);
    text_free(&all);
    return digest;
}

static enum status enrolment_declare_again(struct request *request, const struct api_token *token,
                                           struct host_record *record, const struct allow_wish *wish,
                                           struct text *answer) {
    struct config_detail detail;
    const struct hash digest = enrolment_digest(wish);
    uint64_t paid_until_us = num_max_u64(record->changes_paid_until_us, record->heard_us);
    if (wish->sessions == 0 && hash_equal(&digest, &record->declared)) {
        allowed_recall(request->http, token, answer);
        return STATUS_OK;
    }
    if (paid_until_us - record->heard_us >= (uint64_t)ENROLMENT_CHANGES_AT_ONCE * ENROLMENT_CHANGE_EVERY_US)
        return STATUS_TOO_OFTEN;
    record->changes_paid_until_us = paid_until_us + ENROLMENT_CHANGE_EVERY_US;
    if (hosts_of(request->http)->fleet.directory == NULL ||
        allowed_declare(request->http, token, wish, answer, &detail) != STATUS_OK)
        return STATUS_BUSY;
    record->declared = digest;
    caller_note_write(request);
    return STATUS_OK;
}

static void enrolment_check_in(struct request *request, const struct api_token *token,
                               const struct enrolment_body *body, const char *trouble, bool observes) {
    struct text text = {0};
    struct host_record *record = host_records_hear(request->http, token);
    host_record_note_caller(record, body->machine, record->heard_us);
    followers_keep_trouble(record->trouble, trouble);
    record->checked_us = record->heard_us;
    record->observes = observes;
    enum status status =
        body->declares ? enrolment_declare_again(request, token, record, &body->wish, &text) : STATUS_OK;
    if (status == STATUS_OK) {
        text_put_text(&text, body->declares ? "}\n" : "{}\n");
        answer_json(request, MHD_HTTP_OK, &text);
        return;
    }
    text_free(&text);
    answer_sentence(request, status,
                    status == STATUS_BUSY ? "this member can't change its allow list now; try again, or see its log"
                                          : "this host has changed its addresses too often; try again in a minute");
}

/* A token that may only read, or only report, gains nothing by it. */
void enrolment_handle_check_in(struct request *request) {
    const struct api_token *caller = caller_identify(request);
    const struct api_token token =
        caller != NULL ? *caller : (struct api_token){0}; /* a look may replace the table */
    const char *machine = NULL, *trouble = NULL;
    json_t *addresses = NULL, *sessions = NULL;
    struct enrolment_body body = {0};
    int observes = 0;
    if (!token.has_own_too) {
        answer_sentence(request, STATUS_NOT_ALLOWED,
                        "only a host checks in, with a token of the role " TOKEN_HOST_ROLES);
    } else if (!enrolment_load(request, &body) ||
               json_unpack(body.json, "{s?o, s?o, s?s, s?s, s?b !}", "addresses", &addresses, "sessions", &sessions,
                           "machine", &machine, "trouble", &trouble, "observes", &observes) != 0 ||
               !enrolment_take_host(addresses, sessions, machine, &body)) {
        answer_sentence(
            request, STATUS_BAD_FORMAT,
            "the body must be an object, which may have addresses, sessions, machine, trouble and observes");
    } else {
        enrolment_check_in(request, &token, &body, trouble, observes != 0);
    }
    json_decref(body.json);
}
