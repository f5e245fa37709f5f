/* Ledger accidents (--accidents): honest members, singly or together, lose their ledger, find a flipped bit, or
 * unknowingly start from an old copy.
 *
 * The group tolerates at most n - q members with amnesia at once, so an accident that would exceed that is postponed.
 * An old copy can be detected only by peers that hold what it lacks, so it waits until every quorum has such a peer.
 * A small group needs one honest member that remembers, unless --reckless lets all forget. Liars have no accidents. */
#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "quorum/quorum.h"
#include "sim/world.h"

enum { SHORTEST_MS = 1, DOUBLINGS = 14, TOGETHER_US = 300000, DOWN_US = 4000000 };

/* How many honest members may have amnesia at once, given that liars need not reply. Uses the strictest epoch, since
 * another may begin before they recover. */
static uint32_t accidents_tolerated(const struct sim *sim) {
    uint32_t heads = sim_newest_epoch(sim)->heads;
    if (sim_is_small(sim) && sim->liars == 0) return sim->config.changes == 0 && heads > 1 ? heads - 1 : 1;
    return sim->always_live > sim->liars ? sim->always_live - sim->liars : 0;
}

bool sim_heals_alone(const struct sim *sim) {
    return (sim->config.accidents > 0 || sim_is_small(sim)) && accidents_tolerated(sim) > 0;
}

static bool is_without_memory(const struct sim_member *body) {
    if (body->replica == NULL)
        return body->restart != START_KEPT || body->flip != 0 || body->remembers == MEMORY_LOST || !body->is_sure;
    struct replica_status status;
    replica_status(body->replica, &status);
    return status.is_asking || status.forgetful || status.view < status.votes_from;
}

/* One that has just recovered can't rule out a vote in the next epoch, and has amnesia again if that begins now. A group of three
 * bears two such members, but the group of four that it becomes does not. */
static bool accidents_may_forget_again(const struct sim_member *body) {
    struct replica_status status;
    /* It may not have seen the newest epoch begin yet. */
    bool is_among_three = sim_newest_epoch(body->sim)->heads == MEMBERS_MIN - 1 ||
                          body->sim->epochs[body->link_epoch]->heads == MEMBERS_MIN - 1;
    if (body->sim->config.changes == 0 || !is_among_three) return false;
    if (body->replica == NULL) return body->remembers != MEMORY_WHOLE;
    replica_status(body->replica, &status);
    return status.lane_closed;
}

/* A newcomer can't renew its lane before it is admitted, so it has amnesia again from then on. */
static bool will_be_without_memory(const struct sim_member *body) {
    const struct sim *sim = body->sim;
    if (sim_counts(sim, body->body)) return is_without_memory(body) || accidents_may_forget_again(body);
    bool is_struck = sim->lost[body->number] || body->restart != START_KEPT || body->flip != 0;
    return !body->is_gone && body->came_for > sim->newest_epoch && is_struck;
}

static bool is_one_too_many(const struct sim_member *body) {
    const struct sim *sim = body->sim;
    uint32_t without = 1;
    for (uint32_t i = 0; i < sim->config.members; i++)
        without += i != body->body && will_be_without_memory(&sim->members[i]);
    return without > 1 && without > accidents_tolerated(sim);
}

/* Whether `other` has the newest batch and the newest votes of `body`. */
static bool has_all_of(const struct sim_member *other, const struct sim_member *body) {
    struct replica_lane own, held;
    if (other->replica == NULL || is_without_memory(other)) return false;
    replica_lane(body->replica, body->number, &own);
    replica_lane(other->replica, body->number, &held);
    for (uint32_t kind = 0; kind < VOTE_KINDS; kind++)
        if (other->heard_votes[body->number * VOTE_KINDS + kind] < body->votes[kind]) return false;
    return held.tip.seq >= own.tip.seq;
}

static bool is_known_to_enough(const struct sim_member *body) {
    const struct sim *sim = body->sim;
    uint32_t know = 0;
    for (uint32_t i = 0; i < sim->config.members; i++)
        know += i != body->body && sim_counts(sim, i) && has_all_of(&sim->members[i], body);
    return know > sim_live(sim);
}

/* In this epoch and the next. A lone member's loss ends all work, so with changes only every fourth seed has it. */
static bool accidents_leave_a_witness(struct sim *sim) {
    if (sim->liars == 0 && (sim->config.changes == 0 || sim->config.seed % 4 == 0)) return true;
    for (uint64_t e = sim->newest_epoch; e <= sim->newest_epoch + (sim->config.changes > 0); e++) {
        const struct sim_epoch *epoch = sim_epoch(sim, e);
        uint32_t honest = 0;
        for (uint32_t m = 0; m < sim->config.members; m++)
            honest += !sim->liar[m] && !member_set_has(&epoch->absent, m);
        if (honest < 2) return false;
    }
    return true;
}

/* An old copy that nobody has corrected yet takes itself for the one that remembers, and nothing could show that it is wrong. */
static bool accidents_may_overrun(const struct sim *sim) {
    for (uint32_t i = 0; i < sim->config.members; i++) {
        const struct sim_member *body = &sim->members[i];
        if (body->restart == START_CLONE || body->is_unwitting) return false;
    }
    return sim->config.is_reckless;
}

/* A member of a small group has amnesia again if its epoch ends before its lane is renewed. So nobody may remember in the next. */
static bool accidents_close_the_last_lane(const struct sim_member *body) {
    const struct sim *sim = body->sim;
    for (uint32_t i = 0; i < sim->config.members; i++)
        if (sim_counts(sim, i) && i != body->body && sim->members[i].remembers == MEMORY_WHOLE) return false;
    return sim_newest_epoch(sim)->heads > 1 && quorum_is_small(sim_newest_epoch(sim)->heads);
}

bool sim_accident_waits(const struct sim_member *body, enum sim_start how) {
    if (body->sim->config.accidents + body->sim->config.images == 0 || !sim_honest(body)) return false;
    if (how != START_CLONE && is_one_too_many(body) && accidents_may_overrun(body->sim)) {
        body->sim->is_overrun = true;
        return false;
    }
    if (is_one_too_many(body) || (sim_is_small(body->sim) && !accidents_leave_a_witness(body->sim))) return true;
    if (how == START_CLONE && body->replica != NULL && !is_known_to_enough(body)) return true;
    if (accidents_close_the_last_lane(body)) body->sim->overrun_epoch = body->sim->newest_epoch + 1;
    return false;
}

/* --- who has seen which votes --- */

static uint64_t accidents_place_of(const struct vote *vote) { return vote->epoch << 32 | vote->view; }

void sim_accidents_voted(struct sim_member *body, const struct vote *vote) {
    uint64_t *newest = &body->votes[vote->kind - 1];
    *newest = num_max_u64(*newest, accidents_place_of(vote));
    if (vote->kind == VOTE_FINALIZE && body->unsaved_finalize == 0) body->unsaved_finalize = accidents_place_of(vote);
}

void sim_accidents_heard(struct sim_member *body, const struct vote *vote) {
    uint64_t *newest = &body->heard_votes[vote->member * VOTE_KINDS + vote->kind - 1];
    *newest = num_max_u64(*newest, accidents_place_of(vote));
}

/* --- drawing --- */

static enum sim_fault_kind accidents_draw_kind(struct prng *prng) {
    static const enum sim_fault_kind kinds[] = {FAULT_FORGET, FAULT_FORGET, FAULT_FLIP,
                                                FAULT_CLONE,  FAULT_CLONE,  FAULT_CLONE};
    return kinds[prng_below(prng, sizeof kinds / sizeof *kinds)];
}

static uint32_t draw_member(struct sim *sim) {
    uint32_t member = (uint32_t)prng_below(&sim->accidents, sim->config.members);
    while (sim->liar[member]) member = (member + 1) % sim->config.members;
    return member;
}

/* A third closely follow the previous one. Copies are 1 ms to 16 s old; the youngest model a truncated log. */
static struct sim_fault accidents_draw(struct sim *sim, uint64_t from_us, uint64_t share_us, uint64_t before_us) {
    struct prng *prng = &sim->accidents;
    struct sim_fault fault = {.at_us = from_us + prng_below(prng, share_us), .kind = accidents_draw_kind(prng)};
    if (prng_chance(prng, 1, 3)) fault.at_us = num_min_u64(fault.at_us, before_us + prng_below(prng, TOGETHER_US));
    fault.member = draw_member(sim);
    fault.for_us = 1000 + prng_below(prng, DOWN_US);
    fault.amount = INT64_C(1000) * SHORTEST_MS << prng_below(prng, DOUBLINGS + 1);
    fault.dice = prng_next(prng) | 1;
    return fault;
}

/* Inserts in time order. The schedule must have space. */
static void accidents_insert(struct sim *sim, const struct sim_fault *fault) {
    uint32_t at = sim->faults_count++;
    for (; at > 0 && sim->faults[at - 1].at_us > fault->at_us; at--) sim->faults[at] = sim->faults[at - 1];
    sim->faults[at] = *fault;
}

void sim_draw_accidents(struct sim *sim) {
    const struct sim_config *config = &sim->config;
    sim->always_live = sim_always_live(sim);
    uint64_t count = num_min_u64(SIM_FAULTS_MAX - sim->faults_count, config->run_us * config->accidents / 60000000);
    uint64_t before_us = 0;
    if (count == 0) return;
    sim->faults = realloc(sim->faults, (sim->faults_count + count) * sizeof *sim->faults);
    CHECK(sim->faults != NULL);
    for (uint64_t i = 0; i < count; i++) {
        struct sim_fault fault = accidents_draw(sim, i * (config->run_us / count), config->run_us / count, before_us);
        before_us = fault.at_us;
        accidents_insert(sim, &fault);
    }
}
