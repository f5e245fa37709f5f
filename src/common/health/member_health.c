#include "health/member_health.h"

#include "client/connection.h"
#include "health/remedies.h"
#include "home/directory.h"
#include "text/scan.h"
#include "text/shown.h"

#define MEMBER_HEALTH_BACKUP "systemctl start credimus-backup@NAME"
#define MEMBER_HEALTH_RETIRE                                                                                         \
    "Run credimus status there. If it is retired: credimus source remove MEMBER_DIR HOST && " MEMBER_HEALTH_BACKUP

enum { MEMBER_HEALTH_WORD_BYTES = 128, MEMBER_HEALTH_NAMED_MAX = 6 };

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

bool member_health_is_paused(const json_t *status, char ret_text[MEMBER_HEALTH_PAUSE_BYTES]) {
    const json_t *away = json_object_get(status, "unreachable");
    const size_t count = json_array_size(away), heads = (size_t)reply_whole(status, "heads");
    struct threshold threshold;
    struct text text = {0};
    char time[RFC3339_BYTES];
    if (count == 0 || count >= heads || heads > MEMBERS_MAX || remedies_is_named(status, "no_quorum") ||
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

static void member_health_judge_pause(const json_t *status, json_t *troubles) {
    char until[MEMBER_HEALTH_PAUSE_BYTES], title[MEMBER_HEALTH_PAUSE_BYTES + 32];
    const struct health_kind kind = {"no_quorum", HEALTH_WARNING, title,
                                     "Start them, or see why there is no connection: credimus config check --peers"};
    if (!member_health_is_paused(status, until)) return;
    (void)snprintf(title, sizeof title, "CERTIFICATES PAUSE %s", until);
    health_add(troubles, kind,
               "this may be a partition, so a certificate takes %s of the members; reports still count",
               reply_text(status, "threshold", "?"));
}

static void member_health_judge_juror(const json_t *status, const char *topic, const json_t *juror,
                                      json_t *troubles) {
    static const char *const words[2][2][2] = {
        {{"A PARTNER CONTRADICTS A JURY",
          "Ask it to check its model, the order of its classes and its known answers. Its ballots still count. "
          "To see them: credimus export MEMBER_DIR --topic TOPIC --format ballots"},
         {"THIS MEMBER CONTRADICTS A JURY",
          "Check your model, the order of its classes, and whether your known answers are like today's cases. "
          "To compare the ballots: credimus export MEMBER_DIR --topic TOPIC --format ballots"}},
        {{"A PARTNER IS SILENT IN A JURY",
          "Each case waits one window for it. Ask it to check the job that casts its ballots. To see what it has missed: credimus members MEMBER_DIR"},
         {"THIS MEMBER IS SILENT IN A JURY",
          "Check the job that runs `credimus import` or `credimus vote` for TOPIC. If it is only slow, propose a longer --window."}}};
    char key[2 * MEMBER_HEALTH_WORD_BYTES];
    const char *warning = reply_text(juror, "warning", NULL), *name = reply_text(juror, "name", "?");
    if (warning == NULL) return;
    const char *const *said =
        words[strcmp(warning, "silent") == 0][reply_whole(juror, "member") == reply_whole(status, "member")];
    (void)snprintf(key, sizeof key, "jury %.100s %.100s", topic, name);
    health_fill(health_add(troubles, (struct health_kind){key, HEALTH_WARNING, said[0], said[1]},
                           "in the jury %s, %s %s", topic, name, reply_text(juror, "detail", "?")),
                "TOPIC", topic);
}

static void member_health_judge_juries(const json_t *status, json_t *troubles) {
    const json_t *juries = json_object_get(status, "juries");
    for (size_t i = 0; i < json_array_size(juries); i++) {
        const json_t *jury = json_array_get(juries, i), *jurors = json_object_get(jury, "members");
        for (size_t m = 0; m < json_array_size(jurors); m++)
            member_health_judge_juror(status, reply_text(jury, "topic", "?"), json_array_get(jurors, m), troubles);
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
    member_health_judge_pause(answers->status, troubles);
    member_health_judge_causes(answers->status, hosts, troubles);
    member_health_judge_partners(answers->status, troubles);
    member_health_judge_juries(answers->status, troubles);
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
