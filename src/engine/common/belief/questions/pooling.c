/* Pools: each member's items add up to its total. Under rules 1, the totals are fused by a robust location times the
 * effective number of members (src/engine/common/belief/README.md, "Mode pool").
 *
 * Invariants: totals[m] is the sum of m's live items and never passes TOTAL_LIMIT_QUANTA; live[m] counts them. With a
 * cap beyond the spread, equal weights and rho = 0 the result is the plain sum of all totals, to the last digit: T is
 * their exact mean, multiplied by their number before the one rounding.
 *
 * A standing pool removes replaced, retracted and expired items from its table. */
#include <string.h>

#include "base/check.h"
#include "base/heap.h"
#include "belief/huber.h"
#include "belief/margin.h"
#include "belief/state.h"

size_t pooling_entry_bytes(const struct question_parameters *parameters) {
    size_t wait_bytes = parameters->lifetime_us > 0 ? sizeof(struct wait) : 0;
    return sizeof(struct pooled_item) + (parameters->hypotheses - 1) * sizeof(int64_t) + wait_bytes;
}

static size_t totals_bytes(const struct question *question, uint32_t members) {
    return (size_t)members * question->parameters.hypotheses * sizeof(int64_t);
}

static size_t live_bytes(uint32_t members) { return members * sizeof(uint32_t); }

void pooling_free(struct question *question, struct holder holder) {
    struct pooling *pooling = &question->pooling;
    holder_give(holder, pooling->totals, totals_bytes(question, pooling->members));
    holder_give(holder, pooling->live, live_bytes(pooling->members));
    *pooling = (struct pooling){0};
}

enum status pooling_widen(struct question *question, struct holder holder, uint32_t members) {
    struct pooling *pooling = &question->pooling;
    if (members <= pooling->members) return STATUS_OK;
    int64_t *totals = holder_take(holder, totals_bytes(question, members));
    uint32_t *live = holder_take(holder, live_bytes(members));
    if (totals == NULL || live == NULL) {
        holder_give(holder, totals, totals_bytes(question, members));
        holder_give(holder, live, live_bytes(members));
        return STATUS_STATE_FULL;
    }
    if (pooling->members > 0) {
        memcpy(totals, pooling->totals, totals_bytes(question, pooling->members));
        memcpy(live, pooling->live, live_bytes(pooling->members));
    }
    pooling_free(question, holder);
    *pooling = (struct pooling){totals, live, members};
    return STATUS_OK;
}

enum status pooling_clone(const struct question *question, struct holder holder, struct question *copy) {
    const struct pooling *pooling = &question->pooling;
    if (pooling->members == 0) return STATUS_OK;
    TRY(pooling_widen(copy, holder, pooling->members));
    memcpy(copy->pooling.totals, pooling->totals, totals_bytes(question, pooling->members));
    memcpy(copy->pooling.live, pooling->live, live_bytes(pooling->members));
    return STATUS_OK;
}

/* Whether the totals of the member plus sign * y stay within the limit. Both operands are far below 2^62, so the sum
 * itself is safe. A member beyond the arrays has told nothing yet. */
static enum status check_totals(const struct question *question, uint32_t member, const int64_t *y, int64_t sign) {
    uint32_t k = question->parameters.hypotheses;
    if (member >= question->pooling.members) return STATUS_OK;
    const int64_t *totals = question->pooling.totals + (size_t)member * k;
    for (uint32_t j = 0; j < k; j++) {
        int64_t total = totals[j] + sign * y[j];
        if (total > TOTAL_LIMIT_QUANTA || total < -TOTAL_LIMIT_QUANTA) return STATUS_OVER_TOTAL_LIMIT;
    }
    return STATUS_OK;
}

static void add_to_totals(struct question *question, uint32_t member, const int64_t *y, int64_t sign) {
    uint32_t k = question->parameters.hypotheses;
    int64_t *totals = question->pooling.totals + (size_t)member * k;
    for (uint32_t j = 0; j < k; j++) totals[j] += sign * y[j];
}

_Static_assert((HYPOTHESES_MAX - 1) * ITEM_LIMIT_QUANTA <= TOTAL_LIMIT_QUANTA, "one item fits an empty total");

static struct pooled_item *pooling_item_at(const struct question *question, uint32_t number) {
    return (struct pooled_item *)(void *)table_entry(&question->table, number);
}

/* All k values of an item. */
static void said_by(const struct question *question, const struct pooled_item *item, int64_t *ret_y) {
    uint32_t k = question->parameters.hypotheses;
    memcpy(ret_y, item->y, (k - 1) * sizeof *ret_y);
    ret_y[k - 1] = 0;
    for (uint32_t j = 0; j + 1 < k; j++) ret_y[k - 1] -= ret_y[j];
}

/* Expiry can't be refused, so every subset of a member's items must stay within the limit. */
static enum status check_words(const struct question *question, uint32_t member) {
    uint64_t each = (uint64_t)(question->parameters.hypotheses - 1) * (uint64_t)ITEM_LIMIT_QUANTA;
    if (member >= question->pooling.members) return STATUS_OK;
    bool has_room = question->pooling.live[member] < (uint64_t)TOTAL_LIMIT_QUANTA / each;
    return has_room ? STATUS_OK : STATUS_OVER_TOTAL_LIMIT;
}

enum status pooling_check_tell(const struct question *question, uint32_t member, const struct hash *observation,
                               const int64_t *y) {
    bool is_known = table_find(&question->table, observation, member) != TABLE_NONE;
    if (question_is_standing(question)) return is_known ? STATUS_OK : check_words(question, member);
    return is_known ? STATUS_DUPLICATE_OBSERVATION : check_totals(question, member, y, 1);
}

/* Removes the item, which may then be submitted again. */
static void pooling_forget_item(struct question *question, uint32_t number) {
    const struct pooled_item *item = pooling_item_at(question, number);
    uint32_t member = item->entry.member;
    int64_t y[HYPOTHESES_MAX];
    said_by(question, item, y);
    add_to_totals(question, member, y, -1);
    question->pooling.live[member]--;
    question->counts.retracted++;
    queue_take(&question->counting, &question->table, number);
    table_remove(&question->table, number);
}

void pooling_age(struct question *question) {
    while (queue_is_due(&question->counting, &question->table, question->now_us))
        pooling_forget_item(question, question->counting.oldest);
}

enum status pooling_tell(struct question *question, struct holder holder, const struct question_context *context,
                         const struct question_evidence *evidence, const int64_t *y) {
    uint32_t k = question->parameters.hypotheses;
    uint32_t member = evidence->member;
    TRY(pooling_check_tell(question, member, evidence->observation, y));
    uint32_t said =
        question_is_standing(question) ? table_find(&question->table, evidence->observation, member) : TABLE_NONE;
    if (said != TABLE_NONE) pooling_forget_item(question, said);
    TRY(pooling_widen(question, holder, context->members));
    TRY(table_reserve(&question->table, holder));
    add_to_totals(question, member, y, 1);
    uint32_t number = table_add(&question->table, evidence->observation, member);
    memcpy(pooling_item_at(question, number)->y, y, (k - 1) * sizeof *y);
    if (question_is_standing(question))
        queue_push(&question->counting, &question->table, number, question_counts_until_us(question));
    question->pooling.live[member]++;
    question->counts.told++;
    return STATUS_OK;
}

/* The live item of `member`, and all its k values. */
static enum status pooling_find_for_retract(const struct question *question, uint32_t member,
                                            const struct hash *observation, uint32_t *ret_number, int64_t *ret_y) {
    int64_t y[HYPOTHESES_MAX];
    uint32_t number = table_find(&question->table, observation, member);
    if (number == TABLE_NONE) return STATUS_UNKNOWN_OBSERVATION;
    const struct pooled_item *item = pooling_item_at(question, number);
    if (item->entry.state == ITEM_RETRACTED) return STATUS_UNKNOWN_OBSERVATION;
    said_by(question, item, y);
    TRY(check_totals(question, member, y, -1));
    *ret_number = number;
    memcpy(ret_y, y, question->parameters.hypotheses * sizeof *y);
    return STATUS_OK;
}

enum status pooling_check_retract(const struct question *question, uint32_t member, const struct hash *observation) {
    uint32_t number;
    int64_t y[HYPOTHESES_MAX];
    return pooling_find_for_retract(question, member, observation, &number, y);
}

enum status pooling_retract(struct question *question, uint32_t member, const struct hash *observation) {
    uint32_t number;
    int64_t y[HYPOTHESES_MAX];
    TRY(pooling_find_for_retract(question, member, observation, &number, y));
    if (question_is_standing(question)) {
        pooling_forget_item(question, number);
        return STATUS_OK;
    }
    add_to_totals(question, member, y, -1);
    pooling_item_at(question, number)->entry.state = ITEM_RETRACTED;
    question->pooling.live[member]--;
    question->counts.retracted++;
    return STATUS_OK;
}

void question_each_report(const struct question *question, question_report_visit *visit, void *context) {
    CHECK(question_is_pool(&question->parameters) && question_is_standing(question));
    for (uint32_t i = question->counting.oldest; i != TABLE_NONE; i = queue_wait(&question->table, i)->newer) {
        const struct pooled_item *item = pooling_item_at(question, i);
        uint64_t due_us = queue_wait(&question->table, i)->until_us;
        int64_t y[HYPOTHESES_MAX];
        said_by(question, item, y);
        visit(context, item->entry.member, &item->entry.observation, y,
              due_us - num_min_u64(due_us, question->parameters.lifetime_us));
    }
}

static void forget_all(struct question *question, uint32_t member) {
    for (uint32_t i = question->counting.oldest; i != TABLE_NONE;) {
        uint32_t newer = queue_wait(&question->table, i)->newer;
        if (pooling_item_at(question, i)->entry.member == member) pooling_forget_item(question, i);
        i = newer;
    }
}

void pooling_depart(struct question *question, uint32_t member) {
    struct pooling *pooling = &question->pooling;
    if (member >= pooling->members) return;
    if (question_is_standing(question)) {
        forget_all(question, member);
        return;
    }
    for (uint32_t i = 0; i < question->table.count; i++) {
        struct table_entry *entry = table_entry(&question->table, i);
        if (entry->member != member) continue;
        entry->member = POOL_NOBODY;
        entry->state = ITEM_RETRACTED;
    }
    question->counts.retracted += pooling->live[member];
    pooling->live[member] = 0;
    memset(pooling->totals + (size_t)member * question->parameters.hypotheses, 0, totals_bytes(question, 1));
}

/* The totals of the contributors for one hypothesis. */
struct contributors {
    uint32_t count;
    uint64_t weight;
    uint32_t weights[MEMBERS_MAX];
    int64_t x[MEMBERS_MAX];
};

static void pooling_sample(const struct question *question, const struct question_context *context,
                           uint32_t hypothesis, struct contributors *ret_contributors) {
    const struct pooling *pooling = &question->pooling;
    uint32_t k = question->parameters.hypotheses;
    uint32_t count = 0;
    ret_contributors->weight = 0;
    for (uint32_t i = 0; i < context->members && i < pooling->members; i++) {
        if (pooling->live[i] == 0 || context->weights[i] == 0) continue;
        ret_contributors->weights[count] = context->weights[i];
        ret_contributors->x[count++] = pooling->totals[(size_t)i * k + hypothesis];
        ret_contributors->weight += context->weights[i];
    }
    ret_contributors->count = count;
}

/* The effective number of members W / (1 + (W - 1) * rho), with W = weight / HUBER_WEIGHT_ONE: at most 2^35 over
 * 2^35.1. Below one full member there is nobody to share evidence with. */
struct effective {
    int64_t multiplier;
    int64_t divisor;
};

static struct effective effective_members(const struct question *question, uint64_t weight) {
    uint64_t shared = weight > HUBER_WEIGHT_ONE ? weight - HUBER_WEIGHT_ONE : 0;
    return (struct effective){
        .multiplier = (int64_t)(weight * 1000),
        .divisor = (int64_t)(UINT64_C(1000) * HUBER_WEIGHT_ONE + shared * question->parameters.rho_thousandths),
    };
}

void pooling_posterior(const struct question *question, const struct question_context *context,
                       struct question_result *result) {
    uint32_t k = question->parameters.hypotheses;
    struct contributors contributors;
    struct huber_point points[MEMBERS_MAX];
    for (uint32_t j = 0; j < k; j++) {
        pooling_sample(question, context, j, &contributors);
        result->contributors = contributors.count;
        result->posterior[j] = (int128)k * question->parameters.prior[j];
        if (contributors.count == 0) continue;
        struct ratio location;
        struct effective members = effective_members(question, contributors.weight);
        huber_location(contributors.x, contributors.weights, contributors.count, question_scaled_cap(question),
                       points, &location);
        result->posterior[j] += ratio_round(location, members.multiplier, members.divisor);
    }
}

const int64_t *pooling_told_by(const struct question *question, uint32_t member) {
    const struct pooling *pooling = &question->pooling;
    if (member >= pooling->members || pooling->live[member] == 0) return NULL;
    return pooling->totals + (size_t)member * question->parameters.hypotheses;
}

struct span pooling_span(const struct question *question, const struct question_context *context, uint32_t turned,
                         uint32_t hypothesis) {
    struct contributors contributors;
    struct huber_point points[MEMBERS_MAX];
    pooling_sample(question, context, hypothesis, &contributors);
    if (contributors.count == 0) return (struct span){0};
    struct effective members = effective_members(question, contributors.weight);
    struct huber_sample sample = huber_sample_of(contributors.x, contributors.weights, contributors.count,
                                                 question_scaled_cap(question), points);
    if (turned > sample.count) turned = sample.count;
    struct span span = {0};
    struct ratio end;
    span.low_unbounded = !margin_low(&sample, turned, &end);
    if (!span.low_unbounded) span.low = ratio_round(end, members.multiplier, members.divisor);
    huber_sample_mirror(&sample);
    span.high_unbounded = !margin_low(&sample, turned, &end);
    if (!span.high_unbounded) span.high = -ratio_round(end, members.multiplier, members.divisor);
    return span;
}

static bool pooling_weight_less(const void *a, const void *b) { return *(const uint32_t *)a < *(const uint32_t *)b; }

/* Fewer members also multiply the location by less, which is the worse case only if it is positive. */
static int128 pooling_low_without(const struct question *question, const struct huber_sample *sample,
                                  uint32_t left_out, uint64_t least_weight) {
    struct ratio low = margin_low_without(sample, left_out, NULL);
    struct effective members = effective_members(question, low.numerator > 0 ? least_weight : sample->weight);
    return ratio_round(low, members.multiplier, members.divisor);
}

struct span pooling_span_without(const struct question *question, const struct question_context *context,
                                 uint32_t left_out, uint32_t hypothesis) {
    struct contributors contributors;
    struct huber_point points[MEMBERS_MAX];
    uint64_t least_weight = 0;
    pooling_sample(question, context, hypothesis, &contributors);
    struct huber_sample sample = huber_sample_of(contributors.x, contributors.weights, contributors.count,
                                                 question_scaled_cap(question), points);
    heap_sort(contributors.weights, contributors.count, sizeof *contributors.weights, pooling_weight_less);
    for (uint32_t i = 0; i + left_out < contributors.count; i++) least_weight += contributors.weights[i];
    struct span span = {.low = pooling_low_without(question, &sample, left_out, least_weight)};
    huber_sample_mirror(&sample);
    span.high = -pooling_low_without(question, &sample, left_out, least_weight);
    return span;
}

/* With two hypotheses T_b = -T_a, so L_a - L_b = 2 * (p + R(E * T_a)) with p the difference of the priors, E the
 * effective number of members and R the rounding. Decided means R(E * T_a) >= B with the integer B = decide_at - p,
 * and R being to nearest with ties to even that is E * T_a > B - 1/2, or E * T_a = B - 1/2 with B even. */
uint32_t pooling_flip(const struct question *question, const struct question_context *context, uint32_t top) {
    const struct question_parameters *parameters = &question->parameters;
    struct contributors contributors;
    struct huber_point points[MEMBERS_MAX];
    CHECK(parameters->hypotheses == 2);
    pooling_sample(question, context, top, &contributors);
    struct effective members = effective_members(question, contributors.weight);
    struct huber_sample sample = huber_sample_of(contributors.x, contributors.weights, contributors.count,
                                                 question_scaled_cap(question), points);
    int64_t bound = question_lead_owed(question, context, top, 1 - top);
    struct margin_boundary boundary = {
        .at = {(int128)(2 * bound - 1) * members.divisor, 2 * members.multiplier},
        .holds_at = bound % 2 == 0,
    };
    return margin_flip(&sample, &boundary);
}
