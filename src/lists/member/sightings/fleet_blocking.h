/* What a member knows of its hosts' blocking (sightings/blocking.h): the view for one subject, and the **survey** of a whole list, which
 * counts what is blocked and pages through the bans. None of it needs the group to be running. */
#ifndef SIGHTINGS_FLEET_BLOCKING_H
#define SIGHTINGS_FLEET_BLOCKING_H

#include "api/cursor.h"
#include "sightings/blocking.h"
#include "sightings/fleet.h"

/* Valid until the fleet or the state changes. */
struct fleet_blocking {
    struct blocking_view view;
    struct fleet *fleet;
    struct record_topic topic;
    struct own_topic *own;     /* NULL: no host follows the own list, so nothing counts as blocked */
    struct allowlist objected; /* what its objections free on the hosts */
    uint64_t now_us;
};
/* The record is loaded. */
void fleet_blocking_open(struct fleet_blocking *blocking, struct fleet *fleet, const struct record_topic *topic,
                         struct own_topic *own);
void fleet_blocking_close(struct fleet_blocking *blocking);

struct ban_survey;
/* For at most `limit` bans after the cursor, the newest first. Unless `wanted` is NULL, only those whose subject, host or jail contains
 * that text, or whose network contains that address. It is borrowed. */
struct ban_survey *ban_survey_new(const char *wanted, const struct cursor *after, size_t limit);
/* NULL is ignored. */
void ban_survey_free(struct ban_survey *survey);
/* Does a portion of some milliseconds, and returns whether that was the last. */
bool ban_survey_work(struct ban_survey *survey, const struct fleet_blocking *blocking);
/* Its fields of the Bans of web/openapi.yaml, each with a comma before it. */
void ban_survey_put(const struct ban_survey *survey, struct text *text);

/* For this room. False if that sighting has ended. */
bool fleet_blocking_ban(const struct fleet_blocking *blocking, const struct sighted *sighted, uint32_t i,
                        struct blocking_ban *ret_ban);

#endif
