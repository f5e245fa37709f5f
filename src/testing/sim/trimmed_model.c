/* Members that agree with each other may all be wrong alike. So a plain model follows the trimmed questions (docs/trust/belief.md)
 * from the executed items alone, in floating point, and each record must say what the model says.
 *
 * It listens to the first honest member that executes a height. It never restarts and takes no snapshot, so whatever those
 * lose shows. From the machine it takes only the roster, the weights before dissent, the time, whether an ask was accepted, and
 * for a revealed canary the rival and the totals of its record. */
#include "sim/world.h"

#include <math.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "base/rules.h"
#include "crypto/sha256.h"
#include "sim/dissent_model.h"

/* In quanta: each weight and each price is rounded by less than one. */
#define MODEL_ROUNDING (MEMBERS_MAX + 4.0)

struct modelled_report {
    uint32_t member;
    bool is_retracted;
    struct hash observation;
    int64_t loglik[HYPOTHESES_MAX]; /* against the first hypothesis */
};

struct modelled_question {
    struct modelled_question *next;
    struct question_id id;
    struct item_ask ask; /* without its texts */
    uint64_t deadline_us;
    uint64_t quiet_us; /* since the ask, the last report, or the move to rules with lapsing */
    bool is_answered;  /* by a third or more, at some time */
    bool is_watched;   /* it has seen a block under those rules */
    uint32_t asker;
    uint32_t heads;
    bool is_asked[MEMBERS_MAX];
    bool has_own_weights; /* it was asked under the rules that count dissent */
    bool is_closed;
    bool is_owed; /* it has changed, and no record has said so yet */
    struct modelled_report *reports;
    size_t count;
};

/* The rule. */

struct modelled_totals {
    double of[MEMBERS_MAX][HYPOTHESES_MAX];
    double weights[MEMBERS_MAX];
    uint32_t contributors;
    uint64_t items;
};

static void modelled_weigh(struct sim *sim, const struct modelled_question *question, const struct machine *machine,
                           uint32_t ret_weights[MEMBERS_MAX]) {
    const bool is_private =
        !question->ask.is_ownerless && question->ask.about.subject.bytes == 0 && question->is_asked[question->asker];
    for (uint32_t m = 0; m < machine_members(machine); m++) ret_weights[m] = machine_weight(machine, m);
    if (question->has_own_weights)
        dissent_model_weigh(sim, machine, is_private ? question->asker : MEMBERS_MAX, question->heads,
                            question->is_asked, ret_weights);
}

static void modelled_add_up(struct sim *sim, const struct modelled_question *question, const struct machine *machine,
                            struct modelled_totals *ret_totals) {
    uint32_t weights[MEMBERS_MAX] = {0};
    modelled_weigh(sim, question, machine, weights);
    ret_totals->contributors = 0;
    ret_totals->items = 0;
    for (uint32_t m = 0; m < machine_members(machine); m++) {
        double *row = memset(ret_totals->of[ret_totals->contributors], 0, sizeof ret_totals->of[0]);
        uint64_t items = 0;
        for (size_t i = 0; i < question->count && question->is_asked[m]; i++) {
            const struct modelled_report *report = &question->reports[i];
            if (report->member != m || report->is_retracted) continue;
            for (uint32_t j = 0; j < question->ask.hypotheses_count; j++) row[j] += (double)report->loglik[j];
            items++;
        }
        ret_totals->items += items;
        if (items > 0 && machine_weight(machine, m) > 0)
            ret_totals->weights[ret_totals->contributors++] = weights[m] / 65536.0;
    }
}

static int modelled_compare(const void *a, const void *b) {
    return (*(const double *)a > *(const double *)b) - (*(const double *)a < *(const double *)b);
}

static double modelled_against(const struct modelled_question *question, const struct modelled_totals *totals,
                               uint32_t a, uint32_t b) {
    const uint32_t n = question->heads, f = (n - 1) / 3, majority = n / 2 + 1;
    double d[MEMBERS_MAX] = {0}, sum = 0;
    for (uint32_t i = 0; i < totals->contributors; i++) {
        double total = totals->of[i][a] - totals->of[i][b];
        d[i] = fmin(total, totals->weights[i] * total);
    }
    qsort(d, n, sizeof *d, modelled_compare);
    if (question->ask.mode == MODE_MEDIAN)
        return d[n - majority] - QUANTA_PER_NAT * log((double)(n - f) / (majority - f));
    for (uint32_t i = f; i < n - f; i++) sum += d[i];
    for (uint32_t i = 0; i < f; i++) sum -= QUANTA_PER_NAT * log((double)(n - f - i) / (f - i));
    return sum;
}

static double modelled_lead(const struct modelled_question *question, const struct modelled_totals *totals,
                            uint32_t a) {
    const struct item_ask *ask = &question->ask;
    double lead = INFINITY;
    for (uint32_t b = 0; b < ask->hypotheses_count; b++) {
        if (b == a) continue;
        lead =
            fmin(lead, modelled_against(question, totals, a, b) + fmin(0, (double)(ask->prior[a] - ask->prior[b])));
    }
    return lead - QUANTA_PER_NAT * log(ask->hypotheses_count - 1);
}

/* Of those who were asked, no more may be missing than today's quorum allows. */
static bool modelled_has_quorum(const struct modelled_question *question, const struct machine *machine,
                                uint32_t contributors) {
    uint32_t asked = 0, with_weight = 0, heads = machine_heads(machine);
    for (uint32_t m = 0; m < machine_members(machine); m++) {
        asked += question->is_asked[m];
        with_weight += question->is_asked[m] && machine_weight(machine, m) > 0;
    }
    bool waits = question->ask.waits_for_all && machine_time_us(machine) < question->deadline_us;
    if (waits && contributors < with_weight) return false;
    return asked - contributors <= heads - quorum_size(heads, machine_roster(machine)->threshold);
}

/* NULL if the record agrees with the model. */
static const char *modelled_difference(struct sim *sim, const struct modelled_question *question,
                                       const struct machine *machine, const struct record_belief *belief) {
    struct modelled_totals totals;
    struct promise promise;
    if (!record_promise(belief, &promise) || promise.members != question->heads) return "the members of its promise";
    if (record_is_ownerless(belief) != question->ask.is_ownerless) return "its owner";
    modelled_add_up(sim, question, machine, &totals);
    if (belief->items != totals.items || belief->contributors != totals.contributors) return "its reports";
    for (uint32_t j = 0; j < belief->hypotheses_count; j++)
        if (j != belief->top && modelled_lead(question, &totals, j) > MODEL_ROUNDING) return "its leader";
    const double lead = modelled_lead(question, &totals, belief->top);
    if (fabs(lead - (double)promise.lead) > MODEL_ROUNDING) return "its lead";
    enum question_status status = QUESTION_OPEN;
    if (question->is_closed || machine_time_us(machine) >= question->deadline_us) status = QUESTION_UNDECIDED;
    if (promise.lead >= question->ask.decide_at && modelled_has_quorum(question, machine, totals.contributors))
        status = QUESTION_DECIDED;
    return belief->status == status ? NULL : "its status";
}

static bool modelled_counts_dissent(const struct modelled_question *question) {
    return question->has_own_weights && (double)question->ask.decide_at >= floor(QUANTA_PER_NAT * log(99));
}

static double modelled_opposing_total(const struct modelled_question *question) {
    return floor(QUANTA_PER_NAT * log(99)) + ceil(QUANTA_PER_NAT * log(question->ask.hypotheses_count - 1));
}

static struct member_set modelled_opposers(const struct modelled_question *question, uint32_t verdict) {
    const uint32_t k = question->ask.hypotheses_count;
    struct member_set opposers = {{0}};
    for (uint32_t m = 0; m < MEMBERS_MAX; m++) {
        for (uint32_t rival = 0; rival < k && question->is_asked[m]; rival++) {
            double against = 0;
            for (size_t i = 0; i < question->count; i++) {
                const struct modelled_report *report = &question->reports[i];
                if (report->member == m && !report->is_retracted)
                    against += (double)(report->loglik[rival] - report->loglik[verdict]);
            }
            if (against >= modelled_opposing_total(question)) member_set_add(&opposers, m);
        }
    }
    return opposers;
}

/* A canary's answer is opposed by those who did oppose it, as far as the record's totals show that. */
static struct dissent_ending modelled_ending(const struct modelled_question *question,
                                             const struct record_belief *belief) {
    struct dissent_ending ending = {.hypotheses_count = question->ask.hypotheses_count};
    struct promise promise;
    if (!record_promise(belief, &promise)) return ending;
    const struct member_set of_top = modelled_opposers(question, belief->top),
                            of_rival = modelled_opposers(question, promise.rival);
    const double least = modelled_opposing_total(question);
    ending.top = belief->top;
    ending.rival = promise.rival;
    for (uint32_t m = 0; m < promise.places; m++) {
        const double total = promise.totals[m] == PROMISE_SILENT ? 0 : (double)promise.totals[m];
        if (member_set_has(&of_top, m) && -total >= least) member_set_add(&ending.if_top, m);
        if (member_set_has(&of_rival, m) && total >= least) member_set_add(&ending.if_rival, m);
    }
    if (belief->status == QUESTION_DECIDED) ending.opposers = ending.if_top = of_top;
    return ending;
}

/* The open questions. */

/* Points to NULL if there is none. */
static struct modelled_question **modelled_find(struct sim *sim, const struct question_id *id) {
    struct modelled_question **at = &sim->modelled;
    while (*at != NULL && !question_id_equal(&(*at)->id, id)) at = &(*at)->next;
    return at;
}

static void modelled_drop(struct modelled_question **at) {
    struct modelled_question *question = *at;
    *at = question->next;
    free(question->reports);
    free(question);
}

void sim_trimmed_forget(struct sim *sim, uint64_t height) {
    while (sim->modelled != NULL) modelled_drop(&sim->modelled);
    sim->modelled_height = height;
    if (height > 0)
        dissent_model_blind(sim);
    else
        dissent_model_free(sim);
}

/* Whether the member is executing the model's next height. If so, the model follows its roster. */
static bool modelled_listens_to(struct sim_member *body) {
    struct sim *sim = body->sim;
    if (!sim_honest(body) || machine_height(body->machine) <= sim->modelled_height) return false;
    /* Only liars have seen the heights between. */
    if (machine_height(body->machine) > sim->modelled_height + 1)
        sim_trimmed_forget(sim, machine_height(body->machine) - 1);
    for (struct modelled_question *question = sim->modelled; question != NULL; question = question->next)
        for (uint32_t m = 0; m < machine_members(body->machine); m++)
            question->is_asked[m] = question->is_asked[m] && roster_has(machine_roster(body->machine), m);
    dissent_model_follow(sim, body->machine);
    return true;
}

/* Items. */

static void modelled_ask(struct sim_member *body, uint32_t member, const struct item *item) {
    const struct machine *machine = body->machine;
    uint8_t bytes[ITEM_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    struct question_id id;
    struct record_belief belief;
    uint64_t index;
    item_put(&writer, item);
    item_question_id(member, writer_slice(&writer), &id);
    struct modelled_question **at = modelled_find(body->sim, &id);
    if (*at != NULL && modelled_counts_dissent(*at) && roster_has(machine_roster(machine), member))
        dissent_model_ask(body->sim, member, &id, NULL, machine_time_us(machine));
    if (*at != NULL || machine_find_question(machine, &id, &index) != STATUS_OK) return;
    MUST(machine_belief_at(machine, index, &belief));
    if (belief.status != QUESTION_OPEN || belief.height != machine_height(machine)) return;
    struct modelled_question *question = *at = malloc(sizeof *question);
    CHECK(question != NULL);
    *question = (struct modelled_question){
        .id = id, .ask = item->ask, .asker = member, .heads = machine_heads(machine), .is_owed = true};
    question->has_own_weights = machine_roster(machine)->rules >= RULES_DISSENT;
    if (modelled_counts_dissent(question))
        dissent_model_ask(body->sim, member, &id, item->ask.is_ownerless ? NULL : &item->ask.commitment,
                          machine_time_us(machine));
    if (item->ask.deadline_us == 0 || item->ask.is_ownerless ||
        !num_add_u64(machine_time_us(machine), item->ask.deadline_us, &question->deadline_us))
        question->deadline_us = UINT64_MAX;
    for (uint32_t m = 0; m < machine_members(machine); m++)
        question->is_asked[m] = roster_has(machine_roster(machine), m);
}

static struct modelled_report *modelled_report_of(const struct modelled_question *question, uint32_t member,
                                                  struct slice observation) {
    struct hash hash;
    sha256_of(observation, &hash);
    for (size_t i = 0; i < question->count; i++)
        if (question->reports[i].member == member && hash_equal(&question->reports[i].observation, &hash))
            return &question->reports[i];
    return NULL;
}

/* Without an owner, it runs from when a third or more have reports. */
static void modelled_start_deadline(struct modelled_question *question, uint64_t now_us) {
    struct member_set reporters = {{0}};
    if (!question->ask.is_ownerless || question->is_answered) return;
    for (size_t i = 0; i < question->count; i++)
        if (!question->reports[i].is_retracted && question->is_asked[question->reports[i].member])
            member_set_add(&reporters, question->reports[i].member);
    question->is_answered = 3 * member_set_count(&reporters) >= question->heads;
    if (question->is_answered && question->ask.deadline_us > 0)
        question->deadline_us = now_us + question->ask.deadline_us;
}

/* Each of these two returns whether the item counts. Values too far apart never get into a batch. */

static bool modelled_tell(struct modelled_question *question, uint32_t member, const struct item_tell *tell,
                          uint64_t now_us) {
    const uint32_t k = question->ask.hypotheses_count;
    struct modelled_report report = {.member = member};
    bool is_ratio = k == 2 && tell->loglik_count == 1;
    if (tell->is_value || (!is_ratio && tell->loglik_count != k)) return false;
    if (modelled_report_of(question, member, tell->observation) != NULL) return false;
    sha256_of(tell->observation, &report.observation);
    for (uint32_t j = 1; j < k; j++) report.loglik[j] = (is_ratio ? 0 : tell->loglik[j]) - tell->loglik[0];
    struct modelled_report *more = realloc(question->reports, (question->count + 1) * sizeof *more);
    CHECK(more != NULL);
    question->reports = more;
    question->reports[question->count++] = report;
    question->quiet_us = now_us;
    modelled_start_deadline(question, now_us);
    return true;
}

static bool modelled_retract(struct modelled_question *question, uint32_t member, struct slice observation) {
    struct modelled_report *report = modelled_report_of(question, member, observation);
    if (report == NULL || report->is_retracted) return false;
    report->is_retracted = true;
    return true;
}

/* The model can't tell what finds no room. */
static void modelled_lose(struct sim *sim, struct modelled_question **at) {
    if (modelled_counts_dissent(*at)) dissent_model_blind(sim);
    modelled_drop(at);
}

static void modelled_execute(struct sim_member *body, uint32_t member, const struct item *item) {
    const struct question_id *id = NULL;
    if (item->kind == ITEM_ASK && mode_is_trimmed(item->ask.mode)) modelled_ask(body, member, item);
    if (item->kind == ITEM_REVEAL) dissent_model_reveal(body->sim, member, item, machine_time_us(body->machine));
    if (item->kind == ITEM_TELL) id = &item->tell.question;
    if (item->kind == ITEM_RETRACT) id = &item->retract.question;
    if (item->kind == ITEM_CLOSE) id = &item->close.question;
    if (id == NULL || item_subject_of(item) != NULL) return;
    struct modelled_question **at = modelled_find(body->sim, id), *question = *at;
    if (question == NULL || !question->is_asked[member] || machine_time_us(body->machine) >= question->deadline_us)
        return;
    if (item->kind == ITEM_CLOSE)
        question->is_closed |= member == question->asker && !question->ask.is_ownerless;
    else if (item->kind == ITEM_RETRACT)
        question->is_owed |= modelled_retract(question, member, item->retract.observation);
    else if (!machine_room(body->machine, member).is_tight)
        question->is_owed |= modelled_tell(question, member, &item->tell, machine_time_us(body->machine));
    else
        modelled_lose(body->sim, at);
}

/* Hooks for the ports. */

void sim_trimmed_executed(void *context, uint32_t member, uint64_t seq, const struct item *items, uint32_t count) {
    (void)seq;
    if (!modelled_listens_to(context)) return;
    for (uint32_t i = 0; i < count; i++) modelled_execute(context, member, &items[i]);
}

/* Without a deadline it takes a year, which passes if only liars have dated the first blocks. */
static bool modelled_has_lapsed(const struct modelled_question *question, const struct machine *machine) {
    const uint64_t year_us = UINT64_C(365) * 86400 * 1000000,
                   quiet_us = machine_time_us(machine) - question->quiet_us;
    return question->is_watched && question->ask.is_ownerless && !question->is_answered &&
           (question->ask.deadline_us > 0 ? quiet_us / 10 >= question->ask.deadline_us : quiet_us >= year_us);
}

static void modelled_check(struct sim_member *body, const struct machine_change *change) {
    struct sim *sim = body->sim;
    const struct record_belief *belief = change->belief;
    struct modelled_question **at = modelled_find(sim, &belief->question);
    if (change->question.is_forgotten) dissent_model_forget(sim, &belief->question);
    if (*at == NULL) return;
    const char *difference =
        change->question.is_forgotten ? NULL : modelled_difference(sim, *at, body->machine, belief);
    bool is_abandoned = !(*at)->is_asked[(*at)->asker] && belief->contributors == 0;
    if (change->question.is_forgotten && (*at)->ask.is_ownerless && !is_abandoned &&
        !modelled_has_lapsed(*at, body->machine))
        difference = "it lapses early";
    if (difference != NULL)
        sim_violation(sim, "a trimmed question is not what the model gives", "%s: %.*s, at height %llu", difference,
                      (int)belief->title.bytes, belief->title.data, (unsigned long long)belief->height);
    (*at)->is_owed = false;
    sim->report.verdicts += belief->status == QUESTION_DECIDED;
    if (belief->status == QUESTION_OPEN && !change->question.is_forgotten) return;
    const struct dissent_ending ending = modelled_ending(*at, belief);
    dissent_model_end(sim, &belief->question, &ending, machine_time_us(body->machine));
    modelled_drop(at);
}

void sim_trimmed_hear(struct sim_member *body, const struct replica_event *event) {
    struct sim *sim = body->sim;
    if ((event->kind != EVENT_BELIEF && event->kind != EVENT_EXECUTED) || !modelled_listens_to(body)) return;
    if (event->kind == EVENT_BELIEF) {
        modelled_check(body, event->change);
        return;
    }
    for (struct modelled_question *question = sim->modelled; question != NULL; question = question->next) {
        if (!question->is_watched) question->quiet_us = machine_time_us(body->machine);
        question->is_watched = machine_roster(body->machine)->rules >= RULES_LAPSING;
        if (question->is_owed || modelled_has_lapsed(question, body->machine))
            sim_violation(sim, "a trimmed question is not what the model gives", "%s at height %llu",
                          question->is_owed ? "a report is ignored" : "it does not lapse",
                          (unsigned long long)event->height);
    }
    dissent_model_check(sim, body->machine);
    sim->modelled_height = event->height;
}
