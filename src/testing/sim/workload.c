/* What clients do, drawn from the seed. */
#include <stdio.h>
#include <string.h>

#include "base/check.h"
#include "base/rules.h"
#include "belief/question.h"
#include "crypto/sha256.h"
#include "machine/questions/ownerless.h"
#include "sim/world.h"
#include "wire/juries/round.h"

/* A tell's content is its observation. */
enum status sim_submit(struct sim *sim, uint32_t number, const struct item *item) {
    struct sim_member *body = &sim->members[number];
    if (body->replica == NULL) return STATUS_UNAVAILABLE;
    uint8_t bytes[ITEM_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    item_put(&writer, item);
    CHECK(writer_status(&writer) == STATUS_OK);
    uint64_t seq;
    uint32_t index;
    bool has_content = item->kind == ITEM_TELL && item->tell.has_content;
    bool is_commitment = has_content && slice_equal(item->tell.observation, slice_of_text(ROUND_COMMITMENT));
    const struct slice content = has_content && !is_commitment ? item->tell.observation : slice_of(NULL, 0);
    TRY(replica_submit(body->replica, sim_time(body), writer_slice(&writer), content, &seq, &index));
    if (item->kind == ITEM_ASK && !mode_is_trimmed(item->ask.mode)) {
        sim->asks_number[sim->questions_count % 64] = item->ask.about.is_number;
        item_question_id(number, writer_slice(&writer), &sim->questions[sim->questions_count++ % 64]);
    }
    sim->report.submitted++;
    sim_after_input(body);
    return STATUS_OK;
}

/* Each member has one family of its own at a time. */
static struct slice family_of(const struct sim_member *member, char *text, size_t bytes) {
    (void)snprintf(text, bytes, "number %u of m%u", member->families, member->number);
    return slice_of_text(text);
}

/* A third of the questions are canaries and, independently, a third belong to a family. */
static void draw_purpose(struct sim *sim, uint32_t member, struct item_ask *ask, char *family, size_t bytes) {
    struct sim_secret *secret = &sim->members[member].secret;
    for (size_t i = 0; i < COMMITMENT_SALT_BYTES; i++) secret->salt[i] = (uint8_t)prng_next(&sim->workload);
    bool is_canary = prng_chance(&sim->workload, 1, 3);
    secret->hypothesis = is_canary ? (uint32_t)prng_below(&sim->workload, 2) : OPENING_ORDINARY;
    commitment_of(secret->salt, secret->hypothesis, &ask->commitment);
    if (ask->mode == MODE_PANEL && prng_chance(&sim->workload, 2, 3))
        ask->family = family_of(&sim->members[member], family, bytes);
}

/* If the rules allow, one question in eight asks for a number and two more are standing questions. */
static void choose_kind(struct sim *sim, struct item_ask *ask) {
    uint32_t turn = sim->questions_count % 8;
    bool is_number = turn == 5;
    if (sim->config.rules < 3 || ask->family.bytes > 0 || (turn != 3 && turn != 6 && !is_number)) return;
    ask->about.lifetime_us = 4000000;
    ask->decide_at = is_number ? QUANTA_PER_NAT : QUESTION_DECIDE_AT_DEFAULT;
    ask->cap = ask->decide_at - ask->decide_at / 2;
    ask->min_margin = 1;
    if (turn == 6) ask->about.subject = slice_of_text("lamp.example");
    if (!is_number) return;
    ask->about.is_number = true;
    ask->mode = MODE_NUMBER;
    ask->hypotheses_count = 0;
    ask->rho_thousandths = 0;
}

enum status sim_ask(struct sim *sim, uint32_t member, const char *title, uint64_t deadline_us) {
    struct question_parameters defaults = question_parameters_default(2, QUESTION_POOL);
    struct item item = {.kind = ITEM_ASK};
    char family[32];
    item.ask.title = slice_of_text(title);
    item.ask.hypotheses_count = 2;
    item.ask.hypotheses[0] = slice_of_text("yes");
    item.ask.hypotheses[1] = slice_of_text("no");
    item.ask.mode = prng_chance(&sim->workload, 1, 2) ? MODE_PANEL : MODE_POOL;
    item.ask.cap = defaults.cap;
    item.ask.decide_at = PARAMETER_LIMIT_QUANTA;
    item.ask.window_us = 5000000;
    item.ask.deadline_us = deadline_us;
    draw_purpose(sim, member, &item.ask, family, sizeof family);
    choose_kind(sim, &item.ask);
    /* A group that begins under older rules goes on asking panels, which are refused once it has moved. */
    if (item.ask.mode == MODE_PANEL && sim->config.rules >= RULES_NO_PANELS) {
        item.ask.mode = MODE_POOL;
        item.ask.family = slice_of(NULL, 0);
    }
    if (sim->config.has_topics) item.ask.min_support = (uint32_t)prng_below(&sim->workload, 3);
    item.ask.waits_for_all = item.ask.min_support == 2 && item.ask.about.lifetime_us == 0;
    enum status status = sim_submit(sim, member, &item);
    sim->members[member].secret.is_kept = status == STATUS_OK;
    if (status == STATUS_OK) sim->members[member].secret.question = sim->questions[(sim->questions_count - 1) % 64];
    return status;
}

/* Opens the commitment of its latest question. The replica refuses that before the verdict. */
static void workload_reveal(struct sim *sim, uint32_t member) {
    struct sim_secret *secret = &sim->members[member].secret;
    struct item item = {.kind = ITEM_REVEAL};
    if (!secret->is_kept) return;
    item.reveal.question = secret->question;
    item.reveal.hypothesis = secret->hypothesis;
    memcpy(item.reveal.salt, secret->salt, COMMITMENT_SALT_BYTES);
    if (sim_submit(sim, member, &item) == STATUS_OK) secret->is_kept = false;
}

static void workload_close_family(struct sim *sim, uint32_t member) {
    struct item item = {.kind = ITEM_CLOSE_FAMILY};
    char family[32];
    item.close_family.family = family_of(&sim->members[member], family, sizeof family);
    if (sim_submit(sim, member, &item) == STATUS_OK) sim->members[member].families++;
}

enum status sim_tell(struct sim *sim, uint32_t member, const char *observation, int64_t llr_quanta) {
    if (sim->questions_count == 0) return STATUS_UNKNOWN_QUESTION;
    struct item item = {.kind = ITEM_TELL};
    item.tell.question = sim->questions[(sim->questions_count - 1) % 64];
    item.tell.observation = slice_of_text(observation);
    item.tell.has_content = sim->config.has_topics;
    sha256_of(item.tell.observation, &item.tell.content);
    item.tell.loglik_count = 1;
    item.tell.loglik[0] = llr_quanta;
    item.tell.is_value = sim->asks_number[(sim->questions_count - 1) % 64];
    return sim_submit(sim, member, &item);
}

static void change_later(struct sim *sim) {
    uint64_t pause_us = 1 + prng_below(&sim->workload, 2 * UINT64_C(60000000) / sim->config.changes);
    sim_schedule(sim, (struct sim_event){.at_us = sim->now_us + pause_us, .kind = ON_CHANGE});
}

/* Every running honest member proposes to end its epoch. A small group needs its liars too, and some change their minds. Refusals are expected. */
void sim_propose_change(struct sim *sim) {
    for (uint32_t m = 0; m < sim->config.members; m++) {
        struct item item = {.kind = ITEM_RECONFIGURE};
        struct replica_status status;
        if ((sim->liar[m] && !sim_is_small(sim)) || sim->members[m].replica == NULL) continue;
        replica_status(sim->members[m].replica, &status);
        item.reconfigure = sim_epoch(sim, status.epoch)->change;
        if (sim_is_small(sim) && prng_chance(&sim->workload, 1, 10))
            item.reconfigure = (struct reconfigure){.epoch = status.epoch, .change = CHANGE_WITHDRAW};
        enum status submitted = sim_submit(sim, m, &item);
        (void)submitted;
    }
}

void sim_on_change(struct sim *sim) {
    if (sim->quiet) return;
    change_later(sim);
    sim_propose_change(sim);
}

static void submit_later(struct sim *sim, uint32_t member) {
    uint64_t pause_us = 1 + prng_below(&sim->workload, 2 * sim->config.submit_every_us);
    sim_schedule(sim, (struct sim_event){.at_us = sim->now_us + pause_us, .kind = ON_SUBMIT, .body = member});
}

void sim_start_workload(struct sim *sim) {
    for (uint32_t i = 0; i < sim->config.members && sim->config.submit_every_us > 0; i++) submit_later(sim, i);
    if (sim->config.changes > 0) change_later(sim);
    if (sim->config.has_checks) sim_schedule(sim, (struct sim_event){.at_us = sim->now_us, .kind = ON_CHECKS});
    if (sim->config.has_record) sim_schedule(sim, (struct sim_event){.at_us = sim->now_us, .kind = ON_TRACKS});
}

/* Half of the questions end with a verdict, and are followed by another one. */
static uint64_t draw_deadline_us(struct sim *sim) {
    if (prng_chance(&sim->workload, 1, 2)) return 0;
    return (uint64_t)prng_between(&sim->workload, 2000000, 10000000);
}

/* Trimmed questions. Members find them in their state, so they also report on a liar's, and on those from before they joined. */

enum { TRIMMED_LOOKED_AT = 12, TRIMMED_AT_ONCE = 2 };

/* Low thresholds, so that many get a verdict in a short run. */
static enum status workload_ask_trimmed(struct sim *sim, uint32_t member, const char *title) {
    struct item item = {.kind = ITEM_ASK,
                        .ask = {.title = slice_of_text(title),
                                .hypotheses = {slice_of_text("a"), slice_of_text("b"), slice_of_text("c")}}};
    item.ask.hypotheses_count = 2 + prng_chance(&sim->workload, 1, 3);
    item.ask.mode = prng_chance(&sim->workload, 1, 2) ? MODE_MEDIAN : MODE_INDEPENDENT;
    item.ask.decide_at = prng_between(&sim->workload, 1, QUESTION_DECIDE_AT_DEFAULT);
    item.ask.prior[0] = prng_between(&sim->workload, -QUANTA_PER_NAT, QUANTA_PER_NAT);
    item.ask.waits_for_all = prng_chance(&sim->workload, 1, 4);
    item.ask.deadline_us = draw_deadline_us(sim);
    if (sim->members[member].replica == NULL) return STATUS_UNAVAILABLE;
    const struct machine *machine = replica_machine(sim->members[member].replica);
    /* By a number that is drawn already, so that older rules keep their runs. */
    item.ask.is_ownerless = machine_roster(machine)->rules >= RULES_OWNERLESS && item.ask.decide_at % 2 == 0;
    if (item.ask.is_ownerless) ownerless_commitment(machine, &item.ask.commitment);
    /* It lapses after ten deadlines: in time for the world to fall idle, and sometimes amid the work. */
    if (item.ask.is_ownerless && (sim->config.rules >= RULES_LAPSING || sim->config.upgrades))
        item.ask.deadline_us /= item.ask.decide_at % 3 == 0 ? 100 : 10;
    return sim_submit(sim, member, &item);
}

/* Reports lean to one hypothesis. Instead of repeating a report, the member may take it back. */
static enum status workload_tell_trimmed(struct sim *sim, uint32_t member, const struct record_belief *belief,
                                         const char *observation) {
    struct item item = {.kind = ITEM_TELL,
                        .tell = {.question = belief->question,
                                 .observation = slice_of_text(observation),
                                 .loglik_count = belief->hypotheses_count}};
    CHECK(belief->hypotheses_count > 0);
    for (uint32_t j = 0; j < belief->hypotheses_count; j++)
        item.tell.loglik[j] = prng_between(&sim->workload, 0, 6 * QUANTA_PER_NAT);
    item.tell.loglik[belief->question.bytes[0] % belief->hypotheses_count] += 4 * QUANTA_PER_NAT;
    enum status status = sim_submit(sim, member, &item);
    if (status != STATUS_DUPLICATE_OBSERVATION || prng_chance(&sim->workload, 1, 2)) return status;
    const struct item retraction = {
        .kind = ITEM_RETRACT, .retract = {.question = item.tell.question, .observation = item.tell.observation}};
    return sim_submit(sim, member, &retraction);
}

/* Takes every other turn, if the member's rules allow. Older rules draw nothing, so their seeds keep their runs. */
static bool workload_act_trimmed(struct sim *sim, uint32_t member, const char *text) {
    const struct sim_member *body = &sim->members[member];
    struct record_belief belief;
    uint32_t told = 0;
    if (body->replica == NULL || replica_roster(body->replica)->rules < RULES_TRIMMED) return false;
    if (prng_chance(&sim->workload, 1, 2)) return false;
    for (uint64_t back = 1; back <= TRIMMED_LOOKED_AT && told < TRIMMED_AT_ONCE && body->replica != NULL; back++) {
        uint64_t count = machine_questions_count(body->machine);
        if (back > count || machine_belief_at(body->machine, count - back, &belief) != STATUS_OK) break;
        if (mode_is_trimmed(belief.mode) && belief.status == QUESTION_OPEN)
            told += workload_tell_trimmed(sim, member, &belief, text) != STATUS_NOT_ALLOWED;
    }
    if (told < TRIMMED_AT_ONCE || prng_chance(&sim->workload, 1, 4 * sim->config.members)) {
        enum status status = workload_ask_trimmed(sim, member, text);
        (void)status;
    }
    return true;
}

/* Dissent. Its questions are decided by one report from each member, so that a short run fills the windows. */

enum { DISPUTES_ASKERS = 3, DISPUTES_AT_ONCE = 4, DISPUTES_LOOKED_AT = 32 };

static const char workload_disputed[] = "disputed";

/* Those with a subject are the same for all who ask at about that time. */
static enum status workload_ask_disputed(struct sim *sim, uint32_t member, uint32_t number) {
    const uint64_t moment = sim->now_us / SIM_SHARED_SIGHT_US;
    char title[64];
    struct item item = {.kind = ITEM_ASK,
                        .ask = {.hypotheses_count = 2,
                                .hypotheses = {slice_of_text(workload_disputed), slice_of_text("not")},
                                .mode = moment % 2 == 0 ? MODE_MEDIAN : MODE_INDEPENDENT,
                                .decide_at = QUESTION_DECIDE_AT_DEFAULT,
                                .deadline_us = 3000000}};
    (void)snprintf(title, sizeof title, "%llu.%u", (unsigned long long)(number == 0 ? moment : sim->now_us), number);
    item.ask.title = slice_of_text(title);
    if (number == 0) item.ask.about.subject = item.ask.title;
    return sim_submit(sim, member, &item);
}

/* Takes one turn in four. One member opposes nearly always, and the others now and then. Older rules draw nothing. */
static bool workload_dispute(struct sim *sim, uint32_t member) {
    const struct sim_member *body = &sim->members[member];
    const bool is_contrary = member == sim->config.seed % sim->config.members;
    struct record_belief belief;
    if (body->replica == NULL || replica_roster(body->replica)->rules < RULES_DISSENT ||
        !prng_chance(&sim->workload, 1, 4))
        return false;
    for (uint64_t back = 1; back <= DISPUTES_LOOKED_AT && body->replica != NULL; back++) {
        const uint64_t count = machine_questions_count(body->machine);
        if (back > count || machine_belief_at(body->machine, count - back, &belief) != STATUS_OK) break;
        if (belief.status != QUESTION_OPEN || !mode_is_trimmed(belief.mode) ||
            !slice_equal(belief.hypotheses[0], slice_of_text(workload_disputed)))
            continue;
        struct item item = {
            .kind = ITEM_TELL,
            .tell = {.question = belief.question, .observation = slice_of_text("all"), .loglik_count = 1}};
        item.tell.loglik[0] = prng_between(&sim->workload, 5 * QUANTA_PER_NAT, 30 * QUANTA_PER_NAT);
        if (prng_chance(&sim->workload, is_contrary ? 15 : 1, 16)) item.tell.loglik[0] *= -1;
        (void)!sim_submit(sim, member, &item);
    }
    if (member < DISPUTES_ASKERS && prng_chance(&sim->workload, 2, 3))
        for (uint32_t i = 0; i < DISPUTES_AT_ONCE; i++) (void)!workload_ask_disputed(sim, member, i);
    return true;
}

void sim_on_submit(struct sim *sim, uint32_t member) {
    if (sim->quiet) return;
    submit_later(sim, member);
    if (sim->config.has_topics) sim_topics_act(sim, member);
    if (prng_chance(&sim->workload, 1, 8)) workload_reveal(sim, member);
    if (prng_chance(&sim->workload, 1, 80)) workload_close_family(sim, member);
    char text[64];
    /* Half the observations are shared by all members, so that panels fill; the rest are private. */
    if (prng_chance(&sim->workload, 1, 2)) {
        snprintf(text, sizeof text, "seen at %llu", (unsigned long long)(sim->now_us / SIM_SHARED_SIGHT_US));
    } else {
        snprintf(text, sizeof text, "m%u says %llu", member, (unsigned long long)++sim->members[member].observations);
    }
    if (workload_dispute(sim, member) || workload_act_trimmed(sim, member, text)) return;
    int64_t llr = prng_between(&sim->workload, -3 * QUANTA_PER_NAT, 3 * QUANTA_PER_NAT);
    bool ask = sim->questions_count == 0 || prng_chance(&sim->workload, 1, 50);
    enum status status = ask ? STATUS_QUESTION_CLOSED : sim_tell(sim, member, text, llr);
    if (status == STATUS_QUESTION_CLOSED) status = sim_ask(sim, member, text, draw_deadline_us(sim));
    /* Refusals are expected: the question may be uncommitted, or the member down or busy. */
    (void)status;
}
