/* What a jury has done so far, for those who want its tables or doubt a partner. It is counted from RULES_CALIBRATED on. */
#ifndef MACHINE_JURY_READS_H
#define MACHINE_JURY_READS_H

#include "machine/machine.h"
#include "standing/juror.h"
#include "wire/juries/docket.h"

/* machine/juries/attendance.h */
struct attendance {
    uint64_t inquorate; /* cases, in all */
    uint64_t shortfall; /* those since the jury last recovered */
    uint64_t run;       /* cases with a quorum since the latest of them */
    uint64_t lost_us;   /* when that one ended */
    uint64_t shared_us; /* the latest ballot in a case that has those of more than a minority */
};

/* A plain jury has only the counts. */
struct docket {
    struct docket_position sealed;
    uint64_t decided;
    struct hash called; /* the running hash of its roll calls (wire/juries/roll_call.h) */
    /* Of the cases that docket_skip leads through from the newest, oldest first: one for each bit in its number. */
    uint64_t leaves[64];
    struct attendance attendance;
};

static inline uint32_t docket_leaves_count(uint64_t number) { return (uint32_t)__builtin_popcountll(number); }
/* Of the newest case, or of one that docket_skip leads to from it; 0 for the number 0. */
static inline uint64_t docket_leaf(const struct docket *docket, uint64_t number) {
    return number > 0 ? docket->leaves[docket_leaves_count(number) - 1] : 0;
}

/* The topic must exist (checked). Both are valid until the next execution. */
const struct docket *machine_docket(const struct machine *machine, struct slice topic);
const struct juror *machine_juror(const struct machine *machine, struct slice topic, uint32_t member);
struct juror_terms machine_juror_terms(const struct machine *machine, const struct terms *terms);
/* The cases that began over a window ago and still lack their quorum; 0 before RULES_DOCKETS. */
uint64_t machine_stalled(const struct machine *machine, struct slice topic);
/* Those of them that wait for this member. */
uint64_t machine_stalled_for(const struct machine *machine, struct slice topic, uint32_t member);
/* Whether the state has nothing of a case but that it was sealed. */
bool machine_is_sealed_case(const struct machine *machine, const struct question_id *id);
/* When the member began to vote alone, if that is over a window ago. Otherwise 0. */
uint64_t machine_alone_since_us(const struct machine *machine, const struct record_topic *topic, uint32_t member);

#endif
