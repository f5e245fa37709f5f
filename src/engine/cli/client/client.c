/* The API client as commands use it (cli/client/client.h). */
#include "cli/client/client.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "cli/client/find_question.h"
#include "cli/options.h"
#include "health/member_health.h"
#include "health/remedies.h"
#include "wire/item.h"

enum status client_open_quietly(const struct invocation *invocation, const char *directory,
                                struct client **ret_client, struct config_detail *ret_detail) {
    return client_at_directory(invocation, directory, node_config_load_public, NULL, ret_client, ret_detail);
}

/* Off the loopback address reads need a token too, so it is sent whenever this user can read it. */
static enum status load_for_reads(const char *directory, struct node_config *ret_config,
                                  struct config_detail *ret_detail) {
    if (node_config_load_client(directory, ret_config, ret_detail) == STATUS_OK) return STATUS_OK;
    return node_config_load_public(directory, ret_config, ret_detail);
}

struct client *client_try(const struct invocation *invocation, const char *directory) {
    struct config_detail detail;
    struct client *client;
    return client_at_directory(invocation, directory, load_for_reads, NULL, &client, &detail) == STATUS_OK ? client
                                                                                                           : NULL;
}

/* From --token or the environment. */
static const char *token_file(const struct invocation *invocation) {
    const char *usual = getenv(OPTIONS_TOKEN_VARIABLE);
    if (invocation->token != NULL) return invocation->token;
    return usual != NULL && *usual != '\0' ? usual : NULL;
}

static bool is_hushed;

/* On a terminal it replaces a progress bar, which is drawn again below. A script that wants JSON may read both streams. */
static void client_say_awaited(const void *owner, const char *what) {
    const struct invocation *invocation = owner;
    if (is_hushed || (invocation->json && !isatty(STDERR_FILENO))) return;
    (void)fprintf(stderr, "%scredimus %s: waiting for %s\n", isatty(STDERR_FILENO) ? "\r\x1b[K" : "",
                  invocation->command->name, what);
}

static client_opener *delegate;

void client_delegate(client_opener *opener) { delegate = opener; }

int client_open(const struct invocation *invocation, const char *directory, bool writes, struct client **ret_client) {
    struct config_detail detail;
    if (delegate != NULL) {
        int code = delegate(invocation, writes, ret_client);
        if (code == COMMAND_DONE) client_set_listener(*ret_client, client_say_awaited);
        return code;
    }
    if (options_is_url(directory)) {
        const char *token = token_file(invocation);
        if (writes && token == NULL)
            return command_misuse(
                invocation, "this command needs a token: "
                            "add --token FILE, a copy of the file token or token-write from the member's directory");
        return client_open_url(invocation, directory, token, ret_client);
    }
    client_loader *load = writes ? node_config_load_client : load_for_reads;
    if (invocation->token != NULL) load = node_config_load_public;
    enum status status = client_at_directory(invocation, directory, load, invocation->token, ret_client, &detail);
    if (status == STATUS_OK) client_set_listener(*ret_client, client_say_awaited);
    return status == STATUS_OK ? COMMAND_DONE : command_refuse(invocation, status_name(status), "%s", detail.text);
}

int client_open_url(const struct invocation *invocation, const char *url, const char *token,
                    struct client **ret_client) {
    struct config_detail detail;
    enum status status = client_at_url(invocation, url, token, options_ca(invocation), ret_client, &detail);
    if (status == STATUS_USAGE) return command_misuse(invocation, "%s", detail.text);
    if (status == STATUS_OK) client_set_listener(*ret_client, client_say_awaited);
    return status == STATUS_OK ? COMMAND_DONE : command_refuse(invocation, status_name(status), "%s", detail.text);
}

int client_refuse_with(const struct invocation *invocation, const char *error, const char *detail) {
    static const struct {
        enum status status;
        bool ends_with_member;
        const char *text;
    } hints[] = {
        {STATUS_UNKNOWN_QUESTION, true, "list them with: credimus show "},
        {STATUS_UNKNOWN_FAMILY, true, "list them with: credimus family "},
        {STATUS_UNKNOWN_MEMBER, true, "list them with: credimus member list "},
        {STATUS_UNKNOWN_OBSERVATION, false,
         "use the exact name that was given to --observation or --source; `credimus why` lists this member's reports"},
        {STATUS_UNAUTHORIZED, false, "pass one of this member's tokens with --token FILE"},
        {STATUS_NOT_A_NUMBER, false, "write numbers like 2 or -0.75"},
        {STATUS_OLDER_RULES, false, "see: credimus member propose --help"},
    };
    const char *member = invocation->command->remote ? invocation->arguments[0] : "MEMBER_DIR";
    for (size_t i = 0; i < sizeof hints / sizeof hints[0]; i++) {
        if (strcmp(error, status_name(hints[i].status)) != 0) continue;
        return command_refuse(invocation, error, "%s; %s%s", detail, hints[i].text,
                              hints[i].ends_with_member ? member : "");
    }
    return command_refuse(invocation, error, "%s", detail);
}

int client_refuse(const struct invocation *invocation, const struct reply *reply) {
    return client_refuse_with(invocation, reply_error(reply), reply_detail(reply));
}

json_t *client_peek(struct client *client, const char *path) {
    struct config_detail detail;
    struct reply reply;
    if (client_call(client, path, slice_of(NULL, 0), NULL, &reply, &detail) != STATUS_OK) return NULL;
    json_t *json = reply.status == 200 ? json_incref(reply.json) : NULL;
    reply_free(&reply);
    return json;
}

int client_explain_refusal(struct client *client, const struct reply *reply) {
    const struct invocation *invocation = client_owner(client);
    const char *error = reply_error(reply), *detail = reply_detail(reply);
    char until[MEMBER_HEALTH_PAUSE_BYTES], line[REMEDIES_LINE_BYTES];
    bool is_unknown = strcmp(error, status_name(STATUS_UNKNOWN_QUESTION)) == 0;
    if (!is_unknown && strcmp(error, status_name(STATUS_NOT_FINAL)) != 0) return client_refuse(invocation, reply);
    json_t *status = client_peek(client, "/v1/status");
    const json_t *halt = remedies_find_cause(status, "no_quorum");
    int code;
    if (halt != NULL)
        code = command_refuse(
            invocation, error, "%s. %s. Start them, and try again", detail,
            remedies_describe(is_unknown ? "A new question waits for a quorum" : "Certificates wait for a quorum",
                              halt, "not heard from", line));
    else if (!is_unknown && member_health_is_paused(status, until))
        code = command_refuse(invocation, error, "%s. Certificates pause %s; try again then", detail, until);
    else
        code = client_refuse(invocation, reply);
    json_decref(status);
    return code;
}

void client_warn_of_pause(struct client *client) {
    char until[MEMBER_HEALTH_PAUSE_BYTES];
    json_t *status = client_peek(client, "/v1/status");
    if (member_health_is_paused(status, until))
        (void)fprintf(stderr, "credimus: warning: certificates pause %s\n", until);
    json_decref(status);
}

static bool has_warned;

void client_hush_staleness(void) { has_warned = is_hushed = true; }

/* Once for each command. The status says it in its own words. */
static void client_warn_of_staleness(const struct reply *reply, const char *path) {
    if (reply->stale_since[0] == '\0' || has_warned || strcmp(path, "/v1/status") == 0 ||
        strcmp(path, "/v1/genesis") == 0)
        return;
    has_warned = true;
    (void)fprintf(stderr, "credimus: warning: this member is cut off or far behind; it was last up to date at %s\n",
                  reply->stale_since);
}

int client_demand(struct client *client, const char *path, struct slice body, const char *content_type,
                  struct reply *ret_reply) {
    struct config_detail detail;
    struct reply reply;
    enum status status = client_call(client, path, body, content_type, &reply, &detail);
    if (status != STATUS_OK) return command_refuse(client_owner(client), status_name(status), "%s", detail.text);
    client_warn_of_staleness(&reply, path);
    if (reply.status >= 200 && reply.status <= 299) {
        *ret_reply = reply;
        return COMMAND_DONE;
    }
    int code = client_explain_refusal(client, &reply);
    reply_free(&reply);
    return code;
}

int client_get(struct client *client, const char *path, struct reply *ret_reply) {
    return client_demand(client, path, slice_of(NULL, 0), NULL, ret_reply);
}

void reply_print(const json_t *json) { command_print_kept_json(json, 0); }

static int client_fetch_identity(struct client *client, bool wants_place) {
    struct config_detail detail;
    struct reply genesis = {0}, about = {0};
    if (client_has_met(client)) return COMMAND_DONE;
    int code = client_get(client, "/v1/genesis", &genesis);
    if (code == COMMAND_DONE && wants_place) code = client_get(client, "/v1/status", &about);
    enum status status =
        code == COMMAND_DONE ? client_introduce(client, genesis.json, about.json, &detail) : STATUS_OK;
    reply_free(&genesis);
    reply_free(&about);
    return status == STATUS_OK ? code : command_refuse(client_owner(client), status_name(status), "%s", detail.text);
}

int client_meet(struct client *client) { return client_fetch_identity(client, true); }

int client_meet_group(struct client *client) { return client_fetch_identity(client, false); }

int question_parse(const struct invocation *invocation, const char *text, char ret_question[QUESTION_TEXT_BYTES]) {
    uint8_t id[QUESTION_ID_BYTES];
    if (bytes_from_hex(slice_of_text(text), id, sizeof id) == STATUS_OK) {
        bytes_to_hex(id, sizeof id, ret_question);
        return COMMAND_DONE;
    }
    if (invocation->command->remote) return find_question(invocation, text, ret_question);
    return command_misuse(invocation,
                          "\"%s\" is not a question id; "
                          "this command needs all 32 hex digits, as printed by `credimus ask` or `credimus log`",
                          text);
}

int family_parse(const struct invocation *invocation, const char *text, char ret_path[FAMILY_PATH_BYTES]) {
    size_t bytes = strlen(text);
    if (bytes == 0 || bytes > FAMILY_BYTES_MAX) {
        return command_misuse(invocation, "a family name must be 1 to %d bytes long, not %zu", FAMILY_BYTES_MAX,
                              bytes);
    }
    path_escape(text, ret_path);
    return COMMAND_DONE;
}

int client_get_topic(const struct invocation *invocation, const char *topic, const char *resource,
                     struct reply *ret_reply) {
    char path[128];
    struct client *client;
    int code = options_check_topic(invocation, topic);
    if (code == COMMAND_DONE) code = client_open(invocation, invocation->arguments[0], false, &client);
    if (code != COMMAND_DONE) return code;
    (void)snprintf(path, sizeof path, "/v1/topics/%s%s", topic, resource);
    code = client_get(client, path, ret_reply);
    client_close(client);
    return code;
}
