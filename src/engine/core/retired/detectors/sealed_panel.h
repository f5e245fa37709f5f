/* The detectors' input: the reports on one sealed panel observation (src/engine/core/retired/README.md, "Detectors").
 *
 * It depends only on the log, so all members agree on it. The machine builds it when an observation is sealed;
 * detectors keep only running sums. */
#ifndef STANDING_PANEL_H
#define STANDING_PANEL_H

#include <stdbool.h>
#include <stdint.h>

#include "base/fixed.h"
#include "base/limits.h"

/* Families with their own detectors; further ones share them, which merges their streams. Family 0 is for questions
 * without a family. */
#define STANDING_FAMILIES_MAX 16

/* Not a copy of anybody's report. */
#define SEALED_REPORT_ORIGINAL UINT16_MAX

/* One report on the observation. Vectors are at scale k, centred, as in the question: k values each. */
struct sealed_report {
    uint16_t member;
    /* A member whose report of the same vector or content the reporter had provably seen, according to its deps; or
     * SEALED_REPORT_ORIGINAL. */
    uint16_t copied;
    /* Time by the reporter's clock, clamped: 0 at the first report, STANDING_ONE at the end of the window. */
    int32_t offset;
    const int64_t *y; /* the report */
    /* The location of each hypothesis without this report; NULL when it was the only one of positive weight. */
    const int64_t *without;
};

struct sealed_panel {
    uint32_t family;                    /* below STANDING_FAMILIES_MAX */
    uint32_t hypotheses;                /* k, HYPOTHESES_MIN .. HYPOTHESES_MAX */
    int64_t cap;                        /* of the question at scale k, positive */
    uint32_t top;                       /* the hypothesis whose location is largest; the lowest index wins ties */
    uint32_t reports;                   /* 1 .. MEMBERS_MAX */
    const struct sealed_report *report; /* ascending by member */
    /* Bitmap of members that did not report, although their lane advanced while the observation was open. */
    uint64_t missed[MEMBERS_MAX / 64];
    uint64_t opened_us; /* block time of the first report */
    uint64_t latest_us; /* and of the newest batch of any lane */
};

#endif
