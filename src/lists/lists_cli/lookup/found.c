#include "lists_cli/lookup/found.h"

#include <stdio.h>

#include "base/check.h"

int found_look_up(struct client *client, const char *topic, json_t **ret_found) {
    const struct invocation *invocation = client_owner(client);
    return found_look_up_text(client, topic, invocation->arguments[1], ret_found);
}

int found_look_up_text(struct client *client, const char *topic, const char *text, json_t **ret_found) {
    const struct invocation *invocation = client_owner(client);
    char path[128];
    struct reply reply;
    (void)snprintf(path, sizeof path, "/v1/topics/%s/lookup", topic);
    int code = client_demand(client, path, slice_of_text(text), "text/plain", &reply);
    if (code != COMMAND_DONE) return code;
    const json_t *subjects = json_object_get(reply.json, "subjects");
    if (json_array_size(subjects) == 1 && json_is_object(json_array_get(subjects, 0))) {
        *ret_found = json_incref(json_array_get(subjects, 0));
        MUST(json_object_set_new(*ret_found, "topic", json_string(topic)));
    } else {
        code = command_misuse(invocation, FOUND_ONE_SUBJECT);
    }
    reply_free(&reply);
    return code;
}

/* The list decides what is listed. Only the subject's own reports tell the other three apart. */
const char *found_standing(const json_t *found) {
    const char *own = reply_text(found, "standing", "?");
    const char *by_list = reply_text(json_object_get(found, "list"), "standing", own);
    if (strcmp(by_list, "unlisted") != 0) return by_list;
    return strcmp(own, "listed") == 0 || strcmp(own, "disputed") == 0 ? "open" : own;
}

const json_t *found_cover(const json_t *found) {
    const json_t *cover = json_object_get(json_object_get(found, "list"), "cover");
    return json_is_object(cover) && (found_is(found, "listed") || found_is(found, "disputed")) ? cover : NULL;
}

enum cover_kind found_kind(const json_t *found) {
    struct cover_key key;
    return cover_key_of(slice_of_text(reply_text(found, "subject", "")), &key);
}
