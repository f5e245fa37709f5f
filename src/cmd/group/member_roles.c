#include "cmd/group/member_roles.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "cli/terminal/screen.h"
#include "wire/questions/track_terms.h"

/* The members after the change, as the keys of a new object. */
static json_t *member_roles_roster(struct client *client, const json_t *proposal) {
    json_t *reply = client_peek(client, "/v1/members"), *names = json_object();
    const json_t *members = json_object_get(reply, "members");
    for (size_t i = 0; i < json_array_size(members); i++)
        (void)json_object_set(names, reply_text(json_array_get(members, i), "name", NULL), json_true());
    (void)json_object_set(names, reply_text(proposal, "name", NULL), json_true());
    (void)json_object_del(names, reply_text(proposal, "member", ""));
    json_decref(reply);
    return names;
}

/* A role without names is everybody's. */
static uint32_t member_roles_count(const json_t *roles, const char *role, const json_t *roster) {
    const json_t *names = json_object_get(roles, role);
    uint32_t count = 0;
    if (!json_is_array(names)) return (uint32_t)json_object_size(roster);
    for (size_t i = 0; i < json_array_size(names); i++)
        count += json_object_get(roster, json_string_value(json_array_get(names, i))) != NULL;
    return count;
}

static void member_roles_warn_of(const json_t *topic, const json_t *roster) {
    const json_t *roles = json_object_get(topic, "roles");
    const uint32_t stations = member_roles_count(roles, "stations", roster),
                   checkers = member_roles_count(roles, "checkers", roster),
                   needed = track_stations_needed((uint32_t)json_object_size(roster));
    const char *name = screen_name(reply_text(topic, "topic", "?"));
    if (stations < needed)
        (void)fprintf(stderr,
                      "warning: after this change, a verdict in the topic %s takes %" PRIu32
                      " stations, and it has %" PRIu32 ". Name more with `credimus topic propose --stations`\n",
                      name, needed, stations);
    if (checkers < reply_whole(roles, "answers_needed"))
        (void)fprintf(
            stderr,
            "warning: an answer in the topic %s takes %lld of its checkers, and after this change it has %" PRIu32
            ". Name more with `credimus topic propose --checkers`\n",
            name, reply_whole(roles, "answers_needed"), checkers);
}

void member_roles_warn(struct client *client, const json_t *proposal) {
    const char *change = reply_text(proposal, "change", "");
    if (strcmp(change, "add") != 0 && strcmp(change, "remove") != 0) return;
    json_t *all = client_peek(client, "/v1/topics"), *roster = member_roles_roster(client, proposal);
    const json_t *topics = json_object_get(all, "topics");
    for (size_t i = 0; i < json_array_size(topics) && json_object_size(roster) > 0; i++)
        if (json_object_get(json_array_get(topics, i), "roles") != NULL)
            member_roles_warn_of(json_array_get(topics, i), roster);
    json_decref(roster);
    json_decref(all);
}
