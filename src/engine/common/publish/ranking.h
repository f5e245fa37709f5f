/* A firewall takes only so many entries, and the attackers that most members report are not those that will come to this one.
 * A subject's **kind** is the set of the other members who report it. The more of a kind I report too, the more its entries
 * matter to me. This needs no history, and no other member has to agree (credimus-export(1), "The best entries"). */
#ifndef PUBLISH_RANKING_H
#define PUBLISH_RANKING_H

#include "quorum/tally.h"

/* Starts zeroed. */
struct ranking {
    void *kinds; /* a search tree */
    struct ranking_count {
        uint64_t subjects;
        uint64_t own; /* those of them that I report too */
    } by_size[MEMBERS_MAX + 1];
};

/* Counts subjects, listed or not, that exactly these other members report. */
void ranking_add(struct ranking *ranking, const struct member_set *others, bool is_own, uint64_t subjects);
/* For blocklist_add_ranked, once all subjects are counted. */
uint32_t ranking_of(const struct ranking *ranking, const struct member_set *others);
void ranking_free(struct ranking *ranking);

#endif
