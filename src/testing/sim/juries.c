/* A calibrated jury (--topics) must meet all that can befall a case. So honest members come late, abstain and disagree, at odds
 * around those that a verdict needs, while the jury's terms change and it ends. sim/jury_model.c checks the results. */
#include "base/rules.h"
#include "machine/topic_reads.h"
#include "sim/world.h"
#include "wire/juries/round.h"

enum { JURY_ONE_IN_MOST = 6, JURY_CASES_AT_ONCE = 4, JURY_CASE_EVERY_US = 500000 };

/* Spot checks need more cases. */
static uint64_t sim_jury_pace(const struct sim *sim) { return sim->config.has_checks ? 4 : 1; }

/* Older rules draw nothing, so their seeds keep their runs. */
bool sim_has_cases(const struct sim *sim) {
    return sim->config.has_topics && sim->config.rules + sim->config.upgrades >= RULES_CALIBRATED;
}

/* In a list, some of these subjects would cover others. */
struct item_tell sim_ballot(const struct sim_member *body, uint64_t back, char ret_text[SIM_ROUND_BYTES]) {
    static const char *const stems[] = {"10.0.0.", "10.0.0.0/", "http://a.example/", "https://a.example/",
                                        "Fall \xc3\xa4 "};
    const uint64_t number = body->sim->now_us * sim_jury_pace(body->sim) / JURY_CASE_EVERY_US - back;
    const uint64_t kinds = sizeof stems / sizeof *stems;
    (void)snprintf(ret_text, SIM_ROUND_BYTES, "%s%u", stems[number % kinds], (uint32_t)(8 + number / kinds));
    struct item_tell tell = {.subject = {slice_of_text(SIM_JURY), slice_of_text(ret_text)},
                             .observation = slice_of_text(ROUND_VOTE),
                             .is_value = true,
                             .loglik_count = 1};
    if (machine_subject_id(body->machine, &tell.subject, &tell.question) != STATUS_OK)
        tell.question = (struct question_id){{1}};
    return tell;
}

static uint32_t sim_jury_classes(const struct sim *sim) { return sim->config.seed % 4 == 0 ? HYPOTHESES_MAX : 3; }

uint32_t sim_jury_class(const struct sim *sim, const struct question_id *question, uint32_t off) {
    return sim_jury_classes(sim) - 1 - (question->bytes[0] + off) % 3;
}

void sim_jury_proposal(const struct sim *sim, uint32_t one_in, struct item_topic *ret_topic) {
    static const char names[] = "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ+-";
    _Static_assert(sizeof names > HYPOTHESES_MAX, "one for each class");
    struct topic_terms *terms = &ret_topic->terms;
    *ret_topic = (struct item_topic){.name = slice_of_text(SIM_JURY)};
    topic_terms_default(MODE_PANEL, terms);
    terms->hypotheses_count = sim_jury_classes(sim);
    for (uint32_t j = 0; j < terms->hypotheses_count; j++) terms->hypotheses[j] = slice_of(names + j, 1);
    terms->lifetime_us = SIM_BALLOT_LIFE_US;
    terms->terms = (struct terms){.window_us = 100000, .one_in = one_in, .is_by_class = sim->config.seed % 3 == 0};
}

bool sim_jury_has_vote(const struct sim *sim, uint32_t member) {
    return !sim->liar[member] || sim_is_small(sim) || (sim->config.has_checks && sim->liars > sim_live(sim));
}

static void sim_jury_propose(struct sim *sim, bool may_end) {
    uint8_t names[CHECKERS_BYTES_MAX];
    struct item item = {.kind = ITEM_TOPIC};
    sim_jury_proposal(sim, (uint32_t)prng_between(&sim->workload, ONE_IN_MIN, JURY_ONE_IN_MOST), &item.topic);
    item.topic.is_end = may_end && prng_chance(&sim->workload, 1, 4);
    item.topic.terms.lifetime_us += prng_below(&sim->workload, 2 * SIM_BALLOT_LIFE_US);
    item.topic.terms.terms.window_us <<= prng_below(&sim->workload, 5);
    if (sim->config.rules + sim->config.upgrades >= RULES_DOCKETS) {
        struct jury_terms *jury = &item.topic.terms.jury;
        jury->is_early = prng_chance(&sim->workload, 1, 2);
        if (prng_chance(&sim->workload, 1, 2)) jury->deadline_us = prng_below(&sim->workload, SIM_BALLOT_LIFE_US);
    }
    if (sim->config.has_checks) sim_checks_choose(sim, names, &item.topic.terms.jury.checkers);
    for (uint32_t m = 0; m < sim->config.members; m++)
        if (sim_jury_has_vote(sim, m)) sim_topics_submit(sim, m, &item);
}

static void sim_jury_vote(struct sim *sim, uint32_t member, uint64_t back) {
    char text[SIM_ROUND_BYTES];
    struct item item = {.kind = ITEM_TELL, .tell = sim_ballot(&sim->members[member], back, text)};
    uint64_t slip = prng_below(&sim->workload, 12);
    item.tell.loglik[0] = BALLOT_ABSTAINS;
    if (slip > 0) {
        item.tell.loglik[0] = sim_jury_class(sim, &item.tell.question, slip == 1);
        item.tell.odds = (uint32_t)prng_between(&sim->workload, 1, INT64_C(6) * JURY_ONE_IN_MOST);
        if (sim->config.has_checks) item.tell.gap = prng_below(&sim->workload, 8) * BALLOT_GAP_ONE;
    }
    sim_topics_submit(sim, member, &item);
}

void sim_jury_act(struct sim *sim) {
    struct machine_topic topic;
    bool is_known = false;
    uint64_t newest = prng_chance(&sim->workload, 1, 6) ? prng_below(&sim->workload, 24) : 0;
    for (uint32_t m = 0; m < sim->config.members; m++) {
        const struct sim_member *body = &sim->members[m];
        for (uint64_t i = 0;
             i < JURY_CASES_AT_ONCE * sim_jury_pace(sim) && body->replica != NULL && !sim_attacker_owns_lane(body);
             i++) {
            if (machine_find_topic(body->machine, slice_of_text(SIM_JURY), &topic) != STATUS_OK) break;
            is_known = true;
            if (prng_chance(&sim->workload, 2, 3)) sim_jury_vote(sim, m, newest + i);
        }
    }
    if (!is_known || prng_chance(&sim->workload, 1, 12)) sim_jury_propose(sim, is_known);
}
