#include "lab/list_run.h"

#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "base/rules.h"
#include "crypto/ed25519.h"
#include "machine/topic_reads.h"

#define LIST_BEGIN_US UINT64_C(1700000000000000)
/* A moving group does so in the first of these rounds, and adopts the default witnesses in the second. */
enum { LIST_MOVE_ROUND = 3, LIST_ADOPT_ROUND = 7 };
enum { LIST_BATCH_ITEMS = 2048 };
/* A siege leaves so many subjects that a sweep may need further blocks. */
enum { LIST_SIEGE_ROUNDS_MAX = 48 };

static const char *const list_sources[] = {"a source", "another source"};

/* Items. */

void list_run_say(struct list_run *run, const struct item *item) {
    if (item_rules(item) > run->rules) return;
    if (run->items++ == LIST_BATCH_ITEMS) {
        group_emit_batch(run->group, run->member, run->now_us, false);
        run->items = 1;
    }
    (void)group_say(run->group, run->member, item);
}

static struct item_subject list_run_subject(const char *text) {
    return (struct item_subject){slice_of_text(TOPIC_THREATS), slice_of_text(text)};
}

struct question_id list_run_id(const struct list_run *run, const char *subject) {
    const struct item_subject named = list_run_subject(subject);
    struct question_id id;
    MUST(machine_subject_id(group_machine(run->group), &named, &id));
    return id;
}

struct report_marks list_run_tell(struct list_run *run, const char *subject, uint32_t source, int64_t llr,
                                  struct report_marks marks) {
    struct cover_key key;
    if (marks.reach != REACH_ITSELF && cover_key_of(slice_of_text(subject), &key) != COVER_NAME)
        marks.reach = REACH_ITSELF;
    if (run->rules < RULES_WITNESSES) marks = (struct report_marks){0};
    struct item item;
    item.kind = ITEM_TELL;
    item.tell = (struct item_tell){.question = list_run_id(run, subject),
                                   .subject = list_run_subject(subject),
                                   .marks = marks,
                                   .observation = slice_of_text(list_sources[source]),
                                   .loglik_count = 1,
                                   .loglik = {llr}};
    list_run_say(run, &item);
    return marks;
}

void list_run_retract(struct list_run *run, const char *subject, uint32_t source) {
    const struct item item = {
        .kind = ITEM_RETRACT,
        .retract = {list_run_id(run, subject), slice_of_text(list_sources[source]), list_run_subject(subject)}};
    list_run_say(run, &item);
}

static struct record_topic list_run_topic(const struct list_run *run) {
    struct machine_topic topic;
    MUST(machine_find_topic(group_machine(run->group), slice_of_text(TOPIC_THREATS), &topic));
    return topic.record;
}

struct item list_run_proposal(const struct list_run *run) {
    const struct record_topic topic = list_run_topic(run);
    return (struct item){.kind = ITEM_TOPIC, .topic = {.name = topic.name, .terms = topic.terms}};
}

/* What all members do. The liars go along, since the honest ones alone are no quorum. */

static void list_run_reconfigure(struct list_run *run, struct reconfigure change) {
    change.epoch = group_roster(run->group)->epoch;
    list_run_say(run, &(struct item){.kind = ITEM_RECONFIGURE, .reconfigure = change});
}

static void list_run_decide(struct list_run *run) {
    enum list_event event = run->round == LIST_EVENT_ROUND ? run->config->attack->event : LIST_NO_EVENT;
    bool adopts = run->config->moves && run->config->rules < RULES_WITNESSES && run->round == LIST_ADOPT_ROUND;
    if (run->config->attack->event == LIST_SMALL_BUDGET && run->round == 0)
        list_run_reconfigure(run, (struct reconfigure){.change = CHANGE_BUDGET, .budget = run->budget});
    if (run->config->moves && run->round == LIST_MOVE_ROUND)
        list_run_reconfigure(run, (struct reconfigure){.change = CHANGE_RULES, .rules = RULES_NEWEST});
    if (event == LIST_NEW_KEY) {
        struct reconfigure change = {.change = CHANGE_KEY};
        uint8_t secret[SECRET_BYTES];
        ed25519_from_seed((const uint8_t[ED25519_SEED_BYTES]){0, 2}, secret, change.key);
        list_run_reconfigure(run, change);
    }
    if (event != LIST_NEW_TERMS && !adopts) return;
    struct item item = list_run_proposal(run);
    if (adopts) item.topic.terms.list.witnesses = WITNESSES_AUTO;
    item.topic.terms.lifetime_us /= 2;
    list_run_say(run, &item);
}

static void list_run_block(struct list_run *run) {
    run->rules = group_roster(run->group)->rules;
    for (run->member = 0; run->member < run->config->members; run->member++) {
        struct item answer = {.kind = ITEM_ANSWER};
        run->items = 0;
        if (machine_challenge(group_machine(run->group), run->member, &answer.answer.height, &answer.answer.digest) ==
            STATUS_OK)
            list_run_say(run, &answer);
        if (run->member < run->honest)
            list_world_act(run);
        else
            run->config->attack->act(run, run->member - run->honest);
        list_run_decide(run);
        group_emit_batch(run->group, run->member, run->now_us, false);
    }
    group_block(run->group);
    CHECK(machine_time_us(group_machine(run->group)) == run->now_us);
}

/* Judging. The promises are spelled out here, and not taken from the machine. */

static uint32_t list_run_minority(const struct list_config *config) { return (config->members - 1) / 3; }

static uint32_t list_run_witnesses(const struct list_config *config, bool is_default) {
    return is_default && list_run_minority(config) >= 3 ? list_run_minority(config) + 1 : 3;
}

static void list_run_judge(struct list_run *run, FILE *trace, struct list_figures *figures) {
    const struct list_config *config = run->config;
    bool is_default = config->rules >= RULES_WITNESSES || (config->moves && run->round >= LIST_ADOPT_ROUND);
    const struct list_promise promise = {run->liars, list_run_witnesses(config, is_default), 256};
    struct list_findings found =
        list_oracle_look(run->oracle, group_machine(run->group), slice_of_text(TOPIC_THREATS), promise);
    if (config->moves && run->round <= LIST_MOVE_ROUND) return;
    if (config->moves && !is_default) found.faults[LIST_ADDED] = 0;
    run->is_settled = found.is_settled;
    run->is_moving &= !found.is_settled;
    if (run->is_moving) found.faults[LIST_SWOLLEN] = 0;
    figures->freed = num_max_u64(figures->freed, found.freed);
    figures->lines = num_max_u64(figures->lines, found.lines);
    figures->delay = num_max_u64(figures->delay, found.delay);
    figures->refused = num_max_u64(figures->refused, run->refused);
    figures->owed = num_max_u64(figures->owed, found.owed);
    figures->held = num_max_u64(figures->held, found.held);
    figures->lag = num_max_u64(figures->lag, found.lag);
    for (uint32_t f = 0; f < LIST_FAULTS; f++) {
        figures->faults[f] = num_max_u64(figures->faults[f], found.faults[f]);
        if (trace == NULL || found.faults[f] == 0) continue;
        (void)fprintf(trace, "%s, %u members, seed %llu%s, block %u: %s: %s\n", config->attack->name, config->members,
                      (unsigned long long)config->seed, config->moves ? ", moving" : "", run->round,
                      list_fault_text((enum list_fault)f), found.examples[f] != NULL ? found.examples[f] : "-");
    }
}

static void list_run_on_refused(void *context, uint32_t member, const struct item *item, enum status why) {
    struct list_run *run = context;
    (void)item;
    run->refused += member < run->honest && why == STATUS_STATE_FULL;
}

static bool list_run_goes_on(const struct list_run *run) {
    enum list_event event = run->config->attack->event;
    bool may_wait = (event == LIST_TARGETS || event == LIST_SMALL_BUDGET) && !run->is_settled;
    return run->round < LIST_ROUNDS || (may_wait && run->round < LIST_SIEGE_ROUNDS_MAX);
}

uint64_t list_figures_faults(const struct list_figures *figures) {
    uint64_t faults = figures->unsettled + figures->refused;
    for (uint32_t f = 0; f < LIST_FAULTS; f++) faults += figures->faults[f];
    return faults;
}

void lists_run(const struct list_config *config, FILE *trace, struct list_figures *figures) {
    struct list_run run = {.config = config,
                           .group = group_new_by(config->members, config->rules),
                           .oracle = list_oracle_new(),
                           .dice = prng_seeded(config->seed),
                           .liars = (uint32_t)num_min_u64(list_run_minority(config), config->attack->liars_max),
                           .now_us = LIST_BEGIN_US,
                           .is_moving = config->moves};
    group_listen(run.group, (struct group_ears){.context = &run, .refused = list_run_on_refused});
    run.honest = config->members - run.liars;
    group_block(run.group);
    list_world_plan(&run, list_run_witnesses(config, config->rules >= RULES_WITNESSES || config->moves));
    for (; list_run_goes_on(&run); run.round++, run.now_us += LIST_ROUND_US) {
        list_run_block(&run);
        list_run_judge(&run, trace, figures);
    }
    figures->runs++;
    figures->unsettled += !run.is_settled;
    free(run.state);
    free(run.plans);
    list_oracle_free(run.oracle);
    group_free(run.group);
}
