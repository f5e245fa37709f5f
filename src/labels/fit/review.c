#include "fit/review.h"

#include <math.h>
#include <string.h>

#include "base/num.h"
#include "quorum/quorum.h"
#include "text/array.h"

/* Verdicts that keep their bound are called broken in at most 1 review of so many. */
#define REVIEW_FALSE_ALARMS 1000.0
/* Chance explains such a surprise less than 1 time in 20,000, which leaves room for trying many members and odds. */
#define REVIEW_BLAME_NATS 10.0
/* Stretches are sought with 2, 4, 8 ... times the allowed odds of a wrong verdict. */
enum { REVIEW_TILTS = 10 };

const char *review_finding_name(enum review_finding finding) {
    static const char *const names[] = {"kept", "within chance", "unclear", "broken"};
    return names[finding];
}

void review_keep_worse(struct review_claim claim, struct review_claim *worst) {
    if ((claim.cases == 0 && claim.finding == REVIEW_KEPT) || claim.finding < worst->finding) return;
    const bool is_nearer =
        worst->cases == 0 || (claim.cases > 0 && (double)claim.wrong * claim.odds / claim.cases >
                                                     (double)worst->wrong * worst->odds / worst->cases);
    if (claim.finding > worst->finding || claim.surprise > worst->surprise || (worst->surprise == 0 && is_nearer))
        *worst = claim;
}

static bool review_is_met(struct review_claim claim) { return (uint64_t)claim.wrong * claim.odds <= claim.cases; }

/* The group. */

void review_decide(const struct lineup *lineup, uint32_t one_in, struct review *review) {
    review->count = 0;
    for (size_t at = 0; at < lineup->count; at++) {
        uint32_t ballots;
        const struct conformal_ballot leader = lineup_leader(lineup, at, &ballots);
        if (ballots == 0) continue;
        review->cases = array_extended(review->cases, review->count, sizeof *review->cases);
        review->cases[review->count++] =
            (struct review_case){.number = at + 1,
                                 .at = at,
                                 .one_in = one_in,
                                 .heads = lineup->judges_count,
                                 .outcome = (int8_t)(leader.odds >= one_in ? leader.answer : -1),
                                 .has_ballots = true};
    }
}

static bool review_is_wrong(const struct review_case *one, const struct lineup *lineup) {
    return one->outcome >= 0 && one->outcome != lineup->truths[one->at];
}

bool review_score(const struct review *review, const struct lineup *lineup, uint32_t one_in,
                  struct odds_trial *ret_trial) {
    struct lineup part = *lineup;
    struct odds_score sealed[ODDS_ALL + 1] = {{0}};
    bool is_one_jury = lineup->judges_count > 0;
    part.truths = malloc(lineup->count + 1);
    CHECK(part.truths != NULL);
    memset(part.truths, (uint8_t)LINEUP_MISSING, lineup->count);
    for (size_t i = 0; i < review->count; i++) {
        const struct review_case *one = &review->cases[i];
        if (one->one_in != one_in || lineup->truths[one->at] < 0) continue;
        part.truths[one->at] = lineup->truths[one->at];
        is_one_jury &= one->has_ballots && one->heads == lineup->judges_count;
        odds_count_case(&sealed[(uint8_t)part.truths[one->at]], one->outcome >= 0, !review_is_wrong(one, lineup));
        odds_count_case(&sealed[ODDS_ALL], one->outcome >= 0, !review_is_wrong(one, lineup));
    }
    *ret_trial = (struct odds_trial){.is_exhaustive = false};
    if (is_one_jury) odds_trial_run(&part, one_in, ret_trial);
    free(part.truths);
    for (uint32_t truth = 0; truth <= ODDS_ALL; truth++)
        is_one_jury &= ret_trial->of[truth].decided == sealed[truth].decided &&
                       ret_trial->of[truth].wrong == sealed[truth].wrong;
    if (!is_one_jury) memcpy(ret_trial->of, sealed, sizeof sealed);
    return is_one_jury;
}

/* The binomial's exact tail, for one of so many claims. Bad luck with the known answers is no excuse here: it lasts as long as they do. */
static struct review_claim review_verdicts(struct review_claim claim, uint32_t tries) {
    const double cases = claim.cases, wrong = claim.wrong, rate = 1.0 / claim.odds;
    double term = 1, tail = 1;
    if (review_is_met(claim)) return claim;
    for (uint32_t more = claim.wrong; more < claim.cases && term > 1e-12; more++) {
        term *= (cases - more) / (more + 1) / (claim.odds - 1);
        tail += term;
    }
    claim.surprise = lgamma(wrong + 1) + lgamma(cases - wrong + 1) - lgamma(cases + 1) - wrong * log(rate) -
                     (cases - wrong) * log1p(-rate) - log(tail);
    claim.finding = claim.surprise > log(REVIEW_FALSE_ALARMS * tries) ? REVIEW_BROKEN : REVIEW_CHANCE;
    return claim;
}

struct review_claim review_jury(const struct odds_trial *trial, uint32_t one_in, uint32_t classes) {
    struct review_claim worst = {.odds = one_in, .truth = ODDS_ALL};
    for (uint32_t truth = classes > 0 ? 0 : ODDS_ALL; truth <= ODDS_ALL; truth++) {
        const struct review_claim claim = {one_in, trial->of[truth].cases, trial->of[truth].wrong, .truth = truth};
        review_keep_worse(review_verdicts(claim, classes + 1), &worst);
    }
    return worst;
}

enum review_finding review_at_worst(const struct odds_trial *trial, uint32_t one_in, uint32_t classes,
                                    uint64_t further) {
    struct odds_trial worst = *trial;
    for (uint32_t truth = 0; truth <= ODDS_ALL; truth++) {
        struct odds_score *score = &worst.of[truth];
        const uint32_t more = (uint32_t)num_min_u64(further, UINT32_MAX - score->cases);
        if (score->cases == 0 && truth < ODDS_ALL) continue;
        score->cases += more;
        score->wrong += more;
    }
    return review_jury(&worst, one_in, classes).finding;
}

struct review_claim review_audit(const struct review *review, const struct odds_trial *trial, uint32_t one_in,
                                 uint32_t classes, uint64_t blanks) {
    struct review_claim claim = review_jury(trial, one_in, classes);
    if (claim.finding == REVIEW_BROKEN) return claim;
    if (review->lacks_count || review->sealed_later > 0 ||
        review_at_worst(trial, one_in, classes, blanks) > claim.finding)
        claim.finding = REVIEW_UNCLEAR;
    return claim;
}

/* Page's CUSUM. By Ville's inequality, the likelihood ratio from any one start reaches x with a chance of at most 1/x. */
struct review_stretch review_worst_stretch(const struct review *review, const struct lineup *lineup,
                                           uint32_t one_in) {
    const struct review_stretch none = {.claim = {.odds = one_in, .truth = ODDS_ALL}};
    struct review_stretch worst = none;
    double starts = 0;
    for (int tilt = 1; tilt <= REVIEW_TILTS; tilt++) {
        const double gain = tilt * log(2), toll = log1p(expm1(gain) / one_in);
        struct review_stretch run = none;
        for (size_t i = 0; i < review->count; i++) {
            run.last = &review->cases[i];
            if (run.last->one_in != one_in || lineup->truths[run.last->at] < 0) continue;
            starts++;
            if (run.claim.cases++ == 0) run.first = run.last;
            run.claim.wrong += review_is_wrong(run.last, lineup);
            run.claim.surprise = gain * run.claim.wrong - toll * run.claim.cases;
            if (run.claim.surprise > worst.claim.surprise) worst = run;
            if (run.claim.surprise <= 0) run = none;
        }
    }
    if (worst.first != NULL)
        worst.claim.finding =
            worst.claim.surprise > log(REVIEW_FALSE_ALARMS * starts) ? REVIEW_BROKEN : REVIEW_CHANCE;
    return worst;
}

/* Members. */

struct review_tally {
    uint32_t cases[ODDS_ALL + 1], wrong[ODDS_ALL + 1][ODDS_RUNGS];
    uint32_t highest[HYPOTHESES_MAX]; /* of its odds, by its answer */
};

/* A row without its ballot counts too: a slow member's are there only where they were needed, in the hard cases. */
static bool review_is_juror(const struct review *review, const struct lineup *lineup, uint32_t judge,
                            const struct review_case *one) {
    const struct review_tenure tenure = review->tenures[judge];
    if (!review->is_recorded) return lineup->judges[judge].answers[one->at] != LINEUP_MISSING;
    return (one->number >= tenure.first && one->number <= tenure.last) ||
           (!one->has_jurors && one->heads >= lineup->judges_count);
}

/* Otherwise liars may have picked it from cases that count nowhere, because few honest members know them. */
static bool review_began_anyway(const struct review *review, const struct lineup *lineup,
                                const struct review_case *one) {
    uint32_t ballots;
    (void)lineup_leader(lineup, one->at, &ballots);
    return !review->is_recorded || ballots > 2 * quorum_minority(one->heads);
}

static void review_count_judge(const struct review *review, const struct lineup *lineup, uint32_t judge,
                               struct review_tally *tally) {
    const struct lineup_judge *its = &lineup->judges[judge];
    for (size_t i = 0; i < review->count; i++) {
        const struct review_case *one = &review->cases[i];
        const uint32_t odds = its->answers[one->at] >= 0 ? its->odds[one->at] : 0;
        const int8_t truth = lineup->truths[one->at];
        if (odds > 0 && odds > tally->highest[its->answers[one->at]]) tally->highest[its->answers[one->at]] = odds;
        if (truth < 0 || !one->has_ballots || !review_is_juror(review, lineup, judge, one)) continue;
        tally->cases[truth]++;
        tally->cases[ODDS_ALL]++;
        if (odds == 0 || its->answers[one->at] == truth || !review_began_anyway(review, lineup, one)) continue;
        for (uint32_t rung = 0; rung < ODDS_RUNGS && odds_ladder(rung) <= odds; rung++) {
            tally->wrong[truth][rung]++;
            tally->wrong[ODDS_ALL][rung]++;
        }
    }
}

/* The cases that have begun since the judge came, in the share that has answers. If nobody has counted them, every answer may be one. */
static double review_most_cases(const struct review *review, const struct lineup *lineup, uint32_t judge,
                                uint64_t before) {
    double rows = 0, answers = 0;
    for (size_t i = 0; i < review->count; i++) {
        const struct review_case *one = &review->cases[i];
        rows += lineup->truths[one->at] >= 0;
        if (one->has_jurors && one->number + 1 == review->tenures[judge].first)
            before = num_max_u64(before, one->number);
    }
    for (size_t at = 0; at < lineup->count && !review->is_counted; at++) answers += lineup->truths[at] >= 0;
    return fmax(answers, ((double)review->begun - (double)before) * rows / fmax(1, (double)review->count));
}

/* It has at least so many known answers, less one. By class, only its odds against a class tell of that one, which may be rare. */
static uint32_t review_least_known(const struct review_tally *tally, uint32_t truth) {
    uint32_t highest = 0;
    for (uint32_t answer = 0; answer < HYPOTHESES_MAX; answer++)
        if (answer != truth && tally->highest[answer] > highest) highest = tally->highest[answer];
    return highest;
}

/* Odds hold on average over the draw of known answers. If they rest on the r surest mistakes, an honest judge's own rate is
 * about gamma with shape r, and so its count is negative binomial. The surprise is the exponent of Chernoff's bound for that. */
static double review_surprise(struct review_claim claim, double unseen, uint32_t highest) {
    const double allowed = (claim.cases + unseen) / claim.odds, wrong = claim.wrong,
                 r = fmax(1, floor((double)highest / claim.odds));
    return wrong > allowed ? wrong * log(wrong / allowed) - (wrong + r) * log((wrong + r) / (allowed + r)) : 0;
}

/* So many cases had ended before any of these began. Without a count of the others, any number of them could make up for its mistakes. */
static struct review_claim review_judge_after(const struct review *review, const struct lineup *lineup,
                                              uint32_t judge, bool is_by_class, uint64_t before) {
    const bool may_blame = review->is_counted || !review->is_recorded;
    struct review_tally tally = {.cases = {0}};
    struct review_claim worst = {.odds = odds_ladder(0), .truth = ODDS_ALL};
    review_count_judge(review, lineup, judge, &tally);
    const double unseen = fmax(0, review_most_cases(review, lineup, judge, before) - tally.cases[ODDS_ALL]);
    uint32_t fewest = review_least_known(&tally, ODDS_ALL);
    for (uint32_t truth = is_by_class ? 0 : ODDS_ALL; truth <= ODDS_ALL; truth++) {
        const uint32_t known = truth < ODDS_ALL ? review_least_known(&tally, truth) : fewest;
        if (tally.wrong[truth][0] > 0 && known < fewest) fewest = known;
        for (uint32_t rung = 0; rung < ODDS_RUNGS; rung++) {
            struct review_claim claim = {odds_ladder(rung), tally.cases[truth], tally.wrong[truth][rung],
                                         .truth = truth};
            claim.surprise = review_surprise(claim, 0, known);
            if (!review_is_met(claim))
                claim.finding = claim.surprise > REVIEW_BLAME_NATS ? REVIEW_UNCLEAR : REVIEW_CHANCE;
            if (may_blame && review_surprise(claim, unseen, known) > REVIEW_BLAME_NATS) claim.finding = REVIEW_BROKEN;
            review_keep_worse(claim, &worst);
        }
    }
    return worst;
}

struct review_claim review_judge(const struct review *review, const struct lineup *lineup, uint32_t judge,
                                 bool is_by_class) {
    const struct review_claim overall = review_judge_after(review, lineup, judge, is_by_class, 0);
    if (overall.finding != REVIEW_UNCLEAR || review->rest.sealed == 0) return overall;
    struct review recent = *review;
    for (; recent.count > 0 && recent.cases->number <= review->rest.sealed; recent.count--) recent.cases++;
    const struct review_claim claim = review_judge_after(&recent, lineup, judge, is_by_class, review->rest.begun);
    return claim.finding == REVIEW_BROKEN ? claim : overall;
}
