#include "verifier/finding.h"

#include "verifier/accuracy.h"

/* A bound that holds is called broken in 1 of so many checks. Each end of the interval misses in 1 of so many. */
enum { FINDING_FALSE_ALARM = 100, FINDING_INTERVAL_END = 40 };

_Static_assert((int)ACCURACY_ONE == (int)CHECK_ONE, "both are millionths");

static uint32_t finding_least_share(uint32_t count, uint32_t cases, uint32_t risk_one_in) {
    return accuracy_bound_at((struct measured_accuracy){cases, count}, risk_one_in);
}

/* The risk is shared among all tests. */
static bool finding_is_excess(uint32_t wrong, uint32_t cases, uint32_t one_in, uint32_t tests) {
    return (uint64_t)finding_least_share(wrong, cases, FINDING_FALSE_ALARM * tests) * one_in > CHECK_ONE;
}

/* Cases and mistakes: of all, and by their true class. A blank has no class. */
struct finding_tally {
    uint32_t cases, decided, wrong, blank;
    uint32_t cases_of[HYPOTHESES_MAX], wrong_of[HYPOTHESES_MAX];
};

static void finding_count(struct finding_tally *tally, struct finding_case one) {
    const bool is_decided = one.verdict >= 0;
    tally->cases++;
    tally->decided += is_decided;
    tally->blank += is_decided && one.truth < 0;
    if (one.truth < 0) return;
    tally->wrong += is_decided && one.verdict != one.truth;
    tally->wrong_of[one.truth] += is_decided && one.verdict != one.truth;
    tally->cases_of[one.truth]++;
}

static bool finding_is_broken(const struct finding_tally *tally, uint32_t one_in, uint32_t classes) {
    bool is_broken = finding_is_excess(tally->wrong, tally->cases, one_in, 1 + classes);
    for (uint32_t c = 0; c < classes; c++)
        is_broken |= finding_is_excess(tally->wrong_of[c], tally->cases_of[c], one_in, 1 + classes);
    return is_broken;
}

/* Whether there are enough cases, with few enough mistakes even if the blanks are some. */
static bool finding_is_kept(const struct finding_tally *tally, uint32_t one_in, uint32_t classes) {
    return tally->decided > 0 && tally->cases >= CHECK_KEPT_FACTOR * one_in &&
           !finding_is_excess(tally->wrong + tally->blank, tally->cases, one_in, 1 + classes);
}

static bool finding_is_kept_strictly(const struct finding_tally *tally, uint32_t one_in, uint32_t classes) {
    for (uint32_t c = 0; c < classes; c++)
        if (tally->cases_of[c] < CHECK_KEPT_FACTOR * one_in) return false;
    return finding_is_kept(tally, one_in, classes) && !finding_is_broken(tally, one_in, classes);
}

/* Liars can withhold their odds on cases without a verdict. So only the whole sample can call a bound broken. */
struct check_immediate finding_judge(const struct group_check *check, struct finding_sample sample, bool is_strict) {
    const uint32_t classes = check->is_by_class ? check->classes_count : 0, one_in = sample.one_in;
    struct finding_tally all = {0}, testing = {0};
    for (const struct finding_case *one = sample.cases; one < sample.cases + sample.count; one++) {
        finding_count(&all, *one);
        if (one->has_odds || one->verdict >= 0) finding_count(&testing, *one);
    }
    const bool is_kept =
        finding_is_kept(&all, one_in, classes) && (!is_strict || finding_is_kept_strictly(&testing, one_in, classes));
    const enum check_finding unless_broken = is_kept ? FINDING_KEPT : FINDING_UNCLEAR;
    return (struct check_immediate){
        .one_in = one_in,
        .decided = all.decided,
        .wrong = all.wrong,
        .blank = all.blank,
        .low = finding_least_share(all.wrong, all.cases, FINDING_INTERVAL_END),
        .high = CHECK_ONE - finding_least_share(all.cases - all.wrong - all.blank, all.cases, FINDING_INTERVAL_END),
        .finding = finding_is_broken(&all, one_in, classes) ? FINDING_BROKEN : unless_broken,
    };
}
