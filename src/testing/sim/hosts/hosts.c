/* Sets the hosts up, and hands each of their events to the file that it is for. */
#include "sim/hosts/hosts.h"

#include <stdlib.h>

#include "base/check.h"
#include "base/rules.h"
#include "home/log.h"
#include "sim/hosts/state.h"

/* Mean times between events. */
#define HOSTS_ATTACK_EVERY_US   (3 * SIM_SECOND_US / 2)
#define HOSTS_OWNER_EVERY_US    (3 * SIM_SECOND_US / 2) /* for each founder */
#define HOSTS_INTRUDER_EVERY_US (6 * SIM_SECOND_US)
#define HOSTS_CRASH_EVERY_US    (10 * SIM_SECOND_US)
/* Of a token that may report networks, if its host is broken into. */
enum { HOSTS_INTRUDER_AREA = 1000 };

bool sim_hosts_mishap(struct sim *sim, uint64_t one_in) {
    return sim->config.faults.per_minute > 0 && !sim->quiet && prng_chance(&sim->hosts->prng, 1, one_in);
}

void sim_hosts_schedule(struct sim *sim, enum sim_hosts_event what, uint32_t body, uint64_t after_us) {
    sim_schedule(sim,
                 (struct sim_event){.at_us = sim->now_us + after_us, .kind = ON_HOSTS, .from = what, .body = body});
}

/* False after healing, when nothing new happens. */
static bool hosts_repeat(struct sim *sim, enum sim_hosts_event what, uint64_t every_us) {
    if (!sim->quiet) sim_hosts_schedule(sim, what, 0, 1 + prng_below(&sim->hosts->prng, 2 * every_us));
    return !sim->quiet;
}

static uint64_t hosts_owner_every_us(const struct sim *sim) {
    return HOSTS_OWNER_EVERY_US / (sim->config.members - sim->config.vacant);
}

static struct sim_host *hosts_draw(struct sim *sim) {
    return &sim->hosts->hosts[prng_below(&sim->hosts->prng, sim->config.hosts)];
}

void sim_hosts_on_event(struct sim *sim, const struct sim_event *event) {
    switch ((enum sim_hosts_event)event->from) {
    case HOSTS_ON_CALL: sim_call_on_event(sim, event); break;
    case HOSTS_ON_TIMER:
        sim_fleet_on_timer(&sim->members[event->body]);
        sim_owner_lift_again(&sim->members[event->body]);
        break;
    case HOSTS_ON_ATTACK:
        if (hosts_repeat(sim, HOSTS_ON_ATTACK, HOSTS_ATTACK_EVERY_US)) sim_reporter_on_attack(sim);
        break;
    case HOSTS_ON_OWNER:
        if (hosts_repeat(sim, HOSTS_ON_OWNER, hosts_owner_every_us(sim))) sim_owner_act(hosts_draw(sim));
        break;
    case HOSTS_ON_INTRUDER:
        if (hosts_repeat(sim, HOSTS_ON_INTRUDER, HOSTS_INTRUDER_EVERY_US)) sim_intruder_act(&sim->hosts->hosts[0]);
        break;
    case HOSTS_ON_JUMP:
        if (hosts_repeat(sim, HOSTS_ON_JUMP, 60 * SIM_SECOND_US / sim->config.jumps)) sim_clocks_on_accident(sim);
        break;
    case HOSTS_ON_SUCCESSOR:
        if (hosts_repeat(sim, HOSTS_ON_SUCCESSOR, 60 * SIM_SECOND_US / sim->config.successors))
            sim_successors_on_accident(sim);
        break;
    case HOSTS_ON_IMAGE:
        if (hosts_repeat(sim, HOSTS_ON_IMAGE, 60 * SIM_SECOND_US / sim->config.images)) sim_images_on_accident(sim);
        break;
    case HOSTS_ON_CRASH:
        if (hosts_repeat(sim, HOSTS_ON_CRASH, HOSTS_CRASH_EVERY_US)) sim_follower_crash(hosts_draw(sim));
        break;
    }
}

/* Hosts go round the honest members, and round the vacant places if those will be filled. */
static uint32_t hosts_next_member(const struct sim *sim, uint32_t from) {
    uint32_t places = sim->config.members - (sim->config.changes > 0 ? 0 : sim->config.vacant);
    for (uint32_t i = 0; i < places; i++)
        if (!sim->liar[(from + i) % places]) return (from + i) % places;
    CHECK(false); /* one member at least is honest */
    return 0;
}

/* In half of the runs, the first host is broken into. */
static void hosts_give_token(struct sim_host *host) {
    struct prng *prng = &host->sim->hosts->prng;
    host->is_broken_into = host->number == 0 && prng_chance(prng, 1, 2);
    host->lifts_all = prng_chance(prng, 3, 4);
    if (prng_chance(prng, 1, host->is_broken_into ? 2 : 4))
        host->bounds = TOKEN_BOUNDS_OF_HOSTS;
    else if (host->is_broken_into)
        host->bounds.area = HOSTS_INTRUDER_AREA;
    model_add_host(host->sim->hosts->model,
                   (struct model_token){host->member, host->bounds.only_addresses, host->lifts_all});
}

void sim_hosts_open(struct sim *sim, struct prng prng) {
    if (sim->config.hosts == 0) return;
    CHECK(sim->config.hosts <= SIM_HOSTS_MAX && sim->config.rules >= RULES_WITNESSES && !sim->config.has_topics);
    struct sim_hosts *hosts = sim->hosts = calloc(1, sizeof *hosts);
    CHECK(hosts != NULL);
    /* Members would log their damaged files. */
    log_configure(LOG_ERROR, LOG_TEXT);
    hosts->prng = prng;
    hosts->hosts = calloc(sim->config.hosts, sizeof *hosts->hosts);
    hosts->fleets = calloc(sim->config.members, sizeof *hosts->fleets);
    hosts->clocks = calloc(sim->config.members, sizeof *hosts->clocks);
    hosts->model = model_new();
    CHECK(hosts->hosts != NULL && hosts->clocks != NULL && hosts->fleets != NULL);
    sim_successors_open(sim);
    for (uint32_t m = 0; m < sim->config.members; m++) sim_fleet_replace(&sim->members[m]);
    for (uint32_t i = 0; i < sim->config.hosts; i++) {
        struct sim_host *host = &hosts->hosts[i];
        host->sim = sim;
        host->number = i;
        host->member = hosts_next_member(sim, i > 0 ? hosts->hosts[i - 1].member + 1 : 0);
        (void)snprintf(host->name, sizeof host->name, "h%u", i);
        for (enum sim_channel channel = 0; channel < SIM_CHANNELS; channel++)
            host->calls[channel] = (struct sim_call){.host = host, .channel = channel, .member = host->member};
        hosts_give_token(host);
        sim_follower_start(host, slice_of(NULL, 0), (struct kept_overrides){0});
    }
    (void)hosts_repeat(sim, HOSTS_ON_ATTACK, HOSTS_ATTACK_EVERY_US);
    (void)hosts_repeat(sim, HOSTS_ON_OWNER, hosts_owner_every_us(sim));
    if (hosts->hosts[0].is_broken_into) (void)hosts_repeat(sim, HOSTS_ON_INTRUDER, HOSTS_INTRUDER_EVERY_US);
    if (sim->config.jumps > 0) (void)hosts_repeat(sim, HOSTS_ON_JUMP, 60 * SIM_SECOND_US / sim->config.jumps);
    if (sim->config.successors > 0)
        (void)hosts_repeat(sim, HOSTS_ON_SUCCESSOR, 60 * SIM_SECOND_US / sim->config.successors);
    if (sim->config.images > 0) (void)hosts_repeat(sim, HOSTS_ON_IMAGE, 60 * SIM_SECOND_US / sim->config.images);
    if (sim->config.faults.per_minute > 0) (void)hosts_repeat(sim, HOSTS_ON_CRASH, HOSTS_CRASH_EVERY_US);
}

void sim_hosts_close(struct sim *sim) {
    struct sim_hosts *hosts = sim->hosts;
    if (hosts == NULL) return;
    for (struct sim_host *host = hosts->hosts; host < hosts->hosts + sim->config.hosts; host++) {
        sim_follower_stop(host);
        for (enum sim_channel channel = 0; channel < SIM_CHANNELS; channel++) text_free(&host->calls[channel].answer);
        text_free(&host->own_file);
        text_free(&host->overrides_file);
        text_free(&host->allowed_file);
        text_free(&host->lineage_file);
        free(host->firewall.at);
    }
    for (uint32_t m = 0; m < sim->config.members; m++) {
        sightings_close(hosts->fleets[m].record);
        sim_owner_remove_directory(&hosts->fleets[m]);
    }
    for (uint32_t i = 0; i < SIM_OLD_ANSWERS; i++) text_free(&hosts->old_answers[i]);
    sim_images_drop(sim);
    sim_successors_close(sim);
    model_free(hosts->model);
    free(hosts->hosts);
    free(hosts->fleets);
    free(hosts->clocks);
    free(hosts);
}
