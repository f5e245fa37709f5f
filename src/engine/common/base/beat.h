/* Each timer with a phase of its own wakes an idle process once more. So periodic work waits for a **beat**, a multiple of its period
 * on the monotonic clock, and all that is due in one second shares one wake-up. */
#ifndef BASE_BEAT_H
#define BASE_BEAT_H

#include <stdbool.h>
#include <stdint.h>

/* From 1 to `period`, in the unit of the arguments. */
static inline uint64_t beat_wait(uint64_t now, uint64_t period) { return period - now % period; }
static inline bool beat_has_passed(uint64_t since, uint64_t now, uint64_t period) {
    return since / period != now / period;
}

#endif
