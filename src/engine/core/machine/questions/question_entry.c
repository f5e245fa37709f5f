#include "machine/questions/question_entry.h"

#include "base/check.h"
#include "base/rules.h"
#include "belief/questions/reach.h"
#include "belief/questions/trimmed.h"
#include "codec/cbor.h"
#include "machine/questions/entry_room.h"
#include "machine/questions/opinions.h"

/* Records. */

/* A promise, and the mark of a question without an owner. */
enum { ENTRY_LATER_BYTES = PROMISE_BYTES_MAX + 1 };

/* What terms and support add to a record. */
static uint32_t record_terms_bytes(uint32_t hypotheses) { return 64 + 9 * hypotheses; }

/* Most of its terms are 0, and it is neither standing nor a number. That leaves room for much of the promise. */
static uint32_t entry_trimmed_capacity(const struct item_ask *ask, uint32_t places) {
    enum { FIXED_BYTES = 200, BYTES_PER_HYPOTHESIS = 20 };
    size_t bytes = FIXED_BYTES + ask->title.bytes + ask->about.subject.bytes;
    for (uint32_t i = 0; i < ask->hypotheses_count; i++) bytes += BYTES_PER_HYPOTHESIS + ask->hypotheses[i].bytes;
    return (uint32_t)bytes + PROMISE_BYTES(ask->hypotheses_count, places) + ask->is_ownerless;
}

/* Up to the last that has a member. */
static uint32_t entry_places(const struct setting *setting) {
    uint32_t places = setting->context.members;
    while (places > 0 && !member_set_has(&setting->present, places - 1)) places--;
    return places;
}

/* A fixed size that fits the question's record for any belief. */
uint32_t entry_record_capacity(const struct item_ask *ask, bool has_terms, uint32_t places) {
    if (mode_is_trimmed(ask->mode)) return entry_trimmed_capacity(ask, places);
    enum { FIXED_BYTES = 256, BYTES_PER_HYPOTHESIS = 16, ABOUT_BYTES = 96 };
    size_t bytes = FIXED_BYTES + ask->title.bytes;
    for (uint32_t i = 0; i < ask->hypotheses_count; i++) bytes += BYTES_PER_HYPOTHESIS + ask->hypotheses[i].bytes;
    bytes += ask->family.bytes;
    if (!about_is_plain(&ask->about)) bytes += ABOUT_BYTES + ask->about.subject.bytes + ask->about.unit.bytes;
    return (uint32_t)bytes + (has_terms ? record_terms_bytes(ask->hypotheses_count) : 0);
}

/* Asking. */

/* A question keeps the arithmetic with which it was asked, whatever rules the group moves to. */
static uint32_t entry_mode_of(const struct setting *setting, const struct item_ask *ask) {
    bool is_panel = ask->mode == MODE_PANEL;
    if (ask->mode == MODE_NUMBER) return QUESTION_NUMBER;
    if (mode_is_trimmed(ask->mode)) return ask->mode == MODE_MEDIAN ? QUESTION_MEDIAN : QUESTION_INDEPENDENT;
    if (setting->rules >= 2 && !ask->is_first_pool) return is_panel ? QUESTION_PANEL : QUESTION_POOL;
    return is_panel ? QUESTION_PANEL_1 : QUESTION_POOL_1;
}

static struct question_parameters parameters_of(const struct setting *setting, const struct item_ask *ask) {
    struct question_parameters parameters = {
        .hypotheses = ask->mode == MODE_NUMBER ? 2 : ask->hypotheses_count,
        .mode = entry_mode_of(setting, ask),
        .cap = ask->cap,
        .decide_at = ask->decide_at,
        .min_margin = ask->min_margin,
        .rho_thousandths = ask->rho_thousandths,
        .window_us = ask->window_us,
        .deadline_us = ask->deadline_us,
        .lifetime_us = ask->about.lifetime_us,
        .min_support = ask->min_support,
        .tracks_support = entry_has_terms(setting),
        .waits_for_all = ask->waits_for_all,
        .is_ownerless = ask->is_ownerless,
    };
    memcpy(parameters.prior, ask->prior, ask->hypotheses_count * sizeof ask->prior[0]);
    if (!mode_is_trimmed(ask->mode)) return parameters;
    parameters.has_own_weights = setting->rules >= RULES_DISSENT;
    parameters.heads = setting->context.heads;
    parameters.asked = setting->present;
    return parameters;
}

uint64_t entry_ask_price(const struct setting *setting, const struct item_ask *ask) {
    struct question_parameters parameters = parameters_of(setting, ask);
    return ENTRY_CHARGE + pool_rounded(entry_record_capacity(ask, entry_has_terms(setting), entry_places(setting))) +
           entry_growth_bytes(setting->context.members, &parameters);
}

enum status entry_check_ask(const struct setting *setting, uint32_t member, const struct item_ask *ask,
                            uint64_t more_bytes) {
    struct question_parameters parameters = parameters_of(setting, ask);
    if (setting->rules < 3 && !about_is_plain(&ask->about)) return STATUS_OLDER_RULES;
    if (!entry_has_terms(setting) && ask->min_support > 0) return STATUS_OLDER_RULES;
    if (setting->rules < RULES_WAITING && ask->waits_for_all) return STATUS_OLDER_RULES;
    if (setting->rules < RULES_FIRST_POOLS && ask->is_first_pool) return STATUS_OLDER_RULES;
    if (setting->rules < RULES_TRIMMED && mode_is_trimmed(ask->mode)) return STATUS_OLDER_RULES;
    TRY(question_parameters_check(&parameters));
    return accounts_check(setting, member, entry_ask_price(setting, ask) + more_bytes);
}

struct question_id entry_first_round(const struct question_id *id, const struct item_ask *ask) {
    struct question_id first = *id;
    if (ask->about.subject.bytes == 0) return first;
    struct item_ask again = *ask;
    again.round = 0;
    item_shared_id(&again, &first);
    return first;
}

static void write_record(struct question_entry *entry, const struct record_belief *belief) {
    /* Texts may be borrowed from the record that is replaced, so the new one is made beside it. */
    uint8_t bytes[RECORD_BELIEF_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    record_belief_put(&writer, RECORD_QUESTION, belief);
    CHECK(writer_status(&writer) == STATUS_OK && writer.bytes <= entry->record_capacity);
    memcpy(entry->record, bytes, writer.bytes);
    entry->record_bytes = (uint32_t)writer.bytes;
}

/* The belief then borrows from `room`. */
static void entry_put_promise(const struct promise *promise, bool is_ownerless, uint8_t room[ENTRY_LATER_BYTES],
                              struct record_belief *belief) {
    struct writer writer = writer_of(room, ENTRY_LATER_BYTES);
    promise_put(&writer, promise, belief->hypotheses_count);
    if (is_ownerless) cbor_put_uint(&writer, PROMISE_OWNERLESS);
    belief->later = (struct later_fields){1u + is_ownerless, writer_slice(&writer)};
}

static void entry_put_first_promise(const struct setting *setting, bool is_ownerless, uint8_t room[ENTRY_LATER_BYTES],
                                    struct record_belief *belief) {
    struct promise promise = {.members = setting->context.heads, .rival = 1, .places = entry_places(setting)};
    for (uint32_t m = 0; m < promise.places; m++) promise.totals[m] = PROMISE_SILENT;
    entry_put_promise(&promise, is_ownerless, room, belief);
}

/* The record before the first evaluation: texts and placeholder numbers. */
static void write_first_record(const struct setting *setting, struct question_entry *entry,
                               const struct item_ask *ask) {
    uint8_t room[ENTRY_LATER_BYTES];
    struct record_belief belief = {
        .question = entry->id,
        .title = ask->title,
        .hypotheses_count = ask->hypotheses_count,
        .mode = ask->mode,
        .status = QUESTION_OPEN,
        .threshold = setting->threshold,
        .height = setting->height,
        .commitment = ask->commitment,
        .opening = OPENING_NONE,
        .family = ask->family,
        .about = ask->about,
        .tolerance = ask->about.is_number ? ask->decide_at : 0,
        .has_terms = entry_has_terms(setting),
    };
    if (belief.has_terms) question_terms(question_parameters(entry->question), &belief.terms);
    memcpy(belief.hypotheses, ask->hypotheses, ask->hypotheses_count * sizeof ask->hypotheses[0]);
    if (mode_is_trimmed(ask->mode)) entry_put_first_promise(setting, ask->is_ownerless, room, &belief);
    write_record(entry, &belief);
}

enum status entry_ask(struct setting *setting, uint32_t member, const struct question_id *id,
                      const struct item_ask *ask, struct question_entry *ret_entry) {
    TRY(entry_check_ask(setting, member, ask, 0));
    struct question_parameters parameters = parameters_of(setting, ask);
    struct question_entry entry = {
        .id = *id,
        .first_round = ask->round > 0 ? entry_first_round(id, ask) : *id,
        .asker = member,
        .is_ownerless = ask->is_ownerless,
        .is_standing = ask->about.lifetime_us > 0,
        .record_capacity = entry_record_capacity(ask, entry_has_terms(setting), entry_places(setting)),
        .commitment = ask->commitment,
        .opening = OPENING_NONE,
        .family = ENTRY_NO_FAMILY,
        .is_wanted_by_family = ask->family.bytes > 0,
    };
    /* The budget was kept, and the pool is larger than the budget: it has room. */
    MUST(question_create(setting->pool, &parameters, setting->now_us, &entry.question));
    entry.record = pool_take(setting->pool, entry.record_capacity);
    CHECK(entry.record != NULL);
    write_first_record(setting, &entry, ask);
    setting->charged += entry_charge(&entry);
    *ret_entry = entry;
    return STATUS_OK;
}

/* Evidence. */

const struct question_id *entry_of_item(const struct item *item) {
    switch (item->kind) {
    case ITEM_TELL: return &item->tell.question;
    case ITEM_RETRACT: return &item->retract.question;
    case ITEM_CLOSE: return &item->close.question;
    case ITEM_REVEAL: return &item->reveal.question;
    case ITEM_ASK:
    case ITEM_ANSWER:
    case ITEM_RECONFIGURE:
    case ITEM_LEVEL:
    case ITEM_TOPIC:
    case ITEM_CHECK:
    case ITEM_TRUTH:
    case ITEM_CLOSE_FAMILY: break;
    }
    CHECK(false); /* the machine asks only for items that name a question */
    return NULL;
}

/* One number for two hypotheses is log P(data | first) - log P(data | second). */
static bool is_ratio(const struct question *question, const struct item_tell *tell) {
    return tell->loglik_count == 1 && !tell->is_value && question_parameters(question)->hypotheses == 2;
}

static enum status entry_check_tell(const struct setting *setting, const struct question_entry *entry,
                                    uint32_t member, const struct hashed_item *hashed) {
    const struct question *question = entry->question;
    const struct item_tell *tell = &hashed->item->tell;
    bool wants_number = question_is_number(question_parameters(question));
    if (wants_number != tell->is_value) return wants_number ? STATUS_WANTS_NUMBER : STATUS_WANTS_HYPOTHESES;
    bool matches = tell->loglik_count == question_parameters(question)->hypotheses;
    if (!wants_number && !matches && !is_ratio(question, tell)) return STATUS_WRONG_HYPOTHESES;
    return entry_check_room(setting, entry, member, &hashed->observation);
}

static enum status check_close(const struct question_entry *entry, uint32_t member) {
    if (member != entry->asker || entry->is_ownerless) return STATUS_NOT_ALLOWED;
    return entry->is_closing ? STATUS_QUESTION_CLOSED : STATUS_OK;
}

/* An early reveal gives away the answer while members can still report. */
static enum status check_reveal(const struct setting *setting, const struct question_entry *entry, uint32_t member,
                                const struct item *item) {
    struct hash commitment;
    if (member != entry->asker || !entry_has_owner(entry)) return STATUS_NOT_ALLOWED;
    if (entry->opening != OPENING_NONE || entry->is_spoilt) return STATUS_OPENED;
    commitment_of(item->reveal.salt, item->reveal.hypothesis, &commitment);
    if (!hash_equal(&commitment, &entry->commitment)) return STATUS_WRONG_OPENING;
    if (entry->question != NULL) return STATUS_TOO_EARLY;
    return setting->now_us < entry->opening_until_us ? STATUS_OK : STATUS_EXPIRED;
}

/* Checks that don't involve the evidence. */
static enum status check_outside(const struct setting *setting, const struct question_entry *entry, uint32_t member,
                                 const struct hashed_item *hashed) {
    const struct item *item = hashed->item;
    const struct question *question = entry->question;
    if (item->kind == ITEM_REVEAL) return check_reveal(setting, entry, member, item);
    if (question == NULL || question_deadline_us(question) <= setting->now_us) return STATUS_QUESTION_CLOSED;
    switch (item->kind) {
    case ITEM_TELL: return entry_check_tell(setting, entry, member, hashed);
    case ITEM_RETRACT: return STATUS_OK;
    case ITEM_CLOSE: return check_close(entry, member);
    default: return STATUS_BAD_VALUE;
    }
    return STATUS_BAD_VALUE;
}

/* The k log-likelihoods that a tell stands for; `ratio` is room for those of a single number. */
static const int64_t *logliks_of(const struct question *question, const struct item_tell *tell, int64_t ratio[2]) {
    if (!is_ratio(question, tell)) return tell->loglik;
    ratio[0] = tell->loglik[0];
    ratio[1] = 0;
    return ratio;
}

enum status entry_check(const struct setting *setting, const struct question_entry *entry, uint32_t member,
                        const struct hashed_item *hashed) {
    const struct item *item = hashed->item;
    int64_t ratio[2];
    TRY(check_outside(setting, entry, member, hashed));
    if (item->kind == ITEM_CLOSE || item->kind == ITEM_REVEAL) return STATUS_OK;
    if (item->kind == ITEM_RETRACT)
        return question_check_retract(entry->question, &setting->context, member, &hashed->observation);
    return question_check_tell(entry->question, &setting->context, member, &hashed->observation,
                               logliks_of(entry->question, &item->tell, ratio));
}

/* Enough of a hash to tell contents apart; never 0, which means none. */
static uint64_t content_tag(const struct item_tell *tell) {
    uint64_t tag = 0;
    if (!tell->has_content) return 0;
    for (int i = 0; i < 8; i++) tag = tag << 8 | tell->content.bytes[i];
    return tag != 0 ? tag : 1;
}

static enum status apply_tell(struct setting *setting, struct question *question, const struct machine_origin *origin,
                              const struct item_tell *tell, const struct hash *observation) {
    int64_t ratio[2];
    bool is_dated = tell->is_value && tell->observed_us > 0 && setting->rules >= RULES_READINGS;
    struct question_evidence evidence = {
        .member = origin->member,
        .observation = observation,
        .loglik = logliks_of(question, tell, ratio),
        .seq = origin->seq,
        .clock_us = is_dated ? tell->observed_us : origin->wall_us,
        .content = content_tag(tell),
    };
    return question_tell(question, setting->pool, &setting->context, &evidence, setting->now_us);
}

static enum status apply_item(struct setting *setting, struct question_entry *entry,
                              const struct machine_origin *origin, const struct hashed_item *hashed) {
    switch (hashed->item->kind) {
    case ITEM_TELL: return apply_tell(setting, entry->question, origin, &hashed->item->tell, &hashed->observation);
    case ITEM_RETRACT:
        return question_retract(entry->question, setting->pool, &setting->context, origin->member,
                                &hashed->observation, setting->now_us);
    case ITEM_CLOSE: entry->is_closing = true; return STATUS_OK;
    default: return STATUS_BAD_VALUE;
    }
}

static enum status apply_reveal(struct setting *setting, struct question_entry *entry, uint32_t member,
                                const struct item *item) {
    enum status status = check_reveal(setting, entry, member, item);
    if (status == STATUS_TOO_EARLY) entry->is_spoilt = true;
    if (status != STATUS_OK) return status;
    struct record_belief belief;
    entry->opening = item->reveal.hypothesis;
    entry_belief(entry, &belief);
    /* An out-of-range hypothesis means an ordinary question. */
    if (entry->opening >= belief.hypotheses_count) entry->opening = OPENING_ORDINARY;
    belief.opening = entry->opening;
    belief.height = setting->height;
    write_record(entry, &belief);
    return STATUS_OK;
}

enum status entry_apply(struct setting *setting, struct question_entry *entry, const struct machine_origin *origin,
                        const struct hashed_item *hashed, bool *ret_changed) {
    const struct item *item = hashed->item;
    *ret_changed = false;
    if (item->kind == ITEM_REVEAL) {
        TRY(apply_reveal(setting, entry, origin->member, item));
        *ret_changed = true;
        return STATUS_OK;
    }
    TRY(check_outside(setting, entry, origin->member, hashed));
    bool was_due = question_next_due_us(entry->question) <= setting->now_us;
    size_t before = question_charge(entry->question);
    bool costs = item->kind == ITEM_TELL && setting->rules >= RULES_SHARES &&
                 !question_would_replace(entry->question, origin->member, &hashed->observation);
    enum status status = apply_item(setting, entry, origin, hashed);
    size_t after = question_charge(entry->question);
    setting->charged = setting->charged - before + after;
    if (costs && status == STATUS_OK) entry_pay(setting, entry, origin->member, after - num_min_size(before, after));
    if (item->kind == ITEM_TELL && status == STATUS_OK && entry->lapse_us != UINT64_MAX) entry->lapse_us = 0;
    *ret_changed = status == STATUS_OK || was_due;
    return status;
}

/* Settling. */

static struct record_interval entry_interval_of(const struct question_interval *interval, uint32_t hypotheses) {
    struct record_interval record = {.members = interval->turned};
    question_interval_quanta(interval, hypotheses, &record.low, &record.high);
    return record;
}

void entry_fill_result(const struct setting *setting, const struct question_result *result,
                       struct record_belief *belief) {
    uint32_t heads = setting->context.heads;
    uint32_t scale = belief->about.is_number ? 1 : result->hypotheses;
    belief->top = result->top;
    belief->value = result->value;
    for (uint32_t j = 0; j < belief->hypotheses_count; j++) belief->log_odds[j] = question_log_odds(result, j);
    belief->contributors = result->contributors;
    /* If the prior outweighs everyone, the record gives the member count as a lower bound. */
    bool is_beyond = result->flip_margin > heads;
    belief->flip_margin = is_beyond ? heads : result->flip_margin;
    belief->margin_exact = result->margin_is_exact && !is_beyond;
    belief->live = entry_interval_of(&result->live, scale);
    belief->safe = entry_interval_of(&result->safe, scale);
}

void entry_fill_numbers(const struct setting *setting, const struct question *question,
                        const struct question_result *result, struct record_belief *belief) {
    struct question_counts counts = question_counts(question);
    entry_fill_result(setting, result, belief);
    belief->items = counts.told - counts.retracted;
    if (!entry_has_terms(setting)) return;
    belief->has_terms = true;
    question_terms(question_parameters(question), &belief->terms);
    belief->support = result->support;
    belief->observed_us = result->observed_us;
}

/* Closed by its asker, or with its family, or past its deadline. */
static bool entry_is_over(const struct setting *setting, const struct question_entry *entry) {
    return entry->is_closing || question_deadline_us(entry->question) <= setting->now_us;
}

/* Unlike a topic's, these terms are one member's choice. */
static struct question_context entry_judging_context(const struct setting *setting) {
    struct question_context context = setting->context;
    context.reports_must_lead = setting->rules >= RULES_REPORTS_LEAD;
    return context;
}

/* A standing question's verdict is easier to keep than to reach. `before` is its previous belief. */
static bool entry_verdict_stands(const struct setting *setting, const struct question_entry *entry,
                                 const struct question_result *result, const struct record_belief *before) {
    if (before->about.lifetime_us == 0 || before->status != QUESTION_DECIDED) return false;
    struct question_context context = entry_judging_context(setting);
    return question_keeps(entry->question, &context, result, before->top, before->verdict);
}

/* Whether a number that could be kept is, and if so gives it its own margin and support. It yields to a value that is
 * decided where it would not be, and to the later reports on the reading that it came from. */
static bool entry_keep_number(const struct setting *setting, const struct question_entry *entry,
                              const struct question_result *result, const struct record_belief *before,
                              struct record_belief *belief) {
    struct question_result kept = *result;
    if (before->verdict_time_us >= result->counted_us && result->contributors > before->contributors) return false;
    question_evaluate_around(entry->question, &setting->context, before->verdict, &kept);
    if (result->decided && !kept.decided) return false;
    belief->flip_margin = kept.flip_margin;
    belief->support = kept.support;
    return true;
}

/* While a verdict holds, its number is kept, so readers see no flicker. */
static void fill_verdict(const struct setting *setting, const struct question_entry *entry,
                         const struct question_result *result, struct record_belief *belief) {
    struct record_belief before;
    entry_belief(entry, &before);
    bool is_ending = entry_is_over(setting, entry), is_kept = entry_verdict_stands(setting, entry, result, &before);
    if (is_kept && before.about.is_number && setting->rules >= RULES_READINGS)
        is_kept = entry_keep_number(setting, entry, result, &before, belief);
    belief->status = is_ending ? QUESTION_UNDECIDED : QUESTION_OPEN;
    if (result->decided || is_kept) belief->status = QUESTION_DECIDED;
    belief->verdict = 0;
    if (belief->status == QUESTION_DECIDED) belief->verdict = is_kept ? before.verdict : result->value;
    if (before.about.lifetime_us == 0) return;
    belief->is_closed = is_ending;
    bool is_same = belief->status == before.status && belief->verdict == before.verdict &&
                   (belief->status != QUESTION_DECIDED || belief->top == before.top);
    if (is_same && !is_ending) return;
    belief->verdict_height = setting->height;
    belief->verdict_time_us = setting->now_us;
}

/* Opinions are smaller than the evidence that they replace. */
static void keep_opinions(struct setting *setting, struct question_entry *entry) {
    uint32_t members = setting->context.members;
    struct question_counts counts = question_counts(entry->question);
    if (!num_add_u64(setting->now_us, OPENING_WINDOW_US, &entry->opening_until_us))
        entry->opening_until_us = UINT64_MAX;
    if (entry->is_ownerless) return; /* it is no canary */
    if (counts.told == counts.retracted || question_is_number(question_parameters(entry->question))) return;
    uint32_t bytes = (uint32_t)opinions_bytes(members, question_parameters(entry->question)->hypotheses);
    entry->opinions = pool_take(setting->pool, bytes);
    CHECK(entry->opinions != NULL);
    entry->opinions_bytes = bytes;
    fixed_tables_need(setting->tables);
    opinions_fill(entry->opinions, entry->question, members, setting->tables);
    setting->charged += pool_rounded(bytes);
}

static void forget_opinions(struct setting *setting, struct question_entry *entry) {
    bool is_over = entry->opening != OPENING_NONE || entry->is_spoilt || setting->now_us >= entry->opening_until_us;
    if (entry->opinions == NULL || !is_over || entry->is_wanted_by_family) return;
    setting->charged -= pool_rounded(entry->opinions_bytes);
    pool_give(setting->pool, entry->opinions, entry->opinions_bytes);
    entry->opinions = NULL;
}

void entry_leave_family(struct question_entry *entry, struct setting *setting) {
    entry->is_wanted_by_family = false;
    forget_opinions(setting, entry);
}

uint64_t entry_next_due_us(const struct question_entry *entry) {
    uint64_t lapse_us = entry->lapse_us > 0 && !entry->has_lapsed ? entry->lapse_us : UINT64_MAX;
    if (entry->question != NULL) return num_min_u64(question_next_due_us(entry->question), lapse_us);
    return entry->opinions != NULL && !entry->is_wanted_by_family ? entry->opening_until_us : UINT64_MAX;
}

static void give_back_evidence(struct setting *setting, struct question_entry *entry) {
    entry_refund(setting, entry);
    setting->charged -= question_charge(entry->question);
    question_free(entry->question, setting->pool);
    entry->question = NULL;
}

/* For a question from before RULES_TERMS. This may overdraw the budget, once, because a full group has to be able to
 * move: the record grows by less than its question is charged, and the pool holds twice the budget. */
static void entry_make_room_for_terms(struct setting *setting, struct question_entry *entry,
                                      struct record_belief *belief) {
    uint32_t capacity = entry->record_capacity + record_terms_bytes(belief->hypotheses_count);
    uint8_t *record = pool_take(setting->pool, capacity);
    CHECK(record != NULL);
    memcpy(record, entry->record, entry->record_bytes);
    pool_give(setting->pool, entry->record, entry->record_capacity);
    setting->charged += pool_rounded(capacity) - pool_rounded(entry->record_capacity);
    entry->record = record;
    entry->record_capacity = capacity;
    entry_belief(entry, belief);
}

/* The evidence is gone once the question ends, so only the record can tell that it was stronger than the posterior. */
static void entry_put_capped(uint32_t members, uint8_t room[ENTRY_LATER_BYTES], struct record_belief *belief) {
    struct writer writer = writer_of(room, ENTRY_LATER_BYTES);
    if (members > 0) cbor_put_uint(&writer, members);
    belief->later = (struct later_fields){members > 0, writer_slice(&writer)};
}

/* The context may borrow from `own_weights`. Others rely on a question about a subject, so its first asker's count has no say there. */
static struct question_context entry_weighed_context(const struct setting *setting,
                                                     const struct question_entry *entry,
                                                     const struct record_belief *belief,
                                                     uint32_t own_weights[MEMBERS_MAX]) {
    const struct question_parameters *parameters = question_parameters(entry->question);
    struct question_context context = entry_judging_context(setting);
    if (!parameters->has_own_weights) return context;
    const bool is_private = entry_has_owner(entry) && belief->about.subject.bytes == 0;
    const struct dissent_question question = {is_private ? entry->asker : DISSENT_NO_OWNER, parameters->heads,
                                              &parameters->asked};
    dissent_weigh(setting->dissent, question, setting->base_weights, setting->context.members, own_weights);
    context.own_weights = own_weights;
    return context;
}

bool entry_leads_if_independent(const struct setting *setting, const struct question_entry *entry) {
    uint32_t own_weights[MEMBERS_MAX];
    struct record_belief belief;
    if (entry->question == NULL || question_parameters(entry->question)->mode != QUESTION_MEDIAN) return false;
    entry_belief(entry, &belief);
    const struct question_context context = entry_weighed_context(setting, entry, &belief, own_weights);
    return question_leads_if_independent(entry->question, &context);
}

/* Everything but the height. The belief may then borrow from `room`. */
static void entry_evaluate(const struct setting *setting, const struct question_entry *entry,
                           uint8_t room[ENTRY_LATER_BYTES], struct record_belief *belief) {
    struct question_result result;
    struct promise promise;
    uint32_t own_weights[MEMBERS_MAX];
    const struct question_context context = entry_weighed_context(setting, entry, belief, own_weights);
    question_evaluate(entry->question, &context, &result);
    entry_fill_numbers(setting, entry->question, &result, belief);
    fill_verdict(setting, entry, &result, belief);
    belief->threshold = setting->threshold;
    if (record_promise(belief, &promise)) {
        question_promise(entry->question, &context, &result, &promise);
        entry_put_promise(&promise, entry->is_ownerless, room, belief);
    } else if (setting->rules >= RULES_CAPPED) {
        entry_put_capped(question_capped(entry->question, &context), room, belief);
    }
}

bool entry_is_outdated(const struct setting *setting, const struct question_entry *entry) {
    uint8_t bytes[RECORD_BELIEF_BYTES_MAX], room[ENTRY_LATER_BYTES];
    struct writer writer = writer_of(bytes, sizeof bytes);
    struct record_belief belief;
    entry_belief(entry, &belief);
    uint64_t verdict_height = belief.verdict_height;
    entry_evaluate(setting, entry, room, &belief);
    if (belief.verdict_height != verdict_height) return true;
    record_belief_put(&writer, RECORD_QUESTION, &belief);
    return !slice_equal(writer_slice(&writer), slice_of(entry->record, entry->record_bytes));
}

int64_t entry_opposing_total(uint32_t hypotheses) {
    return QUESTION_DECIDE_AT_DEFAULT + trimmed_price_of_rivals(hypotheses);
}

struct member_set entry_settle(struct setting *setting, struct question_entry *entry,
                               struct record_belief *ret_belief) {
    struct member_set opposers = {{0}};
    uint8_t room[ENTRY_LATER_BYTES], dated[ENTRY_LATER_BYTES + RECORD_END_TIME_BYTES];
    size_t before = question_charge(entry->question);
    (void)question_advance(entry->question, setting->pool, &setting->context, setting->now_us);
    /* Ending a question ends its windows: observations with a quorum count. */
    if (entry_is_over(setting, entry)) question_conclude(entry->question, setting->pool, &setting->context);
    setting->charged = setting->charged - before + question_charge(entry->question);
    entry_belief(entry, ret_belief);
    if (entry_has_terms(setting) && !ret_belief->has_terms) entry_make_room_for_terms(setting, entry, ret_belief);
    entry_evaluate(setting, entry, room, ret_belief);
    ret_belief->height = setting->height;
    if (setting->rules >= RULES_END_TIMES && !entry->is_standing && !record_belief_is_open(ret_belief))
        record_add_end_time(ret_belief, setting->now_us, dated);
    write_record(entry, ret_belief);
    /* Rewriting the record may have moved its texts, so decode it again. */
    entry_belief(entry, ret_belief);
    if (record_belief_is_open(ret_belief)) return opposers;
    if (ret_belief->status == QUESTION_DECIDED && entry_counts_dissent(question_parameters(entry->question)))
        opposers =
            question_opposers(entry->question, ret_belief->top, entry_opposing_total(ret_belief->hypotheses_count));
    keep_opinions(setting, entry);
    give_back_evidence(setting, entry);
    return opposers;
}

void entry_rest(struct setting *setting, struct question_entry *entry, struct record_belief *ret_belief) {
    forget_opinions(setting, entry);
    entry_belief(entry, ret_belief);
}

void entry_belief(const struct question_entry *entry, struct record_belief *ret_belief) {
    enum record_kind kind;
    MUST(record_belief_read(slice_of(entry->record, entry->record_bytes), &kind, ret_belief));
}

void entry_depart(struct setting *setting, struct question_entry *entry, uint32_t member) {
    struct record_belief belief;
    if (entry->asker == member) entry->is_orphan = true;
    if (entry->opinions != NULL) {
        entry_belief(entry, &belief);
        opinions_silence(entry->opinions, setting->context.members, belief.hypotheses_count, member);
    }
    if (entry->question != NULL) question_depart(entry->question, member);
    if (entry->paid != NULL) entry_set_paid(setting, entry, member, 0);
}

void entry_free(struct setting *setting, struct question_entry *entry) {
    if (entry->question != NULL) give_back_evidence(setting, entry);
    setting->charged -= entry_charge(entry);
    pool_give(setting->pool, entry->opinions, entry->opinions_bytes);
    pool_give(setting->pool, entry->record, entry->record_capacity);
}

void entry_clone(const struct question_entry *entry, struct setting *setting, struct question_entry *ret_copy) {
    struct question_entry copy = *entry;
    copy.record = pool_take(setting->pool, entry->record_capacity);
    CHECK(copy.record != NULL);
    memcpy(copy.record, entry->record, entry->record_bytes);
    copy.opinions = NULL;
    copy.paid = NULL;
    if (entry->question != NULL) MUST(question_clone(entry->question, setting->pool, &copy.question));
    *ret_copy = copy;
}
