/* The ordinary events that an open spot check must outlast: new keys, votes for other checkers, lost ledgers and successors. Most stages
 * pass within milliseconds, so these strike as a stage begins, and not at random times. sim/check_model.c judges what comes of them. */
#include "base/check.h"
#include "machine/juries/check_reads.h"
#include "machine/topic_reads.h"
#include "sim/world.h"

enum { EVENTS_ONE_IN = 3, EVENTS_LATE_US = 4000, EVENTS_DOWN_US = 2000000 };

void sim_check_events_expect(struct sim *sim) {
    if (!prng_chance(&sim->workload, 1, EVENTS_ONE_IN)) return;
    sim_schedule(sim, (struct sim_event){.at_us = sim->now_us + prng_below(&sim->workload, EVENTS_LATE_US),
                                         .kind = ON_CHECK_EVENT});
}

void sim_check_events_count(struct sim *sim, enum sim_check_event event, const struct open_check *open) {
    if (open != NULL) sim->report.check_events[event][open->record.stage]++;
}

/* An honest member that has executed the newest height, or NULL. */
static struct sim_member *events_find_newest(struct sim *sim) {
    for (uint32_t m = 0; m < sim->config.members; m++) {
        struct sim_member *body = &sim->members[m];
        if (sim_counts(sim, m) && body->replica != NULL && machine_height(body->machine) == sim->finals_count)
            return body;
    }
    return NULL;
}

/* Half of the time the vote stays pending, and the next such event completes it. */
static void events_vote(struct sim *sim, const struct record_topic *jury) {
    struct sim_pending_vote *vote = &sim->pending_vote;
    struct item item = {.kind = ITEM_TOPIC, .topic = {.name = slice_of_text(SIM_JURY)}};
    const bool is_new = vote->checkers.count == 0;
    const uint32_t voters =
        is_new && prng_chance(&sim->workload, 1, 2) ? sim->config.members / 2 : sim->config.members;
    if (is_new) sim_checks_choose(sim, vote->names, &vote->checkers);
    sim_jury_proposal(sim, jury->terms.terms.one_in, &item.topic);
    item.topic.terms.jury.checkers = vote->checkers;
    for (uint32_t m = 0; m < voters; m++)
        if (sim_jury_has_vote(sim, m)) sim_topics_submit(sim, m, &item);
    if (voters == sim->config.members) vote->checkers.count = 0;
}

static void events_lose_ledger(struct sim *sim, const struct open_check *open) {
    const uint32_t checker = open->record.members[open->record.checker].place;
    const uint32_t member =
        prng_chance(&sim->workload, 1, 2) ? checker : (uint32_t)prng_below(&sim->workload, sim->config.members);
    const struct sim_member *body = &sim->members[member];
    if (!sim_counts(sim, member) || body->replica == NULL || sim_accident_waits(body, START_FORGOTTEN)) return;
    sim_check_events_count(sim, CHECK_EVENT_RESTORE, open);
    sim_fault(sim, &(struct sim_fault){.kind = FAULT_FORGET,
                                       .member = member,
                                       .for_us = 1 + prng_below(&sim->workload, EVENTS_DOWN_US)});
}

/* The models can't go back, so it takes a disk with the newest height. */
void sim_succeed_at_newest(struct sim *sim) {
    const struct sim_member *source = events_find_newest(sim);
    if (source == NULL || sim->report.successors * 60000000 >= sim->config.successors * sim->config.run_us) return;
    const struct open_check *open = machine_open_check(source->machine, slice_of_text(SIM_JURY));
    struct sim_backup *backup = source->remembers == MEMORY_WHOLE ? sim_back_up(source, MEMBERS_MAX) : NULL;
    if (backup != NULL && backup->heir.after.height == sim->finals_count) {
        sim_trace(sim, "the members go on as a successor");
        sim_check_events_count(sim, CHECK_EVENT_SUCCESSOR, open);
        sim_succeed(sim, backup);
        if (sim->config.has_checks) sim_check_model_succeed(sim);
        sim->report.successors++;
        for (uint32_t m = 0; m < sim->config.members; m++)
            sim_schedule(sim,
                         (struct sim_event){.at_us = sim->now_us + 1 + prng_below(&sim->workload, EVENTS_DOWN_US / 4),
                                            .kind = ON_RESTART,
                                            .body = m,
                                            .life = sim->members[m].life});
    }
    sim_backup_free(sim, backup);
}

void sim_on_check_event(struct sim *sim) {
    const struct sim_config *config = &sim->config;
    const struct sim_member *newest = events_find_newest(sim);
    struct machine_topic jury;
    if (sim->quiet || newest == NULL ||
        machine_find_topic(newest->machine, slice_of_text(SIM_JURY), &jury) != STATUS_OK)
        return;
    const struct open_check *open = machine_open_check(newest->machine, jury.record.name);
    const uint64_t dice = prng_below(&sim->workload, 4);
    if (dice == 0)
        events_vote(sim, &jury.record);
    else if (dice == 1 && config->accidents > 0 && open != NULL)
        events_lose_ledger(sim, open);
    else if (config->changes > 0)
        sim_propose_change(sim);
    else
        sim_succeed_at_newest(sim);
}
