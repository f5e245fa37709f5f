/* Bouncers narrow what they ask for with the parameters of CrowdSec's API. All our decisions are bans of one origin and one
 * scenario, so most filters leave either everything or nothing. */
#ifndef ENFORCE_BOUNCER_QUERY_H
#define ENFORCE_BOUNCER_QUERY_H

#include "base/status.h"
#include "subject/prefix.h"

#define BOUNCER_ORIGIN "credimus"

/* Starts zeroed but for the scenario. */
struct bouncer_query {
    const char *scenario; /* the topic */
    bool is_startup;
    bool renews_by_deleting;
    bool keeps;        /* instead, its decisions last until they are deleted */
    bool wants_within; /* the decisions within the subject, not the one that covers it */
    bool skips_addresses;
    bool skips_networks;
    bool skips_all;
    bool has_subject;
    bool has_other_subject; /* such as a country */
    struct prefix subject;
};

/* Takes one decoded parameter, and passes over unknown ones, as later bouncers will send them. STATUS_BAD_VALUE. */
enum status bouncer_query_take(struct bouncer_query *query, struct slice name, struct slice value) MUST_USE;
/* Takes the header User-Agent. `may_keep` is the owner's choice. */
void bouncer_query_take_agent(struct bouncer_query *query, const char *agent, bool may_keep);
bool bouncer_query_wants(const struct bouncer_query *query, const struct prefix *piece);

#endif
