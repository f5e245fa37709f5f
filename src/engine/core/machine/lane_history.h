/* How far each lane has been executed, with the hashes of its latest executed batches. The machine never reads this;
 * it is part of the certified state so that a member can resume the lanes from a snapshot (docs/trust/protocol.md 3, 9).
 *
 * Invariant: it follows from the executed blocks alone. */
#ifndef MACHINE_LANE_HISTORY_H
#define MACHINE_LANE_HISTORY_H

#include "base/arena.h"
#include "base/outlet.h"
#include "machine/machine.h"

struct executed_lane {
    /* The newest executed batch, or `begun` if this life has none yet; 0: none. */
    uint64_t seq;
    uint64_t begun; /* the seq after which this life began; 0 for the first */
    uint64_t wall_us;
    bool is_sealed;
};

struct lane_history {
    uint32_t members;
    struct executed_lane *lanes;
    struct hash *hashes; /* MACHINE_LANE_HASHES a lane, by seq modulo that */
};

/* Arena bytes that lane_history_init needs. */
size_t lane_history_bytes(uint32_t members);
/* The arena must be zeroed and large enough (checked). */
void lane_history_init(struct lane_history *history, struct arena *arena, uint32_t members);
/* Moves to such an arena for more places. */
void lane_history_widen(struct lane_history *history, struct arena *arena, uint32_t members);
/* Records an executed batch. */
void lane_history_add(struct lane_history *history, const struct machine_batch *batch);
/* Restarts the lane under a new key in this epoch; its first batch links to the last executed one. */
void lane_history_reopen(struct lane_history *history, uint32_t member, uint64_t epoch);
/* Likewise, for a new life under the same key. */
void lane_history_renew(struct lane_history *history, uint32_t member);
/* Call when a block proves a fork by the member, or it is removed. */
void lane_history_seal(struct lane_history *history, uint32_t member);
/* Resets all lanes. */
void lane_history_forget(struct lane_history *history);
/* STATUS_NOT_FOUND when it was never executed, too long ago, or in another life. */
enum status lane_history_hash(const struct lane_history *history, uint32_t member, uint64_t seq,
                              struct hash *ret_hash) MUST_USE;

/* For snapshots (machine/snapshot.c), with the state's roster. Rules 1 have one life per key, so they omit
 * `begun`. */
void lane_history_save(const struct lane_history *history, const struct roster *roster, struct outlet *outlet);
enum status lane_history_load(struct lane_history *history, struct reader *reader,
                              const struct roster *roster) MUST_USE;

#endif
