#include "fit/trial.h"

#include <math.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/prng.h"
#include "belief/huber.h"
#include "belief/juries/backing.h"
#include "belief/juries/jury.h"
#include "fit/judges.h"
#include "fit/regression.h"
#include "quorum/quorum.h"
#include "verifier/accuracy.h"

#define TRIAL_STRENGTH_STEP (QUANTA_PER_NAT / 1000)
/* The most that one judge has by default, and fewer than a third of them together. */
#define TRIAL_SHARE_OF_ONE      0.4
#define TRIAL_SHARE_OF_MINORITY 0.499

/* All that is learnt from the fitted cases. */
struct trial_rules {
    int64_t strengths[MEMBERS_MAX];
    uint32_t best_judge;
    uint32_t commonest;
    struct member_set liars; /* the strongest minority */
};

/* The shuffled cases twice over, so that whatever follows a fold is one run. Free it. */
static struct known_case *trial_shuffle(const struct cases *cases, uint64_t seed) {
    struct prng prng = prng_seeded(seed);
    struct known_case *list = calloc(2 * cases->count + 1, sizeof *list);
    CHECK(list != NULL);
    for (size_t i = 0; i < cases->count; i++) {
        size_t place = (size_t)prng_below(&prng, i + 1);
        list[i] = list[place];
        list[place] = cases->list[i];
    }
    memcpy(list + cases->count, list, cases->count * sizeof *list);
    return list;
}

static struct cases trial_part(const struct cases *cases, const struct known_case *list, size_t count) {
    return (struct cases){cases->hypotheses, cases->judges, count, list};
}

enum trial_obstacle trial_check(const struct cases *cases, const struct trial_plan *plan) {
    if (cases->count < TRIAL_CASES_MIN || cases->count - TRIAL_CASES_MIN < plan->held_out) return TRIAL_TOO_FEW;
    if (cases->count > ACCURACY_VERDICTS_MAX) return TRIAL_TOO_MANY;
    struct known_case *list = trial_shuffle(cases, plan->seed);
    struct cases fitted = trial_part(cases, list + plan->held_out, cases->count - plan->held_out);
    uint32_t classes = 0;
    for (uint32_t h = 0; h < cases->hypotheses; h++) classes += judges_count_truth(&fitted, h) >= TRIAL_RARER_MIN;
    free(list);
    return classes >= 2 ? TRIAL_CLEAR : TRIAL_ONE_CLASS;
}

void trial_terms(const struct cases *cases, const struct trial_plan *plan, struct topic_terms *ret_terms) {
    topic_terms_default(MODE_PANEL, ret_terms);
    ret_terms->hypotheses_count = cases->hypotheses;
    ret_terms->terms.cap = 1;
    ret_terms->terms.rho_thousandths = 0; /* the strengths already allow for it */
    ret_terms->terms.decide_at = plan->decide_at;
    ret_terms->terms.min_support = plan->min_support;
    ret_terms->terms.min_contributors = plan->min_contributors;
}

void trial_plan_bound_minority(struct trial_plan *plan, uint32_t judges) {
    plan->bounds_minority = true;
    plan->share = fmin(TRIAL_SHARE_OF_ONE, TRIAL_SHARE_OF_MINORITY / fmax(quorum_minority(judges), 1));
}

/* The first of equals. One must be left. */
static uint32_t trial_strongest(const int64_t *strengths, uint32_t judges, const struct member_set *besides) {
    uint32_t strongest = judges;
    for (uint32_t j = 0; j < judges; j++)
        if (!member_set_has(besides, j) && (strongest == judges || strengths[j] > strengths[strongest]))
            strongest = j;
    return strongest;
}

/* Rounding may have lifted the strongest to half. If most judges never vote, no strengths can keep the bound. */
static void trial_trim(const struct cases *fitted, int64_t *strengths) {
    uint32_t n = fitted->judges, minority = quorum_minority(n);
    if (judges_voting(fitted) <= 2 * minority) return;
    for (int64_t total = backing_of_strongest(strengths, n, n);
         total > 0 && 2 * backing_of_strongest(strengths, n, minority) >= total; total -= TRIAL_STRENGTH_STEP)
        strengths[trial_strongest(strengths, n, &(struct member_set){{0}})] -= TRIAL_STRENGTH_STEP;
}

static void trial_learn(const struct cases *fitted, const struct trial_plan *plan, struct trial_rules *ret_rules) {
    double strengths[MEMBERS_MAX];
    *ret_rules = (struct trial_rules){.best_judge = judges_best(fitted)};
    regression_fit(fitted, plan->share, strengths);
    for (uint32_t j = 0; j < fitted->judges; j++)
        ret_rules->strengths[j] = llround(strengths[j] * 1000) * TRIAL_STRENGTH_STEP;
    if (plan->bounds_minority) trial_trim(fitted, ret_rules->strengths);
    for (uint32_t i = 0; i < quorum_minority(fitted->judges); i++)
        (void)member_set_add(&ret_rules->liars,
                             trial_strongest(ret_rules->strengths, fitted->judges, &ret_rules->liars));
    for (uint32_t h = 1; h < fitted->hypotheses; h++)
        if (judges_count_truth(fitted, h) > judges_count_truth(fitted, ret_rules->commonest))
            ret_rules->commonest = h;
}

static void trial_count(struct measured_accuracy *record, uint32_t verdict, const struct known_case *one) {
    record->verdicts += verdict != CASE_NO_VOTE;
    record->right += verdict == one->truth;
}

static uint32_t trial_majority(const struct cases *cases, const struct known_case *one) {
    uint32_t votes[JURY_HYPOTHESES_MAX] = {0}, top = CASE_NO_VOTE, most = 0;
    for (uint32_t j = 0; j < cases->judges; j++)
        if (one->votes[j] != CASE_NO_VOTE) votes[one->votes[j]]++;
    for (uint32_t h = 0; h < cases->hypotheses; h++) {
        if (votes[h] >= most) top = votes[h] > most ? h : CASE_NO_VOTE;
        if (votes[h] > most) most = votes[h];
    }
    return top;
}

static void trial_count_verdict(struct trial_result *trial, const struct question_result *result,
                                const struct known_case *one) {
    double odds = 0;
    for (uint32_t h = 0; h < result->hypotheses; h++)
        odds += exp((double)question_log_odds(result, h) / (double)QUANTA_PER_NAT);
    size_t band = (size_t)fmin(fmax(10 / odds - 5, 0), TRIAL_BANDS - 1);
    struct trial_score *scores[] = {&trial->all, &trial->bands[band], &trial->outcomes[result->top]};
    for (size_t i = 0; i < sizeof scores / sizeof scores[0]; i++) {
        trial_count(&scores[i]->record, result->top, one);
        scores[i]->claimed += 1 / odds;
    }
    trial->supported += result->support > 1;
    trial->unturned += result->flip_margin > 1;
}

/* The group that judges. */
struct trial_court {
    const struct trial_plan *plan;
    const struct trial_rules *rules;
    struct topic_terms terms;
    struct question_context group;
};

static bool trial_decide(const struct trial_court *court, const struct known_case *one,
                         struct question_result *ret_result) {
    int64_t votes[MEMBERS_MAX];
    for (uint32_t j = 0; j < court->group.heads; j++) votes[j] = one->votes[j] == CASE_NO_VOTE ? -1 : one->votes[j];
    jury_evaluate(&court->terms, &court->group, court->rules->strengths, votes, ret_result);
    return ret_result->decided && (!court->plan->bounds_minority ||
                                   backing_of_verdict(&court->group, court->rules->strengths, votes, ret_result));
}

/* The liars join the wrong answer for which the others have most strength. */
static void trial_judge_lies(struct trial_result *trial, const struct cases *unseen, const struct trial_court *court,
                             const struct known_case *one) {
    const struct trial_rules *rules = court->rules;
    uint8_t votes[MEMBERS_MAX] = {0}, wrong = one->truth == 0;
    int64_t sums[JURY_HYPOTHESES_MAX] = {0};
    const struct known_case lied = {votes, one->truth};
    struct question_result result;
    for (uint32_t j = 0; j < unseen->judges; j++)
        if (one->votes[j] != CASE_NO_VOTE && !member_set_has(&rules->liars, j))
            sums[one->votes[j]] += rules->strengths[j];
    for (uint32_t h = 0; h < unseen->hypotheses; h++)
        if (h != one->truth && sums[h] > sums[wrong]) wrong = (uint8_t)h;
    for (uint32_t j = 0; j < unseen->judges; j++) votes[j] = member_set_has(&rules->liars, j) ? wrong : one->votes[j];
    if (trial_decide(court, &lied, &result)) trial_count(&trial->lied, result.top, one);
    trial_count(&trial->lied_majority, trial_majority(unseen, &lied), one);
}

/* The liars are those who gain most for the wrong answer: their own strength, and again what they take from its strongest rival. */
static struct member_set trial_worst_liars(const struct trial_court *court, const struct known_case *one,
                                           uint32_t wrong) {
    const int64_t *strengths = court->rules->strengths;
    uint32_t n = court->group.heads, rival = one->truth;
    int64_t sums[JURY_HYPOTHESES_MAX] = {0}, gains[MEMBERS_MAX];
    struct member_set liars = {{0}};
    for (uint32_t j = 0; j < n; j++)
        if (one->votes[j] != CASE_NO_VOTE) sums[one->votes[j]] += strengths[j];
    for (uint32_t h = 0; h < court->terms.hypotheses_count; h++)
        if (h != wrong && sums[h] > sums[rival]) rival = h;
    for (uint32_t j = 0; j < n; j++)
        gains[j] = one->votes[j] == wrong ? -1 : one->votes[j] == rival ? 2 * strengths[j] : strengths[j];
    for (uint32_t i = 0; i < quorum_minority(n); i++) (void)member_set_add(&liars, trial_strongest(gains, n, &liars));
    return liars;
}

/* Whether the votes of all but the liars have the lead for a verdict, however few they are. */
static bool trial_honest_lead(const struct trial_court *court, const struct known_case *one,
                              const struct member_set *liars, uint32_t answer) {
    struct topic_terms terms = court->terms;
    struct question_result result;
    int64_t votes[MEMBERS_MAX];
    terms.terms.min_support = terms.terms.min_contributors = 1;
    for (uint32_t j = 0; j < court->group.heads; j++)
        votes[j] = one->votes[j] == CASE_NO_VOTE || member_set_has(liars, j) ? -1 : one->votes[j];
    jury_evaluate(&terms, &court->group, court->rules->strengths, votes, &result);
    return result.decided && result.top == answer;
}

static void trial_judge_worst(struct trial_result *trial, const struct trial_court *court,
                              const struct known_case *one) {
    uint8_t votes[MEMBERS_MAX] = {0};
    const struct known_case lied = {votes, one->truth};
    bool is_wrong = false, is_made = false;
    for (uint32_t wrong = 0; wrong < court->terms.hypotheses_count && !is_made; wrong++) {
        struct question_result result;
        if (wrong == one->truth) continue;
        const struct member_set liars = trial_worst_liars(court, one, wrong);
        for (uint32_t j = 0; j < court->group.heads; j++)
            votes[j] = member_set_has(&liars, j) ? (uint8_t)wrong : one->votes[j];
        if (!trial_decide(court, &lied, &result) || result.top == one->truth) continue;
        is_wrong = true;
        is_made = !trial_honest_lead(court, one, &liars, result.top);
    }
    trial->worst_wrong += is_wrong;
    trial->worst_made += is_made;
}

static void trial_judge(struct trial_result *trial, const struct cases *unseen, const struct trial_plan *plan,
                        const struct trial_rules *rules) {
    uint32_t n = unseen->judges, weights[MEMBERS_MAX];
    struct trial_court court = {
        plan, rules,
        .group = {.members = n, .heads = n, .quorum = quorum_size(n, THRESHOLD_DEFAULT), .weights = weights}};
    trial_terms(unseen, plan, &court.terms);
    for (uint32_t j = 0; j < n; j++) weights[j] = HUBER_WEIGHT_ONE;
    for (const struct known_case *one = unseen->list; one < unseen->list + unseen->count; one++) {
        struct question_result result;
        if (trial_decide(&court, one, &result)) {
            trial_count_verdict(trial, &result, one);
            trial->usual += one->truth == rules->commonest;
        }
        trial->known[one->truth]++;
        trial_count(&trial->majority, trial_majority(unseen, one), one);
        trial_count(&trial->best_judge, one->votes[rules->best_judge], one);
        trial_count(&trial->commonest, rules->commonest, one);
        trial_judge_lies(trial, unseen, &court, one);
        if (plan->seeks_worst) trial_judge_worst(trial, &court, one);
    }
    trial->judged += unseen->count;
}

static void trial_cross_validate(const struct cases *cases, const struct trial_plan *plan, struct prng *prng,
                                 struct trial_result *ret_trial) {
    struct known_case *list = trial_shuffle(cases, prng_next(prng));
    *ret_trial = (struct trial_result){.judged = 0};
    for (size_t fold = 0; fold < TRIAL_FOLDS; fold++) {
        size_t from = fold * cases->count / TRIAL_FOLDS, to = (fold + 1) * cases->count / TRIAL_FOLDS;
        struct cases unseen = trial_part(cases, list + from, to - from);
        struct cases others = trial_part(cases, list + to, cases->count - unseen.count);
        struct trial_rules rules;
        trial_learn(&others, plan, &rules);
        trial_judge(ret_trial, &unseen, plan, &rules);
    }
    free(list);
}

void trial_run(const struct cases *cases, const struct trial_plan *plan, struct trial_result *ret_trial) {
    struct prng prng = prng_seeded(plan->seed);
    struct trial_rules rules;
    *ret_trial = (struct trial_result){.judged = 0};
    for (uint32_t shuffle = 0; shuffle < TRIAL_SHUFFLES && plan->held_out == 0; shuffle++) {
        struct trial_result next;
        trial_cross_validate(cases, plan, &prng, &next);
        if (shuffle == 0 || accuracy_bound(next.all.record) < accuracy_bound(ret_trial->all.record))
            *ret_trial = next;
    }
    struct known_case *list = trial_shuffle(cases, plan->seed);
    struct cases held_out = trial_part(cases, list, plan->held_out);
    struct cases fitted = trial_part(cases, list + plan->held_out, cases->count - plan->held_out);
    trial_learn(&fitted, plan, &rules);
    trial_judge(ret_trial, &held_out, plan, &rules);
    memcpy(ret_trial->strengths, rules.strengths, sizeof rules.strengths);
    ret_trial->fitted = fitted.count;
    free(list);
}
