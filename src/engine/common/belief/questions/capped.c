/* The capped pool: each member's evidence against a hypothesis is limited to the cap, then summed
 * (src/engine/common/belief/README.md, "Mode pool").
 *
 * p_ij = min(max(l_i) - l_ij, cap) is member i's penalty for hypothesis j, and a_i is its largest penalty. Then
 *
 *     L_j = prior_j - P_j / (1 + rho * A / cap)        P_j = sum of w_i * p_ij,   A = sum of w_i * a_i
 *
 * All L_j share a denominator, so they are compared exactly and rounded once. This file works in quanta and converts
 * to scale k at the end.
 *
 * Whether the lead of a over b falls below u + prior_a - prior_b depends on a sum of independent terms, one per
 * member: w_i * (s_i - u * rho * a_i / cap), where s_i = p_ib - p_ia. A term is smallest when the member fully
 * favours b. The worst coalition thus consists of the members whose terms can drop most, and the margin is exact.
 *
 * Bounds: cap < 2^46, total weight <= 2^24, rho < 2^10. With `unit` = 1000 * cap, no product exceeds 2^126. */
#include "base/check.h"
#include "base/heap.h"
#include "belief/huber.h"
#include "belief/state.h"

enum { ALL_THE_SAME = 1000 }; /* rho counts in thousandths */

/* The values shared by all comparisons. */
struct capped_pool {
    const struct question *question;
    const struct question_context *context;
    int64_t unit;
    int128 denominator;
    int64_t best[MEMBERS_MAX];     /* scale k */
    int64_t strength[MEMBERS_MAX]; /* a_i */
};

/* One comparison: a against b. */
struct contest {
    const struct capped_pool *crowd;
    int64_t support[MEMBERS_MAX]; /* s_i */
};

/* A max-heap of the loss from turning each remaining member. */
struct losses {
    uint32_t count;
    struct loss {
        int128 size;
        uint32_t member;
    } heap[MEMBERS_MAX];
};

static int64_t capped_min(int64_t a, int64_t b) { return a < b ? a : b; }

static const int64_t *word_of(const struct capped_pool *crowd, uint32_t member) {
    const struct pooling *pooling = &crowd->question->pooling;
    if (member >= pooling->members) return NULL;
    return pooling->totals + (size_t)member * crowd->question->parameters.hypotheses;
}

/* p_ij. Totals are centred at scale k, so their differences are divided by k. */
static int64_t capped_evidence_against(const struct capped_pool *crowd, uint32_t member, uint32_t hypothesis) {
    const struct question_parameters *parameters = &crowd->question->parameters;
    const int64_t *word = word_of(crowd, member);
    if (word == NULL) return 0;
    return capped_min((crowd->best[member] - word[hypothesis]) / (int64_t)parameters->hypotheses, parameters->cap);
}

/* How far its worst hypothesis trails its best, in quanta. */
static int64_t capped_spread(const int64_t *word, uint32_t hypotheses, int64_t *ret_best) {
    int64_t least = word[0];
    int64_t best = word[0];
    for (uint32_t j = 1; j < hypotheses; j++) {
        if (word[j] < least) least = word[j];
        if (word[j] > best) best = word[j];
    }
    *ret_best = best;
    return (best - least) / (int64_t)hypotheses;
}

static void capped_add_member(struct capped_pool *crowd, uint32_t member) {
    const struct question_parameters *parameters = &crowd->question->parameters;
    const int64_t *word = word_of(crowd, member);
    crowd->best[member] = crowd->strength[member] = 0;
    if (word == NULL) return;
    crowd->strength[member] =
        capped_min(capped_spread(word, parameters->hypotheses, &crowd->best[member]), parameters->cap);
}

uint32_t question_capped(const struct question *question, const struct question_context *context) {
    const struct question_parameters *parameters = &question->parameters;
    uint32_t count = 0;
    int64_t best;
    for (uint32_t i = 0; i < context->members && parameters->mode == QUESTION_POOL; i++) {
        const int64_t *word = context->weights[i] > 0 ? pooling_told_by(question, i) : NULL;
        count += word != NULL && capped_spread(word, parameters->hypotheses, &best) > parameters->cap;
    }
    return count;
}

static void capped_add_members(struct capped_pool *crowd) {
    const struct question *question = crowd->question;
    const struct question_context *context = crowd->context;
    crowd->unit = ALL_THE_SAME * question->parameters.cap;
    crowd->denominator = (int128)HUBER_WEIGHT_ONE * crowd->unit;
    for (uint32_t i = 0; i < context->members; i++) {
        CHECK(context->weights[i] <= HUBER_WEIGHT_ONE);
        capped_add_member(crowd, i);
        crowd->denominator += (int128)question->parameters.rho_thousandths * context->weights[i] * crowd->strength[i];
    }
}

/* --- the belief --- */

/* P_j, times a full weight. */
static int128 all_against(const struct capped_pool *crowd, uint32_t hypothesis) {
    int128 sum = 0;
    for (uint32_t i = 0; i < crowd->context->members; i++)
        sum += (int128)crowd->context->weights[i] * capped_evidence_against(crowd, i, hypothesis);
    return sum;
}

/* whole + numerator / denominator, to nearest, ties to even. */
static int128 capped_round(int64_t whole, int128 numerator, int128 denominator) {
    int128 quotient = numerator / denominator;
    int128 rest = numerator % denominator;
    if (rest < 0) {
        quotient--;
        rest += denominator;
    }
    int128 sum = whole + quotient;
    bool is_up = 2 * rest > denominator || (2 * rest == denominator && sum % 2 != 0);
    return is_up ? sum + 1 : sum;
}

/* Ranks the exact values, then rounds the log-odds against the top. */
static void capped_posterior(const struct capped_pool *crowd, struct question_result *result) {
    const int64_t *prior = crowd->question->parameters.prior;
    int128 sums[HYPOTHESES_MAX];
    uint32_t k = result->hypotheses;
    for (uint32_t j = 0; j < k; j++) {
        sums[j] = all_against(crowd, j);
        result->posterior[j] = (prior[j] - prior[0]) * crowd->denominator - crowd->unit * sums[j];
    }
    question_rank(result);
    for (uint32_t j = 0; j < k; j++)
        result->posterior[j] = k * capped_round(prior[j] - prior[result->top],
                                                crowd->unit * (sums[result->top] - sums[j]), crowd->denominator);
    result->lead = -result->posterior[result->runner_up];
}

/* --- what coalitions can do --- */

static struct contest contest_of(const struct capped_pool *crowd, uint32_t a, uint32_t b) {
    struct contest contest = {.crowd = crowd};
    for (uint32_t i = 0; i < crowd->context->members; i++)
        contest.support[i] = capped_evidence_against(crowd, i, b) - capped_evidence_against(crowd, i, a);
    return contest;
}

static bool loss_less(const void *a, const void *b) {
    return ((const struct loss *)a)->size < ((const struct loss *)b)->size;
}

static struct loss take_largest(struct losses *losses) {
    heap_pop(losses->heap, losses->count, sizeof *losses->heap, loss_less);
    return losses->heap[--losses->count];
}

/* How much turning each member lowers the surplus over u; `shared` is u * rho. */
static void weigh_losses(const struct contest *contest, int64_t shared, struct losses *ret_losses) {
    const struct capped_pool *crowd = contest->crowd;
    int64_t cap = crowd->question->parameters.cap;
    ret_losses->count = 0;
    for (uint32_t i = 0; i < crowd->context->members; i++) {
        uint32_t weight = crowd->context->weights[i];
        if (weight == 0) continue;
        int128 size = (int128)(contest->support[i] + cap) * crowd->unit + (int128)shared * (cap - crowd->strength[i]);
        ret_losses->heap[ret_losses->count++] = (struct loss){weight * size, i};
    }
    heap_build(ret_losses->heap, ret_losses->count, sizeof *ret_losses->heap, loss_less);
}

/* What the member adds to the surplus over u; `shared` is u * rho. */
static int128 capped_term(const struct contest *contest, int64_t shared, uint32_t member) {
    const struct capped_pool *crowd = contest->crowd;
    return crowd->context->weights[member] *
           ((int128)contest->support[member] * crowd->unit - (int128)shared * crowd->strength[member]);
}

/* The fewest members who can bring the lead below `wanted`, or n + 1 if none can. */
static uint32_t least_coalition(const struct contest *contest, int64_t wanted) {
    const struct capped_pool *crowd = contest->crowd;
    const struct question_context *context = crowd->context;
    int64_t shared = wanted * crowd->question->parameters.rho_thousandths;
    /* With shared evidence the lead is bounded, however many agree. */
    if (shared >= crowd->unit) return 0;
    if (shared <= -crowd->unit) return context->heads + 1;
    int128 held = -(int128)wanted * HUBER_WEIGHT_ONE * crowd->unit;
    for (uint32_t i = 0; i < context->members; i++) held += capped_term(contest, shared, i);
    if (held < 0) return 0;
    struct losses losses;
    weigh_losses(contest, shared, &losses);
    for (uint32_t size = 1; losses.count > 0; size++) {
        held -= take_largest(&losses).size;
        if (held < 0) return size;
    }
    return context->heads + 1;
}

/* The fewest members without whom the lead is below `wanted`, or UINT32_MAX. Leaving one out removes its term. */
static uint32_t least_left_out(const struct contest *contest, int64_t wanted) {
    const struct capped_pool *crowd = contest->crowd;
    int64_t shared = wanted * crowd->question->parameters.rho_thousandths;
    if (shared >= crowd->unit) return 0;
    if (shared <= -crowd->unit) return UINT32_MAX;
    int128 held = -(int128)wanted * HUBER_WEIGHT_ONE * crowd->unit;
    struct losses losses;
    uint32_t size = 0;
    losses.count = 0;
    for (uint32_t i = 0; i < crowd->context->members; i++) {
        int128 term = capped_term(contest, shared, i);
        held += term;
        if (term > 0) losses.heap[losses.count++] = (struct loss){term, i};
    }
    heap_build(losses.heap, losses.count, sizeof *losses.heap, loss_less);
    for (; held >= 0 && losses.count > 0; size++) held -= take_largest(&losses).size;
    return held < 0 ? size : UINT32_MAX;
}

/* A lead without the prior: support / evidence. */
struct balance {
    int128 support;
    int128 evidence;
};

static void capped_turn_member(const struct contest *contest, uint32_t member, struct balance *balance) {
    const struct capped_pool *crowd = contest->crowd;
    const struct question_parameters *parameters = &crowd->question->parameters;
    int128 weight = crowd->context->weights[member];
    balance->support -= weight * crowd->unit * (contest->support[member] + parameters->cap);
    balance->evidence += weight * parameters->rho_thousandths * (parameters->cap - crowd->strength[member]);
}

static int64_t capped_floor(const struct balance *balance) {
    int128 quotient = balance->support / balance->evidence;
    return (int64_t)(quotient * balance->evidence > balance->support ? quotient - 1 : quotient);
}

/* The lowest lead that `turned` members can force, without the prior, rounded down. Repeatedly takes the worst
 * coalition at the current lead. The lead never rises, and is minimal once it stops falling (Dinkelbach, "On
 * nonlinear fractional programming", 1967). */
static int64_t least_lead(const struct contest *contest, uint32_t turned) {
    const struct capped_pool *crowd = contest->crowd;
    struct balance honest = {0, crowd->denominator};
    for (uint32_t i = 0; i < crowd->context->members; i++)
        honest.support += (int128)crowd->context->weights[i] * contest->support[i] * crowd->unit;
    for (int64_t lead = capped_floor(&honest);;) {
        struct balance left = honest;
        struct losses losses;
        weigh_losses(contest, lead * crowd->question->parameters.rho_thousandths, &losses);
        for (uint32_t i = 0; i < turned && losses.count > 0; i++)
            capped_turn_member(contest, take_largest(&losses).member, &left);
        int64_t next = capped_floor(&left);
        if (next >= lead) return lead;
        lead = next;
    }
}

static int64_t capped_prior_lead(const struct capped_pool *crowd, uint32_t a, uint32_t b) {
    const int64_t *prior = crowd->question->parameters.prior;
    return prior[a] - prior[b];
}

/* Takes the worst case over all rivals, each with its own coalition. */
static void find_bounds(const struct capped_pool *crowd, struct question_result *result) {
    struct question_interval *const intervals[] = {&result->live, &result->safe};
    int64_t lows[] = {INT64_MAX, INT64_MAX};
    uint32_t top = result->top;
    result->flip_margin = UINT32_MAX;
    result->support = result->contributors;
    for (uint32_t j = 0; j < result->hypotheses; j++) {
        if (j == top) continue;
        struct contest contest = contest_of(crowd, top, j);
        int64_t prior = capped_prior_lead(crowd, top, j);
        int64_t owed = question_lead_owed(crowd->question, crowd->context, top, j);
        uint32_t least = least_coalition(&contest, owed);
        if (least < result->flip_margin) result->flip_margin = least;
        least = least_left_out(&contest, owed);
        if (least < result->support) result->support = least;
        for (int i = 0; i < 2; i++) lows[i] = capped_min(lows[i], prior + least_lead(&contest, intervals[i]->turned));
    }
    struct contest contest = contest_of(crowd, result->runner_up, top);
    for (int i = 0; i < 2; i++) {
        int64_t high = capped_prior_lead(crowd, top, result->runner_up) - least_lead(&contest, intervals[i]->turned);
        intervals[i]->low = (int128)result->hypotheses * lows[i];
        intervals[i]->high = (int128)result->hypotheses * high;
    }
}

static uint32_t count_contributors(const struct question *question, const struct question_context *context) {
    uint32_t count = 0;
    for (uint32_t i = 0; i < context->members && i < question->pooling.members; i++)
        if (question->pooling.live[i] > 0 && context->weights[i] > 0) count++;
    return count;
}

void capped_evaluate(const struct question *question, const struct question_context *context,
                     struct question_result *result) {
    struct capped_pool crowd = {.question = question, .context = context};
    capped_add_members(&crowd);
    capped_posterior(&crowd, result);
    result->contributors = count_contributors(question, context);
    find_bounds(&crowd, result);
    result->margin_is_exact = true;
}
