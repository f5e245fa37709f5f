/* A ban that was lifted, or has run out, stays in the group's certified list for as long as that list stands still: the group is
 * halted, its threshold is raised, or a host has a list from a history that its member has lost. So the member tells its hosts of
 * such **ends**, each with a time. An end frees its subject from any certified list that is older, and from nothing else.
 *
 * A lift is told at once. A ban that runs out is told only while the list stands still, since each line costs every host a sync.
 * Neither is told of a subject that a running group lists without this member, or one host could undo the group's list. */
#ifndef SIGHTINGS_OWN_ENDS_H
#define SIGHTINGS_OWN_ENDS_H

#include "publish/overrides.h"

/* An end is dated so far ahead, since blocks go by other clocks too. */
enum { OWN_ENDS_LEAD_S = 60 };

struct fleet;
struct machine_finding;
struct own_topic;

/* Of one topic. Starts zeroed. */
struct own_ends {
    struct override_set lifted, over; /* not told yet */
    bool has_begun;                   /* the record's lifts were read */
    bool was_running;
    bool is_overtaken;               /* a ban has followed one that was told */
    uint64_t height, state_s, now_s; /* at the last renewal */
    uint64_t certified_height, certified_ms;
};

void own_ends_note(struct own_topic *topic, const struct subject *subject, uint64_t now_s, bool is_lift);
/* The subject is banned. Its end must go in the same answer, or a host would later take that ban for lifted (follow/kept.h). */
void own_ends_note_ban(struct own_topic *topic, struct slice subject);
/* Whether the ends have to be told anew. `ret_next` then has them all. */
bool own_ends_renew(struct fleet *fleet, struct own_topic *topic, struct override_set *ret_next);
void own_ends_free(struct own_ends *ends);

/* Whether the group would list the subject without this member. */
bool own_ends_is_listed_by_others(const struct fleet *fleet, const struct machine_finding *finding);

#endif
