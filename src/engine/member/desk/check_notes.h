/* What a member has found out by itself about each jury's spot checks: that it computes another summary than the final one, or that
 * nobody has the ballots of the open one. Neither is in the state, and both are troubles. A restart forgets them, and finds them again. */
#ifndef DESK_CHECK_NOTES_H
#define DESK_CHECK_NOTES_H

#include "machine/juries/check_reads.h"

struct check_note {
    char topic[TOPIC_NAME_BYTES_MAX + 1];
    uint64_t jury;
    uint64_t rests_until_ms; /* after ballots were missing */
    uint32_t misses;         /* in a row */
    /* Numbers of checks, or 0. */
    uint64_t first_strict; /* the first that it saw open with a strict finding */
    uint64_t audited;      /* the last final one that it has computed */
    uint64_t differing;    /* until a later one agrees */
    uint64_t without_ballots;
};

struct check_notes {
    struct check_note of[TOPICS_MAX];
};

/* NULL if there is none. */
const struct check_note *check_notes_find(const struct check_notes *notes, const struct record_topic *jury);
/* Makes one if need be. NULL if that jury has ended. */
struct check_note *check_notes_take(struct check_notes *notes, const struct machine *machine, struct slice topic,
                                    uint64_t jury);

#endif
