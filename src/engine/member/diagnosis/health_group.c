#include "diagnosis/health_group.h"

#include <stdio.h>
#include <string.h>

#include "base/check.h"
#include "client/connection.h"
#include "health/member_health.h"
#include "health/remedies.h"

enum { HEALTH_LIST_TEXT_BYTES = 256 };

/* Partners. */

static void health_list_add_pause(const json_t *status, json_t *troubles) {
    char until[MEMBER_HEALTH_PAUSE_BYTES], title[MEMBER_HEALTH_PAUSE_BYTES + 32];
    const struct health_kind kind = {"no_quorum", HEALTH_WARNING, title,
                                     "Start them, or see why there is no connection: credimus config check --peers"};
    if (!member_health_is_paused(status, until)) return;
    (void)snprintf(title, sizeof title, "CERTIFICATES PAUSE %s", until);
    health_label("certificates_pause",
                 health_add(troubles, kind,
                            "this may be a partition, so a certificate takes %s of the members; reports still count",
                            reply_text(status, "threshold", "?")));
}

static void health_list_add_partners(const json_t *status, json_t *troubles) {
    static const struct health_kind kind = {
        "no_quorum", HEALTH_WARNING, "A PARTNER IS AWAY",
        "The group goes on. To see why there is no connection: credimus config check --peers"};
    const json_t *away = json_object_get(status, "unreachable");
    if (json_array_size(away) == 0 || health_has(troubles, kind.key)) return;
    health_label("partner_away",
                 health_add(troubles, kind, "%s%s", reply_text(json_array_get(away, 0), "name", "?"),
                            json_array_size(away) > 1 ? " and others are not heard" : " is not heard"));
}

/* Juries. */

/* Ballots can't tell a broken model from a majority that has drifted, nor a late member from one that others have hurried. */
static void health_list_add_juror(const char *topic, const json_t *juror, bool is_self, json_t *troubles) {
    static const struct {
        const char *cause, *titles[2], *next;
    } kinds[] = {
        {"juror_contradicts",
         {"A PARTNER CONTRADICTS A JURY", "THIS MEMBER CONTRADICTS A JURY"},
         "Either side may be right: one model may be broken or have its classes swapped, or the majority may have drifted together. "
         "The true answers to some of these cases tell which. To see the ballots: credimus export MEMBER_DIR --topic TOPIC --format ballots"},
        {"juror_silent",
         {"A PARTNER IS SILENT IN A JURY", "THIS MEMBER IS SILENT IN A JURY"},
         "It may only be late, since the others' ballots start the window; then propose a longer --window. "
         "Otherwise the job that casts its ballots has stopped. To see what it has missed: credimus members MEMBER_DIR"}};
    char key[HEALTH_LIST_TEXT_BYTES];
    const char *warning = reply_text(juror, "warning", NULL), *name = reply_text(juror, "name", "?");
    if (warning == NULL) return;
    const size_t k = strcmp(warning, "silent") == 0;
    (void)snprintf(key, sizeof key, "jury %.100s %.100s", topic, name);
    json_t *trouble =
        health_add(troubles, (struct health_kind){key, HEALTH_WARNING, kinds[k].titles[is_self], kinds[k].next},
                   "in the jury %s, %s %s", topic, name, reply_text(juror, "detail", "?"));
    health_fill(health_label(kinds[k].cause, trouble), "TOPIC", topic);
}

/* Cases without a quorum. The jury counts them in a field, and each member those that lack its ballot. */
static const struct health_list_lack {
    const char *field, *cause, *title, *verbs[2], *before_names, *next;
} health_list_lacks[] = {
    {"stalled",
     "jury_stalled",
     "CASES ARE STALLED IN A JURY",
     {"case has lacked a quorum for over a window", "cases have lacked a quorum for over a window"},
     "waiting for",
     "No table has them yet. See whether those members still cast ballots, and have the same cases. "
     "To have such cases sealed as undecided: credimus topic propose MEMBER_DIR TOPIC --deadline 1d"},
    {"shortfall",
     "jury_inquorate",
     "A JURY LOSES CASES",
     {"case has ended without a quorum", "cases have ended without a quorum"},
     "no ballot in time from",
     "They got no verdict. See whether those members still cast ballots, and have the same cases. "
     "If they only come later than the others, allow for that: credimus topic propose MEMBER_DIR TOPIC --deadline TIME"}};

static void health_list_add_lack(const char *topic, const json_t *jury, const struct health_list_lack *lack,
                                 json_t *troubles) {
    char key[HEALTH_LIST_TEXT_BYTES], line[REMEDIES_LINE_BYTES];
    const json_t *jurors = json_object_get(jury, "members");
    const long long count = reply_whole(jury, lack->field);
    if (count == 0) return;
    json_t *absent = json_array();
    for (size_t m = 0; m < json_array_size(jurors); m++)
        if (reply_whole(json_array_get(jurors, m), lack->field) > 0)
            MUST(json_array_append(absent, json_array_get(jurors, m)));
    json_t *cause =
        json_pack("{s:o, s:o}", "members", absent, "detail", json_sprintf("%lld %s", count, lack->verbs[count > 1]));
    (void)snprintf(key, sizeof key, "jury %.100s", topic);
    const char *detail = remedies_describe(key, cause, lack->before_names, line);
    if (lack != health_list_lacks) (void)snprintf(key, sizeof key, "%s %.100s", lack->cause, topic);
    json_t *trouble =
        health_add(troubles, (struct health_kind){key, HEALTH_WARNING, lack->title, lack->next}, "%s", detail);
    health_fill(health_label(lack->cause, trouble), "TOPIC", topic);
    json_decref(cause);
}

/* Only for this member, since a liar can vote on cases that it has made up. */
static void health_list_add_alone(const char *topic, const json_t *juror, json_t *troubles) {
    char key[HEALTH_LIST_TEXT_BYTES];
    const struct health_kind kind = {
        key, HEALTH_WARNING, "THIS MEMBER VOTES ALONE IN A JURY",
        "Ask your partners whether their imports still run, and whether their cases have the same ids as yours."};
    const char *since = reply_text(juror, "alone_since", NULL);
    if (since == NULL) return;
    (void)snprintf(key, sizeof key, "juror_alone %.100s", topic);
    health_label("juror_alone",
                 health_add(troubles, kind,
                            "in the jury %s, too few have voted on its cases since %s for any to begin", topic,
                            since));
}

static void health_list_add_jury(const json_t *jury, uint32_t self, json_t *troubles) {
    const json_t *jurors = json_object_get(jury, "members");
    const char *topic = reply_text(jury, "topic", "?");
    for (size_t i = 0; i < sizeof health_list_lacks / sizeof *health_list_lacks; i++)
        health_list_add_lack(topic, jury, &health_list_lacks[i], troubles);
    for (size_t m = 0; m < json_array_size(jurors); m++) {
        const json_t *juror = json_array_get(jurors, m);
        const bool is_self = reply_whole(juror, "member") == self;
        health_list_add_juror(topic, juror, is_self, troubles);
        if (is_self) health_list_add_alone(topic, juror, troubles);
    }
}

void health_group_add(const json_t *status, const json_t *hosts, uint32_t self, json_t *troubles) {
    const json_t *juries = json_object_get(status, "juries");
    health_list_add_pause(status, troubles);
    member_health_add_causes(status, hosts, troubles);
    health_list_add_partners(status, troubles);
    for (size_t i = 0; i < json_array_size(juries); i++)
        health_list_add_jury(json_array_get(juries, i), self, troubles);
}
