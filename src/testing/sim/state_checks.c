/* Invariants of an honest member's executed state: block time, its lanes, and the contents beside the batches. */
#include "sim/world.h"

#include "base/rules.h"

/* A member without weight does not move the time, and older rules let a liar hold it back. */
static void state_check_time(struct sim_member *body, uint32_t member, const struct machine_lane *lane) {
    struct sim *sim = body->sim;
    const struct machine *machine = replica_machine(body->replica);
    uint64_t time_us = machine_time_us(machine);
    bool counts = sim->config.rules >= RULES_LATEST_DATE && !sim->liar[member] && machine_weight(machine, member) > 0;
    if (counts && time_us < lane->wall_us)
        sim_violation(sim, "block time is held back", "%llu us behind a batch of member %u",
                      (unsigned long long)(lane->wall_us - time_us), member);
    if (time_us > sim->latest_clock_us + CLOCK_AHEAD_MAX_US)
        sim_violation(sim, "block time is ahead of every honest clock", "by %llu us",
                      (unsigned long long)(time_us - sim->latest_clock_us));
}

void sim_check_state(struct sim_member *body) {
    struct sim *sim = body->sim;
    const struct machine *machine = replica_machine(body->replica);
    /* The state enters an epoch only with its first block. */
    if (body->checked_height == machine_height(machine) || machine_next_roster(machine) != NULL) return;
    body->checked_height = machine_height(machine);
    sim_check_lists(body);
    sim_check_rounds(body);
    for (uint32_t m = 0; m < sim->config.members; m++) {
        struct machine_lane executed;
        struct replica_lane held;
        machine_lane(machine, m, &executed);
        replica_lane(body->replica, m, &held);
        if (executed.seq != held.committed_seq || executed.begun != held.begun || executed.is_sealed != held.sealed)
            sim_violation(sim, "a replica and its state disagree", "member %u about lane %u", body->number, m);
        state_check_time(body, m, &executed);
    }
}

static size_t state_contents_bytes(const struct sim_member *body, const struct hash *batch) {
    struct slice header, items, contents;
    return body->storage.read_batch(body->disk, batch, &header, &items, &contents) == STATUS_OK ? contents.bytes : 0;
}

bool sim_has_contents(const struct sim_member *body, const struct sim_member *owner) {
    struct hash hash;
    for (uint64_t seq = 0; body->storage.read_next(body->disk, owner->number, seq, &seq) == STATUS_OK;) {
        if (body->storage.read_lane(body->disk, owner->number, seq, &hash) != STATUS_OK) return false;
        if (state_contents_bytes(body, &hash) < state_contents_bytes(owner, &hash)) return false;
    }
    return true;
}
