/* A ban can wait for days in a host's spool, or be sent twice, and must not undo an unban that came in between. So the member
 * remembers each unban as a **lift**: bans of that subject that were seen until then are void, and later ones count. This is the
 * table of lifts in memory; sightings/sightings.h stores it.
 *
 * Invariant: there is one lift for a subject of a topic that holds for all hosts, and one for each host that may lift only its own. */
#ifndef SIGHTINGS_LIFTS_H
#define SIGHTINGS_LIFTS_H

#include "subject/tree.h"
#include "wire/item.h"

enum {
    /* Some megabytes. Beyond it, whoever has the most loses its oldest. */
    LIFTS_MAX = 16384,
    /* The usual lifetime of a list's reports, after which no ban from before is taken anyway. */
    LIFTS_KEPT_S = 180 * 86400,
};

struct sighting_host;

struct lift {
    char topic[TOPIC_NAME_BYTES_MAX + 1];
    struct slice subject;       /* of IPv6, at least a /64 */
    struct sighting_host *host; /* the token that lifted it */
    bool is_total;              /* otherwise it holds only for that token's bans */
    bool is_overtaken;          /* a later ban has counted, so hosts must no longer hear of it */
    uint64_t time_us;           /* when the member heard of it */
    uint64_t seen_us;           /* bans that were seen until then are void */
    int64_t row;
    struct lift *older, *newer;
    struct lift *next_of_subject;
};

/* Starts zeroed. */
struct lifts {
    struct subject_tree tree;
    struct lift *newest, *oldest;
    size_t count;
};

/* With `only` NULL the total lift, and otherwise that host's own. NULL if there is none. */
struct lift *lifts_find(const struct lifts *lifts, const struct item_subject *subject,
                        const struct sighting_host *only);
/* A new one, which is the newest. Its times and row are zeros. */
struct lift *lifts_add(struct lifts *lifts, const struct item_subject *subject, struct sighting_host *host,
                       bool is_total);
void lifts_remove(struct lifts *lifts, struct lift *lift);
void lifts_free(struct lifts *lifts);

#endif
