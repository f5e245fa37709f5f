/* A jury's spot checks (--checks): what honest members do besides the draw, which their replicas join by themselves. Checkers open and
 * answer checks, and everybody computes summaries as the daemon's desk does. sim/check_model.c judges the results. */
#include <inttypes.h>
#include <stdlib.h>

#include "base/check.h"
#include "codec/cbor.h"
#include "index/check_file.h"
#include "machine/juries/check_reads.h"
#include "machine/topic_reads.h"
#include "replica/check_draw.h"
#include "sim/world.h"

#define CHECKS_TICK_US UINT64_C(50000)
/* A time limit that no run reaches, unless a clock steps. */
#define CHECKS_PATIENT_US (UINT64_C(86400) * 1000000)
/* Each of a check's five steps may meet a few leaders that lie. */
#define CHECKS_ENDING_US UINT64_C(300000000)

/* A summary in the making. A restart loses it. */
struct sim_desk {
    uint64_t life;
    bool is_done;
    struct check_file file;
};

static const struct open_check *sim_open_check_of(const struct sim_member *body) {
    return machine_open_check(body->machine, slice_of_text(SIM_JURY));
}

/* Terms. */

/* One or two of the present members, liars too. */
void sim_checks_choose(struct sim *sim, uint8_t ret_names[CHECKERS_BYTES_MAX], struct checkers *ret_checkers) {
    struct writer writer = writer_of(ret_names, CHECKERS_BYTES_MAX);
    const struct sim_epoch *now = sim_newest_epoch(sim);
    const char *names[2];
    for (size_t i = 0; i < 2; i++) {
        uint32_t m = (uint32_t)prng_below(&sim->workload, sim->config.members);
        while (member_set_has(&now->absent, m)) m = (m + 1) % sim->config.members;
        names[i] = now->since[m] > 0 ? sim->epochs[now->since[m] - 1]->name : sim->genesis.member_names[m];
    }
    const int order = strcmp(names[0], names[1]);
    cbor_put_text(&writer, slice_of_text(names[order > 0]));
    if (order != 0) cbor_put_text(&writer, slice_of_text(names[order < 0]));
    *ret_checkers = (struct checkers){1u + (order != 0), writer_slice(&writer), CHECKS_PATIENT_US};
    if (prng_chance(&sim->workload, 1, 3)) ret_checkers->limit_us = 1 + prng_below(&sim->workload, 4000000);
}

/* Steps. */

uint32_t sim_check_size(const struct sim_member *body, uint64_t dice, struct record_topic *ret_jury) {
    struct machine_topic topic;
    if (machine_find_topic(body->machine, slice_of_text(SIM_JURY), &topic) != STATUS_OK) return 0;
    if (!topic_has_checkers(&topic.record.terms)) return 0;
    const uint32_t least = check_sample_least(topic.record.terms.terms.one_in);
    const uint32_t cases = machine_unchecked(body->machine, topic.record.name);
    *ret_jury = topic.record;
    return cases < least ? 0 : least + (uint32_t)(dice % (cases - least + 1));
}

/* The replica refuses it unless this member is a checker. */
static void sim_checks_open(struct sim_member *body) {
    struct sim *sim = body->sim;
    struct record_topic jury;
    struct hash nonce = {{0}}, commitment;
    struct item item;
    const uint64_t dice = prng_next(&sim->workload);
    const uint32_t size = sim_check_size(body, dice, &jury);
    memcpy(nonce.bytes, &dice, sizeof dice);
    if (size > 0 && replica_draft_check(body->replica, &jury, size, &nonce, &commitment, &item) == STATUS_OK &&
        sim_submit(sim, body->number, &item) == STATUS_OK)
        sim_check_events_expect(sim);
}

/* It slips now and then, and so may send other answers after a restart. */
static void sim_checks_answer(struct sim_member *body, const struct group_check *check) {
    struct sim *sim = body->sim;
    int8_t answers[CHECK_SAMPLE_MAX];
    if (!sim_check_model_truths(body, check, answers)) return;
    if (!check->is_by_class && prng_chance(&sim->workload, 1, 4)) answers[0] = -1;
    const struct item item = group_check_item(check, CHECK_ANSWER, slice_of(answers, check->size));
    if (sim_submit(sim, body->number, &item) == STATUS_OK) sim_check_events_expect(sim);
}

/* Honest members give up only a liar's check, or no other could begin. */
static void sim_checks_abandon(struct sim_member *body, const struct group_check *check) {
    struct sim *sim = body->sim;
    if (!sim->liar[check->members[check->checker].place] || sim->quiet || !prng_chance(&sim->workload, 1, 4)) return;
    const struct item item = group_check_item(check, CHECK_ABANDON, slice_of("", 0));
    sim_topics_submit(sim, body->number, &item);
}

void sim_desk_close(struct sim_member *body) {
    if (body->desk != NULL) check_file_free(&body->desk->file);
    free(body->desk);
    body->desk = NULL;
}

static struct sim_desk *sim_desk_for(struct sim_member *body, const struct group_check *check) {
    const struct sim_desk *desk = body->desk;
    if (desk != NULL && desk->life == body->life && hash_equal(&desk->file.check.block, &check->block))
        return body->desk;
    sim_desk_close(body);
    body->desk = calloc(1, sizeof *body->desk);
    CHECK(body->desk != NULL);
    body->desk->life = body->life;
    check_file_begin(check, &body->desk->file);
    return body->desk;
}

static void sim_checks_sum_up(struct sim_member *body, const struct group_check *check) {
    struct sim_desk *desk = sim_desk_for(body, check);
    struct item item;
    enum status status = desk->is_done ? STATUS_OK : check_file_gather(&desk->file, body->replica, sim_time(body));
    if (status == STATUS_BUSY || status == STATUS_MISSING) {
        sim_after_input(body);
        return;
    }
    if (status == STATUS_OK && !desk->is_done) status = check_file_work(&desk->file, PRODUCT_SUMMARY);
    struct reader reader = reader_of(slice_of(desk->file.product.data, desk->file.product.bytes));
    if (status == STATUS_OK) status = item_take(&reader, &item, NULL);
    if (status != STATUS_OK) {
        sim_violation(body->sim, "an honest member can't compute a spot check", "member %u: %s", body->number,
                      status_text(status));
        return;
    }
    desk->is_done = true;
    sim_check_model_summary(body, check, item.check.value);
    sim_topics_submit(body->sim, body->number, &item);
}

/* Nobody is in a hurry, so that faults strike at every stage. */
static void sim_checks_act(struct sim_member *body) {
    struct sim *sim = body->sim;
    const struct open_check *open = sim_open_check_of(body);
    enum check_step step;
    if (!prng_chance(&sim->workload, 1, 8)) return;
    if (open == NULL && !sim->quiet) sim_checks_open(body);
    if (open == NULL || !roster_has(machine_roster(body->machine), body->number)) return;
    if (!open_check_awaits(open, body->number, &step)) {
        sim_checks_abandon(body, &open->record);
        return;
    }
    if (step == CHECK_ANSWER) sim_checks_answer(body, &open->record);
    if (step == CHECK_SUM_UP) sim_checks_sum_up(body, &open->record);
}

void sim_on_checks(struct sim *sim) {
    sim_schedule(sim, (struct sim_event){.at_us = sim->now_us + CHECKS_TICK_US, .kind = ON_CHECKS});
    for (uint32_t m = 0; m < sim->config.members; m++)
        if (!sim->liar[m] && sim->members[m].replica != NULL) sim_checks_act(&sim->members[m]);
}

/* The end of a run. */

/* One that an honest member still has open, and that liars have no right to hold up. */
static const struct group_check *sim_checks_owed(const struct sim *sim) {
    for (uint32_t m = 0; m < sim->config.members; m++) {
        if (!sim_counts(sim, m) || sim->members[m].replica == NULL) continue;
        const struct open_check *open = sim_open_check_of(&sim->members[m]);
        if (open == NULL) continue;
        const struct group_check *check = &open->record;
        const uint32_t heads = sim_newest_epoch(sim)->heads;
        if (sim->liars > quorum_minority(heads) || sim->liars > quorum_minority(check->members_count)) continue;
        if (check->has_answers || !sim->liar[check->members[check->checker].place]) return check;
    }
    return NULL;
}

bool sim_checks_settle(struct sim *sim) {
    if (!sim->config.has_checks || !sim->has_settled) return true;
    const uint64_t until_us = sim->now_us + CHECKS_ENDING_US;
    const struct group_check *owed;
    while ((owed = sim_checks_owed(sim)) != NULL && sim->now_us < until_us)
        if (!sim_run_until(sim, sim->now_us + CHECKS_TICK_US)) return false;
    if (owed != NULL && sim_is_live(sim))
        sim_violation(sim, "a spot check with an honest checker does not end", "number %" PRIu64 " is %s",
                      owed->link.number, check_stage_name(owed->stage));
    return sim->report.violation == NULL;
}
