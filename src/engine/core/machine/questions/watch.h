/* Turns each sealed observation into input for the detectors (src/engine/core/standing/README.md, "Detectors"): the location without each
 * reporter, who reported after seeing whom, and who stayed silent although its lane advanced.
 *
 * The input depends only on executed batches, so all members agree on it. */
#ifndef MACHINE_WATCH_H
#define MACHINE_WATCH_H

#include "base/arena.h"
#include "base/outlet.h"
#include "belief/huber.h"
#include "belief/question.h"
#include "machine/machine.h"
#include "standing/standing.h"

struct watch {
    struct standing *standing;
    uint32_t members;
    uint32_t family; /* the current question's detector family */
    /* seen[member * members + other]: the newest batch of other that member's lane refers to. */
    uint64_t *seen;
    uint64_t *moved_us; /* block time of each lane's newest batch */
    struct huber_steps *steps;
    struct huber_point *points;
    int64_t *without; /* without[report * k + j] */
    struct sealed_report *reports;
};

/* Arena bytes that watch_init needs. */
size_t watch_bytes(uint32_t members);
/* The arena must be zeroed and large enough (checked). */
void watch_init(struct watch *watch, struct arena *arena, struct standing *standing, uint32_t members);
/* Moves to such an arena for more places. */
void watch_widen(struct watch *watch, struct arena *arena, uint32_t members);
/* Call before executing a batch, with the block time. */
void watch_batch(struct watch *watch, const struct machine_batch *batch, uint64_t now_us);

/* Forgets what a removed member has seen. */
void watch_depart(struct watch *watch, uint32_t member);

/* All lanes restart: forgets who has seen what. */
void watch_forget(struct watch *watch);

/* For question_context; the user is the watch. */
bool watch_had_seen(void *user, uint32_t member, uint32_t other, uint64_t seq);
void watch_on_seal(void *user, const struct question_seal *seal);

/* For snapshots (machine/snapshot.c); `now_us` is the time of the state. */
void watch_save(const struct watch *watch, struct outlet *outlet);
enum status watch_load(struct watch *watch, uint64_t now_us, struct reader *reader) MUST_USE;

#endif
