#include "belief/question.h"

#include <string.h>

#include "base/check.h"
#include "belief/questions/panel.h"
#include "belief/state.h"
#include "quorum/quorum.h"

struct question_parameters question_parameters_default(uint32_t hypotheses, uint32_t mode) {
    if (mode == QUESTION_MEDIAN || mode == QUESTION_INDEPENDENT)
        return (struct question_parameters){
            .hypotheses = hypotheses, .mode = mode, .decide_at = QUESTION_DECIDE_AT_DEFAULT};
    return (struct question_parameters){
        .hypotheses = hypotheses,
        .mode = mode,
        .cap = mode == QUESTION_POOL ? question_pool_cap(QUESTION_DECIDE_AT_DEFAULT) : QUESTION_CAP_DEFAULT,
        .decide_at = QUESTION_DECIDE_AT_DEFAULT,
        .window_us = QUESTION_WINDOW_DEFAULT_US,
    };
}

static bool question_suits_trimming(const struct question_parameters *p) {
    return p->cap == 0 && p->rho_thousandths == 0 && p->min_margin == 0 && p->min_support == 0 && p->window_us == 0 &&
           p->lifetime_us == 0 && p->heads >= 1 && p->heads <= MEMBERS_MAX && member_set_count(&p->asked) <= p->heads;
}

enum status question_parameters_check(const struct question_parameters *parameters) {
    const struct question_parameters *p = parameters;
    if (p->hypotheses < HYPOTHESES_MIN || p->hypotheses > HYPOTHESES_MAX) return STATUS_BAD_VALUE;
    if (p->mode > QUESTION_INDEPENDENT) return STATUS_BAD_VALUE;
    if (question_is_number(p) && p->hypotheses != 2) return STATUS_BAD_VALUE;
    /* Rules 1 have no standing questions. */
    if (p->lifetime_us > 0 && (p->mode == QUESTION_PANEL_1 || p->mode == QUESTION_POOL_1)) return STATUS_BAD_VALUE;
    for (uint32_t j = 0; j < p->hypotheses; j++) {
        if (p->prior[j] > PARAMETER_LIMIT_QUANTA || p->prior[j] < -PARAMETER_LIMIT_QUANTA) return STATUS_BAD_VALUE;
    }
    if (question_is_trimmed(p) ? !question_suits_trimming(p) : p->cap < 1 || p->cap > PARAMETER_LIMIT_QUANTA)
        return STATUS_BAD_VALUE;
    if (p->decide_at < 1 || p->decide_at > PARAMETER_LIMIT_QUANTA) return STATUS_BAD_VALUE;
    if (p->min_margin > MEMBERS_MAX || p->rho_thousandths > 1000) return STATUS_BAD_VALUE;
    if (p->min_support > MEMBERS_MAX || p->min_contributors > MEMBERS_MAX) return STATUS_BAD_VALUE;
    if (p->waits_for_all && (!p->tracks_support || p->lifetime_us > 0)) return STATUS_BAD_VALUE;
    if ((p->is_ownerless || p->has_own_weights) && !question_is_trimmed(p)) return STATUS_BAD_VALUE;
    if (question_is_panel(p) && p->window_us == 0) return STATUS_BAD_VALUE;
    bool is_brief = p->window_us <= QUESTION_DURATION_MAX_US && p->deadline_us <= QUESTION_DURATION_MAX_US &&
                    p->lifetime_us <= QUESTION_DURATION_MAX_US;
    return is_brief ? STATUS_OK : STATUS_BAD_VALUE;
}

uint64_t question_bounded_time(uint64_t time_us) {
    return num_min_u64(time_us, UINT64_MAX - 1 - QUESTION_DURATION_MAX_US);
}

uint64_t question_counts_until_us(const struct question *question) {
    return question_is_standing(question) ? question->now_us + question->parameters.lifetime_us : UINT64_MAX;
}

int64_t question_scaled_cap(const struct question *question) {
    int64_t cap = question->parameters.cap * (int64_t)question->parameters.hypotheses / 2;
    return cap > 1 ? cap : 1;
}

enum status question_create(struct pool *pool, const struct question_parameters *parameters, uint64_t created_us,
                            struct question **ret_question) {
    CHECK(question_parameters_check(parameters) == STATUS_OK);
    struct question *question = pool_take(pool, sizeof *question);
    if (question == NULL) return STATUS_STATE_FULL;
    question->charge = pool_rounded(sizeof *question);
    question->parameters = *parameters;
    question->now_us = question_bounded_time(created_us);
    bool is_timed = parameters->deadline_us > 0 && !parameters->is_ownerless;
    question->deadline_us = is_timed ? question->now_us + parameters->deadline_us : UINT64_MAX;
    bool is_panel = question_is_panel(parameters);
    table_init(&question->table, is_panel ? panel_entry_bytes() : pooling_entry_bytes(parameters));
    question->counting = QUEUE_EMPTY;
    question->panel.open = QUEUE_EMPTY;
    if (is_panel && panel_create(question, question_holder(question, pool)) != STATUS_OK) {
        question_free(question, pool);
        return STATUS_STATE_FULL;
    }
    *ret_question = question;
    return STATUS_OK;
}

void question_free(struct question *question, struct pool *pool) {
    if (question == NULL) return;
    struct holder holder = question_holder(question, pool);
    panel_free(question, holder);
    pooling_free(question, holder);
    table_free(&question->table, holder);
    CHECK(question->charge == pool_rounded(sizeof *question));
    pool_give(pool, question, sizeof *question);
}

static enum status clone_parts(const struct question *question, struct holder holder, struct question *copy) {
    table_clone(&question->table, holder, &copy->table);
    if (question_is_panel(&question->parameters)) return panel_clone(question, holder, copy);
    return pooling_clone(question, holder, copy);
}

enum status question_clone(const struct question *question, struct pool *pool, struct question **ret_question) {
    struct question *copy = pool_take(pool, sizeof *copy);
    if (copy == NULL) return STATUS_STATE_FULL;
    *copy = *question;
    copy->charge = pool_rounded(sizeof *copy);
    copy->panel = (struct panel){.open = QUEUE_EMPTY, .answer = TABLE_NONE};
    copy->pooling = (struct pooling){0};
    if (clone_parts(question, question_holder(copy, pool), copy) != STATUS_OK) {
        question_free(copy, pool);
        return STATUS_STATE_FULL;
    }
    CHECK(copy->charge == question->charge);
    *ret_question = copy;
    return STATUS_OK;
}

/* y_j = k * l_j - sum(l). Only differences matter, so the least value is taken off first and nothing can overflow. */
static enum status question_centre_loglik(const int64_t *loglik, uint32_t k, int64_t *ret_y) {
    int64_t least = loglik[0];
    int64_t most = loglik[0];
    int64_t sum = 0;
    for (uint32_t j = 1; j < k; j++) {
        if (loglik[j] < least) least = loglik[j];
        if (loglik[j] > most) most = loglik[j];
    }
    if ((uint64_t)most - (uint64_t)least > (uint64_t)ITEM_LIMIT_QUANTA) return STATUS_OVER_ITEM_LIMIT;
    for (uint32_t j = 0; j < k; j++) sum += loglik[j] - least;
    for (uint32_t j = 0; j < k; j++) ret_y[j] = (int64_t)k * (loglik[j] - least) - sum;
    return STATUS_OK;
}

/* Converts a report to centred form. */
static enum status question_normalise_report(const struct question *question, const int64_t *said, int64_t *ret_y) {
    if (!question_is_number(&question->parameters))
        return question_centre_loglik(said, question->parameters.hypotheses, ret_y);
    if (said[0] > VALUE_MAX || said[0] < -VALUE_MAX) return STATUS_OVER_ITEM_LIMIT;
    ret_y[0] = said[0];
    ret_y[1] = -said[0];
    return STATUS_OK;
}

static void check_context(const struct question_context *context) {
    CHECK(context->members <= MEMBERS_MAX && context->heads >= 1 && context->heads <= context->members);
    CHECK(context->quorum >= 1 && context->quorum <= context->heads);
}

uint32_t question_advance(struct question *question, struct pool *pool, const struct question_context *context,
                          uint64_t now_us) {
    check_context(context);
    struct holder holder = question_holder(question, pool);
    question->now_us = num_max_u64(question->now_us, question_bounded_time(now_us));
    uint32_t settled = panel_settle(question, holder, context, question->now_us);
    if (question_is_panel(&question->parameters))
        panel_age(question, holder, context->readings_max);
    else
        pooling_age(question);
    return settled;
}

void question_conclude(struct question *question, struct pool *pool, const struct question_context *context) {
    check_context(context);
    (void)panel_settle(question, question_holder(question, pool), context, UINT64_MAX);
}

/* Liars who ask early can't let the time pass: it takes an honest member's report to start it. */
static void question_start_deadline(struct question *question) {
    uint32_t reporters = 0;
    if (question->parameters.deadline_us == 0 || question->deadline_us != UINT64_MAX) return;
    for (uint32_t m = 0; m < question->pooling.members; m++) reporters += question->pooling.live[m] > 0;
    if (reporters > quorum_minority(question->parameters.heads))
        question->deadline_us = question->now_us + question->parameters.deadline_us;
}

enum status question_tell(struct question *question, struct pool *pool, const struct question_context *context,
                          const struct question_evidence *evidence, uint64_t now_us) {
    int64_t y[HYPOTHESES_MAX];
    (void)question_advance(question, pool, context, now_us);
    if (evidence->member >= context->members) return STATUS_UNKNOWN_MEMBER;
    if (!question_asks(&question->parameters, evidence->member)) return STATUS_NOT_ALLOWED;
    TRY(question_normalise_report(question, evidence->loglik, y));
    struct holder holder = question_holder(question, pool);
    if (question_is_panel(&question->parameters)) return panel_tell(question, holder, context, evidence, y);
    TRY(pooling_tell(question, holder, context, evidence, y));
    if (question->parameters.is_ownerless) question_start_deadline(question);
    return STATUS_OK;
}

enum status question_retract(struct question *question, struct pool *pool, const struct question_context *context,
                             uint32_t member, const struct hash *observation, uint64_t now_us) {
    (void)question_advance(question, pool, context, now_us);
    if (member >= context->members) return STATUS_UNKNOWN_MEMBER;
    bool is_panel = question_is_panel(&question->parameters);
    return is_panel ? panel_retract(question, member, observation) : pooling_retract(question, member, observation);
}

void question_depart(struct question *question, uint32_t member) {
    member_set_remove(&question->parameters.asked, member);
    if (question_is_panel(&question->parameters))
        panel_depart(question, member);
    else
        pooling_depart(question, member);
}

enum status question_widen(struct question *question, struct pool *pool, uint32_t members) {
    struct holder holder = question_holder(question, pool);
    if (question->pooling.members > 0) return pooling_widen(question, holder, members);
    if (question->panel.members == 0) return STATUS_OK;
    TRY(panel_widen_levels(question, holder, (members - 1) / 2));
    return panel_widen_told(question, holder, members);
}

void question_restart(struct question *question) {
    if (question_is_panel(&question->parameters)) panel_restart(question);
}

bool question_would_replace(const struct question *question, uint32_t member, const struct hash *observation) {
    return question_is_pool(&question->parameters) && question_is_standing(question) &&
           table_find(&question->table, observation, member) != TABLE_NONE;
}

void question_foresee(const struct question *question, uint32_t member, const struct hash *observation) {
    table_foresee(&question->table, observation->bytes, question_is_panel(&question->parameters) ? 0 : member);
}

enum status question_check_tell(const struct question *question, const struct question_context *context,
                                uint32_t member, const struct hash *observation, const int64_t *loglik) {
    int64_t y[HYPOTHESES_MAX];
    check_context(context);
    if (member >= context->members) return STATUS_UNKNOWN_MEMBER;
    if (!question_asks(&question->parameters, member)) return STATUS_NOT_ALLOWED;
    TRY(question_normalise_report(question, loglik, y));
    bool is_panel = question_is_panel(&question->parameters);
    return is_panel ? panel_check_tell(question, context, member, observation)
                    : pooling_check_tell(question, member, observation, y);
}

enum status question_check_retract(const struct question *question, const struct question_context *context,
                                   uint32_t member, const struct hash *observation) {
    check_context(context);
    if (member >= context->members) return STATUS_UNKNOWN_MEMBER;
    bool is_panel = question_is_panel(&question->parameters);
    return is_panel ? panel_check_retract(question, member, observation)
                    : pooling_check_retract(question, member, observation);
}

const int64_t *question_told_by(const struct question *question, uint32_t member) {
    bool is_panel = question_is_panel(&question->parameters);
    return is_panel ? panel_told_by(question, member) : pooling_told_by(question, member);
}

uint64_t question_deadline_us(const struct question *question) { return question->deadline_us; }

uint64_t question_next_due_us(const struct question *question) {
    uint64_t window_us = queue_next_us(&question->panel.open, &question->table);
    uint64_t life_us = queue_next_us(&question->counting, &question->table);
    return num_min_u64(question->deadline_us, num_min_u64(window_us, life_us));
}

const struct question_parameters *question_parameters(const struct question *question) {
    return &question->parameters;
}

struct question_counts question_counts(const struct question *question) {
    return question->counts;
}

size_t question_charge(const struct question *question) { return question->charge; }

size_t question_doubling_bytes(const struct question *question) { return table_doubling_bytes(&question->table); }

uint64_t question_reserve(const struct question *question, const struct hash *observation) {
    const struct table *table = &question->table;
    uint64_t reserve = table->free == 0 ? question_reserve_within(table->count, TABLE_ENTRIES_MAX) : 0;
    if (!question_is_panel(&question->parameters)) return reserve;
    if (reserve == 0) reserve = panel_reserve(question);
    return reserve > 0 && table_find(table, observation, 0) == TABLE_NONE ? reserve : 0;
}
