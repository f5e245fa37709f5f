/* A jury can have a good track record and be useless, or be at the mercy of a few judges. The tables show it only to
 * those who know where to look, so `credimus fit` says it in words. */
#include "base/check.h"
#include "belief/juries/backing.h"
#include "cli/terminal/screen.h"
#include "fit/judges.h"
#include "labels_cli/fit/fitting.h"
#include "verifier/accuracy.h"

/* From this share on, the known answers are nearly of one class. */
#define FIT_LOPSIDED 0.8

static void fit_warn(json_t *warnings, json_t *sentence) {
    if (sentence != NULL) MUST(json_array_append_new(warnings, sentence));
}

/* It is better if its bound is above what the commonest answer scores on the same subjects. */
static void fit_warn_of_no_skill(const struct fitting *fitting, json_t *warnings) {
    const struct trial_result *trial = &fitting->trial;
    struct measured_accuracy record = trial->all.record;
    uint32_t commonest = 0;
    if ((uint64_t)accuracy_bound(record) * record.verdicts > (uint64_t)trial->usual * ACCURACY_ONE) return;
    for (uint32_t h = 0; h < fitting->cases.hypotheses; h++)
        if (trial->known[h] > trial->known[commonest]) commonest = h;
    size_t caught = record.right - trial->outcomes[commonest].record.right;
    double share = (double)trial->known[commonest] / (double)trial->judged;
    fit_warn(
        warnings,
        json_sprintf(
            "this jury is no better than always saying \"%s\", as far as these answers show; it caught %zu of the %zu others",
            screen_name(fitting->hypotheses[commonest]), caught, trial->judged - trial->known[commonest]));
    if (share >= FIT_LOPSIDED)
        fit_warn(warnings,
                 json_sprintf("the known answers are nearly of one class: %.0f %% are \"%s\"; add more of the others",
                              100 * share, screen_name(fitting->hypotheses[commonest])));
}

static void fit_warn_of_minority(const struct fitting *fitting, json_t *warnings) {
    uint32_t n = fitting->cases.judges, minority = quorum_minority(n), wanted = fitting->plan.min_contributors;
    int64_t held = backing_of_strongest(fitting->trial.strengths, n, minority);
    int64_t total = backing_of_strongest(fitting->trial.strengths, n, n);
    if (2 * held >= total)
        fit_warn(warnings,
                 json_sprintf("%.0f %% of the strength is with %u of %u judges, so the others can't outvote that",
                              100 * (double)held / (double)total, minority, n));
    if (wanted > 0 && wanted <= minority)
        fit_warn(
            warnings,
            json_sprintf(
                "a verdict of %u judges takes at least %u votes, whatever --min-contributors says; under older rules, %u could make one alone",
                n, minority + 1, wanted));
}

json_t *fitting_warnings(const struct fitting *fitting) {
    json_t *warnings = json_array();
    fit_warn_of_no_skill(fitting, warnings);
    fit_warn_of_minority(fitting, warnings);
    for (uint32_t j = 0; j < fitting->cases.judges; j++)
        if (judges_count(&fitting->cases, j).votes == 0)
            fit_warn(warnings, json_sprintf("%s has no vote on any known answer, and so gets no strength",
                                            screen_name(fitting->judges[j])));
    return warnings;
}
