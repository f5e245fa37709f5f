#include "cmd/operate/health_look.h"

#include <errno.h>
#include <glob.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "base/check.h"
#include "base/rules.h"
#include "client/cleartext.h"
#include "follow/journal.h"
#include "home/directory.h"
#include "home/keys.h"
#include "home/owner.h"
#include "lists_cli/follow/outlet_kinds.h"
#include "lists_cli/lookup/inquiry.h"
#include "text/scan.h"

/* Whoever is locked out does not wait long, and a check must end before its plugin's patience does. */
enum { HEALTH_TIMEOUT_S = 4 };

/* This host. */

static uint64_t health_read_number(const char *path) {
    char text[32] = "";
    FILE *file = fopen(path, "re");
    if (file == NULL) return 0;
    bool is_read = fgets(text, sizeof text, file) != NULL;
    (void)fclose(file);
    return is_read ? strtoull(text, NULL, 10) : 0;
}

struct host_tracked health_look_at_tracking(void) {
    return (struct host_tracked){health_read_number("/proc/sys/net/netfilter/nf_conntrack_count"),
                                 health_read_number("/proc/sys/net/netfilter/nf_conntrack_max")};
}

/* A follower that starts meanwhile waits for the lock. One that has never run has no directory. */
static bool health_follower_runs(const char *state) {
    struct config_detail detail;
    int hold;
    enum status status = directory_hold(state, &hold, &detail);
    if (status == STATUS_OK) directory_release(hold);
    return status == STATUS_LOCKED;
}

/* The follower's user owns `home`, and may read less than root, who rehearses. */
static void health_look_at_file(const char *home, const char *path, struct host_facts *host) {
    owner_name(path);
    if (path != NULL && owner_is_denied(home, path))
        (void)snprintf(host->fault, sizeof host->fault, "the user credimus-follow may not read %.200s", path);
}

static void health_look_at_files(const char *root, struct host_facts *host) {
    const struct host_settings *settings = &host->settings;
    char home[CONFIG_PATH_BYTES];
    (void)snprintf(home, sizeof home, "%s" LOCAL_HOST_STATE "/..", root);
    health_look_at_file(home, settings->words.genesis, host);
    health_look_at_file(home, settings->words.ca, host);
    health_look_at_file(home, local_host_option(&settings->words, "--roster"), host);
    for (uint32_t i = 0; i < settings->follow.arguments_count; i++) {
        const char *comma = strchr(settings->follow.arguments[i], ',');
        if (comma != NULL) health_look_at_file(home, comma + 1, host);
    }
    (void)follow_would_start(&settings->follow, true, host->fault);
}

/* They are read as they are, since systemd knows no other encoding. */
static void health_look_at_settings(const char *root, struct host_facts *host) {
    struct host_settings *settings = &host->settings;
    struct config_detail detail;
    size_t bytes = 0;
    if (file_read(host->path, false, settings->text, sizeof settings->text - 1, &bytes, &detail) != STATUS_OK ||
        strlen(settings->text) != bytes) {
        (void)snprintf(host->fault, sizeof host->fault, "it can't be read as UTF-8 text");
    } else if (host_settings_judge(settings, host->fault)) {
        health_look_at_files(root, host);
        if (host_settings_wall(settings) != NULL) host->wall = wall_read(host_settings_wall(settings), 0).state;
    }
}

/* A jail runs on without its files, and after a while no longer names them. One that reads the journal has none. */
static void health_look_at_logs(const struct fail2ban_socket *server, const json_t *jails, const char *name,
                                json_t *blind) {
    json_t *paths = fail2ban_ask(server, (const char *const[]){"get", name, "logpath", NULL});
    json_t *matches = fail2ban_ask(server, (const char *const[]){"get", name, "journalmatch", NULL});
    char *backend = fail2ban_config_value(jails, name, "backend"),
         *wanted = fail2ban_config_value(jails, name, "logpath");
    bool is_gone =
        paths != NULL && json_array_size(matches) == 0 && backend != NULL && strstr(backend, "systemd") == NULL;
    const char *path = wanted;
    for (size_t i = 0; i < json_array_size(paths); i++) {
        path = json_string_value(json_array_get(paths, i));
        is_gone &= stat(path, &(struct stat){0}) != 0 && errno == ENOENT;
    }
    if (is_gone && path != NULL && path[0] != '\0')
        MUST(json_object_set_new_nocheck(blind, name, json_stringn_nocheck(path, strcspn(path, "\n"))));
    free(wanted);
    free(backend);
    json_decref(matches);
    json_decref(paths);
}

static void health_look_at_jails(const char *root, struct host_facts *host) {
    char folder[CONFIG_PATH_BYTES];
    (void)snprintf(folder, sizeof folder, "%s" FAIL2BAN_FOLDER, root);
    json_t *jails = jails_read(folder, true);
    for (enum jail_kind kind = JAIL_REPORTS; kind <= JAIL_TANGLED; kind++)
        host->jails[kind] = jails_of_kind(folder, jails, kind);
    host->skipped = fail2ban_config_value(jails, "DEFAULT", JAILS_SKIPPED_OPTION);
    if (json_array_size(host->jails[JAIL_REPORTS]) > 0) {
        const struct fail2ban_socket server = fail2ban_socket_in_haste(folder);
        host->running = fail2ban_ask_jails(&server, "actions");
        host->fail2ban = fail2ban_probe(&server);
        host->blind = json_object();
        for (size_t i = 0; i < json_array_size(host->jails[JAIL_REPORTS]); i++) {
            const char *name = json_string_value(json_array_get(host->jails[JAIL_REPORTS], i));
            if (json_object_get(host->running, name) != NULL) health_look_at_logs(&server, jails, name, host->blind);
        }
    }
    json_decref(jails);
}

/* On a member's machine root acts as the member's user, to whom the follower's files and fail2ban's socket are closed. */
static struct host_facts *health_look_at_host(const char *root, bool asks_follower) {
    char state[CONFIG_PATH_BYTES];
    struct host_facts *host = calloc(1, sizeof *host);
    size_t bytes = 0;
    CHECK(host != NULL);
    (void)snprintf(host->path, sizeof host->path, "%s" LOCAL_HOST_SETTINGS, root);
    (void)snprintf(state, sizeof state, "%s" LOCAL_HOST_STATE, root);
    owner_name(host->path);
    owner_name(state);
    owner_enter(host->path);
    health_look_at_settings(root, host);
    host->follower_runs = health_follower_runs(state);
    uint8_t *said = host->follower_runs && asks_follower ? journal_read(state, STORED_SETTINGS_FILE, &bytes) : NULL;
    if (said == NULL || stored_settings_read(slice_of(said, bytes), &host->follower) != STATUS_OK)
        host->follower.trouble[0] = '\0';
    free(said);
    health_look_at_jails(root, host);
    owner_leave();
    host->tracked = health_look_at_tracking();
    return host;
}

/* Services. */

static bool health_finds(const char *root, const char *before, const char *name) {
    char pattern[2 * CONFIG_PATH_BYTES];
    glob_t found = {0};
    (void)snprintf(pattern, sizeof pattern, "%s%s%s", root, before, name);
    bool is_found = glob(pattern, 0, NULL, &found) == 0;
    globfree(&found);
    return is_found;
}

/* A service counts as needed if systemd runs it now. */
static void health_look_at_unit(const char *root, const char *unit, bool is_needed, json_t *disabled) {
    if ((is_needed || health_finds(root, "/run/systemd/units/invocation:", unit)) &&
        !health_finds(root, "/etc/systemd/system/*/", unit))
        MUST(json_array_append_new(disabled, command_json_text(unit)));
}

static void health_look_at_services(const char *root, struct health_facts *facts) {
    char unit[CONFIG_PATH_BYTES];
    notifier_look(root, &facts->notifier);
    if (!health_finds(root, "/run/systemd/system", "")) return;
    facts->disabled = json_array();
    health_look_at_unit(root, HEALTH_FOLLOWER_UNIT ".service", false, facts->disabled);
    if (health_finds(root, NOTIFIER_PROGRAM, "")) {
        char pulse[CONFIG_PATH_BYTES];
        (void)snprintf(pulse, sizeof pulse, "%s" NOTIFIER_PULSE, root);
        uint64_t checked_ms = health_read_number(pulse);
        if (checked_ms != 0) facts->unchecked_minutes = (client_now_ms() - checked_ms) / 60000;
        health_look_at_unit(root, "credimus-check.timer", true, facts->disabled);
    }
    if (facts->directory == NULL) return;
    (void)snprintf(unit, sizeof unit, "credimus@%s.service", basename(facts->directory));
    health_look_at_unit(root, unit, false, facts->disabled);
}

/* The member. */

/* NULL if there is no good answer. Then `call` says why. */
static json_t *health_ask(struct client *client, const char *path, bool is_of_host, struct health_facts *facts) {
    struct reply reply = {0};
    if (facts->call.has_failed) return NULL;
    client_set_timeout(client, HEALTH_TIMEOUT_S);
    bool is_answered = client_call(client, path, slice_of(NULL, 0), NULL, &reply, &facts->call.why) == STATUS_OK;
    json_t *answer = is_answered && reply.status == 200 ? json_incref(reply.json) : NULL;
    facts->call.has_failed = answer == NULL;
    facts->call.is_refused = reply.status == 401 || reply.status == 403;
    facts->call.is_of_host = is_of_host;
    if (is_answered) config_detail_set(&facts->call.why, "%s", reply_detail(&reply));
    reply_free(&reply);
    return answer;
}

static void health_ask_as_host(const struct invocation *invocation, struct health_facts *facts) {
    const struct local_host *host = &local_machine()->host;
    struct config_detail detail;
    struct client *client;
    owner_name(host->token);
    owner_name(host->ca);
    cleartext_allow(host->url);
    if (client_at_url(invocation, host->url, host->token, host->ca, &client, &detail) != STATUS_OK) return;
    facts->host_token = health_ask(client, "/v1/token", true, facts);
    client_close(client);
}

static void health_look_at_member(struct client *client, struct health_facts *facts) {
    facts->member.status = health_ask(client, "/v1/status", false, facts);
    /* One that is too old is named as such, and not as one that does not answer. */
    if (reply_whole(facts->member.status, "rules_known") < OLDEST_PEER_RULES) return;
    facts->member.health = health_ask(client, "/v1/health", false, facts);
}

/* All of it. */

/* A token's role is asked first, since a refusal each minute would fill the audit log. */
int health_look(const struct invocation *invocation, struct health_facts *ret_facts) {
    struct health_facts *facts = ret_facts;
    struct client *client;
    const char *member = invocation->arguments[0];
    int code = client_open(invocation, member, false, &client);
    if (code != COMMAND_DONE) return code;
    bool is_host = inquiry_is_of_this_host(invocation), is_remote = options_is_url(member);
    *facts = (struct health_facts){.directory = is_remote ? NULL : member, .is_replaced = this_host_has_left(member)};
    client_set_listener(client, NULL);
    facts->token = health_ask(client, "/v1/token", is_host && is_remote, facts);
    if (is_host && !is_remote) health_ask_as_host(invocation, facts);
    bool may_read = scan_is(slice_of_text(reply_text(facts->token, "role", "read")), "read write admin") &&
                    json_object_get(facts->token, "topics") == NULL;
    facts->is_blind = !may_read && !is_host;
    if (may_read && !facts->is_replaced) health_look_at_member(client, facts);
    client_close(client);
    if (is_host || (invocation->is_local && local_machine()->is_broken_host))
        facts->host = health_look_at_host(local_root(), true);
    if (invocation->is_local) health_look_at_services(local_root(), facts);
    return COMMAND_DONE;
}

void health_look_as_host(const char *root, struct health_facts *ret_facts) {
    *ret_facts = (struct health_facts){.host = health_look_at_host(root, false)};
    health_look_at_services(root, ret_facts);
    ret_facts->unchecked_minutes = 0; /* this is the timer's turn */
}

void health_facts_free(struct health_facts *facts) {
    json_decref(facts->token);
    json_decref(facts->host_token);
    json_decref(facts->disabled);
    member_answers_free(&facts->member);
    if (facts->host == NULL) return;
    for (size_t kind = 0; kind < JAIL_KINDS; kind++) json_decref(facts->host->jails[kind]);
    json_decref(facts->host->running);
    json_decref(facts->host->blind);
    free(facts->host->skipped);
    free(facts->host);
}
