/* A topic of questions (--record) must keep its track record through all that can befall it. So sensors fall silent and fail for a while,
 * liars report the opposite, and the checkers are late, slip, lie and correct themselves, while the terms change. oracle/track_oracle.h checks
 * the results, as the first honest member executes each height. */
#include <inttypes.h>

#include "base/heap.h"
#include "codec/cbor.h"
#include "machine/questions/polls.h"
#include "machine/topic_reads.h"
#include "oracle/track_oracle.h"
#include "sim/world.h"
#include "wire/juries/round.h"

enum { TRACKS_TICK_US = 100000, TRACKS_PER_TICK = 6, TRACKS_SPELL_US = 1500000 };
/* Their names must fit the terms. */
enum { SIM_TRACKS_NAMED_MAX = 64 };

/* More than eight take a second word in a row. */
static uint32_t sim_tracks_hypotheses(const struct sim *sim) {
    return sim->config.seed % 4 == 0 ? TRACK_HYPOTHESES_MAX : 2 + sim->config.seed % 2;
}

/* Mostly one of the last two hypotheses, or the next one. A verdict takes some answers for each of the others too. */
static uint32_t sim_tracks_truth(const struct sim *sim, const struct question_id *question, bool is_other) {
    const uint32_t count = sim_tracks_hypotheses(sim);
    return count - 1 - (question->bytes[0] + (uint32_t)is_other) % (question->bytes[2] % 2 == 0 ? count : 2);
}

/* Whether the run is in a spell of this kind, which takes about one part in eight of its time. */
static bool sim_tracks_in_spell(const struct sim *sim, uint64_t kind) {
    struct prng dice = prng_seeded(sim->config.seed << 20 ^ sim->now_us / TRACKS_SPELL_US << 2 ^ kind);
    return prng_chance(&dice, 1, 8);
}

/* The workload. */

static bool sim_tracks_name_precedes(const void *a, const void *b) {
    return slice_precedes(*(const struct slice *)a, *(const struct slice *)b);
}

/* The members of a set, or this one if it has none. They are written into the room. */
static struct name_list sim_tracks_names(const struct sim_member *body, const struct member_set *members,
                                         struct writer *room) {
    const struct roster *roster = machine_roster(body->machine);
    const size_t at = room->bytes;
    struct slice names[MEMBERS_MAX];
    uint32_t count = 0;
    for (uint32_t m = 0; m < roster->members; m++)
        if (roster_has(roster, m) && member_set_has(members, m)) names[count++] = slice_of_text(roster->names[m]);
    if (count == 0) names[count++] = slice_of_text(roster->names[body->number]);
    heap_sort(names, count, sizeof *names, sim_tracks_name_precedes);
    for (uint32_t i = 0; i < count; i++) cbor_put_text(room, names[i]);
    return (struct name_list){count, slice_of(room->data + at, room->bytes - at)};
}

void sim_tracks_proposal(const struct sim_member *body, uint32_t checker, uint32_t one_in, struct writer *room,
                         struct item_topic *ret_topic) {
    static const char names[TRACK_HYPOTHESES_MAX + 1] = "0123456789abcdef";
    struct member_set lone = {0};
    struct topic_terms *terms = &ret_topic->terms;
    *ret_topic = (struct item_topic){.name = slice_of_text(SIM_TRACKED)};
    topic_terms_default(MODE_TRACKED, terms);
    terms->hypotheses_count = sim_tracks_hypotheses(body->sim);
    for (uint32_t h = 0; h < terms->hypotheses_count; h++) terms->hypotheses[h] = slice_of(names + h, 1);
    terms->lifetime_us = SIM_BALLOT_LIFE_US;
    terms->terms = (struct terms){.window_us = TRACKS_TICK_US, .one_in = one_in};
    terms->jury.deadline_us = UINT64_C(10) * TRACKS_TICK_US;
    (void)member_set_add(&lone, checker);
    terms->track.checkers = sim_tracks_names(body, &lone, room);
    terms->track.answers_needed = 1;
    terms->track.waiting_max = TRACK_WAITING_DEFAULT_13;
    terms->track.answer_within_us = 2 * TRACK_ANSWER_WITHIN_MIN_US;
}

static struct name_list sim_tracks_most(struct sim *sim, const struct sim_member *witness, struct writer *room) {
    struct member_set members = {0};
    for (uint32_t m = 0; m < sim->config.members && m < SIM_TRACKS_NAMED_MAX; m++)
        if (prng_chance(&sim->workload, 5, 6)) (void)member_set_add(&members, m);
    return sim_tracks_names(witness, &members, room);
}

/* The terms come with a lone checker, and one time in four they keep it. */
static void sim_tracks_choose_roles(struct sim *sim, const struct sim_member *witness, struct writer *room,
                                    struct track_terms *terms) {
    const uint64_t kind = prng_below(&sim->workload, 4);
    if (kind > 0) terms->checkers = kind == 1 ? sim_tracks_most(sim, witness, room) : (struct name_list){0};
    if (kind > 0)
        terms->answers_needed = (uint32_t)prng_below(&sim->workload, kind == 1 ? terms->checkers.count + 1 : 3);
    if (kind > 0) terms->check_one_in = 1;
    if (prng_chance(&sim->workload, 1, 4)) terms->stations = sim_tracks_most(sim, witness, room);
    if (prng_chance(&sim->workload, 1, 2)) terms->waiting_max = 0;
    terms->restarts += prng_chance(&sim->workload, 1, 6);
}

/* Most changes keep the record. Submitting can execute a block, so the proposal borrows nothing from the state. */
static void sim_tracks_propose(struct sim *sim, const struct sim_member *witness, const struct topic_terms *now) {
    uint8_t names[3 * TRACK_CHECKERS_BYTES_MAX];
    struct writer room = writer_of(names, sizeof names);
    struct item item = {.kind = ITEM_TOPIC};
    struct topic_terms *terms = &item.topic.terms;
    const bool has_stakes = machine_roster(witness->machine)->rules >= RULES_STAKES;
    sim_tracks_proposal(witness, (uint32_t)prng_below(&sim->workload, sim->config.members),
                        3 + (uint32_t)prng_below(&sim->workload, 3), &room, &item.topic);
    if (now != NULL && !has_stakes && prng_chance(&sim->workload, 3, 4)) {
        terms->terms.one_in = now->terms.one_in;
        terms->track.checkers = name_list_unite(now->track.checkers, (struct name_list){0}, &room);
    }
    terms->track.check_one_in += prng_chance(&sim->workload, 1, 3);
    terms->track.waiting_max = 10u << prng_below(&sim->workload, 5);
    terms->track.restarts = now != NULL ? now->track.restarts : 0;
    if (has_stakes) sim_tracks_choose_roles(sim, witness, &room, &terms->track);
    terms->track.answer_within_us =
        TRACK_ANSWER_WITHIN_MIN_US + prng_below(&sim->workload, 2 * TRACK_ANSWER_WITHIN_MIN_US);
    item.topic.is_end = now != NULL && prng_chance(&sim->workload, 1, 12);
    for (uint32_t m = 0; m < sim->config.members; m++)
        if (!sim_attacker_owns_lane(&sim->members[m])) sim_topics_submit(sim, m, &item);
}

struct item_tell sim_tracks_report(const struct sim_member *body, uint64_t back, char ret_text[SIM_ROUND_BYTES]) {
    (void)snprintf(ret_text, SIM_ROUND_BYTES, "q%" PRIu64,
                   body->sim->now_us / TRACKS_TICK_US * TRACKS_PER_TICK - back);
    struct item_tell tell = {.subject = {slice_of_text(SIM_TRACKED), slice_of_text(ret_text)},
                             .observation = slice_of_text(ROUND_REPORT),
                             .loglik_count = sim_tracks_hypotheses(body->sim)};
    if (machine_subject_id(body->machine, &tell.subject, &tell.question) != STATUS_OK)
        tell.question = (struct question_id){{1}};
    return tell;
}

static void sim_tracks_tell(struct sim *sim, uint32_t member, uint64_t back) {
    char text[SIM_ROUND_BYTES];
    struct item item = {.kind = ITEM_TELL, .tell = sim_tracks_report(&sim->members[member], back, text)};
    const bool is_false = sim->liar[member] || (sim_tracks_in_spell(sim, 0) && back % 2 == 0);
    for (uint32_t h = 0; h < item.tell.loglik_count; h++)
        item.tell.loglik[h] = prng_between(&sim->workload, 0, 6 * QUANTA_PER_NAT);
    item.tell.loglik[sim_tracks_truth(sim, &item.tell.question, is_false)] += 12 * QUANTA_PER_NAT;
    sim_topics_submit(sim, member, &item);
}

/* The reference is down for one question in sixteen. A liar says the opposite. */
static int32_t sim_tracks_vote(struct sim *sim, const struct sim_member *checker, const struct waiting_question *one,
                               uint64_t slip) {
    if (slip == 0) return TRUTH_UNKNOWN;
    if (one->votes.bytes > 0 && one->id.bytes[1] % 16 == 0) return TRUTH_OUTAGE;
    return (int32_t)sim_tracks_truth(sim, &one->id,
                                     slip == 1 || (one->votes.bytes > 0 && sim->liar[checker->number]));
}

/* Submitting can execute a block, so the answers are gathered first. */
static void sim_tracks_answer(struct sim *sim, const struct sim_member *checker) {
    struct item_truth truths[8 * TRACKS_PER_TICK];
    size_t count = 0;
    for (struct waiting_question one = {.link = 0};
         count < sizeof truths / sizeof *truths &&
         machine_waiting_next(checker->machine, slice_of_text(SIM_TRACKED), false, &one);) {
        const uint32_t said = one.votes.bytes > 0 ? vote_value(one.votes.data[checker->number]) : one.question.answer;
        const uint64_t slip = prng_below(&sim->workload, 100);
        const bool is_content =
            said == polls_value_of(&(struct item_truth){.value = sim_tracks_vote(sim, checker, &one, 2)});
        if (!one.is_drawn || is_content || one.question.answer == TRACK_PASSED_OVER || slip >= 60) continue;
        truths[count++] = (struct item_truth){one.id, sim_tracks_vote(sim, checker, &one, slip), said != TRACK_NONE};
    }
    for (size_t i = 0; i < count; i++)
        sim_topics_submit(sim, checker->number, &(struct item){.kind = ITEM_TRUTH, .truth = truths[i]});
}

static bool sim_tracks_find(const struct sim_member *body, struct machine_topic *ret_topic) {
    return body->replica != NULL &&
           machine_find_topic(body->machine, slice_of_text(SIM_TRACKED), ret_topic) == STATUS_OK &&
           topic_is_tracked(&ret_topic->record.terms);
}

static void sim_tracks_act(struct sim *sim, const struct sim_member *body) {
    struct machine_topic topic;
    for (uint64_t back = 0; back < TRACKS_PER_TICK && sim_tracks_find(body, &topic); back++)
        if (prng_chance(&sim->workload, 15, 16)) sim_tracks_tell(sim, body->number, back);
    if (!sim_tracks_find(body, &topic) || sim_tracks_in_spell(sim, 1) || sim_tracks_in_spell(sim, 2)) return;
    if (member_set_has(&machine_track_roles(body->machine, topic.record.name)->checkers, body->number))
        sim_tracks_answer(sim, body);
}

void sim_on_tracks(struct sim *sim) {
    const struct sim_member *witness = &sim->members[prng_below(&sim->workload, sim->config.members)];
    struct machine_topic topic;
    sim_schedule(sim, (struct sim_event){.at_us = sim->now_us + TRACKS_TICK_US, .kind = ON_TRACKS});
    if (sim->quiet) return;
    for (uint32_t m = 0; m < sim->config.members; m++)
        if (!sim_attacker_owns_lane(&sim->members[m])) sim_tracks_act(sim, &sim->members[m]);
    if (witness->replica == NULL || !roster_has(machine_roster(witness->machine), witness->number)) return;
    const bool is_known = sim_tracks_find(witness, &topic);
    if (prng_chance(&sim->workload, 1, is_known ? 40 : 3))
        sim_tracks_propose(sim, witness, is_known ? &topic.record.terms : NULL);
    if (prng_chance(&sim->workload, 1, 40)) sim_succeed_at_newest(sim);
}

/* The oracle. */

/* NULL unless it follows this member now. */
static struct track_oracle *sim_tracks_oracle(const struct sim_member *body) {
    struct sim *sim = body->sim;
    if (!sim->config.has_record || !sim_honest(body) || machine_height(body->machine) <= sim->finals_count)
        return NULL;
    if (sim->track_oracle == NULL) sim->track_oracle = track_oracle_new(SIM_TRACKED);
    return sim->track_oracle;
}

void sim_tracks_executed(struct sim_member *body, uint32_t member, const struct item *item) {
    struct track_oracle *oracle = sim_tracks_oracle(body);
    if (oracle != NULL) track_oracle_hear_item(oracle, body->machine, member, item);
}

void sim_tracks_check_verdict(struct sim_member *body, const struct record_belief *verdict) {
    struct track_oracle *oracle = sim_tracks_oracle(body);
    if (oracle != NULL) track_oracle_hear_verdict(oracle, body->machine, verdict);
}

void sim_tracks_check_height(struct sim_member *body) {
    struct track_oracle *oracle = sim_tracks_oracle(body);
    struct sim *sim = body->sim;
    struct member_set liars = {0};
    if (oracle == NULL) return;
    for (uint32_t m = 0; m < sim->config.members; m++)
        if (sim->liar[m]) (void)member_set_add(&liars, m);
    const char *difference = track_oracle_check(oracle, body->machine, &liars);
    if (difference != NULL)
        sim_violation(sim, "a track record is not what the model gives", "%s, at height %" PRIu64, difference,
                      machine_height(body->machine));
    const struct track_oracle_tally tally = track_oracle_tally(oracle);
    sim->report.tracked_verdicts = tally.sealed[REASON_NONE];
    sim->report.tracked = 0;
    for (size_t reason = 0; reason < TRACK_REASONS; reason++) sim->report.tracked += tally.sealed[reason];
}
