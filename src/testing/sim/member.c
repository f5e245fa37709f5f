/* A body (one simulated process) starts from its disk, runs and crashes. It ends each turn as the daemon does: flush,
 * commit, and only then send, unless the commit may be deferred. */
#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "base/region.h"
#include "sim/hosts/hosts.h"
#include "sim/world.h"

/* A snapshot commits the whole state to the root, so frequent ones quickly expose any hidden difference between
 * members. */
enum { SNAPSHOT_EVERY = 8 };

bool sim_honest(const struct sim_member *body) { return !body->sim->liar[body->number]; }

uint64_t sim_true_us(const struct sim_member *body) {
    const struct sim *sim = body->sim;
    uint32_t m = body->number;
    int64_t drifted = (int64_t)((sim->now_us - sim->drift_us[m]) / 1000) * sim->drift[m] / 1000;
    return (uint64_t)((int64_t)(SIM_EPOCH_US + sim->now_us) + sim->clock_us[m] + drifted);
}

struct replica_time sim_time(const struct sim_member *body) {
    return (struct replica_time){body->sim->now_us + 1, sim_clock_believed_us(body)};
}

static void schedule_timer(struct sim_member *body) {
    uint64_t deadline_us = replica_deadline_us(body->replica);
    if (deadline_us == UINT64_MAX) return;
    uint64_t at_us = num_max_u64(deadline_us, body->sim->now_us + 1);
    if (body->timer_us != 0 && body->timer_us <= at_us) return;
    body->timer_us = at_us;
    sim_schedule(body->sim,
                 (struct sim_event){.at_us = at_us, .kind = ON_TIMER, .body = body->body, .life = body->life});
}

void sim_on_timer(struct sim *sim, const struct sim_event *event) {
    struct sim_member *body = &sim->members[event->body];
    if (body->replica == NULL || event->life != body->life) return;
    if (body->timer_us == event->at_us) body->timer_us = 0;
    if (replica_deadline_us(body->replica) <= sim_time(body).mono_us) replica_on_tick(body->replica, sim_time(body));
    sim_after_input(body);
}

/* Stops on a disk failure or a planned crash at a write, and schedules the restart. */
static void body_stop(struct sim_member *body) {
    uint64_t down_us = body->down_us;
    sim_body_crash(body);
    sim_schedule(body->sim, (struct sim_event){.at_us = body->sim->now_us + num_max_u64(down_us, 1),
                                               .kind = ON_RESTART,
                                               .body = body->body,
                                               .life = body->life});
}

static enum replica_memory memory_of(const struct sim_member *body) {
    struct replica_status status;
    replica_status(body->replica, &status);
    return status.forgetful ? MEMORY_LOST : status.lane_closed ? MEMORY_LANE_LOST : MEMORY_WHOLE;
}

/* Blocks and batches stay on the disk, because simulated members cannot fetch a snapshot. */
static void body_prune(struct sim_member *body, uint64_t height) {
    if (!body->sim->config.prunes || body->number % 2 == 0 || height % SNAPSHOT_EVERY != 0) return;
    for (uint32_t m = 0; m < body->sim->config.members; m++) {
        struct replica_lane lane;
        replica_lane(body->replica, m, &lane);
        body->pruned[m] = lane.committed_seq;
    }
    replica_pruned(body->replica);
}

void sim_after_input(struct sim_member *body) {
    struct sim *sim = body->sim;
    /* A step that ends in a crash may have dated a batch too. */
    if (sim_honest(body)) sim->latest_clock_us = num_max_u64(sim->latest_clock_us, sim_true_us(body));
    if (!body->doomed && replica_may_defer(body->replica, sim_time(body))) {
        if (body->outgoing_count > 0) sim_on_deferral(sim);
        sim_release(body);
        schedule_timer(body);
        return;
    }
    replica_flush(body->replica, sim_time(body));
    const enum replica_memory memory = memory_of(body);
    if (memory == MEMORY_LOST)
        body->remembers = memory; /* the daemon creates marker files before the commit and removes them after */
    if (body->doomed && body->doom != FAULT_CRASH_SENT) {
        body_stop(body);
        return;
    }
    enum status committed = sim->disk->commit(body->disk);
    if (committed != STATUS_OK) {
        sim_trace(sim, "m%u: its disk fails: %s", body->number, status_text(committed));
        /* Any other error means a write that no honest member makes. */
        if (committed != STATUS_IO && committed != STATUS_DISK_FULL && sim_honest(body))
            sim_violation(sim, "a ledger refuses what its own member writes", "member %u: %s", body->number,
                          status_text(committed));
        body_stop(body);
        return;
    }
    if (body->doomed) {
        body_stop(body);
        return;
    }
    struct replica_lane own;
    struct replica_status status;
    sim_take_key(body);
    replica_lane(body->replica, body->number, &own);
    replica_status(body->replica, &status);
    if (status.lost_view != 0 && sim->liars == 0 && !sim_is_stranded(sim))
        sim_violation(sim, "a certificate is lost to all members", "view %llu, says member %u",
                      (unsigned long long)status.lost_view, body->number);
    bool is_renewed = body->remembers != MEMORY_WHOLE && memory == MEMORY_WHOLE;
    if (is_renewed && sim_counts(sim, body->number)) sim->overrun_epoch = 0;
    body->remembers = memory;
    memcpy(body->durable_votes, body->votes, sizeof body->votes);
    body->unsaved_finalize = 0;
    body->is_sure = !status.is_asking;
    if (body->is_sure || memory == MEMORY_LOST) body->is_unwitting = false;
    body_prune(body, status.checkpoint.height);
    body->acknowledged_seq = num_max_u64(body->acknowledged_seq, own.tip.seq);
    body->newest_wall_us = num_max_u64(body->newest_wall_us, own.wall_us);
    sim_release(body);
    schedule_timer(body);
    sim_fleet_committed(body);
    sim_follow_epoch(body);
}

/* Restoring must fail on a flipped bit. The member then discards its ledger and starts without it. */
static bool restore_flipped(struct sim_member *body, struct replica *replica) {
    const char *what = "nothing";
    enum status restored = body->sim->disk->restore_flipped(body->disk, replica, body->flip, &what);
    body->flip = 0;
    if (restored == STATUS_NOT_FOUND) return false;
    if (restored == STATUS_OK)
        sim_violation(body->sim, "a flipped bit was not noticed", "member %u, in %s", body->number, what);
    sim_trace(body->sim, "m%u: a bit of %s has flipped: %s", body->number, what, status_text(restored));
    return true;
}

void sim_prepare_machine(struct machine *machine) {
    machine_supply(machine, region_take);
    machine_snapshot_every(machine, SNAPSHOT_EVERY);
    machine_pack_after(machine, 4); /* so that a few subjects already fill pages */
}

void sim_prepare_replica(const struct sim *sim, struct replica *replica) {
    const struct sim_founding *founding = &sim->founding;
    sim_prepare_machine(replica_machine(replica));
    if (founding->disk != NULL)
        MUST(replica_restore_snapshot(replica, slice_of(founding->state.data, founding->state.bytes),
                                      &founding->record, slice_of(NULL, 0)));
}

static void *body_new_disk(const struct sim *sim) {
    return sim->founding.disk != NULL ? sim->disk->clone(sim->founding.disk) : sim->disk->open(&sim->chain);
}

static struct replica *body_boot(struct sim_member *body) {
    struct sim *sim = body->sim;
    body->memory = region_take(sim->replica_bytes);
    CHECK(body->memory != NULL);
    struct replica_config config = sim->replica_config;
    struct replica_ports ports = sim_ports_of(body);
    uint8_t secrets[3][SECRET_BYTES];
    const struct roster learned = {
        .epoch = body->link_epoch, .members = sim->config.members, .absent = sim->epochs[body->link_epoch]->absent};
    if (sim_is_small(sim)) config.learned = &learned; /* the daemon keeps the handovers beside its key */
    config.self = body->number;
    config.is_unguarded = !sim_honest(body);
    config.leaves_lane_alone = sim_attacker_owns_lane(body);
    config.leaves_draws_alone = sim_attacker_owns_draws(body);
    memset(body->pruned, 0, sizeof body->pruned);
    sim_configure_keys(body, secrets, &config);
    struct replica *replica = replica_init(body->memory, sim->replica_bytes, &config, &ports);
    body->machine = replica_machine(replica);
    sim_prepare_replica(sim, replica);
    return replica;
}

static void body_shut_down(struct sim_member *body) {
    sim_fleet_stop(body);
    if (body->memory != NULL) machine_give_back(body->machine, region_give);
    region_give(body->memory, body->sim->replica_bytes);
    body->memory = NULL;
}

static void body_start(struct sim_member *body) {
    struct sim *sim = body->sim;
    if (body->restart == START_FORGOTTEN || body->restart == START_COPY) body->remembers = MEMORY_LOST;
    if (body->restart == START_CLONE) body->remembers = body->copy_remembers;
    if (body->restart == START_CLONE) body->is_unwitting = true;
    struct replica *replica = body_boot(body);
    if (body->flip != 0 && restore_flipped(body, replica)) {
        body_shut_down(body);
        sim_body_replace_disk(body, body_new_disk(sim));
        body->remembers = MEMORY_LOST;
        replica = body_boot(body);
    } else if (body->flip != 0) {
        body->flip = 0;
    }
    /* Quick and full restores must agree. */
    bool is_quick = (body->life + body->number) % 3 != 0 && sim->founding.disk == NULL;
    enum status restored = sim->disk->restore(body->disk, replica, is_quick);
    if (restored != STATUS_OK && sim_honest(body))
        sim_violation(sim, "a ledger that only crashed can't be restored", "member %u: %s", body->number,
                      status_text(restored));
    body->restart = START_KEPT;
    body->life++;
    body->timer_us = body->presented = 0;
    body->in_height = body->doomed = body->failing = false;
    body->doomed_write = 0;
    body->replica = replica;
    sim_take_key(body);
    replica_start(replica, sim_time(body), body->remembers);
    for (uint32_t peer = 0; peer < sim->config.members; peer++) {
        bool up = peer != body->number && sim->members[peer].replica != NULL;
        if (up && sim_link_up(sim, body->number, peer)) replica_on_link(replica, sim_time(body), peer, true);
        replica_on_rules(replica, peer, RULES_NEWEST);
    }
    sim_fleet_start(body);
    sim_after_input(body);
}

static void give_disk(struct sim_member *body, void *disk) {
    body->disk = disk;
    body->storage = body->sim->disk->storage(disk);
}

void sim_body_open(struct sim *sim, uint32_t index, uint32_t number) {
    struct sim_member *body = &sim->members[index];
    body->sim = sim;
    body->body = index;
    body->number = number;
    give_disk(body, body_new_disk(sim));
    body->proven = calloc(sim->config.members, sizeof *body->proven);
    body->heard_since = calloc(sim->config.members, sizeof *body->heard_since);
    body->heard_votes = calloc((size_t)sim->config.members * VOTE_KINDS, sizeof *body->heard_votes);
    CHECK(body->proven != NULL && body->heard_since != NULL && body->heard_votes != NULL);
}

void sim_body_close(struct sim_member *body) {
    sim_desk_close(body);
    if (body->replica != NULL) body_shut_down(body);
    for (size_t k = 0; k < body->outgoing_count; k++) sim_frame_drop(body->outgoing[k].frame);
    free(body->loan);
    free(body->outgoing);
    sim_attacker_close(body);
    sim_audit_crash(body);
    sim_certificates_forget(body);
    free(body->heard_since);
    free(body->heard_votes);
    free(body->proven);
    if (body->copy != NULL) body->sim->disk->close(body->copy);
    body->sim->disk->close(body->disk);
}

/* Data that was only on the old disk need not survive. */
void sim_body_replace_disk(struct sim_member *body, void *disk) {
    body->sim->disk->close(body->disk);
    give_disk(body, disk);
    body->acknowledged_seq = 0;
    memset(body->heard_votes, 0, (size_t)body->sim->config.members * VOTE_KINDS * sizeof *body->heard_votes);
    body->sim->lost[body->number] = true;
}

void sim_body_crash(struct sim_member *body) {
    struct sim *sim = body->sim;
    if (body->replica == NULL) return;
    sim_trace(sim, "m%u crashes", body->number);
    sim->report.crashes++;
    body->replica = NULL;
    body->life++;
    body_shut_down(body);
    for (size_t i = 0; i < body->outgoing_count; i++) sim_frame_drop(body->outgoing[i].frame);
    body->outgoing_count = 0;
    sim->disk->crash(body->disk);
    sim_audit_crash(body);
    sim_tell_body(body, false);
}

void sim_body_restart(struct sim_member *body) {
    static const char *const how[] = {"", " without its memory", " from an old copy",
                                      " from an old copy, as if nothing had happened"};
    if (body->replica != NULL || body->is_gone) return;
    struct sim *sim = body->sim;
    bool is_copy = body->restart == START_COPY || body->restart == START_CLONE;
    if (is_copy && body->copy == NULL) body->restart = START_FORGOTTEN;
    sim_trace(sim, "m%u starts%s", body->number, how[body->restart]);
    if (body->restart == START_FORGOTTEN) sim_body_replace_disk(body, body_new_disk(sim));
    if (is_copy && body->copy != NULL) {
        sim_body_replace_disk(body, body->copy);
        body->copy = NULL;
        sim_fleet_on_old_copy(body);
    }
    body_start(body);
    if (body->replica != NULL) sim_tell_body(body, true);
}

void sim_crash(struct sim *sim, uint32_t member) { sim_body_crash(&sim->members[member]); }

void sim_restart(struct sim *sim, uint32_t member, enum sim_start how) {
    sim->members[member].restart = how;
    sim_body_restart(&sim->members[member]);
}

struct replica *sim_replica(struct sim *sim, uint32_t member) {
    return sim->members[member].replica;
}

void sim_step_clock(struct sim *sim, uint32_t number, int64_t by_us) {
    if (sim->config.jumps > 0) return;
    sim_trace(sim, "m%u: its clock steps by %lld us", number, (long long)by_us);
    sim->clock_us[number] += by_us;
}
