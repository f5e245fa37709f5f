/* Sensors' log-likelihoods come as doubles of any size, and a member takes quanta within a limit. Files and arrays are turned into those here,
 * so that a backtest sees the very numbers that a group would. */
#ifndef ARRAYS_LOGLIKS_H
#define ARRAYS_LOGLIKS_H

#include <math.h>

#include "belief/questions/track.h"

/* The largest becomes 0, and the others are rounded to quanta, at most ITEM_LIMIT_QUANTA below it. False for NaN, for plus infinity, and if
 * all are minus infinity. */
static inline bool logliks_to_quanta(const double *nats, uint32_t count, int64_t *ret_quanta) {
    const double limit = (double)ITEM_LIMIT_QUANTA;
    double most = nats[0];
    bool is_sound = true;
    for (uint32_t h = 1; h < count; h++) most = nats[h] > most ? nats[h] : most;
    for (uint32_t h = 0; h < count; h++) {
        const double below = (most - nats[h]) * (double)QUANTA_PER_NAT;
        is_sound &= !isnan(below);
        ret_quanta[h] = -(int64_t)((below < limit ? below : limit) + 0.5);
    }
    return is_sound;
}

/* The steps that members make of those quanta, for at most TRACK_HYPOTHESES_MAX. */
static inline bool logliks_to_steps(const double *nats, uint32_t count, uint8_t *ret_steps) {
    int64_t quanta[TRACK_HYPOTHESES_MAX];
    const bool is_sound = logliks_to_quanta(nats, count, quanta);
    track_steps_of(quanta, count, ret_steps);
    return is_sound;
}

#endif
