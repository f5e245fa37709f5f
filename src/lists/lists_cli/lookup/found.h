/* One subject's line of a look-up, for the commands that go on from there. It has a "list" from rules 6 on. */
#ifndef CMD_FOUND_H
#define CMD_FOUND_H

#include "cli/client/client.h"
#include "wire/lists/cover.h"

#define FOUND_ONE_SUBJECT "give one subject, such as an address, a domain, a URL or a hash"

/* Looks up the command's second argument, and adds "topic". Returns as client_demand does; release it with json_decref. */
int found_look_up(struct client *client, const char *topic, json_t **ret_found);
int found_look_up_text(struct client *client, const char *topic, const char *text, json_t **ret_found);

/* What the list says about it, also through a cover: "listed", "disputed", "cleared", "open" or "unknown". */
const char *found_standing(const json_t *found);
static inline bool found_is(const json_t *found, const char *standing) {
    return strcmp(found_standing(found), standing) == 0;
}
/* Whether its own entry says so of the names below it. */
static inline bool found_has_below(const json_t *found, const char *standing) {
    return strcmp(reply_text(json_object_get(found, "list"), "below", ""), standing) == 0;
}
/* The entry of another subject that lists or disputes it, or NULL. */
const json_t *found_cover(const json_t *found);
/* Of any object with a "subject". */
enum cover_kind found_kind(const json_t *found);

#endif
