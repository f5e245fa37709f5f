#include "cmd/operate/health.h"

#include <ctype.h>
#include <stdarg.h>
#include <stdlib.h>

#include "base/check.h"
#include "cmd/client/client.h"
#include "cmd/lists/inquiry.h"
#include "cmd/operate/causes.h"
#include "cmd/operate/host_health.h"
#include "cmd/operate/notifier.h"
#include "cmd/terminal/screen.h"
#include "home/owner.h"
#include "text/scan.h"

/* Whoever is locked out does not wait long, and a check must end before its plugin's patience does. */
enum { HEALTH_TIMEOUT_S = 4, HEALTH_TEXT_BYTES = 1024, HEALTH_SHOWN_MAX = 30 };

static const char *const health_level_names[] = {"ok", "warning", "critical", "unknown"};

/* The list. */

void health_add(json_t *troubles, struct health_kind kind, const char *format, ...) {
    char detail[HEALTH_TEXT_BYTES], key[HEALTH_TEXT_BYTES], title[HEALTH_TEXT_BYTES], next[HEALTH_TEXT_BYTES];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(detail, sizeof detail, format, arguments);
    va_end(arguments);
    screen_clean(detail);
    MUST(json_array_append_new(
        troubles, json_pack("{s:s, s:s, s:s, s:s, s:s}", "key", screen_cleaned(kind.key, key, sizeof key), "level",
                            health_level_names[kind.level], "title", screen_cleaned(kind.title, title, sizeof title),
                            "detail", detail, "next", screen_cleaned(kind.next, next, sizeof next))));
}

bool health_has(const json_t *troubles, const char *key) {
    for (size_t i = 0; i < json_array_size(troubles); i++)
        if (strcmp(reply_text(json_array_get(troubles, i), "key", ""), key) == 0) return true;
    return false;
}

enum health_level health_level_of(const json_t *trouble) {
    return (enum health_level)scan_rank(slice_of_text(reply_text(trouble, "level", "")),
                                        "ok warning critical unknown");
}

enum health_level health_verdict(const json_t *troubles) {
    enum health_level worst = HEALTH_OK;
    for (size_t i = 0; i < json_array_size(troubles); i++)
        if (health_level_of(json_array_get(troubles, i)) > worst)
            worst = health_level_of(json_array_get(troubles, i));
    return worst;
}

json_t *health_json(json_t *troubles) {
    return json_pack("{s:s, s:O}", "verdict", health_level_names[health_verdict(troubles)], "troubles", troubles);
}

/* Printing. */

static void health_print_verdict(FILE *out, const json_t *troubles) {
    enum health_level verdict = health_verdict(troubles);
    const char *title = verdict == HEALTH_OK ? "all is well" : NULL;
    size_t count = 0;
    for (size_t i = 0; i < json_array_size(troubles); i++) {
        const json_t *trouble = json_array_get(troubles, i);
        if (title == NULL && health_level_of(trouble) == verdict) title = reply_text(trouble, "title", "");
        count += health_level_of(trouble) > HEALTH_OK;
    }
    for (const char *at = health_level_names[verdict]; *at != '\0'; at++) (void)fputc(toupper(*at), out);
    (void)fputs(": ", out);
    for (; title != NULL && *title != '\0'; title++) (void)fputc(tolower((unsigned char)*title), out);
    if (count > 1) (void)fprintf(out, ", and %zu more", count - 1);
    (void)fputc('\n', out);
}

void health_print(FILE *out, const json_t *troubles, bool with_notices) {
    size_t count = 0;
    health_print_verdict(out, troubles);
    for (int level = HEALTH_UNKNOWN; level >= (with_notices ? HEALTH_OK : HEALTH_WARNING); level--)
        for (size_t i = 0; i < json_array_size(troubles); i++) {
            const json_t *trouble = json_array_get(troubles, i);
            if ((int)health_level_of(trouble) != level || count++ >= HEALTH_SHOWN_MAX) continue;
            (void)fprintf(out, "  %s\n    %s\n    -> %s\n", reply_text(trouble, "title", ""),
                          reply_text(trouble, "detail", ""), reply_text(trouble, "next", ""));
        }
    if (count > HEALTH_SHOWN_MAX)
        (void)fprintf(out, "  and %zu more, which --json shows\n", count - HEALTH_SHOWN_MAX);
}

/* The member. */

/* NULL if there is no good answer. Then a trouble says why, unless an earlier release merely lacks the route. */
static json_t *health_ask(struct client *client, const char *path, bool is_hosts, json_t *troubles) {
    static const struct health_kind away = {
        "member", HEALTH_CRITICAL, "THE MEMBER DOES NOT ANSWER",
        "Hosts keep their last list for a week, and get no new bans or unbans. On the member's machine, see: systemctl status 'credimus@*'"};
    struct config_detail detail;
    struct reply reply = {0};
    struct health_kind kind = away;
    if (health_has(troubles, away.key)) return NULL;
    bool is_answered = client_call(client, path, slice_of(NULL, 0), NULL, &reply, &detail) == STATUS_OK;
    json_t *answer = is_answered && reply.status == 200 ? json_incref(reply.json) : NULL;
    if (reply.status == 401 || reply.status == 403) {
        kind.title = is_hosts ? "THE MEMBER REFUSES THIS HOST" : "THE MEMBER REFUSES THIS TOKEN";
        kind.next = is_hosts ? "It was retired, or set up after the backup from which the member was restored. "
                               "Run `credimus setup member` there, and give its line to `credimus setup host` here."
                             : "Pass one of this member's tokens with --token FILE.";
    }
    if (answer == NULL && reply.status != 404)
        health_add(troubles, kind, "%s", is_answered ? reply_detail(&reply) : detail.text);
    reply_free(&reply);
    return answer;
}

static void health_look_at_hosts(const json_t *hosts, const char *own_name, json_t *troubles) {
    for (size_t i = 0; i < json_array_size(hosts); i++) {
        char key[HEALTH_TEXT_BYTES], next[HEALTH_TEXT_BYTES];
        const json_t *host = json_array_get(hosts, i);
        const char *name = reply_text(host, "name", "?"), *trouble = reply_text(host, "trouble", NULL);
        bool is_silent = strcmp(reply_text(host, "state", ""), "silent") == 0;
        (void)snprintf(key, sizeof key, "host %.100s", name);
        if (strcmp(reply_text(host, "state", ""), "waiting") == 0)
            health_add(
                troubles,
                (struct health_kind){key, HEALTH_OK, "A HOST IS AWAITED", "In five minutes that is a warning."},
                "%s has not asked for the list since its set-up, or since the member has started", name);
        if (trouble == NULL || (strcmp(name, own_name) == 0 &&
                                (health_has(troubles, HOST_HEALTH_FOLLOWER) || strncmp(trouble, "says: ", 6) == 0)))
            continue;
        (void)snprintf(next, sizeof next, "%sRun credimus status there. If it is retired: credimus source remove %s",
                       is_silent ? "It gets no new bans or unbans. " : "", token_name_valid(name) ? name : "HOST");
        health_add(troubles,
                   (struct health_kind){key, HEALTH_WARNING,
                                        is_silent ? "A HOST HAS STOPPED FOLLOWING" : "A HOST IS IN TROUBLE", next},
                   "%s %s", name, trouble);
    }
}

static void health_look_at_sources(const json_t *sources, json_t *troubles) {
    static const struct health_kind kind = {
        "list_stale", HEALTH_WARNING, "A FEED HAS STOPPED",
        "See why: credimus source list. If it is retired: credimus source remove NAME"};
    bool is_known = health_has(troubles, kind.key);
    for (size_t i = 0; i < json_array_size(sources) && !is_known; i++) {
        const json_t *source = json_array_get(sources, i);
        if (strcmp(reply_text(source, "kind", ""), "host") != 0 &&
            strcmp(reply_text(source, "state", ""), "stale") == 0)
            health_add(troubles, kind, "%s has not run well for days", reply_text(source, "name", "?"));
    }
}

static void health_look_at_partners(const json_t *status, json_t *troubles) {
    const json_t *away = json_object_get(status, "unreachable");
    if (json_array_size(away) == 0 || health_has(troubles, "no_quorum")) return;
    health_add(
        troubles,
        (struct health_kind){"no_quorum", HEALTH_WARNING, "A PARTNER IS AWAY",
                             "The group goes on. To see why there is no connection: credimus config check --peers"},
        "%s%s", reply_text(json_array_get(away, 0), "name", "?"),
        json_array_size(away) > 1 ? " and others are not heard" : " is not heard");
}

/* The member's causes name only one host, and only its own record tells what it says. */
static void health_look_at_member(struct client *client, const char *own_name, json_t *troubles) {
    json_t *status = health_ask(client, "/v1/status", false, troubles);
    if (status == NULL) return;
    json_t *ignored = json_array(), *hosts = health_ask(client, "/v1/hosts", false, ignored);
    json_t *sources = health_ask(client, "/v1/sources", false, ignored);
    causes_add_troubles(&(struct causes_witness){reply_text(status, "name", "?"), status},
                        json_object_get(hosts, "hosts"), troubles);
    health_look_at_partners(status, troubles);
    health_look_at_hosts(json_object_get(hosts, "hosts"), own_name, troubles);
    health_look_at_sources(json_object_get(sources, "sources"), troubles);
    json_decref(ignored);
    json_decref(sources);
    json_decref(hosts);
    json_decref(status);
}

/* Gathering. */

/* What the member knows of this host's token; NULL as for health_ask. */
static json_t *health_ask_as_host(const struct invocation *invocation, json_t *troubles) {
    const struct local_host *host = &local_machine()->host;
    struct config_detail detail;
    struct client *client;
    owner_name(host->token);
    owner_name(host->ca);
    if (client_at_url(invocation, host->url, host->token, host->ca, &client, &detail) != STATUS_OK) return NULL;
    client_set_timeout(client, HEALTH_TIMEOUT_S);
    json_t *token = health_ask(client, "/v1/token", true, troubles);
    client_close(client);
    return token;
}

/* A token's role is asked first, since a refusal each minute would fill the audit log. */
int health_gather(const struct invocation *invocation, json_t **ret_troubles) {
    static const struct health_kind blind = {"token", HEALTH_UNKNOWN, "THIS TOKEN CAN'T SEE WHETHER ALL IS WELL",
                                             "Get one that can, at the member: credimus token add NAME --role read"};
    struct client *client;
    int code = client_open(invocation, invocation->arguments[0], false, &client);
    if (code != COMMAND_DONE) return code;
    bool is_host = inquiry_is_of_this_host(invocation), is_remote = options_is_url(invocation->arguments[0]);
    const char *root = getenv(LOCAL_ROOT_VARIABLE);
    json_t *troubles = json_array();
    client_set_listener(client, NULL);
    client_set_timeout(client, HEALTH_TIMEOUT_S);
    json_t *token = health_ask(client, "/v1/token", is_host && is_remote, troubles);
    json_t *own = is_host && !is_remote ? health_ask_as_host(invocation, troubles) : NULL;
    if (root == NULL) root = "";
    if (is_host || (invocation->is_local && local_machine()->is_broken_host)) host_health_look(root, true, troubles);
    if (scan_is(slice_of_text(reply_text(token, "role", "read")), "read write admin"))
        health_look_at_member(client, reply_text(own, "name", ""), troubles);
    else if (!is_host)
        health_add(troubles, blind, "it has the role %s", reply_text(token, "role", ""));
    host_health_drop_effects(troubles);
    if (invocation->is_local) notifier_look(root, troubles);
    json_decref(own);
    json_decref(token);
    client_close(client);
    *ret_troubles = troubles;
    return COMMAND_DONE;
}
