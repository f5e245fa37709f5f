#include "health/member_health.h"

#include "client/connection.h"
#include "health/remedies.h"
#include "home/directory.h"
#include "text/scan.h"

#define MEMBER_HEALTH_BACKUP "systemctl start credimus-backup@NAME"
#define MEMBER_HEALTH_RETIRE                                                                                         \
    "Run credimus status there. If it is retired: credimus source remove MEMBER_DIR HOST && " MEMBER_HEALTH_BACKUP

enum { MEMBER_HEALTH_WORD_BYTES = 128 };

static bool member_health_has_host(const json_t *hosts, const char *name) {
    for (size_t i = 0; i < json_array_size(hosts); i++)
        if (strcmp(name, reply_text(json_array_get(hosts, i), "name", "")) == 0) return true;
    return false;
}

/* A cause begins with the host or address that it is about. It names only one host, so those with a record are judged by that. */
static void member_health_add_cause(const json_t *status, const json_t *hosts, const struct remedy *remedy,
                                    json_t *troubles) {
    char line[REMEDIES_LINE_BYTES], first[MEMBER_HEALTH_WORD_BYTES];
    const json_t *cause = remedies_find_cause(status, remedy->cause);
    const char *detail = reply_text(cause, "detail", "");
    (void)snprintf(first, sizeof first, "%.*s", (int)strcspn(detail, " ,"), detail);
    if (scan_is(slice_of_text(remedy->cause), "host_silent follower_failing") && member_health_has_host(hosts, first))
        return;
    json_t *trouble =
        health_add(troubles, (struct health_kind){remedy->cause, remedy->level, remedy->title, remedy->way_out}, "%s",
                   remedies_describe(reply_text(status, "name", "?"), cause, remedy->members, line));
    health_fill(trouble, "HOST", first);
    health_fill(trouble, "ADDRESS", first);
}

static void member_health_judge_causes(const json_t *status, const json_t *hosts, json_t *troubles) {
    const json_t *causes = json_object_get(status, "causes");
    for (const struct remedy *remedy = remedies; remedy->cause != NULL; remedy++)
        if (remedies_is_named(status, remedy->cause)) member_health_add_cause(status, hosts, remedy, troubles);
    for (size_t i = 0; i < json_array_size(causes); i++) {
        const char *name = reply_text(json_array_get(causes, i), "cause", "?");
        const struct remedy unknown = {name, HEALTH_WARNING, name,
                                       "The member's release knows more of this than this program.", NULL};
        if (!remedies_has(name)) member_health_add_cause(status, hosts, &unknown, troubles);
    }
}

static void member_health_judge_partners(const json_t *status, json_t *troubles) {
    const json_t *away = json_object_get(status, "unreachable");
    if (json_array_size(away) == 0 || health_has(troubles, "no_quorum")) return;
    health_add(
        troubles,
        (struct health_kind){"no_quorum", HEALTH_WARNING, "A PARTNER IS AWAY",
                             "The group goes on. To see why there is no connection: credimus config check --peers"},
        "%s%s", reply_text(json_array_get(away, 0), "name", "?"),
        json_array_size(away) > 1 ? " and others are not heard" : " is not heard");
}

static void member_health_judge_host(const json_t *host, const char *own_name, json_t *troubles) {
    char key[MEMBER_HEALTH_WORD_BYTES];
    const char *name = reply_text(host, "name", "?"), *state = reply_text(host, "state", ""),
               *says = reply_text(host, "trouble", NULL);
    const struct health_kind awaited = {key, HEALTH_OK, "A HOST IS AWAITED", "In five minutes that is a warning."};
    const struct health_kind troubled = {key, HEALTH_WARNING, "A HOST IS IN TROUBLE", MEMBER_HEALTH_RETIRE};
    const struct health_kind silent = {key, HEALTH_WARNING, "A HOST HAS STOPPED FOLLOWING",
                                       "It gets no new bans or unbans. " MEMBER_HEALTH_RETIRE};
    (void)snprintf(key, sizeof key, "host %.100s", name);
    if (strcmp(state, "waiting") == 0)
        health_add(troubles, awaited,
                   "%s has not asked for the list since its set-up, or since the member has started", name);
    if (says == NULL ||
        (strcmp(name, own_name) == 0 && (health_has(troubles, HEALTH_FOLLOWER) || strncmp(says, "says: ", 6) == 0)))
        return;
    health_fill(health_add(troubles, strcmp(state, "silent") == 0 ? silent : troubled, "%s %s", name, says), "HOST",
                name);
}

static void member_health_judge_sources(const json_t *sources, json_t *troubles) {
    static const struct health_kind kind = {
        "list_stale", HEALTH_WARNING, "A FEED HAS STOPPED",
        "See why: credimus source list MEMBER_DIR. If it is retired: credimus source remove MEMBER_DIR FEED"};
    bool is_known = health_has(troubles, kind.key);
    for (size_t i = 0; i < json_array_size(sources) && !is_known; i++) {
        const json_t *source = json_array_get(sources, i);
        const char *name = reply_text(source, "name", "?");
        if (strcmp(reply_text(source, "kind", ""), "host") != 0 &&
            strcmp(reply_text(source, "state", ""), "stale") == 0)
            health_fill(health_add(troubles, kind, "%s has not run well for days", name), "FEED", name);
    }
}

/* Only a member in the package's folder has units, which are named after its directory. */
static void member_health_name_member(json_t *trouble, const char *directory, const char *name) {
    char unit[MEMBER_HEALTH_WORD_BYTES];
    const char *packaged = directory != NULL ? strstr(directory, DIRECTORY_PACKAGED "/") : NULL;
    if (packaged != NULL) name = packaged + strlen(DIRECTORY_PACKAGED "/");
    if (packaged == NULL && directory != NULL)
        health_reword(trouble, MEMBER_HEALTH_BACKUP, "credimus backup MEMBER_DIR FILE --all");
    (void)snprintf(unit, sizeof unit, "credimus-backup@%.*s", (int)strcspn(name, "/"), name);
    health_fill(trouble, "credimus-backup@NAME", unit);
    if (directory == NULL) return;
    health_fill(trouble, "DIR", directory);
    health_fill(trouble, "MEMBER_DIR", directory);
}

void member_health_judge(const struct member_answers *answers, const char *directory, const char *own_name,
                         json_t *troubles) {
    const json_t *hosts = json_object_get(answers->hosts, "hosts");
    size_t first = json_array_size(troubles);
    member_health_judge_causes(answers->status, hosts, troubles);
    member_health_judge_partners(answers->status, troubles);
    for (size_t i = 0; i < json_array_size(hosts); i++)
        member_health_judge_host(json_array_get(hosts, i), own_name, troubles);
    member_health_judge_sources(json_object_get(answers->sources, "sources"), troubles);
    for (size_t i = first; i < json_array_size(troubles); i++)
        member_health_name_member(json_array_get(troubles, i), directory,
                                  reply_text(answers->status, "name", "NAME"));
}

void member_answers_free(struct member_answers *answers) {
    json_decref(answers->status);
    json_decref(answers->hosts);
    json_decref(answers->sources);
}
