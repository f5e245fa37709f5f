/* Blocking that works is silent, so an owner can't tell whether lists and partners are worth having. A list's **benefit** says so
 * for the last 14 days: the packets that the hosts have dropped, and how many of their new bans somebody knew before them.
 *
 * It is counted by the day, and kept in a table of sources.db. It is only shown, so a crash may lose its last minutes. */
#ifndef SIGHTINGS_BENEFIT_H
#define SIGHTINGS_BENEFIT_H

#include "machine/topic_reads.h"
#include "sightings/sightings.h"
#include "text/text.h"

enum { BENEFIT_DAYS = 14 };

/* The numbers are stored. */
enum benefit_kind {
    BENEFIT_DROPPED,     /* packets */
    BENEFIT_BANS,        /* of subjects that no host had banned at the time */
    BENEFIT_KNOWN,       /* those bans that one of the next two knew first */
    BENEFIT_BY_LISTS,    /* this member's other sources, or anybody's common source */
    BENEFIT_BY_PARTNERS, /* another member by itself */
    BENEFIT_KINDS
};

struct benefit_day {
    char topic[TOPIC_NAME_BYTES_MAX + 1];
    uint64_t day; /* since 1970 */
    uint64_t counts[BENEFIT_KINDS];
};

struct benefit {
    const char *directory; /* borrowed; NULL: nothing is stored */
    struct benefit_day *days;
    size_t count;
    bool is_dirty;
    uint64_t saved_ms; /* monotonic */
};

void benefit_open(struct benefit *benefit, const char *directory);
/* Stores what is new. Also for one that is still zeroed. */
void benefit_close(struct benefit *benefit);
/* Stores what is new, unless it has done so in the last minutes. */
void benefit_save_if_due(struct benefit *benefit, uint64_t now_ms);

void benefit_add(struct benefit *benefit, struct slice topic, enum benefit_kind kind, uint64_t count, uint64_t now_s);
/* Counts a new ban in a list, and who had reported its subject before it was seen. */
void benefit_add_ban(struct benefit *benefit, const struct machine *machine, uint32_t self,
                     const struct sightings_ban *ban);
uint64_t benefit_sum(const struct benefit *benefit, struct slice topic, enum benefit_kind kind, uint64_t now_s);
/* , "benefit": {...} */
void benefit_put(const struct benefit *benefit, struct slice topic, uint64_t now_s, struct text *text);

/* A follower tells how many packets it has dropped since its start. Starts zeroed. */
struct drop_counter {
    bool is_known;
    uint64_t last;
};
/* Returns how many are new. The first number that a member hears may have been counted before its own start, and is passed over. */
uint64_t drop_counter_advance(struct drop_counter *counter, uint64_t told);

#endif
