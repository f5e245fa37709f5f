#include "cmd/combine/combine_terms.h"

#include "api/topic.h"
#include "base/check.h"
#include "belief/juries/jury.h"
#include "belief/juries/series.h"
#include "cli/terminal/screen.h"
#include "home/keys.h"

int combine_terms_load(const struct invocation *invocation, const char *path, struct combine_terms *ret_terms) {
    struct topic_terms *topic = &ret_terms->topic;
    struct config_detail detail;
    struct refusal refusal;
    size_t bytes;
    enum status status = file_read(path, false, ret_terms->text, sizeof ret_terms->text, &bytes, &detail);
    if (status != STATUS_OK) return command_refuse(invocation, status_name(status), "%s", detail.text);
    struct json json = json_of(ret_terms->text, bytes);
    status = topic_form_take_terms(&json, ret_terms->strengths, topic, &refusal);
    if (status != STATUS_OK)
        return command_refuse(invocation, status_name(status), "%s has no terms: %s", path, refusal.detail);
    if (topic_is_list(topic))
        return command_misuse(invocation,
                              "--terms is for votes and readings, so %s needs the \"kind\" jury or series", path);
    status = topic_is_jury(topic) ? jury_check(topic) : series_check(topic);
    if (status == STATUS_OK) return COMMAND_DONE;
    return command_refuse(invocation, status_name(status), "%s: a %s can't have these terms", path,
                          topic_kind_name(topic->mode));
}

/* Among several files, a judge is called "FILE: NAME", or after its file: "votes/m0.csv" is m0's. */
static bool combine_terms_is_judge(struct slice member, const char *judge) {
    const char *colon = strstr(judge, ": "), *slash = strrchr(judge, '/');
    if (slice_equal(member, slice_of_text(judge))) return true;
    if (colon != NULL) return slice_equal(member, slice_of_text(colon + strlen(": ")));
    struct slice file = slice_of_text(slash != NULL ? slash + 1 : judge);
    return file.bytes > member.bytes && file.data[member.bytes] == '.' &&
           memcmp(file.data, member.data, member.bytes) == 0;
}

/* Fitted terms leave next to nothing for a judge that they don't name, so a misspelt one would go unheard. */
static int combine_terms_check_seated(const struct invocation *invocation, const struct topic_terms *terms,
                                      const json_t *judges, int64_t *strengths) {
    for (size_t j = 0; j < json_array_size(judges); j++) {
        if (strengths[j] >= 0) continue;
        strengths[j] = terms->terms.cap;
        if (terms->terms.cap < QUANTA_PER_NAT / 1000)
            return command_refuse(
                invocation, status_name(STATUS_MISSING),
                "the terms give no strength to the judge \"%s\"; name it as they do, or leave it out",
                screen_name(json_string_value(json_array_get(judges, j))));
    }
    return COMMAND_DONE;
}

int combine_terms_seat(const struct invocation *invocation, const struct topic_terms *terms, const json_t *judges,
                       int64_t ret_strengths[MEMBERS_MAX], size_t *ret_members) {
    struct reader reader = reader_of(terms->jury.strengths);
    size_t count = *ret_members = json_array_size(judges);
    if (count > MEMBERS_MAX) return COMMAND_DONE; /* the caller refuses so many */
    for (size_t j = 0; j < count; j++) ret_strengths[j] = -1;
    for (uint32_t i = 0; i < terms->jury.strengths_count; i++) {
        struct slice name;
        int64_t strength;
        size_t seated = 0;
        MUST(jury_strength_take(&reader, &name, &strength));
        for (size_t j = 0; j < count; j++) {
            if (!combine_terms_is_judge(name, json_string_value(json_array_get(judges, j)))) continue;
            ret_strengths[j] = strength;
            seated++;
        }
        if (seated > 1)
            return command_refuse(invocation, status_name(STATUS_CONFLICT),
                                  "%zu judges would be the member %.*s, which has one vote", seated, (int)name.bytes,
                                  (const char *)name.data);
        if (seated == 0 && (*ret_members)++ < MEMBERS_MAX) ret_strengths[*ret_members - 1] = strength;
    }
    return combine_terms_check_seated(invocation, terms, judges, ret_strengths);
}
