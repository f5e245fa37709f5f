#include "machine/trail.h"

#include "base/check.h"
#include "base/num.h"

OUTLET_COVERS(struct trail_lane, 32);
OUTLET_COVERS(struct trail, 8 + 2 * sizeof(void *));

static size_t hashes_bytes(uint32_t members) { return (size_t)members * MACHINE_LANE_HASHES * sizeof(struct hash); }

size_t trail_bytes(uint32_t members) {
    return arena_rounded(members * sizeof(struct trail_lane)) + arena_rounded(hashes_bytes(members));
}

void trail_init(struct trail *trail, struct arena *arena, uint32_t members) {
    *trail = (struct trail){
        .members = members,
        .lanes = arena_need(arena, members * sizeof(struct trail_lane)),
        .hashes = arena_need(arena, hashes_bytes(members)),
    };
}

static struct hash *lane_history_place_of(const struct trail *trail, uint32_t member, uint64_t seq) {
    return &trail->hashes[(size_t)member * MACHINE_LANE_HASHES + seq % MACHINE_LANE_HASHES];
}

void trail_batch(struct trail *trail, const struct machine_batch *batch) {
    CHECK(batch->member < trail->members);
    struct trail_lane *lane = &trail->lanes[batch->member];
    CHECK(batch->seq == lane->seq + 1);
    lane->seq = batch->seq;
    lane->wall_us = batch->wall_us;
    *lane_history_place_of(trail, batch->member, batch->seq) = batch->hash;
}

void trail_seal(struct trail *trail, uint32_t member) {
    CHECK(member < trail->members);
    trail->lanes[member].is_sealed = true;
}

static void lane_history_restart(struct trail *trail, uint32_t member, uint64_t seq) {
    struct trail_lane *lane = &trail->lanes[member];
    CHECK(seq > lane->seq);
    struct hash newest = lane->seq > 0 ? *lane_history_place_of(trail, member, lane->seq) : (struct hash){0};
    *lane_history_place_of(trail, member, seq) = newest;
    lane->seq = lane->begun = seq;
    lane->is_sealed = false;
}

void trail_reopen(struct trail *trail, uint32_t member, uint64_t epoch) {
    CHECK(member < trail->members);
    lane_history_restart(trail, member, seq_base(epoch));
}

void trail_renew(struct trail *trail, uint32_t member) {
    CHECK(member < trail->members && !trail->lanes[member].is_sealed);
    lane_history_restart(trail, member, seq_renewed(trail->lanes[member].seq));
}

void trail_forget(struct trail *trail) { memset(trail->lanes, 0, trail->members * sizeof *trail->lanes); }

/* How many hashes there are of a lane: those of the life that it lives, behind the one that this goes on from; a limited number. */
static uint64_t lane_history_length(const struct trail_lane *lane) {
    return num_min_u64(lane->seq - lane->begun + (lane->begun > 0), MACHINE_LANE_HASHES);
}

enum status trail_hash(const struct trail *trail, uint32_t member, uint64_t seq, struct hash *ret_hash) {
    if (member >= trail->members) return STATUS_NOT_FOUND;
    uint64_t newest = trail->lanes[member].seq;
    if (seq > newest || newest - seq >= lane_history_length(&trail->lanes[member])) return STATUS_NOT_FOUND;
    *ret_hash = *lane_history_place_of(trail, member, seq);
    return STATUS_OK;
}

/* Hashes from the oldest on. */
void trail_save(const struct trail *trail, const struct roster *roster, struct outlet *outlet) {
    for (uint32_t m = 0; m < trail->members; m++) {
        const struct trail_lane *lane = &trail->lanes[m];
        outlet_put_u64(outlet, lane->seq);
        outlet_put_u64(outlet, lane->wall_us);
        outlet_put_flag(outlet, lane->is_sealed);
        if (roster->rules > 1) outlet_put_u64(outlet, lane->begun);
        for (uint64_t i = lane_history_length(lane); i-- > 0;)
            outlet_put_hash(outlet, lane_history_place_of(trail, m, lane->seq - i));
    }
}

static enum status load_begun(struct trail_lane *lane, struct reader *reader, const struct roster *roster) {
    lane->begun = seq_base(seq_epoch(lane->seq));
    if (roster->rules == 1) return STATUS_OK;
    uint64_t least = lane->begun;
    TRY(reader_u64_to(reader, lane->seq, &lane->begun));
    return lane->begun >= least && seq_is_base(lane->begun) ? STATUS_OK : STATUS_BAD_VALUE;
}

enum status trail_load(struct trail *trail, struct reader *reader, const struct roster *roster) {
    for (uint32_t m = 0; m < trail->members; m++) {
        struct trail_lane *lane = &trail->lanes[m];
        TRY(reader_u64_to(reader, UINT64_MAX - 1, &lane->seq));
        TRY(reader_u64(reader, &lane->wall_us));
        TRY(reader_flag(reader, &lane->is_sealed));
        if (lane->seq == 0 && lane->wall_us != 0) return STATUS_BAD_VALUE;
        if (seq_epoch(lane->seq) > roster->epoch) return STATUS_BAD_VALUE;
        TRY(load_begun(lane, reader, roster));
        for (uint64_t i = lane_history_length(lane); i-- > 0;)
            TRY(reader_hash(reader, lane_history_place_of(trail, m, lane->seq - i)));
    }
    return STATUS_OK;
}
