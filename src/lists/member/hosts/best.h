/* A firewall takes only so many entries, and should get those that will come to this member. But every member sees this one's
 * reports, so agreeing with them proves nothing. What a copier can't do is to come first.
 *
 * So each other member is a **voice**, whose weight is how many of this member's new subjects it had reported before, among all
 * that it reports. An entry's rank is the sum of its voices' weights, and recent reports count for more. This member's own place
 * stands for its common sources. Private to this room, and no other member has to agree (credimus-export(1), "The best entries").
 *
 * Invariant: no member's reports change another's weight, or lower a rank. */
#ifndef HOSTS_BEST_H
#define HOSTS_BEST_H

#include "http/server/router.h"
#include "wire/item.h"

struct http;

/* Starts zeroed. */
struct best_voices {
    struct question_id last;
    bool has_last;
    bool is_whole;
    uint64_t subjects[MEMBERS_MAX];
    uint64_t weights[MEMBERS_MAX]; /* once it is whole */
};

/* This member has submitted the report. Only now does the state tell who came first: renewals overwrite the times. */
void best_note_report(struct http *http, const struct item_tell *tell);
/* Counts a portion. Blocks are executed in between, and the topic may even end. */
void best_weigh_voices(const struct request *request, struct best_voices *voices);
/* For blocklist_add_ranked. */
uint32_t best_rank(const struct request *request, const struct best_voices *voices, struct slice subject);

#endif
