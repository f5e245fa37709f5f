#include "health/member_health.h"

#include <stdlib.h>

#include "base/rules.h"
#include "client/connection.h"
#include "health/remedies.h"
#include "home/directory.h"
#include "text/scan.h"
#include "text/shown.h"

enum { MEMBER_HEALTH_WORD_BYTES = 128, MEMBER_HEALTH_NAMED_MAX = 6 };

static void member_health_add_cause(const json_t *status, const json_t *hosts, const struct remedy *remedy,
                                    json_t *troubles) {
    char line[REMEDIES_LINE_BYTES];
    const json_t *cause = remedies_find_cause(status, remedy->cause);
    const char *about = reply_text(cause, "about", "");
    if (scan_is(slice_of_text(remedy->cause), "host_silent follower_failing") &&
        json_object_get(hosts, about) != NULL)
        return;
    json_t *trouble =
        health_add(troubles, (struct health_kind){remedy->cause, remedy->level, remedy->title, remedy->way_out}, "%s",
                   remedies_describe(reply_text(status, "name", "?"), cause, remedy->members, line));
    health_fill(health_label(remedy->cause, trouble), "HOST", about);
    health_fill(trouble, "ADDRESS", about);
}

void member_health_add_causes(const json_t *status, const json_t *hosts, json_t *troubles) {
    const json_t *causes = json_object_get(status, "causes");
    for (const struct remedy *remedy = remedies; remedy->cause != NULL; remedy++)
        if (remedies_find_cause(status, remedy->cause) != NULL)
            member_health_add_cause(status, hosts, remedy, troubles);
    for (size_t i = 0; i < json_array_size(causes); i++) {
        const char *name = reply_text(json_array_get(causes, i), "cause", "?");
        const struct remedy unknown = {name, HEALTH_WARNING, name,
                                       "The member's release knows more of this than this program.", NULL};
        if (!remedies_has(name)) member_health_add_cause(status, hosts, &unknown, troubles);
    }
}

bool member_health_is_paused(const json_t *status, char ret_text[MEMBER_HEALTH_PAUSE_BYTES]) {
    const json_t *away = json_object_get(status, "unreachable");
    const size_t count = json_array_size(away), heads = (size_t)reply_whole(status, "heads");
    struct threshold threshold;
    struct text text = {0};
    char time[RFC3339_BYTES];
    if (count == 0 || count >= heads || heads > MEMBERS_MAX || remedies_find_cause(status, "no_quorum") != NULL ||
        threshold_parse(slice_of_text(reply_text(status, "threshold", "")), &threshold) != STATUS_OK ||
        quorum_met((uint32_t)(heads - count), (uint32_t)heads, threshold))
        return false;
    uint64_t until_us =
        (uint64_t)reply_whole(status, "wall_us") + 1000 * (uint64_t)reply_whole(status, "outage_in_ms");
    if (json_object_get(status, "outage_in_ms") != NULL)
        text_format(&text, "until %s, or ", rfc3339_put(until_us, RFC3339_SECONDS, time));
    for (size_t i = 0; i < count && i < MEMBER_HEALTH_NAMED_MAX; i++)
        text_format(&text, "%s%.48s",
                    i == 0          ? "until "
                    : i + 1 < count ? ", "
                                    : " and ",
                    reply_text(json_array_get(away, i), "name", "?"));
    if (count > MEMBER_HEALTH_NAMED_MAX) text_format(&text, " and %zu more", count - MEMBER_HEALTH_NAMED_MAX);
    (void)snprintf(ret_text, MEMBER_HEALTH_PAUSE_BYTES, "%.*s %s back", (int)text.bytes,
                   text.bytes > 0 ? text.data : "", count == 1 ? "is" : "are");
    text_free(&text);
    shown_clean(ret_text);
    return true;
}

/* Only a member in the package's folder has units, which are named after its directory. */
void member_health_name_member(json_t *trouble, const char *directory, const char *name) {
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

/* The member has named its unit after itself. */
static void member_health_copy(const json_t *told, const char *name, json_t *troubles) {
    char unit[MEMBER_HEALTH_WORD_BYTES];
    const enum health_level level = health_level_of(told);
    const struct health_kind kind = {reply_text(told, "key", "?"), level <= HEALTH_CRITICAL ? level : HEALTH_UNKNOWN,
                                     reply_text(told, "title", "?"), reply_text(told, "next", "")};
    json_t *trouble = health_add(troubles, kind, "%s", reply_text(told, "detail", "?"));
    if (reply_text(told, "cause", NULL) != NULL) health_label(reply_text(told, "cause", ""), trouble);
    (void)snprintf(unit, sizeof unit, "credimus-backup@%.*s", (int)strcspn(name, "/"), name);
    char *word = shown_word(unit);
    health_reword(trouble, word, "credimus-backup@NAME");
    free(word);
}

void member_health_take(const struct member_answers *answers, const char *directory, const char *own_name,
                        json_t *troubles) {
    static const struct health_kind older = {
        "member_older", HEALTH_WARNING, "THE MEMBER'S RELEASE IS TOO OLD",
        "Upgrade it. Until then, this program may not see or do all that it should."};
    char own_key[MEMBER_HEALTH_WORD_BYTES];
    const json_t *list = json_object_get(answers->health, "troubles");
    const char *name = reply_text(answers->status, "name", "NAME");
    const size_t first = json_array_size(troubles);
    (void)snprintf(own_key, sizeof own_key, "host %.100s", own_name);
    if (answers->status != NULL && reply_whole(answers->status, "rules_known") < OLDEST_PEER_RULES)
        health_add(troubles, older, "%s runs a release before " OLDEST_PEER_RELEASE, name);
    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *told = json_array_get(list, i);
        bool is_known =
            strcmp(reply_text(told, "key", ""), own_key) == 0 && health_level_of(told) > HEALTH_OK &&
            (health_has(troubles, HEALTH_FOLLOWER) || strcmp(reply_text(told, "cause", ""), HEALTH_HOSTS_WORD) == 0);
        if (!is_known) member_health_copy(told, name, troubles);
    }
    for (size_t i = first; i < json_array_size(troubles); i++)
        member_health_name_member(json_array_get(troubles, i), directory, name);
}

void member_answers_free(struct member_answers *answers) {
    json_decref(answers->status);
    json_decref(answers->health);
}
