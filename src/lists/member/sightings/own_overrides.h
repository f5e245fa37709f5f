/* Hosts obey their member's allow list and objections, and hear of its lifts (publish/overrides.h). For one topic, this keeps what they
 * were last shown, and a journal of the differences, so that one new entry costs each host one line. A **position** counts the
 * journal's bytes. */
#ifndef SIGHTINGS_OWN_OVERRIDES_H
#define SIGHTINGS_OWN_OVERRIDES_H

#include "publish/overrides.h"

/* A larger journal starts anew, and whoever is behind then gets all overrides. */
enum { OWN_OVERRIDES_JOURNAL_BYTES_MAX = 1 << 20 };

/* Hosts hear of the newest lifts of one day. */
enum { OWN_OVERRIDES_LIFTS_MAX = 1024, OWN_OVERRIDES_LIFTS_S = 86400 };

/* Of a topic. Further bans reach bouncers only as networks. */
enum { OWN_OVERRIDES_SEEN_MAX = 8192 };

struct fleet;
struct own_topic;

/* Starts zeroed, but for the floor. */
struct own_overrides {
    struct override_set sets[OVERRIDE_ORIGINS];
    struct text journal;
    uint64_t floor;   /* the position of its start: above 0, and unlike any from before a restart */
    bool has_allowed; /* the set is that of the present allow list */
    uint64_t objections_seen, lifts_seen, lifts_seen_s, memory_seen;
};

static inline uint64_t own_overrides_position(const struct own_overrides *overrides) {
    return overrides->floor + overrides->journal.bytes;
}
/* Brings the topic's overrides up to date, and makes due what they change in its own list. Returns whether any has changed. */
bool own_overrides_renew(struct fleet *fleet, struct own_topic *topic, const struct allowlist *allowed);
/* Notes the addresses for which hosts have a live ban of a subject, if that is an IPv6 /64. Returns whether they have changed. */
bool own_overrides_renew_seen(struct fleet *fleet, struct own_topic *topic, const struct allowlist *allowed,
                              struct slice text);
/* Writes the update for a host at that position: the changes if the journal has them, and otherwise all. */
void own_overrides_put(const struct own_overrides *overrides, struct slice topic, uint64_t since, struct text *text);
void own_overrides_free(struct own_overrides *overrides);

#endif
