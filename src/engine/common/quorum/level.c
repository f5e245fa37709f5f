/* Levels of a partition, and the threshold that follows from them (docs/trust/protocol.md 6). */
#include "quorum/level.h"

#include "base/check.h"
#include "base/limits.h"

const char *level_name(enum level level) {
    static const char *const names[] = {
        [LEVEL_CONNECTED] = "connected", [LEVEL_DEGRADED] = "degraded", [LEVEL_MAJOR] = "major",
        [LEVEL_SEVERE] = "severe",       [LEVEL_OUTAGE] = "outage",
    };
    CHECK((unsigned)level <= LEVEL_OUTAGE);
    return names[level];
}

/* One absent member is routine, provided that the quorum can spare it. */
enum level level_of(uint32_t n, struct threshold base, uint32_t missing) {
    CHECK(n >= 1 && n <= MEMBERS_MAX && missing <= n);
    uint32_t spare = quorum_live(n, base);
    if (missing == 0) return LEVEL_CONNECTED;
    if (missing > spare) return LEVEL_SEVERE;
    return missing == 1 || 2 * missing <= spare ? LEVEL_DEGRADED : LEVEL_MAJOR;
}

bool level_raises(uint32_t n, struct threshold base, uint32_t apart) { return apart > quorum_live(n, base); }

struct threshold level_threshold(uint32_t n, struct threshold base, uint32_t apart) {
    return level_raises(n, base, apart) ? threshold_raised(base) : base;
}
