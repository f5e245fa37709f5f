/* The simulator's setup, event loop and teardown (sim/sim.h). */
#include "sim/world.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/num.h"
#include "crypto/ed25519.h"
#include "oracle/track_oracle.h"
#include "sim/hosts/hosts.h"

void sim_trace(struct sim *sim, const char *format, ...) {
    if (sim->config.trace == NULL) return;
    fprintf(sim->config.trace, "%8llu.%03llu ms  ", (unsigned long long)(sim->now_us / 1000),
            (unsigned long long)(sim->now_us % 1000));
    va_list arguments;
    va_start(arguments, format);
    vfprintf(sim->config.trace, format, arguments);
    va_end(arguments);
    fputc('\n', sim->config.trace);
}

/* --- the run --- */

/* Events during a slow member's turn wait for the next one. */
static bool world_event_waits(struct sim *sim, const struct sim_event *event) {
    if (event->kind != ON_TIMER && event->kind != ON_ARRIVAL) return false;
    struct sim_member *body = &sim->members[event->body];
    if (body->turn_us == 0 || event->at_us % body->turn_us == 0) return false;
    struct sim_event later = *event;
    later.at_us += body->turn_us - event->at_us % body->turn_us;
    if (event->kind == ON_TIMER && body->timer_us == event->at_us) body->timer_us = later.at_us;
    sim_schedule(sim, later);
    return true;
}

void sim_slow(struct sim *sim, uint32_t member, uint64_t turn_us) { sim->members[member].turn_us = turn_us; }

static void world_handle_event(struct sim *sim, const struct sim_event *event) {
    if (world_event_waits(sim, event)) return;
    switch (event->kind) {
    case ON_TIMER: sim_on_timer(sim, event); break;
    case ON_ARRIVAL: sim_deliver(sim, event); break;
    case ON_SUBMIT: sim_on_submit(sim, event->body); break;
    case ON_ATTACK: sim_on_attack(sim, event); break;
    case ON_ROUND: sim_on_round(sim); break;
    case ON_TWINS: sim_twins_on_tick(sim); break;
    case ON_CHANGE: sim_on_change(sim); break;
    case ON_CHECKS: sim_on_checks(sim); break;
    case ON_TRACKS: sim_on_tracks(sim); break;
    case ON_CHECK_EVENT: sim_on_check_event(sim); break;
    case ON_HOSTS: sim_hosts_on_event(sim, event); break;
    case ON_COMING:
    case ON_GOING: sim_on_coming_or_going(sim, event); break;
    case ON_RESTART:
    case ON_FAULT:
    case ON_COPY_BACK:
    case ON_POWER_LOSS:
    case ON_LINK: sim_on_fault(sim, event); break;
    }
}

bool sim_run_until(struct sim *sim, uint64_t until_us) {
    while (sim->report.violation == NULL && sim->events_count > 0 && sim->events[0].at_us <= until_us) {
        struct sim_event event = sim_next_event(sim);
        sim->now_us = event.at_us;
        sim->report.events++;
        world_handle_event(sim, &event);
        sim_check_busy(sim);
    }
    if (sim->report.violation == NULL) sim->now_us = num_max_u64(sim->now_us, until_us);
    return sim->report.violation == NULL;
}

uint64_t sim_now(const struct sim *sim) { return sim->now_us; }

static void world_fill_report(const struct sim *sim, struct sim_report *report) {
    for (uint32_t i = 0; i < sim->config.members; i++) {
        if (sim->members[i].replica == NULL || sim->liar[i]) continue;
        struct replica_status status;
        replica_status(sim->members[i].replica, &status);
        report->items = num_max_u64(report->items, status.counters.items);
        report->nullified = num_max_u64(report->nullified, status.counters.views_nullified);
    }
}

void sim_report(const struct sim *sim, struct sim_report *ret_report) {
    *ret_report = sim->report;
    ret_report->virtual_us = sim->now_us;
    ret_report->heights = sim->finals_count;
    if (sim->finals_count > 0) ret_report->root = sim->finals[sim->finals_count - 1].root;
    world_fill_report(sim, ret_report);
}

/* --- opening --- */

static void make_genesis(struct sim *sim) {
    struct genesis *genesis = &sim->genesis;
    snprintf(genesis->name, sizeof genesis->name, "simulated");
    genesis->created_us = SIM_EPOCH_US;
    genesis->threshold = sim->config.threshold;
    genesis->vacant = sim->config.grows ? 0 : sim->config.vacant;
    if (sim_is_small(sim)) genesis->vacant = genesis_vacant_for(sim->config.members - sim->config.vacant, 0);
    genesis->members = sim->config.members - sim->config.vacant + genesis->vacant;
    genesis->state_bytes_max = STATE_BYTES_MIN * (sim->config.is_crowded ? 32 : 1);
    genesis->rules = sim->config.rules;
    genesis->engine = sim->config.is_external ? ENGINE_COMETBFT : ENGINE_NATIVE;
    for (uint32_t i = 0; i < genesis_heads(genesis); i++) {
        sim_key(i, 0, sim->secrets[i], genesis->keys[i]);
        snprintf(genesis->member_names[i], sizeof genesis->member_names[i], "m%u", i);
    }
    genesis_chain(genesis, &sim->chain);
    sim->keyring = (struct keyring){.keys = (const uint8_t(*)[KEY_BYTES])genesis->keys, .members = genesis->members};
}

static void *world_allocate(size_t count, size_t bytes) {
    void *memory = calloc(count, bytes);
    CHECK(memory != NULL);
    return memory;
}

static void world_take_memory(struct sim *sim) {
    size_t n = sim->config.members;
    sim->members = world_allocate(2 * n, sizeof *sim->members);
    sim->liar = world_allocate(n, sizeof *sim->liar);
    sim->lost = world_allocate(n, sizeof *sim->lost);
    sim->clock_us = world_allocate(n, sizeof *sim->clock_us);
    sim->drift = world_allocate(n, sizeof *sim->drift);
    sim->drift_us = world_allocate(n, sizeof *sim->drift_us);
    sim->side = world_allocate(n, sizeof *sim->side);
    sim->blocked = world_allocate(n * n, sizeof *sim->blocked);
    sim->queues = world_allocate(2 * n * n, sizeof *sim->queues);
    sim->said = world_allocate(n, sizeof *sim->said);
}

bool sim_corrupt(struct sim *sim, uint32_t member, const char *attack) {
    if (!sim_attack_known(attack)) return false;
    sim->liars += !sim->liar[member];
    sim->liar[member] = true;
    sim_attacker_new(&sim->members[member], attack);
    return true;
}

static void add_twin(struct sim *sim, uint32_t member) {
    uint32_t index = sim->bodies++;
    sim_body_open(sim, index, member);
    sim_attacker_new(&sim->members[index], "twins");
}

/* Which members lie is drawn before anything else. In a mix one liar of four is a pair of twins. */
static void draw_liars(struct sim *sim) {
    uint32_t heads = sim->config.members - sim->config.vacant;
    for (uint32_t count = 0; count < sim->config.byzantine; count++) {
        uint32_t member = (uint32_t)prng_below(&sim->chaos, heads);
        if (count + 1 >= heads) member = count + 1; /* one founder stays honest, so the rest are newcomers */
        while (sim->liar[member]) member = (member + 1) % heads;
        bool mixed = sim->config.attack == NULL;
        bool twins = mixed ? prng_chance(&sim->chaos, 1, 4) : sim_attack_has_twin(sim->config.attack);
        bool known = sim_corrupt(sim, member, twins ? "twins" : mixed ? "mix" : sim->config.attack);
        CHECK(known);
        if (twins) add_twin(sim, member);
    }
}

/* Faults are drawn even if a schedule replaces them, so the seed's other choices stay the same. */
static void plan_faults(struct sim *sim) {
    sim_draw_faults(sim);
    sim_draw_accidents(sim);
    if (sim->config.schedule != NULL) {
        free(sim->faults);
        sim->faults = world_allocate(sim->config.schedule_count + 1, sizeof *sim->faults);
        memcpy(sim->faults, sim->config.schedule, sim->config.schedule_count * sizeof *sim->faults);
        sim->faults_count = sim->config.schedule_count;
    }
    for (uint32_t i = 0; i < sim->faults_count; i++)
        sim_schedule(sim, (struct sim_event){.at_us = sim->faults[i].at_us, .kind = ON_FAULT, .from = i});
}

struct sim *sim_open(const struct sim_config *config, const struct sim_disk *disk) {
    CHECK(config->members >= MEMBERS_MIN && config->members <= MEMBERS_MAX && config->byzantine < config->members);
    struct sim *sim = world_allocate(1, sizeof *sim);
    sim->config = *config;
    if (sim->config.threshold.denominator == 0) sim->config.threshold = THRESHOLD_DEFAULT;
    if (sim->config.rules == 0) sim->config.rules = RULES_NEWEST;
    sim->disk = disk;
    struct prng prng = prng_seeded(config->seed);
    sim->network = prng_fork(&prng);
    sim->workload = prng_fork(&prng);
    sim->chaos = prng_fork(&prng);
    sim->accidents = prng_fork(&prng);
    world_take_memory(sim);
    sim_epochs_open(sim);
    make_genesis(sim);
    sim->replica_config = (struct replica_config){.genesis = &sim->genesis,
                                                  .self = config->members - 1,
                                                  .secret = sim->secrets[0],
                                                  .delta_us = sim_delta_us(config->network)};
    sim->replica_bytes = replica_bytes(&sim->replica_config);
    sim->bodies = config->members;
    for (uint32_t i = 0; i < config->members; i++) sim_body_open(sim, i, i);
    for (uint32_t i = config->members - config->vacant; i < config->members; i++) sim->members[i].is_gone = true;
    draw_liars(sim);
    if (sim_is_small(sim) && config->changes > 0) sim_epoch(sim, 0); /* whom it invites */
    plan_faults(sim);
    sim_hosts_open(sim, prng_fork(&prng));
    for (uint32_t i = 0; i < sim->bodies; i++) sim_body_restart(&sim->members[i]);
    sim_start_workload(sim);
    sim_twins_open(sim);
    if (config->is_external) sim_engine_open(sim);
    return sim;
}

void sim_close(struct sim *sim) {
    if (sim == NULL) return;
    for (uint32_t i = 0; i < sim->bodies; i++) sim_body_close(&sim->members[i]);
    for (size_t i = 0; i < sim->events_count; i++) sim_frame_drop(sim->events[i].frame);
    free(sim->twins);
    sim_hosts_close(sim);
    sim_founding_free(sim);
    sim_engine_close(sim->engine);
    sim_audit_close(sim);
    sim_evidence_close(sim);
    sim_epochs_close(sim);
    sim_lose_nothing(sim);
    sim_certificates_close(sim);
    sim_lists_close(sim);
    sim_trimmed_forget(sim, 0);
    sim_jury_close(sim);
    track_oracle_free(sim->track_oracle);
    sim_check_model_close(sim);
    void *pieces[] = {sim->members, sim->liar, sim->lost,    sim->clock_us, sim->drift,  sim->drift_us, sim->side,
                      sim->faults,  sim->said, sim->blocked, sim->queues,   sim->events, sim->finals,   sim->sealed};
    for (size_t i = 0; i < sizeof pieces / sizeof *pieces; i++) free(pieces[i]);
    free(sim);
}
