/* Sweeps: passes over all questions and subjects, SETTLE_STEP of them in each block, after the members, their weights or a
 * topic's terms have changed (docs/trust/protocol.md 5). There are none before RULES_STEPS. */
#ifndef MACHINE_SWEEP_H
#define MACHINE_SWEEP_H

#include "machine/machine.h"

/* What a block settles for a sweep, for expiry and for forgetting, each: about 20 ms of work. */
enum { SETTLE_STEP = 4096 };

struct state_sweep {
    uint32_t passes;      /* still to do: 2 if there was a further change during the running one */
    uint64_t since_us[2]; /* when each of them became necessary */
    bool has_begun;
    /* Asked ones still to visit. They go from the last to the first, since forgetting moves the last one down. */
    uint32_t questions;
    bool has_row;
    struct hash after;             /* the last row visited */
    uint32_t weights[MEMBERS_MAX]; /* at the newest change */
};

/* A running pass is never restarted, so a weight that keeps moving can't keep it from the last rows. */
void sweep_start(struct machine *machine);
/* Starts one if the weights have moved enough, and there is a subject or a standing question that must follow them. */
void sweep_watch_weights(struct machine *machine);
/* Marks the next ones as touched. */
void sweep_step(struct machine *machine);
/* Whether every row was visited since sweep_start was called at that time. */
static inline bool sweep_has_passed(const struct state_sweep *sweep, uint64_t started_us) {
    return sweep->passes == 0 || sweep->since_us[0] > started_us;
}
/* The block time up to which expiry and sweeps have reached everything. */
uint64_t sweep_settled_us(const struct machine *machine);

void sweep_save(const struct state_sweep *sweep, uint32_t members, struct outlet *outlet);
enum status sweep_load(struct state_sweep *sweep, uint32_t members, uint64_t now_us, struct reader *reader) MUST_USE;

#endif
