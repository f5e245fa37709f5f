#include "hosts/applied.h"

#include <inttypes.h>

#include "api/render.h"
#include "codec/rfc3339.h"
#include "hosts/hosts.h"
#include "http/server/state.h"

/* A host that waits for changes comes back every 20 seconds. After a start, all have called within the second span. */
enum { APPLIED_SILENT_US = 30 * 1000000, APPLIED_START_US = 15 * 1000000 };
enum { APPLIED_NAMED_VISITS = FOLLOWERS_SET_SLOTS * FOLLOWERS_NAMED_SETS };

/* A token has the last of these that one of its addresses has, since a silent one may be its former address. */
enum applied_state { APPLIED_UNKNOWN, APPLIED_SILENT, APPLIED_ALL, APPLIED_KEEPS, APPLIED_BEHIND };

void applied_note(struct follower_visit *visit) {
    if (!visit->progress.is_applied) return;
    visit->applied_position = visit->own_position;
    visit->applied_overrides = visit->overrides_position;
}

static bool applied_is_silent(struct http *http, const struct follower_visit *visit) {
    return http_now(http).mono_us - visit->own_mono_us > APPLIED_SILENT_US;
}

/* NULL unless that slot has a host of the request's topic. */
static const struct follower_visit *applied_host_at(struct request *request, size_t slot) {
    const struct follower_visit *visit = hosts_of(request->http)->followers.slots[slot];
    return visit != NULL && visit->is_host && strcmp(visit->name.topic, request->topic) == 0 ? visit : NULL;
}

bool applied_has_host(struct request *request) {
    for (size_t i = 0; i < APPLIED_NAMED_VISITS; i++) {
        const struct follower_visit *visit = applied_host_at(request, i);
        if (visit != NULL && !applied_is_silent(request->http, visit)) return true;
    }
    return false;
}

/* Of its list, a host needs only that it is not from the future of a lost history. */
static enum applied_state applied_judge(struct http *http, const struct own_topic *topic,
                                        const struct follower_visit *visit) {
    bool has_word = topic->freeing_passes == 0 && visit->applied_position >= topic->freed_position &&
                    visit->applied_position <= topic->shown && visit->applied_overrides >= topic->freed_overrides &&
                    visit->applied_overrides <= own_overrides_position(&topic->overrides);
    if (!has_word) return APPLIED_BEHIND;
    bool is_ahead = visit->height > http_certified_height(http) &&
                    visit->progress.held.date_s > topic->freed_s + OWN_ENDS_LEAD_S &&
                    followers_lacks_list(http, visit);
    return is_ahead ? APPLIED_BEHIND : APPLIED_ALL;
}

void applied_put_missing(struct text *text, struct request *request, bool is_blocked) {
    static const char *const names[] = {"silent", "silent", NULL, "keeps", "behind"};
    struct http *http = request->http;
    const struct own_topic *topic = own_lists_find(&hosts_of(http)->fleet.own, slice_of_text(request->topic));
    const struct token_table *table = caller_table(http);
    const struct replica_time now = http_now(http);
    uint8_t states[TOKENS_MAX] = {APPLIED_UNKNOWN};
    const char *separator = "";
    for (size_t i = 0; topic != NULL && i < APPLIED_NAMED_VISITS; i++) {
        const struct follower_visit *visit = applied_host_at(request, i);
        if (visit == NULL) continue;
        enum applied_state state = applied_judge(http, topic, visit);
        if (state != APPLIED_ALL && applied_is_silent(http, visit)) state = APPLIED_SILENT;
        if (state == APPLIED_ALL && is_blocked && visit->progress.held.kept > 0) state = APPLIED_KEEPS;
        for (uint32_t t = 0; t < table->count; t++)
            if (state > states[t] && strcmp(table->at[t].name, visit->name.token) == 0) states[t] = (uint8_t)state;
    }
    text_put_text(text, ", \"unapplied\": [");
    for (uint32_t t = 0; topic != NULL && t < table->count; t++) {
        const struct api_token *token = &table->at[t];
        const char *followed = token->topics.count > 0 ? token->topics.names[0] : TOPIC_THREATS;
        bool is_expected = token->is_enrolled && token->has_own_too && strcmp(request->topic, followed) == 0;
        if (states[t] == APPLIED_ALL || token->revoked_us != 0 || (states[t] == APPLIED_UNKNOWN && !is_expected))
            continue;
        if (states[t] == APPLIED_UNKNOWN && now.mono_us < http->metrics.started_us + APPLIED_START_US)
            states[t] = APPLIED_BEHIND;
        text_format(text, "%s{\"host\": \"%s\", \"state\": \"%s\"}", separator, token->name, names[states[t]]);
        separator = ", ";
    }
    text_put_text(text, "]");
}

/* What hosts keep. */

const struct follower_visit *applied_find_keeper(struct http *http) {
    const struct follower_visit *most = NULL;
    for (size_t i = 0; i < APPLIED_NAMED_VISITS; i++) {
        const struct follower_visit *visit = hosts_of(http)->followers.slots[i];
        if (visit != NULL && visit->progress.held.kept > (most != NULL ? most->progress.held.kept : 0) &&
            !applied_is_silent(http, visit))
            most = visit;
    }
    return most;
}

void applied_put_kept(struct text *text, const struct follower_visit *visit) {
    const struct overrides_held *held = &visit->progress.held;
    char time[RFC3339_BYTES];
    if (held->kept == 0) return;
    text_format(text, ", \"kept\": {\"count\": %" PRIu64 ", \"subjects\": ", held->kept);
    text_put_string(text, slice_of_text(held->names));
    render_word(text, "until", rfc3339_put(held->until_s * 1000000, RFC3339_SECONDS, time));
    text_put_text(text, "}");
}
