/* A question's entry in a snapshot (docs/clients/formats.md). */
#include "base/check.h"
#include "machine/questions/opinions.h"
#include "machine/questions/question_entry.h"

OUTLET_COVERS(struct question_entry, 192);

/* The record says most of it: id, texts, commitment, opening, status. */
void entry_save(const struct question_entry *entry, uint32_t members, bool is_paged, struct outlet *outlet) {
    struct record_belief belief;
    outlet_put_u32(outlet, entry->asker);
    outlet_put_u32(outlet, entry->record_bytes);
    outlet_put(outlet, entry->record, entry->record_bytes);
    outlet_put_flag(outlet, entry->is_orphan);
    outlet_put_flag(outlet, entry->is_spoilt);
    if (entry->question != NULL) {
        if (question_parameters(entry->question)->lifetime_us > 0) outlet_put_u64(outlet, entry->verdict);
        question_save(entry->question, is_paged, outlet);
        return;
    }
    outlet_put_u64(outlet, entry->verdict);
    outlet_put_u64(outlet, entry->opening_until_us);
    outlet_put_flag(outlet, entry->opinions != NULL);
    if (entry->opinions == NULL) return;
    entry_belief(entry, &belief);
    CHECK(entry->opinions_bytes == opinions_bytes(members, belief.hypotheses_count));
    outlet_put(outlet, entry->opinions, entry->opinions_bytes);
}

/* The part of the ask that the record has. */
static void entry_ask_of(const struct record_belief *belief, struct item_ask *ret_ask) {
    *ret_ask = (struct item_ask){
        .title = belief->title,
        .hypotheses_count = belief->hypotheses_count,
        .mode = belief->mode,
        .is_ownerless = record_is_ownerless(belief),
        .commitment = belief->commitment,
        .family = belief->family,
        .about = belief->about,
    };
    memcpy(ret_ask->hypotheses, belief->hypotheses, belief->hypotheses_count * sizeof belief->hypotheses[0]);
}

static enum status entry_load_record(struct setting *setting, struct reader *reader, struct question_entry *entry,
                                     struct record_belief *ret_belief, struct item_ask *ret_ask) {
    struct slice bytes;
    uint32_t count;
    enum record_kind kind;
    struct promise promise = {.places = 0};
    TRY(reader_u32_to(reader, RECORD_BELIEF_BYTES_MAX, &count));
    TRY(reader_take(reader, count, &bytes));
    TRY(record_belief_read(bytes, &kind, ret_belief));
    if (kind != RECORD_QUESTION || ret_belief->height > setting->height) return STATUS_BAD_VALUE;
    if (ret_belief->has_terms && !entry_has_terms(setting)) return STATUS_BAD_VALUE;
    bool has_promise = record_promise(ret_belief, &promise);
    bool has_capped = setting->rules >= RULES_CAPPED && record_capped(ret_belief) > 0;
    bool has_mark = setting->rules >= RULES_OWNERLESS && record_is_ownerless(ret_belief);
    const bool has_end_time = setting->rules >= RULES_END_TIMES && ret_belief->about.lifetime_us == 0 &&
                              record_verdict_time_us(ret_belief) > 0;
    const uint32_t fields = has_end_time ? 2u + has_promise : (uint32_t)(has_promise || has_capped) + has_mark;
    if (ret_belief->topic.bytes > 0 || ret_belief->later.count != fields) return STATUS_BAD_VALUE;
    if (has_promise && (setting->rules < RULES_TRIMMED || promise.places > setting->context.members))
        return STATUS_BAD_VALUE;
    entry_ask_of(ret_belief, ret_ask);
    entry->record_capacity = entry_record_capacity(ret_ask, ret_belief->has_terms, promise.places);
    if (count > entry->record_capacity) return STATUS_TOO_LARGE;
    entry->record = pool_take(setting->pool, entry->record_capacity);
    if (entry->record == NULL) return STATUS_STATE_FULL;
    memcpy(entry->record, bytes.data, count);
    entry->record_bytes = count;
    /* Point the texts at the copy. */
    entry_belief(entry, ret_belief);
    entry_ask_of(ret_belief, ret_ask);
    setting->charged += ENTRY_CHARGE + pool_rounded(entry->record_capacity);
    return STATUS_OK;
}

/* A question may be older than the rules. */
static bool mode_fits(const struct setting *setting, uint32_t mode, enum question_mode said) {
    bool is_panel = said == MODE_PANEL;
    if (mode_is_trimmed(said)) return mode == (said == MODE_MEDIAN ? QUESTION_MEDIAN : QUESTION_INDEPENDENT);
    if (said == MODE_NUMBER) return setting->rules >= 3 && mode == QUESTION_NUMBER;
    if (mode == (is_panel ? QUESTION_PANEL_1 : QUESTION_POOL_1)) return true;
    return setting->rules >= 2 && mode == (is_panel ? QUESTION_PANEL : QUESTION_POOL);
}

/* Those who were asked are still members, and have their places in the promise. */
static bool promise_fits(const struct setting *setting, const struct question_parameters *parameters,
                         const struct record_belief *belief) {
    struct promise promise;
    if (!record_promise(belief, &promise)) return true;
    for (uint32_t m = member_set_next(&parameters->asked, 0); m < MEMBERS_MAX;
         m = member_set_next(&parameters->asked, m + 1))
        if (m >= promise.places || !member_set_has(&setting->present, m)) return false;
    return promise.members == parameters->heads && parameters->is_ownerless == record_is_ownerless(belief);
}

/* Whether the parameters match the record. */
static bool question_fits(const struct setting *setting, const struct question_parameters *parameters,
                          const struct record_belief *belief) {
    uint32_t hypotheses = belief->about.is_number ? 2 : belief->hypotheses_count;
    if (setting->rules < 3 && !about_is_plain(&belief->about)) return false;
    if (setting->rules < RULES_DISSENT && parameters->has_own_weights) return false;
    if (parameters->tracks_support && !belief->has_terms) return false;
    if (belief->about.is_number && belief->tolerance != parameters->decide_at) return false;
    return parameters->hypotheses == hypotheses && parameters->lifetime_us == belief->about.lifetime_us &&
           mode_fits(setting, parameters->mode, belief->mode) && promise_fits(setting, parameters, belief);
}

static enum status load_evidence(struct setting *setting, uint64_t leaves, struct reader *reader,
                                 struct reader *pages, const struct record_belief *belief,
                                 struct question_entry *entry) {
    struct question *question;
    if (belief->about.lifetime_us > 0) TRY(reader_u64_to(reader, leaves - 1, &entry->verdict));
    TRY(question_load(setting->pool, setting->context.members, reader, pages, &question));
    entry->question = question;
    setting->charged += question_charge(question);
    return question_fits(setting, question_parameters(question), belief) && entry->opening == OPENING_NONE
               ? STATUS_OK
               : STATUS_CONFLICT;
}

static enum status load_verdict(struct setting *setting, uint64_t leaves, struct reader *reader, uint32_t hypotheses,
                                struct question_entry *entry) {
    struct slice bytes;
    bool has_opinions;
    TRY(reader_u64_to(reader, leaves - 1, &entry->verdict));
    TRY(reader_u64(reader, &entry->opening_until_us));
    TRY(reader_flag(reader, &has_opinions));
    if (entry->verdict == 0) return STATUS_BAD_VALUE;
    if (!has_opinions) return STATUS_OK;
    entry->opinions_bytes = (uint32_t)opinions_bytes(setting->context.members, hypotheses);
    TRY(reader_take(reader, entry->opinions_bytes, &bytes));
    if (!opinions_are_valid(bytes.data, setting->context.members, hypotheses)) return STATUS_BAD_VALUE;
    entry->opinions = pool_take(setting->pool, entry->opinions_bytes);
    if (entry->opinions == NULL) return STATUS_STATE_FULL;
    memcpy(entry->opinions, bytes.data, bytes.bytes);
    setting->charged += pool_rounded(entry->opinions_bytes);
    return STATUS_OK;
}

/* `ask` has what the record says. */
static struct question_id entry_first_round_of(const struct question_entry *entry, struct item_ask ask) {
    const struct question_parameters *parameters = question_parameters(entry->question);
    memcpy(ask.prior, parameters->prior, ask.hypotheses_count * sizeof ask.prior[0]);
    ask.cap = parameters->cap;
    ask.rho_thousandths = parameters->rho_thousandths;
    ask.decide_at = parameters->decide_at;
    ask.min_margin = parameters->min_margin;
    ask.min_support = parameters->min_support;
    ask.waits_for_all = parameters->waits_for_all;
    ask.window_us = parameters->window_us;
    ask.deadline_us = parameters->deadline_us;
    return entry_first_round(&entry->id, &ask);
}

enum status entry_load(struct setting *setting, uint64_t leaves, struct reader *reader, struct reader *pages,
                       struct question_entry *ret_entry, struct item_ask *ret_ask) {
    struct question_entry entry = {.family = ENTRY_NO_FAMILY};
    struct record_belief belief;
    TRY(reader_u32_to(reader, setting->context.members - 1, &entry.asker));
    TRY(entry_load_record(setting, reader, &entry, &belief, ret_ask));
    entry.id = belief.question;
    entry.is_ownerless = ret_ask->is_ownerless;
    entry.is_standing = belief.about.lifetime_us > 0;
    entry.commitment = belief.commitment;
    entry.opening = belief.opening;
    TRY(reader_flag(reader, &entry.is_orphan));
    TRY(reader_flag(reader, &entry.is_spoilt));
    if (record_belief_is_open(&belief))
        TRY(load_evidence(setting, leaves, reader, pages, &belief, &entry));
    else
        TRY(load_verdict(setting, leaves, reader, belief.hypotheses_count, &entry));
    entry.first_round = entry.question != NULL ? entry_first_round_of(&entry, *ret_ask) : entry.id;
    *ret_entry = entry;
    return STATUS_OK;
}
