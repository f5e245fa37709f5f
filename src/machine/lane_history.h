/* How far each lane has been executed, with the hashes of its latest executed batches. The machine never reads this;
 * it is part of the certified state so that a member can resume the lanes from a snapshot (docs/protocol.md 3, 9).
 *
 * Invariant: it follows from the executed blocks alone. */
#ifndef MACHINE_LANE_HISTORY_H
#define MACHINE_LANE_HISTORY_H

#include "base/arena.h"
#include "base/outlet.h"
#include "machine/machine.h"

struct executed_lane {
    /* Of the newest executed batch, or the place behind which a life began that has none; 0: none. */
    uint64_t seq;
    uint64_t begun; /* behind which place its life began; 0 for the first one */
    uint64_t wall_us;
    bool is_sealed;
};

struct lane_history {
    uint32_t members;
    struct executed_lane *lanes;
    struct hash *hashes; /* MACHINE_LANE_HASHES a lane, by seq modulo that */
};

/* What lane_history_init takes from an arena, bytes. */
size_t lane_history_bytes(uint32_t members);
/* Nothing is executed. The arena must have room (checked) over zeroed memory. */
void lane_history_init(struct lane_history *history, struct arena *arena, uint32_t members);
/* The batch is executed. */
void lane_history_add(struct lane_history *history, const struct machine_batch *batch);
/* With this epoch the lane begins again, under another key; the first batch links to the newest one before. */
void lane_history_reopen(struct lane_history *history, uint32_t member, uint64_t epoch);
/* The lane lives its next life under the same key, likewise. */
void lane_history_renew(struct lane_history *history, uint32_t member);
/* A block carried a fork proof against the member, or it is no member any more. */
void lane_history_seal(struct lane_history *history, uint32_t member);
/* Nothing is executed, in any lane. */
void lane_history_forget(struct lane_history *history);
/* STATUS_NOT_FOUND when it was never executed, too long ago, or in another life. */
enum status lane_history_hash(const struct lane_history *history, uint32_t member, uint64_t seq,
                              struct hash *ret_hash) MUST_USE;

/* For snapshots (machine/snapshot.c); `roster` is that of the state. Under rules 1 lanes have one life for each key, so
 * where it began is not written. */
void lane_history_save(const struct lane_history *history, const struct roster *roster, struct outlet *outlet);
enum status lane_history_load(struct lane_history *history, struct reader *reader,
                              const struct roster *roster) MUST_USE;

#endif
