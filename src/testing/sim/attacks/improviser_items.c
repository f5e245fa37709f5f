/* The improviser's items: valid in form, about what the state holds, with values at the ends of their ranges. */
#include "sim/attacks/improviser.h"

#include <stdio.h>

#include "base/check.h"
#include "base/num.h"
#include "base/rules.h"
#include "belief/question.h"
#include "codec/cbor.h"
#include "machine/questions/ownerless.h"
#include "machine/topic_reads.h"
#include "wire/juries/round.h"

enum { ITEMS_MAX = 12, NAME_BYTES = 48, NEWEST_QUESTIONS = 4 };

static struct machine *improvise_machine(const struct improviser *x) { return replica_machine(x->witness->replica); }

static struct slice improvise_name(struct improviser *x, const char *stem, uint64_t number) {
    char text[NAME_BYTES];
    size_t from = x->pieces.bytes;
    writer_put(&x->pieces, text, (size_t)snprintf(text, sizeof text, "%s%llu", stem, (unsigned long long)number));
    return improvise_piece(x, from);
}

static int64_t improvise_quanta(struct improviser *x, int64_t usual) {
    return improvise_is_odd(x) ? IMPROVISE_AMONG(x, int64_t, 1, 2, ITEM_LIMIT_QUANTA, PARAMETER_LIMIT_QUANTA) : usual;
}

static uint64_t improvise_duration(struct improviser *x, uint64_t usual) {
    return improvise_is_odd(x) ? IMPROVISE_AMONG(x, uint64_t, 0, 1, 1000000, QUESTION_DURATION_MAX_US, UINT64_MAX)
                               : usual;
}

/* Near those of the topic that every group has. */
static void improvise_terms(struct improviser *x, struct topic_terms *ret_terms) {
    struct terms *terms = &ret_terms->terms;
    topic_terms_threats(ret_terms);
    if (improvise_is_odd(x)) ret_terms->hypotheses_count = IMPROVISE_AMONG(x, uint32_t, 3, 3, HYPOTHESES_MAX);
    for (uint32_t j = 2; j < ret_terms->hypotheses_count; j++) ret_terms->hypotheses[j] = improvise_name(x, "h", j);
    if (improvise_is_odd(x))
        ret_terms->mode = IMPROVISE_AMONG(x, enum question_mode, MODE_PANEL, MODE_PANEL, MODE_NUMBER);
    ret_terms->lifetime_us = improvise_duration(x, ret_terms->lifetime_us);
    terms->prior[0] = improvise_quanta(x, terms->prior[0]);
    terms->prior[1] = -improvise_quanta(x, -terms->prior[1]);
    terms->cap = improvise_quanta(x, terms->cap);
    terms->decide_at = improvise_quanta(x, IMPROVISE_AMONG(x, int64_t, terms->decide_at, QUESTION_DECIDE_AT_DEFAULT));
    if (improvise_is_odd(x)) terms->rho_thousandths = IMPROVISE_AMONG(x, uint32_t, 0, 1, 999, 1000);
    terms->min_margin = improvise_member(x, 0);
    terms->min_support = improvise_member(x, 0);
    terms->min_contributors = improvise_member(x, terms->min_contributors);
    terms->window_us = improvise_duration(x, terms->window_us);
    terms->deadline_us = improvise_duration(x, terms->deadline_us);
}

static struct slice improvise_family(struct improviser *x) {
    struct machine_family family;
    uint32_t index = (uint32_t)improvise_below(x, machine_families_count(improvise_machine(x)) + 1);
    return machine_family_at(improvise_machine(x), index, &family) == STATUS_OK ? family.name
                                                                                : improvise_name(x, "f", index);
}

static uint32_t improvise_opening(struct improviser *x) {
    return x->mood.is_reckless ? IMPROVISE_AMONG(x, uint32_t, 0, 1, HYPOTHESES_MAX - 1, OPENING_ORDINARY) : 1;
}

/* Also just before the group moves to their rules. Older rules draw nothing, so their seeds keep their runs. */
static bool improvise_is_trimmed(struct improviser *x) {
    return machine_roster(improvise_machine(x))->rules + x->sim->config.upgrades >= RULES_TRIMMED &&
           improvise_below(x, 2) == 0;
}

static void improvise_trimming(struct improviser *x, struct item_ask *ask) {
    ask->mode = IMPROVISE_AMONG(x, enum question_mode, MODE_MEDIAN, MODE_INDEPENDENT);
    ask->cap = 0;
    ask->rho_thousandths = ask->min_margin = ask->min_support = 0;
    ask->window_us = ask->about.lifetime_us = 0;
    ask->family = slice_of(NULL, 0);
    if (machine_roster(improvise_machine(x))->rules + x->sim->config.upgrades < RULES_OWNERLESS) return;
    ask->is_ownerless = improvise_below(x, 2) == 0;
    if (!ask->is_ownerless) return;
    ask->round = 0;
    if (!improvise_is_odd(x)) ownerless_commitment(improvise_machine(x), &ask->commitment);
}

static void improvise_ask(struct improviser *x, struct item_ask *ask) {
    static const uint8_t salt[COMMITMENT_SALT_BYTES];
    struct topic_terms drawn;
    improvise_terms(x, &drawn);
    const struct terms *terms = &drawn.terms;
    *ask = (struct item_ask){.hypotheses_count = drawn.mode == MODE_NUMBER ? 0 : drawn.hypotheses_count,
                             .mode = drawn.mode,
                             .cap = terms->cap,
                             .rho_thousandths = terms->rho_thousandths,
                             .decide_at = terms->decide_at,
                             .min_margin = terms->min_margin,
                             .min_support = terms->min_support,
                             .window_us = terms->window_us,
                             .deadline_us = terms->deadline_us,
                             .about.is_number = drawn.mode == MODE_NUMBER};
    memcpy(ask->hypotheses, drawn.hypotheses, sizeof ask->hypotheses);
    memcpy(ask->prior, terms->prior, sizeof ask->prior);
    ask->title = sim_subject(x->sim, 0, improvise_below(x, SIM_SUBJECTS)).text;
    commitment_of(salt, improvise_opening(x), &ask->commitment);
    if (improvise_below(x, 2) == 0) {
        ask->about.subject = ask->title;
        ask->about.lifetime_us = drawn.lifetime_us;
        ask->round = (uint32_t)improvise_number(x, 0);
    } else if (improvise_below(x, 2) == 0) {
        ask->mode = MODE_PANEL;
        ask->family = improvise_family(x);
    }
    ask->waits_for_all = improvise_is_odd(x);
    if (improvise_is_trimmed(x)) improvise_trimming(x, ask);
}

static struct record_belief improvise_question(struct improviser *x) {
    struct record_belief belief;
    uint64_t count = machine_questions_count(improvise_machine(x)), subject;
    if (improvise_is_odd(x) && machine_subject_next(improvise_machine(x), NULL, &subject) &&
        machine_belief_at(improvise_machine(x), subject, &belief) == STATUS_OK)
        return belief;
    uint64_t back = improvise_below(x, improvise_is_odd(x) ? count + 1 : NEWEST_QUESTIONS);
    if (back < count && machine_belief_at(improvise_machine(x), count - 1 - back, &belief) == STATUS_OK)
        return belief;
    return (struct record_belief){.hypotheses_count = 2};
}

static struct item_subject improvise_subject_name(struct improviser *x) {
    uint64_t topic = improvise_below(x, SIM_TOPICS);
    return sim_subject(x->sim, topic, improvise_below(x, SIM_SUBJECTS));
}

/* Turns the question into a subject, which it may name wrongly or not at all. */
static void improvise_subject(struct improviser *x, struct item_subject *name, struct record_belief *belief) {
    struct machine_topic topic;
    *name = improvise_subject_name(x);
    if (machine_find_topic(improvise_machine(x), name->topic, &topic) != STATUS_OK || improvise_is_odd(x)) return;
    *belief = (struct record_belief){.hypotheses_count = topic.record.terms.hypotheses_count};
    MUST(machine_subject_id(improvise_machine(x), name, &belief->question));
    if (improvise_is_odd(x))
        *name = improvise_below(x, 2) == 0 ? improvise_subject_name(x) : (struct item_subject){0};
}

/* A reading, a vote, a commitment or an opening, in a round near the present. The commitment may be of another member's. */
static void improvise_round(struct improviser *x, struct item_tell *tell) {
    uint8_t text[SIM_ROUND_BYTES];
    uint64_t ago_us = IMPROVISE_AMONG(x, uint64_t, 0, 0, 1000000, 2000000, 20000000, 0 - 2 * ROUND_EARLY_US);
    uint64_t time_us = machine_time_us(improvise_machine(x)) - ago_us;
    size_t from = x->pieces.bytes;
    tell->subject = sim_round_subject(improvise_below(x, SIM_ROUND_TOPICS), time_us, text);
    writer_put(&x->pieces, text, tell->subject.text.bytes - improvise_is_odd(x));
    tell->subject.text = improvise_piece(x, from);
    tell->observation = slice_of_text("salt");
    tell->is_value = true;
    tell->loglik_count = 1;
    tell->loglik[0] = IMPROVISE_AMONG(x, int64_t, 1, 1, 1, BALLOT_ABSTAINS, 0, 2, -2, VALUE_MAX, -VALUE_MAX);
    if (machine_subject_id(improvise_machine(x), &tell->subject, &tell->question) != STATUS_OK) return;
    tell->has_content = improvise_below(x, 2) == 0;
    tell->content =
        ballot_commitment(improvise_member(x, x->attacker->number), &tell->question, 1, tell->observation);
    if (tell->has_content && !improvise_is_odd(x)) tell->loglik[0] = BALLOT_ABSTAINS;
}

/* Its end may be the block's time, the next that is due, or the end of the lifetime. */
static void improvise_marks(struct improviser *x, struct item_tell *tell) {
    struct machine_topic topic = {.subjects = 0};
    struct cover_key key;
    uint64_t now_us = machine_time_us(improvise_machine(x));
    if (cover_key_of(tell->subject.text, &key) == COVER_NAME || improvise_is_odd(x))
        tell->marks.reach = (enum reach_of_name)improvise_below(x, REACHES);
    tell->marks.is_by_hand = improvise_below(x, 2) == 0;
    if (machine_find_topic(improvise_machine(x), tell->subject.topic, &topic) != STATUS_OK ||
        improvise_below(x, 2) == 0)
        return;
    uint64_t lifetime_us = topic.record.terms.lifetime_us, due_us = machine_next_due_us(improvise_machine(x));
    uint64_t edge_us =
        IMPROVISE_AMONG(x, uint64_t, now_us, now_us + 200000, due_us, now_us + lifetime_us, REPORT_UNTIL_MAX_US - 1);
    tell->marks.until_us = edge_us - 1 + improvise_below(x, 3);
    if (improvise_is_odd(x)) tell->observed_us = now_us - lifetime_us - 1 + improvise_below(x, 3);
}

static void improvise_tell(struct improviser *x, struct item_tell *tell) {
    if (x->sim->config.has_topics && improvise_below(x, 4) == 0) {
        improvise_round(x, tell);
        return;
    }
    struct record_belief belief = improvise_question(x);
    if (improvise_below(x, 2) == 0) improvise_subject(x, &tell->subject, &belief);
    tell->question = belief.question;
    tell->observation = improvise_name(x, "seen at ", improvise_number(x, x->sim->now_us / SIM_SHARED_SIGHT_US));
    tell->observed_us = improvise_number(x, belief.observed_us);
    tell->has_content = improvise_is_odd(x);
    tell->is_value = improvise_number(x, belief.about.is_number) == 1;
    tell->loglik_count = (uint32_t)num_min_u64(
        improvise_number(x, belief.hypotheses_count > 2 ? belief.hypotheses_count : 1), HYPOTHESES_MAX);
    int64_t most = tell->is_value ? VALUE_MAX : ITEM_LIMIT_QUANTA;
    int64_t base = tell->loglik_count > 1 ? IMPROVISE_AMONG(x, int64_t, 0, INT64_MIN, INT64_MAX - most)
                                          : IMPROVISE_AMONG(x, int64_t, 0, 0, -most);
    for (uint32_t j = 0; j < tell->loglik_count; j++)
        tell->loglik[j] = base + IMPROVISE_AMONG(x, int64_t, 0, 1, most, most);
    if (!sim_has_covers(x->sim) || tell->subject.topic.bytes == 0) return;
    /* From few sources, so that it replaces and retracts its own reports, and covers come and go. */
    if (!improvise_is_odd(x)) tell->observation = improvise_name(x, "source ", improvise_below(x, 2));
    if (improvise_below(x, 4) != 0) improvise_marks(x, tell);
}

static void improvise_retract(struct improviser *x, struct item *item) {
    struct item_tell tell = {0};
    improvise_tell(x, &tell);
    item->retract.question = tell.question;
    item->retract.observation = tell.observation;
    item->retract.subject = tell.subject;
}

static void improvise_answer(struct improviser *x, struct item *item) {
    if (machine_challenge(improvise_machine(x), x->attacker->number, &item->answer.height, &item->answer.digest) !=
        STATUS_OK)
        return;
    item->answer.height = improvise_number(x, item->answer.height);
    if (x->mood.is_reckless) item->answer.digest = improvise_hash(x, item->answer.digest);
}

/* It withdraws, or says with its own key that somebody is ready. */
static void improvise_sequel(struct improviser *x, struct reconfigure *change) {
    const struct replica_status status = improvise_status(x);
    const struct readiness_subject subject = {&x->sim->chain, status.epoch, change->member};
    uint64_t height = improvise_number(x, status.checkpoint.height);
    *change = (struct reconfigure){.change = CHANGE_WITHDRAW};
    if (height > 0 && improvise_below(x, 2) == 0)
        *change = (struct reconfigure){.change = CHANGE_READY,
                                       .readiness = readiness_sign(subject, height, improvise_secret(x))};
}

static void improvise_change(struct improviser *x, struct reconfigure *change) {
    uint64_t epoch = improvise_status(x).epoch;
    *change = sim_epoch(x->sim, improvise_is_odd(x) ? improvise_below(x, epoch + 5) : epoch)->change;
    change->member = improvise_member(x, change->member);
    if (improvise_is_odd(x))
        *change = (struct reconfigure){.change = CHANGE_RULES, .rules = (uint32_t)improvise_number(x, RULES_NEWEST)};
    if (sim_is_small(x->sim) && improvise_is_odd(x)) improvise_sequel(x, change);
    if (change->change == CHANGE_BUDGET) change->budget = improvise_number(x, change->budget);
    if (change->change == CHANGE_RAISE_FOR) change->raise_for_s = (uint32_t)improvise_number(x, change->raise_for_s);
    change->epoch = improvise_number(x, epoch);
}

static void improvise_list_terms(struct improviser *x, struct list_terms *list) {
    uint32_t heads = machine_heads(improvise_machine(x));
    list->witnesses =
        IMPROVISE_AMONG(x, uint32_t, WITNESSES_BY_TERMS, 1, heads, heads + 1, MEMBERS_MAX, WITNESSES_AUTO);
    list->is_exact = improvise_is_odd(x);
    list->more_objections =
        IMPROVISE_AMONG(x, int32_t, 0, 1, OBJECTIONS_DEFAULT, OBJECTIONS_MAX) - OBJECTIONS_DEFAULT;
}

/* It seconds a waiting proposal, or makes its own. */
static void improvise_topic(struct improviser *x, struct item *item) {
    struct item_topic *topic = &item->topic;
    struct slice bytes;
    if (!improvise_is_odd(x) && machine_topic_proposal(improvise_machine(x), x->witness->number, 0, item, &bytes))
        return;
    topic->name = improvise_is_odd(x) ? improvise_name(x, "t", improvise_below(x, TOPICS_MAX))
                                      : improvise_subject_name(x).topic;
    topic->is_end = improvise_is_odd(x);
    improvise_terms(x, &topic->terms);
    if (sim_has_covers(x->sim) && topic_is_list(&topic->terms)) improvise_list_terms(x, &topic->terms.list);
    if (topic_is_jury(&topic->terms)) topic->terms.jury.is_secret = improvise_is_odd(x);
    if (!topic_is_series(&topic->terms)) return;
    topic->terms.hypotheses_count = 0;
    topic->terms.series =
        (struct series_terms){.measure.is_number = true, .period_s = (uint32_t)improvise_number(x, 1)};
}

static void improvise_item(struct improviser *x, struct item *item) {
    switch (item->kind) {
    case ITEM_ASK: improvise_ask(x, &item->ask); break;
    case ITEM_TELL: improvise_tell(x, &item->tell); break;
    case ITEM_RETRACT: improvise_retract(x, item); break;
    case ITEM_CLOSE: item->close.question = improvise_question(x).question; break;
    case ITEM_ANSWER: improvise_answer(x, item); break;
    case ITEM_LEVEL:
        item->level =
            (enum level)improvise_below(x, LEVELS + (machine_roster(improvise_machine(x))->rules >= RULES_OUTAGES));
        break;
    case ITEM_RECONFIGURE: improvise_change(x, &item->reconfigure); break;
    case ITEM_REVEAL:
        item->reveal.question = improvise_question(x).question;
        item->reveal.hypothesis = improvise_opening(x);
        break;
    case ITEM_CLOSE_FAMILY: item->close_family.family = improvise_family(x); break;
    case ITEM_TOPIC: improvise_topic(x, item); break;
    case ITEM_CHECK: improvise_check(x, item); break;
    case ITEM_TRUTH: improvise_truth(x, &item->truth); break;
    }
}

/* A spree: it reports a cover that honest members report too, and then about a budget's worth of the dearest subjects in it. */

enum { SPREE_EVERY = 24, SPREE_LABELS = 52 };

/* The first is the cover. Each other one costs as much as a place in the budget of objections brings. */
static struct slice improvise_spree_subject(bool is_name, uint32_t i, char ret_text[SUBJECT_BYTES_MAX]) {
    const size_t at = is_name ? 2 * SPREE_LABELS : 0;
    if (i == 0) return slice_of_text(is_name ? "a.example" : "2001:db8::/32");
    for (size_t k = 0; k < at; k++) ret_text[k] = k % 2 == 0 ? 'a' : '.';
    (void)snprintf(ret_text + at, SUBJECT_BYTES_MAX - at, is_name ? "s%x.a.example" : "2001:db8:%x::1", i);
    return slice_of_text(ret_text);
}

static struct slice improvise_spree(struct improviser *x, uint32_t *ret_count) {
    char text[SUBJECT_BYTES_MAX];
    struct item_tell tell = {.subject = sim_subject(x->sim, improvise_below(x, SIM_TOPICS), 0),
                             .observation = slice_of_text("source 0"),
                             .loglik_count = 1};
    bool is_name = slice_equal(tell.subject.text, improvise_spree_subject(true, 0, text));
    bool retracts = improvise_below(x, 4) == 0;
    int64_t llr = IMPROVISE_AMONG(x, int64_t, 0, 0, 1, ITEM_LIMIT_QUANTA, -ITEM_LIMIT_QUANTA);
    size_t from = x->pieces.bytes;
    tell.marks = (struct report_marks){.reach = is_name ? REACH_AND_BELOW : REACH_ITSELF,
                                       .is_by_hand = improvise_below(x, 2) == 0};
    *ret_count =
        1 + IMPROVISE_AMONG(x, uint32_t, 1, OBJECTIONS_DEFAULT, OBJECTIONS_DEFAULT + 1, 3 * OBJECTIONS_DEFAULT);
    cbor_put_array(&x->pieces, *ret_count);
    for (uint32_t i = 0; i < *ret_count; i++) {
        tell.subject.text = improvise_spree_subject(is_name, i, text);
        tell.loglik[0] = i == 0 ? ITEM_LIMIT_QUANTA : llr;
        if (machine_subject_id(improvise_machine(x), &tell.subject, &tell.question) != STATUS_OK)
            tell.question = (struct question_id){{1}};
        struct item item = {.kind = ITEM_TELL, .tell = tell};
        if (retracts && i > 0)
            item = (struct item){.kind = ITEM_RETRACT, .retract = {tell.question, tell.observation, tell.subject}};
        item_put(&x->pieces, &item);
    }
    return improvise_piece(x, from);
}

struct slice improvise_items(struct improviser *x, uint32_t rules, uint32_t *ret_count) {
    bool has_budgets = x->sim->config.has_topics && machine_roster(improvise_machine(x))->rules >= RULES_BUDGETS;
    if (has_budgets && rules >= RULES_BUDGETS && improvise_below(x, SPREE_EVERY) == 1)
        return improvise_spree(x, ret_count);
    if (sim_has_cases(x->sim) && rules >= RULES_CALIBRATED && improvise_below(x, SPREE_EVERY) == 1)
        return improvise_flood(x, ret_count);
    struct item items[ITEMS_MAX];
    uint32_t count = 0;
    for (uint64_t left = improvise_below(x, ITEMS_MAX + 1); left > 0; left--) {
        struct item *item = memset(&items[count], 0, sizeof *item);
        item->kind = (enum item_kind)(ITEM_ASK + improvise_below(x, ITEM_TOPIC));
        if ((x->mood.items >> item->kind & 1) == 0) item->kind = ITEM_TELL;
        if (x->sim->config.has_checks && improvise_below(x, 3) == 0) item->kind = ITEM_CHECK;
        if (x->sim->config.has_record && improvise_below(x, 3) == 0) item->kind = ITEM_TRUTH;
        improvise_item(x, item);
        if (sim_has_cases(x->sim)) improvise_for_jury(x, item);
        if (x->sim->config.has_record) improvise_for_tracked(x, item);
        count += item_valid(item) == STATUS_OK && item_rules(item) <= rules;
    }
    /* A small group can't change without it. */
    if (sim_is_small(x->sim) && x->sim->config.changes > 0 && count < ITEMS_MAX && improvise_below(x, 2) == 0)
        items[count++] = (struct item){.kind = ITEM_RECONFIGURE,
                                       .reconfigure = sim_epoch(x->sim, improvise_status(x).epoch)->change};
    size_t from = x->pieces.bytes;
    cbor_put_array(&x->pieces, count);
    for (uint32_t i = 0; i < count; i++) item_put(&x->pieces, &items[i]);
    *ret_count = count;
    return improvise_piece(x, from);
}
