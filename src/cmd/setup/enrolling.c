/* A host's side of member/hosts/enrolment.c: it gets a token under a name that no living host has, declares its addresses, and checks
 * in (cmd/setup/host_setup.h). */
#include <ctype.h>
#include <unistd.h>

#include "base/check.h"
#include "cli/client/client.h"
#include "cmd/operate/health.h"
#include "cmd/setup/host_setup.h"
#include "crypto/sha256.h"
#include "home/keys.h"

#define ENROLLING_NEW_LINE "run `credimus setup member` at the member"

/* A member is busy while it writes for another host, and for some seconds after its start. */
enum { ENROLLING_BUSY_MS = 15000, ENROLLING_PAUSE_US = 250000, ENROLLING_NAMES_MAX = 512, ENROLLING_TIMEOUT_S = 10 };
enum { ENROLLING_MACHINE_BYTES = 8 };

/* Requests. */

/* The machine's id is not for others, so the member gets a hash. Empty if there is none. */
static json_t *enrolling_machine(const struct site *site) {
    char id[128] = "credimus host ", digits[2 * ENROLLING_MACHINE_BYTES + 1] = "";
    struct config_detail detail;
    struct hash hash;
    size_t before = strlen(id), bytes = 0;
    if (file_read(site_path(site, "/etc/machine-id").text, false, id + before, sizeof id - before, &bytes, &detail) ==
            STATUS_OK &&
        bytes >= 32) {
        sha256_of(slice_of(id, before + bytes), &hash);
        bytes_to_hex(hash.bytes, ENROLLING_MACHINE_BYTES, digits);
    }
    return json_string(digits);
}

/* Releases the body. */
static enum status enrolling_post(struct client *client, const char *path, json_t *body, struct reply *ret_reply,
                                  struct config_detail *ret_detail) {
    char *text = json_dumps(body, JSON_COMPACT);
    CHECK(text != NULL);
    enum status status;
    for (uint64_t from_ms = client_now_ms();; (void)usleep(ENROLLING_PAUSE_US)) {
        status = client_call(client, path, slice_of_text(text), "application/json", ret_reply, ret_detail);
        if (status != STATUS_OK || strcmp(reply_error(ret_reply), status_name(STATUS_BUSY)) != 0 ||
            client_now_ms() - from_ms > ENROLLING_BUSY_MS)
            break;
        reply_free(ret_reply);
    }
    free(text);
    json_decref(body);
    return status;
}

static json_t *enrolling_body(const struct site *site, const struct host_setup *host) {
    char digits[2 * HASH_BYTES + 1];
    struct hash hash;
    sha256_of(slice_of(host->token, CONFIG_TOKEN_CHARACTERS), &hash);
    bytes_to_hex(hash.bytes, HASH_BYTES, digits);
    json_t *body = json_pack("{s:s}", "sha256", digits);
    MUST(json_object_set(body, "addresses", host->own.lasting));
    MUST(json_object_set_new(body, "replace", json_boolean(option_given(site->invocation, HOST_OPTION_REPLACE))));
    MUST(json_object_set(body, "sessions", host->own.sessions));
    MUST(json_object_set_new(body, "machine", enrolling_machine(site)));
    return body;
}

enum enrolling_outcome { ENROLLING_DONE, ENROLLING_TAKEN, ENROLLING_ALIVE };

static int enrolling_register(const struct site *site, struct host_setup *host, struct client *client,
                              enum enrolling_outcome *ret_outcome) {
    char path[128];
    struct config_detail detail;
    struct reply reply;
    (void)snprintf(path, sizeof path, "/v1/hosts/%s", host->name);
    STEP(site_check(site, enrolling_post(client, path, enrolling_body(site, host), &reply, &detail), &detail));
    *ret_outcome = reply.status != 409                                       ? ENROLLING_DONE
                   : strcmp(reply_text(reply.json, "why", ""), "alive") == 0 ? ENROLLING_ALIVE
                                                                             : ENROLLING_TAKEN;
    int code = reply.status == 200 || reply.status == 409 ? COMMAND_DONE : client_refuse(site->invocation, &reply);
    if (reply.status == 200) own_addresses_settle(&host->own, reply.json);
    reply_free(&reply);
    return code;
}

/* Whether the member takes a token of this host's or the line's. `ret_name` may be NULL. */
static bool enrolling_is_known_by(const struct site *site, const struct host_setup *host, const char *token,
                                  char ret_name[TOKEN_NAME_BYTES_MAX + 1]) {
    struct config_detail detail;
    struct client *client;
    struct reply reply;
    if (site_dial(site, &host->ticket, token, &client, &detail) != STATUS_OK) return false;
    bool is_answered = client_call(client, "/v1/token", slice_of(NULL, 0), NULL, &reply, &detail) == STATUS_OK;
    bool is_taken = is_answered && reply.status == 200;
    if (is_taken && ret_name != NULL)
        (void)snprintf(ret_name, TOKEN_NAME_BYTES_MAX + 1, "%s", reply_text(reply.json, "name", ""));
    if (is_answered) reply_free(&reply);
    client_close(client);
    return is_taken;
}

/* Names. */

/* The machine's short name, then its whole name, then the short one with a number. Each is made fit for a token. */
static void enrolling_propose_name(unsigned number, char ret_name[TOKEN_NAME_BYTES_MAX + 1]) {
    char own[256] = "", end[16] = "";
    (void)gethostname(own, sizeof own - 1);
    if (number != 1) own[strcspn(own, ".")] = '\0';
    if (number > 1) (void)snprintf(end, sizeof end, "-%u", number);
    for (char *at = own; *at != '\0'; at++)
        *at = (char)(isalnum((unsigned char)*at) || strchr("_.", *at) != NULL ? tolower((unsigned char)*at) : '-');
    const char *before = "";
    do {
        (void)snprintf(ret_name, TOKEN_NAME_BYTES_MAX + 1, "%s%.*s%s", before,
                       (int)(TOKEN_NAME_BYTES_MAX - strlen(before) - strlen(end)), own, end);
        before = *before == '\0' ? "host-" : NULL;
    } while (before != NULL && !token_name_valid(ret_name));
}

/* Only the owner knows whether a host of this name that does not call is gone for good. */
static int enrolling_refuse_name(const struct site *site, const struct host_setup *host,
                                 enum enrolling_outcome outcome) {
    if (outcome == ENROLLING_ALIVE)
        return site_refuse(
            site, STATUS_CONFLICT,
            "a host called %s is alive on another machine, and was left so. Choose another --name, or retire that one at the member: credimus source remove %s",
            host->name, host->name);
    return site_refuse(
        site, STATUS_CONFLICT,
        "the member has a token called %s already. Choose another --name, add --replace if it was this host's, or retire it there: credimus source remove %s",
        host->name, host->name);
}

static int enrolling_anew(const struct site *site, struct host_setup *host, struct client *client, bool is_clone) {
    const char *given = option_text(site->invocation, HOST_OPTION_NAME, NULL);
    enum enrolling_outcome outcome = ENROLLING_ALIVE;
    token_draw(host->token);
    for (unsigned number = 0; outcome != ENROLLING_DONE; number++) {
        if (given != NULL)
            memcpy(host->name, given, strlen(given) + 1);
        else
            enrolling_propose_name(number, host->name);
        STEP(enrolling_register(site, host, client, &outcome));
        bool is_final = given != NULL || number == ENROLLING_NAMES_MAX ||
                        (number == 0 && outcome == ENROLLING_TAKEN && !is_clone);
        if (outcome != ENROLLING_DONE && is_final) return enrolling_refuse_name(site, host, outcome);
    }
    (void)printf("the member %s has added the token %s for this host\n", host->ticket.name, host->name);
    host->token[CONFIG_TOKEN_CHARACTERS] = '\n';
    return site_write(site, site_path(site, HOST_TOKEN).text, host->token, HOST_USER);
}

/* A host that has a token keeps it, unless it wants another name, or turns out to be a copy of a machine that lives. */
static int enrolling_by_line(const struct site *site, struct host_setup *host, struct client *client, bool is_known) {
    struct config_detail detail;
    enum enrolling_outcome outcome;
    if (!is_known) return enrolling_anew(site, host, client, false);
    if (strcmp(option_text(site->invocation, HOST_OPTION_NAME, host->name), host->name) != 0) {
        (void)printf(
            "the token %s stays valid; if no other machine has it, run at the member: credimus source remove %s\n",
            host->name, host->name);
        return enrolling_anew(site, host, client, true);
    }
    STEP(site_check(site, token_load(site_path(site, HOST_TOKEN).text, host->token, &detail), &detail));
    STEP(enrolling_register(site, host, client, &outcome));
    if (outcome == ENROLLING_TAKEN) return enrolling_refuse_name(site, host, outcome);
    if (outcome == ENROLLING_DONE) site_note(site, "this host has its token already, and keeps it\n");
    if (outcome == ENROLLING_DONE) return COMMAND_DONE;
    (void)printf("another machine lives by the token %s, so this copy of it becomes a host of its own\n", host->name);
    return enrolling_anew(site, host, client, true);
}

/* Checking in. */

/* Releases the body. */
static enum status enrolling_tell(const struct site *site, struct host_setup *host, struct client *client,
                                  json_t *body, struct config_detail *ret_detail) {
    struct reply reply;
    MUST(json_object_set_new(body, "machine", enrolling_machine(site)));
    MUST(json_object_set_new(body, "observes", json_boolean(host->settings.spares.observes)));
    TRY(enrolling_post(client, "/v1/check-in", body, &reply, ret_detail));
    enum status status = reply.status == 200 ? STATUS_OK : STATUS_UNAVAILABLE;
    config_detail_set(ret_detail, "%s", reply_detail(&reply));
    if (status == STATUS_OK) own_addresses_settle(&host->own, reply.json);
    reply_free(&reply);
    return status;
}

/* No other member gets to see a token. */
int enrolling_run(const struct site *site, struct host_setup *host) {
    const struct site_path token = site_path(site, HOST_TOKEN);
    const char *given = option_text(site->invocation, HOST_OPTION_NAME, NULL);
    struct config_detail detail;
    if (given != NULL && !token_name_valid(given))
        return command_misuse(
            site->invocation,
            "\"%.80s\" can't name a token; give --name a lower-case letter, then up to %d such letters, digits and any of -_.@",
            given, TOKEN_NAME_BYTES_MAX - 1);
    bool is_known = !host->is_new_member && enrolling_is_known_by(site, host, token.text, host->name);
    bool is_renamed = is_known && given != NULL && strcmp(given, host->name) != 0;
    bool uses_line =
        host->has_line &&
        (!is_known || is_renamed || (token_name_valid(host->name) && enrolling_is_known_by(site, host, NULL, NULL)));
    if (is_renamed && !uses_line)
        return site_refuse(site, STATUS_CONFLICT,
                           "this host is called %s, and another name takes a line; for one, " ENROLLING_NEW_LINE,
                           host->name);
    if (uses_line) {
        struct client *client;
        STEP(site_meet(site, &host->ticket, NULL,
                       "this line has expired or was replaced; for a new one, " ENROLLING_NEW_LINE, &client));
        int code = enrolling_by_line(site, host, client, is_known);
        client_close(client);
        STEP(code);
    }
    STEP(site_meet(site, &host->ticket, token.text,
                   "the member takes this host's token no more; for a new line, " ENROLLING_NEW_LINE, &host->client));
    if (uses_line) return COMMAND_DONE;
    site_note(site, "this host has its token already, and keeps it\n");
    if (enrolling_tell(site, host, host->client,
                       json_pack("{s:O, s:O}", "addresses", host->own.lasting, "sessions", host->own.sessions),
                       &detail) != STATUS_OK)
        (void)printf("the member keeps the addresses that this host has declared before, and takes no others: %s\n",
                     detail.text);
    return COMMAND_DONE;
}

/* A member that is away is the verdict's business. This host then spares what fail2ban ignores by itself. */
int enrolling_check_in(const struct site *site, struct host_setup *host) {
    const struct local_host *words = &host->settings.words;
    struct config_detail detail;
    struct health_facts facts;
    STEP(host_read(site, host, site_path(site, HOST_ALLOWED).text));
    bool has_addresses = host->text[0] != '\0' && own_addresses_renew(site, host->text, &host->own);
    health_look_as_host(site->root, &facts);
    json_t *troubles = health_judge(&facts), *body = json_object();
    health_facts_free(&facts);
    for (size_t i = 0; i < json_array_size(troubles) && json_object_size(body) == 0; i++)
        if (health_level_of(json_array_get(troubles, i)) > HEALTH_OK)
            MUST(json_object_set(body, "trouble", json_object_get(json_array_get(troubles, i), "detail")));
    if (has_addresses) MUST(json_object_set(body, "addresses", host->own.lasting));
    json_decref(troubles);
    enum status status = client_at_url(site->invocation, words->url, words->token, words->ca, &host->client, &detail);
    if (status == STATUS_OK) client_set_timeout(host->client, ENROLLING_TIMEOUT_S);
    if (status == STATUS_OK) status = enrolling_tell(site, host, host->client, json_incref(body), &detail);
    json_decref(body);
    if (has_addresses) STEP(site_write(site, site_path(site, HOST_ALLOWED).text, host->own.list.data, NULL));
    return site_check(site, status, &detail);
}
