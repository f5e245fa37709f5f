#include "machine/lane_history.h"

#include "base/check.h"
#include "base/num.h"

OUTLET_COVERS(struct executed_lane, 32);
OUTLET_COVERS(struct lane_history, 8 + 2 * sizeof(void *));

static size_t hashes_bytes(uint32_t members) { return (size_t)members * MACHINE_LANE_HASHES * sizeof(struct hash); }

size_t lane_history_bytes(uint32_t members) {
    return arena_rounded(members * sizeof(struct executed_lane)) + arena_rounded(hashes_bytes(members));
}

void lane_history_init(struct lane_history *history, struct arena *arena, uint32_t members) {
    *history = (struct lane_history){
        .members = members,
        .lanes = arena_need(arena, members * sizeof(struct executed_lane)),
        .hashes = arena_need(arena, hashes_bytes(members)),
    };
}

void lane_history_widen(struct lane_history *history, struct arena *arena, uint32_t members) {
    const struct lane_history old = *history;
    lane_history_init(history, arena, members);
    memcpy(history->lanes, old.lanes, old.members * sizeof *old.lanes);
    memcpy(history->hashes, old.hashes, hashes_bytes(old.members));
}

static struct hash *lane_history_place_of(const struct lane_history *history, uint32_t member, uint64_t seq) {
    return &history->hashes[(size_t)member * MACHINE_LANE_HASHES + seq % MACHINE_LANE_HASHES];
}

void lane_history_add(struct lane_history *history, const struct machine_batch *batch) {
    CHECK(batch->member < history->members);
    struct executed_lane *lane = &history->lanes[batch->member];
    CHECK(batch->seq == lane->seq + 1);
    lane->seq = batch->seq;
    lane->wall_us = batch->wall_us;
    *lane_history_place_of(history, batch->member, batch->seq) = batch->hash;
}

void lane_history_seal(struct lane_history *history, uint32_t member) {
    CHECK(member < history->members);
    history->lanes[member].is_sealed = true;
}

static void lane_history_restart(struct lane_history *history, uint32_t member, uint64_t seq) {
    struct executed_lane *lane = &history->lanes[member];
    CHECK(seq > lane->seq);
    struct hash newest = lane->seq > 0 ? *lane_history_place_of(history, member, lane->seq) : (struct hash){0};
    *lane_history_place_of(history, member, seq) = newest;
    lane->seq = lane->begun = seq;
    lane->is_sealed = false;
}

void lane_history_reopen(struct lane_history *history, uint32_t member, uint64_t epoch) {
    CHECK(member < history->members);
    lane_history_restart(history, member, seq_base(epoch));
}

void lane_history_renew(struct lane_history *history, uint32_t member) {
    CHECK(member < history->members && !history->lanes[member].is_sealed);
    lane_history_restart(history, member, seq_renewed(history->lanes[member].seq));
}

void lane_history_forget(struct lane_history *history) {
    memset(history->lanes, 0, history->members * sizeof *history->lanes);
}

/* The number of hashes kept, up to the limit: those of the current life, plus the one it links to. */
static uint64_t lane_history_length(const struct executed_lane *lane) {
    return num_min_u64(lane->seq - lane->begun + (lane->begun > 0), MACHINE_LANE_HASHES);
}

enum status lane_history_hash(const struct lane_history *history, uint32_t member, uint64_t seq,
                              struct hash *ret_hash) {
    if (member >= history->members) return STATUS_NOT_FOUND;
    uint64_t newest = history->lanes[member].seq;
    if (seq > newest || newest - seq >= lane_history_length(&history->lanes[member])) return STATUS_NOT_FOUND;
    *ret_hash = *lane_history_place_of(history, member, seq);
    return STATUS_OK;
}

/* Hashes from the oldest on. */
void lane_history_save(const struct lane_history *history, const struct roster *roster, struct outlet *outlet) {
    for (uint32_t m = 0; m < history->members; m++) {
        const struct executed_lane *lane = &history->lanes[m];
        outlet_put_u64(outlet, lane->seq);
        outlet_put_u64(outlet, lane->wall_us);
        outlet_put_flag(outlet, lane->is_sealed);
        if (roster->rules > 1) outlet_put_u64(outlet, lane->begun);
        for (uint64_t i = lane_history_length(lane); i-- > 0;)
            outlet_put_hash(outlet, lane_history_place_of(history, m, lane->seq - i));
    }
}

static enum status load_begun(struct executed_lane *lane, struct reader *reader, const struct roster *roster) {
    lane->begun = seq_base(seq_epoch(lane->seq));
    if (roster->rules == 1) return STATUS_OK;
    uint64_t least = lane->begun;
    TRY(reader_u64_to(reader, lane->seq, &lane->begun));
    return lane->begun >= least && seq_is_base(lane->begun) ? STATUS_OK : STATUS_BAD_VALUE;
}

enum status lane_history_load(struct lane_history *history, struct reader *reader, const struct roster *roster) {
    for (uint32_t m = 0; m < history->members; m++) {
        struct executed_lane *lane = &history->lanes[m];
        TRY(reader_u64_to(reader, UINT64_MAX - 1, &lane->seq));
        TRY(reader_u64(reader, &lane->wall_us));
        TRY(reader_flag(reader, &lane->is_sealed));
        if (lane->seq == 0 && lane->wall_us != 0) return STATUS_BAD_VALUE;
        if (seq_epoch(lane->seq) > roster->epoch) return STATUS_BAD_VALUE;
        TRY(load_begun(lane, reader, roster));
        for (uint64_t i = lane_history_length(lane); i-- > 0;)
            TRY(reader_hash(reader, lane_history_place_of(history, m, lane->seq - i)));
    }
    return STATUS_OK;
}
