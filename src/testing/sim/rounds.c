/* Juries and series (--topics): what honest members vote and measure, and what must hold of sealed rounds. Honest members
 * agree, so liars may leave a round undecided, but never turn it. From RULES_ONE_VERDICT on, that holds under any
 * terms, and no round is sealed twice, although these members have no index to tell them that it was. */
#include "sim/world.h"

#include <stdlib.h>

#include "base/check.h"
#include "belief/juries/series.h"
#include "machine/topic_reads.h"
#include "wire/juries/round.h"

enum { SIM_ROUND_TOLERANCE = 10, SIM_ROUND_TRUTH = 1000 };

struct sim_sealed {
    struct question_id id;
    uint64_t leaf;
};

static const char *const sim_round_topics[SIM_ROUND_TOPICS] = {"secret", "open", "series"};

/* Subjects go by the second, so that new ones keep coming. */
struct item_subject sim_round_subject(uint64_t topic, uint64_t time_us, uint8_t ret_text[SIM_ROUND_BYTES]) {
    struct writer writer = writer_of(ret_text, SIM_ROUND_BYTES);
    round_subject_put(&writer, slice_of_text("r"), time_us);
    return (struct item_subject){slice_of_text(sim_round_topics[topic % SIM_ROUND_TOPICS]), writer_slice(&writer)};
}

static void sim_rounds_propose(struct sim *sim, uint64_t topic) {
    struct item item = {.kind = ITEM_TOPIC, .topic.name = slice_of_text(sim_round_topics[topic])};
    struct topic_terms *terms = &item.topic.terms;
    item.topic.is_end = prng_chance(&sim->workload, 1, 8);
    topic_terms_default(topic == 2 ? MODE_NUMBER : MODE_PANEL, terms);
    terms->jury.is_secret = topic == 0;
    terms->lifetime_us = (uint64_t)prng_between(&sim->workload, 3000000, 10000000);
    terms->terms.window_us = (uint64_t)prng_between(&sim->workload, 100000, 2000000);
    if (sim->genesis.rules >= RULES_ONE_VERDICT)
        terms->terms.min_contributors = (uint32_t)prng_below(&sim->workload, 2);
    if (topic_is_series(terms)) {
        terms->series.period_s = 1;
        terms->terms.decide_at = SIM_ROUND_TOLERANCE;
        terms->terms.cap = series_cap(SIM_ROUND_TOLERANCE);
    }
    for (uint32_t m = 0; m < sim->config.members; m++)
        if (!sim->liar[m]) sim_topics_submit(sim, m, &item);
}

/* False if the member knows no such topic. */
static bool sim_rounds_report(struct sim *sim, struct sim_member *body, struct item_subject subject) {
    const struct machine *machine = replica_machine(body->replica);
    struct item item = {
        .kind = ITEM_TELL,
        .tell = {.subject = subject, .observation = slice_of_text(ROUND_VOTE), .is_value = true, .loglik_count = 1}};
    struct machine_topic topic;
    if (machine_find_topic(machine, subject.topic, &topic) != STATUS_OK) return false;
    MUST(machine_subject_id(machine, &subject, &item.tell.question));
    if (topic_is_series(&topic.record.terms))
        item.tell.loglik[0] = SIM_ROUND_TRUTH + prng_between(&sim->workload, 0, 2);
    if (!topic.record.terms.jury.is_secret || replica_hide_vote(body->replica, &item.tell) == STATUS_OK)
        sim_topics_submit(sim, body->number, &item);
    return true;
}

void sim_rounds_act(struct sim *sim) {
    uint8_t text[SIM_ROUND_BYTES];
    uint64_t topic = prng_below(&sim->workload, SIM_ROUND_TOPICS);
    bool is_known = false;
    uint64_t time_us = sim_time(&sim->members[0]).wall_us;
    if (sim->genesis.rules >= RULES_ONE_VERDICT && prng_chance(&sim->workload, 1, 2))
        time_us -= num_min_u64(time_us, prng_below(&sim->workload, 12000000));
    const struct item_subject subject = sim_round_subject(topic, time_us, text);
    for (uint32_t m = 0; m < sim->config.members; m++)
        if (!sim->liar[m] && sim->members[m].replica != NULL && prng_chance(&sim->workload, 9, 10))
            is_known |= sim_rounds_report(sim, &sim->members[m], subject);
    if (!is_known || prng_chance(&sim->workload, 1, 16)) sim_rounds_propose(sim, topic);
}

static void sim_rounds_check_one(struct sim_member *body, uint64_t index) {
    struct sim *sim = body->sim;
    const struct machine *machine = replica_machine(body->replica);
    struct record_belief belief;
    struct machine_round round;
    MUST(machine_belief_at(machine, index, &belief));
    if (machine_round(machine, index, &round) && !round.is_opening && belief.contributors > 0 &&
        slice_equal(belief.topic, slice_of_text("secret")))
        sim_violation(sim, "a secret ballot counts before voting has closed", "at member %u", body->number);
    if (!record_belief_is_round(&belief) || belief.status != QUESTION_DECIDED) return;
    if (record_belief_is_case(&belief)) return; /* honest members disagree there (sim/juries.c) */
    sim->report.rounds++;
    CHECK(belief.height > 0 && belief.height <= sim->finals_count);
    if (sim->liars > sim->finals[belief.height - 1].heads / 4) return;
    int64_t off = belief.value - SIM_ROUND_TRUTH;
    if (belief.about.is_number ? off < -SIM_ROUND_TOLERANCE || off > 2 + SIM_ROUND_TOLERANCE : belief.top != 0)
        sim_violation(sim, "liars have turned a round", "%.*s, at member %u", (int)belief.title.bytes,
                      belief.title.data, body->number);
}

void sim_check_round_leaf(struct sim_member *body, uint64_t index, struct slice bytes) {
    struct sim *sim = body->sim;
    struct record_belief belief;
    enum record_kind kind;
    if (!sim->config.has_topics || sim->genesis.rules < RULES_ONE_VERDICT || sim->liar[body->number]) return;
    if (record_belief_read(bytes, &kind, &belief) != STATUS_OK || !record_belief_is_round(&belief)) return;
    sim_jury_check_verdict(body, index, &belief);
    sim_tracks_check_verdict(body, &belief);
    if (sim->config.changes == 0 && belief.items <= quorum_minority(sim->config.members - sim->config.vacant))
        sim_violation(sim, "a minority has sealed a round", "%.*s, at member %u", (int)belief.title.bytes,
                      belief.title.data, body->number);
    for (size_t i = 0; i < sim->sealed_count; i++) {
        if (!question_id_equal(&sim->sealed[i].id, &belief.question)) continue;
        if (sim->sealed[i].leaf != index)
            sim_violation(sim, "a round has two verdicts", "%.*s, at member %u", (int)belief.title.bytes,
                          belief.title.data, body->number);
        return;
    }
    struct sim_sealed *more = realloc(sim->sealed, (sim->sealed_count + 1) * sizeof *more);
    CHECK(more != NULL);
    sim->sealed = more;
    sim->sealed[sim->sealed_count++] = (struct sim_sealed){belief.question, index};
}

void sim_check_rounds(struct sim_member *body) {
    const struct machine *machine = replica_machine(body->replica);
    struct question_id id;
    uint64_t index;
    for (bool is_more = machine_subject_next(machine, NULL, &index); is_more;
         is_more = machine_subject_next(machine, &id, &index)) {
        id = machine_subject(machine, index).id;
        sim_rounds_check_one(body, index);
    }
}
