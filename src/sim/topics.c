/* Topics (--topics): what honest members report and vote for, and what must hold of the lists. The topics are `threats`,
 * t1 and t2. Their terms change, but always take three members to list a subject. */
#include "sim/world.h"

#include "base/check.h"
#include "base/rules.h"
#include "belief/question.h"
#include "machine/topic_reads.h"

/* Honest members leave the other subjects to the liars. */
enum { HONEST_SUBJECTS = SIM_SUBJECTS / 2, LIARS_TOLERATED = 2 };

struct item_subject sim_subject(uint64_t topic, uint64_t subject) {
    static const char *const topics[SIM_TOPICS] = {TOPIC_THREATS, "t1", "t2"};
    static const char *const subjects[SIM_SUBJECTS] = {"s0", "s1", "s2", "s3", "s4", "s5", "s6", "s7"};
    return (struct item_subject){slice_of_text(topics[topic % SIM_TOPICS]),
                                 slice_of_text(subjects[subject % SIM_SUBJECTS])};
}

void sim_topics_submit(struct sim *sim, uint32_t member, const struct item *item) {
    enum status status = sim_submit(sim, member, item);
    (void)status;
}

static void topics_vote(struct sim *sim) {
    struct item item = {.kind = ITEM_TOPIC, .topic.name = sim_subject(prng_next(&sim->workload), 0).topic};
    struct topic_terms *terms = &item.topic.terms;
    item.topic.is_end = prng_chance(&sim->workload, 1, 4);
    topic_terms_threats(terms);
    terms->lifetime_us = (uint64_t)prng_between(&sim->workload, 1000000, 10000000);
    if (prng_chance(&sim->workload, 1, 3)) {
        terms->terms.min_support = LIARS_TOLERATED + 1;
        terms->terms.cap <<= prng_below(&sim->workload, 3);
    }
    if (prng_chance(&sim->workload, 1, 4)) terms->hypotheses[terms->hypotheses_count++] = slice_of_text("unknown");
    for (uint32_t m = 0; m < sim->config.members; m++)
        if (!sim->liar[m]) sim_topics_submit(sim, m, &item);
}

/* As clients did before there were topics; the move to their rules converts the question. */
static void topics_import(struct sim *sim, uint32_t member, struct item_tell *tell) {
    struct topic_terms threats;
    topic_terms_threats(&threats);
    const struct item item = {.kind = ITEM_ASK,
                              .ask = {.title = tell->subject.text,
                                      .hypotheses_count = 2,
                                      .hypotheses = {threats.hypotheses[0], threats.hypotheses[1]},
                                      .mode = threats.mode,
                                      .cap = threats.terms.cap,
                                      .rho_thousandths = threats.terms.rho_thousandths,
                                      .decide_at = QUESTION_DECIDE_AT_DEFAULT,
                                      .window_us = QUESTION_WINDOW_DEFAULT_US,
                                      .about = {.subject = tell->subject.text, .lifetime_us = threats.lifetime_us}}};
    item_shared_id(&item.ask, &tell->question);
    tell->subject = (struct item_subject){0};
    sim_topics_submit(sim, member, &item);
}

static void topics_report(struct sim *sim, uint32_t member, struct item_subject subject) {
    const struct machine *machine = replica_machine(sim->members[member].replica);
    struct item item = {.kind = ITEM_TELL, .tell = {.subject = subject, .loglik_count = 2}};
    struct machine_topic topic;
    item.tell.observation = slice_of_text(prng_chance(&sim->workload, 1, 4) ? "a second source" : "a source");
    item.tell.loglik[0] = prng_between(&sim->workload, -QUANTA_PER_NAT, 6 * QUANTA_PER_NAT);
    if (machine_find_topic(machine, subject.topic, &topic) == STATUS_OK) {
        MUST(machine_subject_id(machine, &subject, &item.tell.question));
        item.tell.loglik_count = topic.record.terms.hypotheses_count;
    } else {
        topics_import(sim, member, &item.tell);
    }
    if (prng_chance(&sim->workload, 1, 8))
        item = (struct item){.kind = ITEM_RETRACT,
                             .retract = {item.tell.question, item.tell.observation, item.tell.subject}};
    sim_topics_submit(sim, member, &item);
}

void sim_topics_act(struct sim *sim) {
    if (!prng_chance(&sim->workload, 2, sim->config.members)) return;
    if (prng_chance(&sim->workload, 1, 2)) sim_rounds_act(sim);
    if (prng_chance(&sim->workload, 1, 4)) topics_vote(sim);
    uint64_t topic = prng_next(&sim->workload);
    const struct item_subject subject = sim_subject(topic, prng_below(&sim->workload, HONEST_SUBJECTS));
    for (uint32_t m = 0; m < sim->config.members; m++)
        if (!sim->liar[m] && sim->members[m].replica != NULL && prng_chance(&sim->workload, 3, sim->config.members))
            topics_report(sim, m, subject);
}

static void topics_check_entry(void *context, const struct list_entry *entry, const struct question_id *id) {
    struct sim_member *body = context;
    struct sim *sim = body->sim;
    const struct machine *machine = replica_machine(body->replica);
    struct record_belief belief;
    uint64_t index;
    bool is_backed = false;
    MUST(machine_find_question(machine, id, &index));
    MUST(machine_belief_at(machine, index, &belief));
    for (uint32_t i = 0; i < machine_subject(machine, index).reports; i++) {
        struct machine_report report;
        machine_subject_report(machine, index, i, &report);
        is_backed = is_backed || (!sim->liar[report.member] && (entry->outcome != 0 || report.ratios[0] > 0));
        if (machine_time_us(machine) - report.told_us >= belief.about.lifetime_us)
            sim_violation(sim, "an expired report still counts", "one of member %u", report.member);
    }
    sim->report.listed++;
    if (sim->liars <= LIARS_TOLERATED && (!is_backed || entry->subject.data[1] >= '0' + HONEST_SUBJECTS))
        sim_violation(sim, "a subject is listed that no honest member reported", "%.*s, at member %u",
                      (int)entry->subject.bytes, entry->subject.data, body->number);
}

void sim_check_topics(struct sim_member *body) {
    const struct machine *machine = replica_machine(body->replica);
    for (struct machine_topic topic = {0}; machine_topic_next(machine, topic.record.name, &topic);)
        MUST(machine_list_each(machine, topic.record.name, topics_check_entry, body));
    sim_check_rounds(body);
}
