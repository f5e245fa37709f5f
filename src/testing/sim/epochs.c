/* Reconfigurations (--changes). The change that ends an epoch depends only on its number, so all honest members
 * propose the same one, and the checkers know each epoch's members, keys and base threshold independently.
 *
 * The cycle is threshold 7/10, the genesis threshold, then a key replacement. With --topics, every third
 * seed changes the budget instead of the first threshold. With --vacant, each cycle also adds a
 * member at the first vacant place and later removes one; with --grow, all newcomers come first and stay.
 * A group that is founded small instead fills all its places, replaces a key, shrinks back, and replaces another.
 * A newcomer has an empty disk and a fresh key. Liars keep
 * their places, and all but the improviser their keys. */
#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "base/rules.h"
#include "sim/hosts/hosts.h"
#include "sim/world.h"

#define LEAVES_AFTER_US UINT64_C(3000000)
#define COMES_AFTER_US  UINT64_C(2000000)

/* --- the plan --- */

static const enum change fixed_members[] = {CHANGE_THRESHOLD, CHANGE_THRESHOLD, CHANGE_KEY};
static const enum change moving_members[] = {CHANGE_THRESHOLD, CHANGE_ADD, CHANGE_KEY, CHANGE_THRESHOLD,
                                             CHANGE_REMOVE};
enum { FIXED = 3, MOVING = 5 };

bool sim_is_small(const struct sim *sim) { return quorum_is_small(sim->config.members - sim->config.vacant); }

/* Liars who join never leave. */
static uint32_t epochs_low_tide(const struct sim *sim) {
    uint32_t founders = sim->config.members - sim->config.vacant, heads = founders;
    for (uint32_t m = founders; m < sim->config.members; m++) heads += sim->liar[m];
    return heads;
}

static enum change epochs_tide(const struct sim *sim, uint64_t epoch) {
    uint32_t heads = sim->epochs[epoch]->heads;
    enum change last = epoch > 0 ? sim->epochs[epoch - 1]->change.change : CHANGE_ADD;
    if (heads == sim->config.members)
        return last == CHANGE_KEY && heads > epochs_low_tide(sim) ? CHANGE_REMOVE : CHANGE_KEY;
    if (last == CHANGE_REMOVE) return heads > epochs_low_tide(sim) ? CHANGE_REMOVE : CHANGE_KEY;
    return CHANGE_ADD;
}

static uint64_t cycle_of(const struct sim *sim) {
    if (sim_is_small(sim)) return 1;
    return sim->config.vacant == 0 || sim->config.grows ? FIXED : MOVING;
}

/* Rotates over honest members. */
static uint32_t member_of_change(const struct sim *sim, uint64_t epoch) {
    const struct sim_epoch *now = sim->epochs[epoch];
    uint32_t member = (uint32_t)(epoch / cycle_of(sim) % sim->config.members);
    while (sim->liar[member] || member_set_has(&now->absent, member)) member = (member + 1) % sim->config.members;
    return member;
}

/* Every other new key goes to an improviser, if there is one. */
static uint32_t member_of_new_key(const struct sim *sim, uint64_t epoch) {
    for (uint32_t m = 0; m < sim->config.members && (epoch / cycle_of(sim) + sim->config.seed) % 2 == 0; m++)
        if (sim_attacker_owns_lane(&sim->members[m])) return m;
    return member_of_change(sim, epoch);
}

/* A departed member still holds its next key, so its successor skips a generation. */
static uint32_t next_generation(const struct sim_epoch *now, const struct reconfigure *change) {
    return now->generations[change->member] + (change->change == CHANGE_ADD ? 2 : 1);
}

/* The change that ends the last planned epoch. */
static struct reconfigure epochs_planned(const struct sim *sim) {
    uint64_t epoch = sim->epochs_count - 1;
    const struct sim_epoch *now = sim->epochs[epoch];
    uint64_t place = epoch % cycle_of(sim);
    struct reconfigure change = {.epoch = epoch,
                                 .change = cycle_of(sim) == FIXED ? fixed_members[place] : moving_members[place]};
    uint8_t secret[SECRET_BYTES];
    if (epoch == 0 && sim->config.upgrades)
        return (struct reconfigure){.change = CHANGE_RULES, .rules = RULES_NEWEST};
    if (sim->config.has_outages && !sim_is_small(sim) && place == 0)
        return (struct reconfigure){
            .epoch = epoch, .change = CHANGE_RAISE_FOR, .raise_for_s = 1 + (uint32_t)(epoch / cycle_of(sim) % 4)};
    bool is_growing = sim->config.grows && now->heads < sim->config.members;
    if (is_growing) change.change = CHANGE_ADD;
    if (sim_is_small(sim)) change.change = epochs_tide(sim, epoch);
    if (!is_growing && !sim_is_small(sim) && place == 0 && sim->config.has_topics && sim->config.seed % 3 == 0)
        return (struct reconfigure){.epoch = epoch,
                                    .change = CHANGE_BUDGET,
                                    .budget = sim->genesis.state_bytes_max * (3 - epoch / cycle_of(sim) % 2)};
    if (change.change == CHANGE_THRESHOLD) {
        change.threshold = threshold_compare(now->base, sim->config.threshold) == 0 ? (struct threshold){7, 10}
                                                                                    : sim->config.threshold;
        return change;
    }
    change.member = change.change == CHANGE_ADD ? member_set_next(&now->absent, 0) : member_of_change(sim, epoch);
    if (change.change == CHANGE_KEY) change.member = member_of_new_key(sim, epoch);
    if (change.change != CHANGE_REMOVE) sim_key(change.member, next_generation(now, &change), secret, change.key);
    return change;
}

static void epochs_take_key(struct sim_epoch *next, const struct sim_epoch *now) {
    uint32_t member = now->change.member;
    next->generations[member] = next_generation(now, &now->change);
    memcpy(next->keys[member], now->change.key, KEY_BYTES);
}

/* Plans the next epoch. The change is stored with the epoch that it ends. */
static void add_next(struct sim *sim) {
    struct sim_epoch *now = sim->epochs[sim->epochs_count - 1];
    struct sim_epoch *next = malloc(sizeof *next);
    CHECK(next != NULL);
    now->change = epochs_planned(sim);
    *next = *now;
    uint32_t member = now->change.member;
    switch (now->change.change) {
    case CHANGE_THRESHOLD: next->base = now->change.threshold; break;
    case CHANGE_KEY: epochs_take_key(next, now); break;
    case CHANGE_REMOVE:
        member_set_add(&next->absent, member);
        next->heads--;
        break;
    case CHANGE_ADD:
        (void)snprintf(now->name, sizeof now->name, "m%u-%llu", member, (unsigned long long)sim->epochs_count);
        now->change.name = slice_of_text(now->name);
        member_set_remove(&next->absent, member);
        next->heads++;
        epochs_take_key(next, now);
        next->since[member] = sim->epochs_count;
        break;
    case CHANGE_RULES:
    case CHANGE_WITHDRAW:
    case CHANGE_READY:
    case CHANGE_RAISE_FOR:
    case CHANGE_BUDGET: break;
    }
    sim->epochs = realloc(sim->epochs, (sim->epochs_count + 1) * sizeof *sim->epochs);
    CHECK(sim->epochs != NULL);
    sim->epochs[sim->epochs_count++] = next;
}

void sim_epochs_open(struct sim *sim) {
    struct sim_epoch *first = calloc(1, sizeof *first);
    sim->epochs = calloc(1, sizeof *sim->epochs);
    CHECK(first != NULL && sim->epochs != NULL);
    first->base = sim->config.threshold;
    first->heads = sim->config.members - sim->config.vacant;
    for (uint32_t m = first->heads; m < sim->config.members; m++) member_set_add(&first->absent, m);
    uint8_t secret[SECRET_BYTES];
    for (uint32_t m = 0; m < sim->config.members; m++) sim_key(m, 0, secret, first->keys[m]);
    sim->epochs[0] = first;
    sim->epochs_count = 1;
}

void sim_epochs_close(struct sim *sim) {
    for (uint64_t i = 0; i < sim->epochs_count; i++) free(sim->epochs[i]);
    free(sim->epochs);
}

const struct sim_epoch *sim_epoch(struct sim *sim, uint64_t epoch) {
    while (sim->epochs_count <= epoch + 1) add_next(sim); /* one extra, so its change is known too */
    return sim->epochs[epoch];
}

/* Members lead in turn, in the order of their places. */
uint32_t sim_leader(struct sim *sim, uint64_t epoch, uint64_t view) {
    const struct sim_epoch *now = sim_epoch(sim, epoch);
    uint32_t member = 0;
    for (uint64_t turn = (view + epoch) % now->heads; turn > 0 || member_set_has(&now->absent, member); member++)
        turn -= !member_set_has(&now->absent, member);
    return member;
}

/* --- members covered by the guarantees --- */

const struct sim_epoch *sim_newest_epoch(const struct sim *sim) { return sim->epochs[sim->newest_epoch]; }

bool sim_counts(const struct sim *sim, uint32_t member) {
    return !sim->liar[member] && !member_set_has(&sim_newest_epoch(sim)->absent, member);
}

static bool epochs_have_all_forgotten(const struct sim *sim) {
    for (uint32_t m = 0; m < sim->config.members; m++)
        if (sim_counts(sim, m) && (!sim->lost[m] || sim->members[m].remembers != MEMORY_LOST)) return false;
    return true;
}

/* The block that ended its epoch alone may have reached nobody. */
bool sim_is_stranded(const struct sim *sim) {
    uint64_t reached = 0, stranded_in = UINT64_MAX;
    bool is_overrun = sim->is_overrun || (sim->overrun_epoch > 0 && sim->overrun_epoch == sim->newest_epoch);
    if (is_overrun && epochs_have_all_forgotten(sim)) return true;
    for (uint32_t m = 0; m < sim->config.members; m++) {
        struct replica_status status;
        if (sim->liar[m] || sim->members[m].replica == NULL) continue;
        replica_status(sim->members[m].replica, &status);
        reached = num_max_u64(reached, status.epoch);
        if (!sim->lost[m] || !status.forgetful) continue;
        if (sim_counts(sim, m) && sim_newest_epoch(sim)->heads == 1) return true;
        if (status.is_member && roster_heads(replica_roster(sim->members[m].replica)) == 1)
            stranded_in = status.epoch;
    }
    return stranded_in == reached;
}

uint32_t sim_live(const struct sim *sim) {
    const struct sim_epoch *newest = sim_newest_epoch(sim);
    return quorum_live(newest->heads, newest->base);
}

/* The plan repeats itself. */
uint32_t sim_always_live(struct sim *sim) {
    uint32_t live = sim_live(sim);
    for (uint64_t i = 0; sim->config.changes > 0 && i < cycle_of(sim); i++) {
        const struct sim_epoch *epoch = sim_epoch(sim, i);
        live = (uint32_t)num_min_u64(live, quorum_live(epoch->heads, epoch->base));
    }
    return live;
}

/* --- joining and leaving --- */

/* Members link by their epoch's roster; one that joins or returns is given the roster it joined under. */
bool sim_knows(const struct sim *sim, uint32_t member, uint32_t peer) {
    if (sim->config.vacant == 0) return true;
    const struct sim_epoch *epoch = sim->epochs[sim->members[member].link_epoch];
    bool is_invited =
        quorum_is_small(epoch->heads) && epoch->change.change == CHANGE_ADD && epoch->change.member == peer;
    return is_invited || !member_set_has(&epoch->absent, peer);
}

static void schedule_change(struct sim *sim, const struct reconfigure *change) {
    bool comes = change->change == CHANGE_ADD;
    if (comes ? sim->called_for > change->epoch : change->change != CHANGE_REMOVE) return;
    if (comes) sim->called_for = change->epoch + 1;
    uint64_t after_us = 1 + prng_below(&sim->workload, comes ? COMES_AFTER_US : LEAVES_AFTER_US);
    sim_schedule(sim, (struct sim_event){.at_us = sim->now_us + after_us,
                                         .kind = comes ? ON_COMING : ON_GOING,
                                         .body = change->member,
                                         .extra = change->epoch + 1});
}

void sim_follow_epoch(struct sim_member *body) {
    struct sim *sim = body->sim;
    if (sim->config.changes == 0 || body->replica == NULL) return;
    uint64_t epoch = replica_roster(body->replica)->epoch;
    struct machine_admission admission;
    if (machine_admission(replica_machine(body->replica), &admission)) schedule_change(sim, &admission.change);
    if (epoch <= body->link_epoch) return;
    sim_epoch(sim, epoch);
    for (; sim_honest(body) && sim->newest_epoch < epoch; sim->newest_epoch++)
        schedule_change(sim, &sim->epochs[sim->newest_epoch]->change);
    /* As in the daemon, the link to a removed member stays until the handover has its signatures. */
    bool is_parting = sim->epochs[epoch - 1]->change.change == CHANGE_REMOVE && !sim_handed_over(body->replica);
    if (epoch - is_parting > body->link_epoch) sim_set_link_epoch(body, epoch - is_parting);
}

/* An honest member that is removed runs on until another has the handover. */
static bool epochs_may_leave(const struct sim *sim, uint64_t epoch) {
    for (uint32_t m = 0; m < sim->config.members; m++)
        if (sim_counts(sim, m) && sim->members[m].link_epoch >= epoch) return true;
    return false;
}

/* It was removed, or its place was vacant until now. */
static void epochs_remove_member(struct sim_member *body) {
    sim_body_crash(body);
    body->is_gone = true;
    body->restart = START_KEPT;
    body->flip = 0;
    if (body->copy != NULL) body->sim->disk->close(body->copy);
    body->copy = NULL;
}

static void epochs_add_member(struct sim_member *body, uint64_t epoch) {
    struct sim *sim = body->sim;
    epochs_remove_member(body);
    sim_trace(sim, "m%u is somebody new", body->number);
    sim_body_replace_disk(body, sim->disk->open(&sim->chain));
    sim_fleet_replace(body);
    sim->lost[body->number] = false;
    body->remembers = MEMORY_WHOLE;
    body->generation = sim_epoch(sim, epoch)->generations[body->number];
    body->is_gone = false;
    body->came_for = epoch;
    sim_set_link_epoch(body, epoch - quorum_is_small(sim->epochs[epoch - 1]->heads));
    sim_body_restart(body);
}

void sim_on_coming_or_going(struct sim *sim, const struct sim_event *event) {
    struct sim_member *body = &sim->members[event->body];
    uint64_t since = num_max_u64(sim_newest_epoch(sim)->since[event->body], body->came_for);
    if (event->kind == ON_COMING) {
        epochs_add_member(body, event->extra);
    } else if (!epochs_may_leave(sim, event->extra)) {
        struct sim_event later = *event;
        later.at_us += LEAVES_AFTER_US;
        sim_schedule(sim, later);
    } else if (since < event->extra && !body->is_gone) {
        sim_trace(sim, "m%u has left", body->number);
        epochs_remove_member(body);
    }
}
