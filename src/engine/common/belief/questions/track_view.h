/* A track record with the names that its readers need. A member, a backtest and a report all show a record from this. */
#ifndef BELIEF_TRACK_VIEW_H
#define BELIEF_TRACK_VIEW_H

#include "belief/questions/track.h"

/* All of it is borrowed. */
struct track_view {
    const struct track *track;
    const struct slice *hypotheses; /* one for each of the record's counts */
    const struct slice *members;    /* by place; a place with an empty name is left out */
    uint32_t places;
    uint32_t waiting_max;
    uint64_t now_us; /* 0 in a backtest, which has no times */
};

#endif
