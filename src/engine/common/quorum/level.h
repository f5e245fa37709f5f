/* Partition levels: how many members one cannot hear, and the effect on the certificate threshold (docs/trust/protocol.md
 * 6).
 *
 * | level     | missing, of n members       |
 * |-----------|-----------------------------|
 * | connected | none                        |
 * | degraded  | one, or up to half of n - q |
 * | major     | more, up to n - q           |
 * | severe    | more                        |
 *
 * A member at major or severe sees a partition. Raising the threshold takes more than n - q such members, so up to n
 * - q liars cannot do it by claims alone. */
#ifndef QUORUM_LEVEL_H
#define QUORUM_LEVEL_H

#include "quorum/quorum.h"

enum level {
    LEVEL_CONNECTED,
    LEVEL_DEGRADED,
    LEVEL_MAJOR,
    LEVEL_SEVERE,
    LEVELS,
    /* From RULES_OUTAGES on, a member says this in place of major once the same members have been away for long enough. Its record
     * then says degraded, so that verifiers of every release find the base threshold. */
    LEVEL_OUTAGE = LEVELS
};

/* How long that is, in seconds. */
enum { RAISE_FOR_S_DEFAULT = 3600, RAISE_FOR_S_MAX = 365 * 86400, RAISE_FOR_EVER = INT32_MAX };
static inline bool level_raise_for_valid(uint32_t seconds) {
    return (seconds >= 1 && seconds <= RAISE_FOR_S_MAX) || seconds == RAISE_FOR_EVER;
}

/* "connected": lower case, stable. Static storage, never NULL. */
const char *level_name(enum level level);

/* The level at which `missing` of n members are out of reach; n is 1 .. MEMBERS_MAX. */
enum level level_of(uint32_t n, struct threshold base, uint32_t missing);

/* Whether a member at this level sees a partition. */
static inline bool level_is_apart(enum level level) { return level == LEVEL_MAJOR || level == LEVEL_SEVERE; }

/* Whether `apart` of n members who see a partition raise the threshold: more than n - q(base). */
bool level_raises(uint32_t n, struct threshold base, uint32_t apart);
/* The resulting threshold: threshold_raised(base) or `base`. */
struct threshold level_threshold(uint32_t n, struct threshold base, uint32_t apart);

#endif
