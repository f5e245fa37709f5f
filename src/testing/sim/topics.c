/* Topics (--topics): what honest members report and vote for. The lists are `threats`, t1 and t2, and their terms change.
 *
 * A run that never has rules 6 draws nothing for them, so that its seed repeats what it found under older rules. */
#include "sim/world.h"

#include "base/check.h"
#include "base/rules.h"
#include "belief/question.h"
#include "machine/sweep.h"
#include "machine/topic_reads.h"

enum topics_family { FAMILY_NETWORKS, FAMILY_NAMES, FAMILY_TEXTS, TOPICS_FAMILIES };

/* Few enough to meet. Honest members leave the last ones to the liars. */
static const struct {
    uint32_t honest;
    const char *subjects[SIM_SUBJECTS];
} topics_families[TOPICS_FAMILIES] = {
    {6,
     {"100.64.0.0/10", "100.64.0.0/24", "100.64.0.17", "100.64.1.1", "2001:db8::/32", "2001:db8::1", "100.64.0.16/28",
      "0.0.0.0/0"}},
    {6,
     {"a.example", "b.a.example", "c.b.a.example", "http://b.a.example/p", "https://b.a.example/p",
      "https://c.b.a.example/", "d.a.example", "example"}},
    {4, {"s0", "s1", "s2", "s3", "s4", "s5", "s6", "s7"}},
};

/* More rows than a block settles for a changed cover. */
enum { TOPICS_CROWD = 3 * SETTLE_STEP };

bool sim_has_covers(const struct sim *sim) { return sim->config.rules >= RULES_WITNESSES || sim->config.upgrades; }

static enum topics_family topics_family_of(const struct sim *sim, uint64_t topic) {
    if (!sim_has_covers(sim)) return FAMILY_TEXTS;
    return (topic % SIM_TOPICS + (sim->config.is_crowded ? 0 : sim->config.seed)) % 2 == 0 ? FAMILY_NETWORKS
                                                                                           : FAMILY_NAMES;
}

struct item_subject sim_subject(const struct sim *sim, uint64_t topic, uint64_t subject) {
    static const char *const topics[SIM_TOPICS] = {TOPIC_THREATS, "t1", "t2"};
    const char *text = topics_families[topics_family_of(sim, topic)].subjects[subject % SIM_SUBJECTS];
    return (struct item_subject){slice_of_text(topics[topic % SIM_TOPICS]), slice_of_text(text)};
}

bool sim_is_left_to_liars(const struct sim *sim, struct slice subject) {
    for (uint32_t topic = 0; topic < SIM_TOPICS; topic++)
        for (uint32_t i = 0; i < topics_families[topics_family_of(sim, topic)].honest; i++)
            if (slice_equal(sim_subject(sim, topic, i).text, subject)) return false;
    return true;
}

/* The move to the newest rules is the first change. */
static bool topics_has_witnesses(const struct sim *sim) {
    return sim->config.rules >= RULES_WITNESSES || (sim->config.upgrades && sim->newest_epoch > 0);
}

/* With small budgets, so that the few subjects use them up. */
static struct list_terms topics_draw_list_terms(struct sim *sim) {
    static const uint32_t witnesses[] = {WITNESSES_AUTO, WITNESSES_AUTO, WITNESSES_BY_TERMS, 2, 3};
    static const int32_t objections[] = {0, 1, 2, 8, OBJECTIONS_DEFAULT};
    struct list_terms list = {.witnesses = witnesses[prng_below(&sim->workload, 5)]};
    list.is_exact = prng_chance(&sim->workload, 1, 5);
    list.more_objections = objections[prng_below(&sim->workload, 5)] - OBJECTIONS_DEFAULT;
    return list;
}

void sim_topics_submit(struct sim *sim, uint32_t member, const struct item *item) {
    enum status status = sim_submit(sim, member, item);
    (void)status;
}

static void topics_vote(struct sim *sim) {
    struct item item = {.kind = ITEM_TOPIC, .topic.name = sim_subject(sim, prng_next(&sim->workload), 0).topic};
    struct topic_terms *terms = &item.topic.terms;
    item.topic.is_end = prng_chance(&sim->workload, 1, 4);
    topic_terms_threats(terms);
    terms->lifetime_us = (uint64_t)prng_between(&sim->workload, 1000000, 10000000);
    if (prng_chance(&sim->workload, 1, 3)) {
        terms->terms.min_support = SIM_LIARS_TOLERATED + 1;
        terms->terms.cap <<= prng_below(&sim->workload, 3);
    }
    if (prng_chance(&sim->workload, 1, 4)) terms->hypotheses[terms->hypotheses_count++] = slice_of_text("unknown");
    if (topics_has_witnesses(sim)) terms->list = topics_draw_list_terms(sim);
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

/* Mostly a full listing, now and then an exception, and with an end that falls into the run. */
static void topics_mark(struct sim *sim, uint32_t member, struct item_tell *tell) {
    struct cover_key key;
    uint64_t word = prng_below(&sim->workload, 8), reach = prng_below(&sim->workload, 2 * REACHES);
    if (word > 1) tell->loglik[0] = word == 2 ? 0 : 10 * QUANTA_PER_NAT;
    if (!topics_has_witnesses(sim)) return;
    if (cover_key_of(tell->subject.text, &key) == COVER_NAME)
        tell->marks.reach = reach < REACHES ? (enum reach_of_name)reach : REACH_AND_BELOW;
    tell->marks.is_by_hand = tell->loglik[0] < 0 && word == 0;
    /* Now and then a member unblocks, or insists. */
    if (machine_roster(replica_machine(sim->members[member].replica))->rules >= RULES_BUDGETS && word == 1) {
        tell->loglik[0] = reach % 2 == 0 ? -ITEM_LIMIT_QUANTA : ITEM_LIMIT_QUANTA;
        tell->marks.is_by_hand = true;
    }
    if (prng_chance(&sim->workload, 1, 4))
        tell->marks.until_us = sim_time(&sim->members[member]).wall_us + prng_below(&sim->workload, 5000000);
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
        if (sim_has_covers(sim)) topics_mark(sim, member, &item.tell);
    } else {
        topics_import(sim, member, &item.tell);
    }
    if (prng_chance(&sim->workload, 1, 8))
        item = (struct item){.kind = ITEM_RETRACT,
                             .retract = {item.tell.question, item.tell.observation, item.tell.subject}};
    sim_topics_submit(sim, member, &item);
}

/* One member fills the widest network with addresses that nobody else reports. */
static void topics_crowd(struct sim *sim, struct sim_member *body) {
    uint8_t bytes[ITEM_BYTES_MAX];
    char text[sizeof "100.255.255.255"];
    struct item item = {.kind = ITEM_TELL, .tell = {.observation = slice_of_text("a source"), .loglik_count = 1}};
    for (; sim->crowd < TOPICS_CROWD; sim->crowd++) {
        struct writer writer = writer_of(bytes, sizeof bytes);
        uint64_t seq;
        uint32_t index;
        (void)snprintf(text, sizeof text, "100.65.%u.%u", (uint8_t)(sim->crowd / 256), (uint8_t)sim->crowd);
        item.tell.subject = (struct item_subject){slice_of_text(TOPIC_THREATS), slice_of_text(text)};
        item.tell.loglik[0] = sim->crowd % 64 == 0 ? 0 : 10 * QUANTA_PER_NAT;
        if (machine_subject_id(replica_machine(body->replica), &item.tell.subject, &item.tell.question) != STATUS_OK)
            break;
        item_put(&writer, &item);
        if (replica_submit(body->replica, sim_time(body), writer_slice(&writer), (struct slice){0}, &seq, &index) !=
            STATUS_OK)
            break;
    }
    sim_after_input(body);
}

/* With covers, a subject takes most members to be listed. */
static void topics_report_together(struct sim *sim) {
    uint64_t topic = prng_next(&sim->workload), whole = sim_has_covers(sim) ? 4 : sim->config.members;
    uint64_t place = prng_below(&sim->workload, topics_families[topics_family_of(sim, topic)].honest);
    for (uint32_t m = 0; m < sim->config.members; m++)
        if (!sim->liar[m] && sim->members[m].replica != NULL && prng_chance(&sim->workload, 3, whole))
            topics_report(sim, m, sim_subject(sim, topic, place));
}

void sim_topics_act(struct sim *sim, uint32_t member) {
    struct sim_member *body = &sim->members[member];
    if (sim->config.is_crowded && sim->crowd < TOPICS_CROWD && sim_honest(body) && body->replica != NULL)
        topics_crowd(sim, body);
    if (sim->config.has_record || !prng_chance(&sim->workload, 2, sim->config.members)) return;
    if (sim_has_cases(sim)) sim_jury_act(sim);
    if (sim->config.has_checks) return;
    if (prng_chance(&sim->workload, 1, 2)) sim_rounds_act(sim);
    if (prng_chance(&sim->workload, 1, 4)) topics_vote(sim);
    for (uint32_t left = sim_has_covers(sim) ? 3 : 1; left > 0; left--) topics_report_together(sim);
}
