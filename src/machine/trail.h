/* How far each lane has been executed, with the hashes of its latest executed batches. The machine never reads this;
 * it is part of the certified state so that a member can resume the lanes from a snapshot (docs/protocol.md 3, 9).
 *
 * Invariant: it follows from the executed blocks alone. */
#ifndef MACHINE_TRAIL_H
#define MACHINE_TRAIL_H

#include "base/arena.h"
#include "base/outlet.h"
#include "machine/machine.h"

struct trail_lane {
    /* Of the newest executed batch, or the place behind which a life began that has none; 0: none. */
    uint64_t seq;
    uint64_t begun; /* behind which place its life began; 0 for the first one */
    uint64_t wall_us;
    bool is_sealed;
};

struct trail {
    uint32_t members;
    struct trail_lane *lanes;
    struct hash *hashes; /* MACHINE_LANE_HASHES a lane, by seq modulo that */
};

/* What trail_init takes from an arena, bytes. */
size_t trail_bytes(uint32_t members);
/* Nothing is executed. The arena must have room (checked) over zeroed memory. */
void trail_init(struct trail *trail, struct arena *arena, uint32_t members);
/* The batch is executed. */
void trail_batch(struct trail *trail, const struct machine_batch *batch);
/* With this epoch the lane begins again, under another key; the first batch links to the newest one before. */
void trail_reopen(struct trail *trail, uint32_t member, uint64_t epoch);
/* The lane lives its next life under the same key, likewise. */
void trail_renew(struct trail *trail, uint32_t member);
/* A block carried a fork proof against the member, or it is no member any more. */
void trail_seal(struct trail *trail, uint32_t member);
/* Nothing is executed, in any lane. */
void trail_forget(struct trail *trail);
/* STATUS_NOT_FOUND when it was never executed, too long ago, or in another life. */
enum status trail_hash(const struct trail *trail, uint32_t member, uint64_t seq, struct hash *ret_hash) MUST_USE;

/* For snapshots (machine/snapshot.c); `roster` is that of the state. Under rules 1 lanes have one life for each key, so
 * where it began is not written. */
void trail_save(const struct trail *trail, const struct roster *roster, struct outlet *outlet);
enum status trail_load(struct trail *trail, struct reader *reader, const struct roster *roster) MUST_USE;

#endif
