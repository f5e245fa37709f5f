#include "lists_cli/lookup/unapplied.h"

#include <stdio.h>
#include <unistd.h>

#include "cli/terminal/screen.h"

enum { UNAPPLIED_RELEASE_MS = 4000, UNAPPLIED_PAUSE_MS_MIN = 20, UNAPPLIED_PAUSE_MS_MAX = 320 };
enum { UNAPPLIED_SHOWN_MAX = 20 };

/* The last stands for any other. */
static const struct unapplied_state {
    const char *name;
    bool may_pass;
    const char *words;
} unapplied_states[] = {
    {"unknown", false, "the member can't tell, since it no longer answers"},
    {"silent", false, "is not in touch with the member. Run `credimus status` there, or remove it if it is retired"},
    {"keeps", false, "keeps entries that the member has forgotten. See `credimus status`"},
    {NULL, true, "has not applied the latest changes. Run `credimus status` there"},
};

static const struct unapplied_state *unapplied_state_of(const json_t *host) {
    const struct unapplied_state *state = unapplied_states;
    while (state->name != NULL && strcmp(state->name, reply_text(host, "state", "")) != 0) state++;
    return state;
}

/* False once the time is over. */
static bool unapplied_pause(uint64_t until_ms, unsigned *pause_ms) {
    if (client_now_ms() >= until_ms) return false;
    *pause_ms = *pause_ms == 0                       ? UNAPPLIED_PAUSE_MS_MIN
                : *pause_ms < UNAPPLIED_PAUSE_MS_MAX ? 2 * *pause_ms
                                                     : *pause_ms;
    (void)usleep(*pause_ms * 1000);
    return true;
}

/* A field of the member's answer: null if it is refused, and NULL if it has failed. */
static json_t *unapplied_ask(struct client *client, const char *path, struct slice body, const char *field) {
    struct config_detail detail;
    struct reply reply;
    if (client_call(client, path, body, body.data != NULL ? "text/plain" : NULL, &reply, &detail) != STATUS_OK)
        return NULL;
    json_t *value = json_incref(json_object_get(reply.json, field));
    if (value == NULL && reply.status < 429) value = json_null();
    reply_free(&reply);
    return value;
}

/* A question that fails leaves the last answer standing. */
json_t *unapplied_await(struct client *client, const char *topic, struct slice lines, uint64_t wait_ms) {
    char path[128];
    uint64_t until_ms = client_now_ms() + wait_ms;
    unsigned pause_ms = 0;
    json_t *hosts = NULL;
    (void)snprintf(path, sizeof path, "/v1/topics/%s/bans/lookup", topic);
    for (bool may_follow = true; may_follow && unapplied_pause(until_ms, &pause_ms);) {
        json_t *newer = unapplied_ask(client, path, lines, "unapplied");
        if (newer != NULL) json_decref(hosts);
        if (newer != NULL) hosts = newer;
        may_follow = hosts == NULL;
        for (size_t i = 0; i < json_array_size(hosts); i++)
            may_follow |= unapplied_state_of(json_array_get(hosts, i))->may_pass;
    }
    if (hosts == NULL) return json_pack("[{s:s, s:s}]", "host", "any host", "state", "unknown");
    return json_is_array(hosts) ? hosts : NULL;
}

void unapplied_print(FILE *stream, const json_t *hosts, const char *before) {
    for (size_t i = 0; i < json_array_size(hosts) && i < UNAPPLIED_SHOWN_MAX; i++)
        (void)fprintf(stream, "%s%s, which %s.\n", before,
                      screen_name(reply_text(json_array_get(hosts, i), "host", "?")),
                      unapplied_state_of(json_array_get(hosts, i))->words);
    if (json_array_size(hosts) > UNAPPLIED_SHOWN_MAX)
        (void)fprintf(stream, "%s%zu more hosts.\n", before, json_array_size(hosts) - UNAPPLIED_SHOWN_MAX);
}

/* -1 if the member can't tell. */
static long long unapplied_add_up(struct client *client) {
    json_t *followers = unapplied_ask(client, "/v1/followers", slice_of(NULL, 0), "followers");
    long long count = json_is_array(followers) ? 0 : -1;
    for (size_t i = 0; i < json_array_size(followers); i++)
        count += (uint32_t)reply_whole(json_object_get(json_array_get(followers, i), "kept"), "count");
    json_decref(followers);
    return count;
}

long long unapplied_count_kept(struct client *client) {
    long long count = unapplied_add_up(client);
    return count > 0 ? count : 0;
}

bool unapplied_await_release(struct client *client, long long before) {
    uint64_t until_ms = client_now_ms() + UNAPPLIED_RELEASE_MS;
    for (unsigned pause_ms = 0; before > 0 && unapplied_pause(until_ms, &pause_ms);) {
        long long count = unapplied_add_up(client);
        if (count >= 0 && count < before) return true;
    }
    return false;
}

void unapplied_print_kept(const json_t *kept) {
    char text[SUBJECT_BYTES_MAX + 1], time[RFC3339_BYTES];
    if (json_array_size(kept) > 0)
        (void)puts(
            "  ! it lets through what its member has forgotten in a restore; to keep that for good, run on the member:");
    for (size_t i = 0; i < json_array_size(kept) && i < UNAPPLIED_SHOWN_MAX; i++) {
        const json_t *one = json_array_get(kept, i);
        const char *by = reply_text(one, "by", "");
        (void)printf("    credimus %s %s   # kept until %s\n",
                     strcmp(by, "allow") == 0  ? "allow --add"
                     : strcmp(by, "lift") == 0 ? "unban"
                                               : "unblock",
                     screen_cleaned(reply_text(one, "entry", ""), text, sizeof text),
                     rfc3339_put((uint64_t)reply_whole(one, "until_us"), RFC3339_SECONDS, time));
    }
    if (json_array_size(kept) > UNAPPLIED_SHOWN_MAX)
        (void)printf("    and %zu more, which --json shows\n", json_array_size(kept) - UNAPPLIED_SHOWN_MAX);
}
