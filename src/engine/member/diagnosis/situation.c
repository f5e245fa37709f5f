/* Gathers from the replica the facts that causes are derived from (diagnosis/causes.h). */
#include "base/num.h"
#include "diagnosis/causes.h"

/* A member that forgot asks twice a second. Once it has its answers, it must not be counted together with the next
 * one. */
#define FORGETFUL_US UINT64_C(1500000)

/* The greatest height claimed by more members than can be lying. */
static uint64_t situation_height_of(const struct roster *roster, const uint64_t heights[MEMBERS_MAX]) {
    uint32_t spare = quorum_live(roster_heads(roster), roster->threshold);
    uint64_t most = 0;
    for (uint32_t m = 0; m < roster->members; m++) {
        uint32_t count = 0;
        if (heights[m] <= most) continue;
        for (uint32_t other = 0; other < roster->members; other++) count += heights[other] >= heights[m];
        if (count > spare) most = heights[m];
    }
    return most;
}

static void situation_look_at_others(struct replica *replica, uint32_t self, struct situation *s) {
    uint64_t heights[MEMBERS_MAX] = {0};
    for (uint32_t m = 0; m < s->roster->members; m++) {
        struct replica_peer peer;
        if (m == self || !roster_has(s->roster, m)) continue;
        replica_peer(replica, m, &peer);
        heights[m] = peer.height;
        /* A member that can remind others has forgotten nothing; it keeps asking only because too few can answer. */
        bool remembers = s->status.is_asking && peer.has_reminded;
        if (!remembers && peer.forgot_us != 0 && s->now.mono_us < peer.forgot_us + FORGETFUL_US)
            (void)member_set_add(&s->forgetful, m);
        if (s->status.recovering && !peer.has_reminded) (void)member_set_add(&s->unreminded, m);
    }
    s->height_of_others = situation_height_of(s->roster, heights);
}

static uint32_t rules_proposed(const struct machine *machine, const struct roster *roster) {
    uint32_t newest = 0;
    for (uint32_t m = 0; m < roster->members; m++) {
        struct reconfigure change;
        if (machine_proposal(machine, m, &change) != STATUS_OK || change.change != CHANGE_RULES) continue;
        if (change.rules > newest) newest = change.rules;
    }
    return newest;
}

void situation_look_at_members(struct replica *replica, uint32_t self, struct situation *s) {
    const struct machine *machine = replica_machine(replica);
    if (machine_next_roster(machine) != NULL) return; /* the standings are still those of the epoch before */
    if (!roster_is_small(s->roster)) {
        s->is_convicted = s->status.is_member && machine_member(machine, self).proof != 0;
        return;
    }
    for (uint32_t m = 0; m < s->roster->members; m++)
        if (roster_has(s->roster, m) && machine_member(machine, m).proof != 0) (void)member_set_add(&s->convicted, m);
    if (machine_admission(machine, &s->admission)) replica_peer(replica, s->admission.change.member, &s->newcomer);
}

void situation_look_at_group(struct replica *replica, uint32_t self, struct situation *s,
                             struct replica_reach *ret_reach) {
    const struct machine *machine = replica_machine(replica);
    const struct roster *next = machine_next_roster(machine);
    s->roster = replica_roster(replica);
    s->height = machine_height(machine);
    s->block_time_us = machine_time_us(machine);
    s->rules_ahead = next != NULL ? next->rules : 0;
    s->rules_proposed = rules_proposed(machine, s->roster);
    s->twin = replica_twin(replica, &s->twin_partners);
    replica_status(replica, &s->status);
    replica_lane(replica, self, &s->lane);
    replica_reach(replica, ret_reach);
    s->unheard = ret_reach->unreachable;
    s->level_us = s->now.mono_us - num_min_u64(s->now.mono_us, ret_reach->since_us);
    s->carried = ret_reach->carried;
    s->knows_clocks = ret_reach->knows_clocks;
    s->clock_ahead_us = ret_reach->clock_ahead_us;
    situation_look_at_others(replica, self, s);
}
