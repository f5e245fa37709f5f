#include <math.h>
#include <stdlib.h>

#include "base/check.h"
#include "belief/juries/backing.h"
#include "fit/judges.h"
#include "labels_cli/fit/fitting.h"
#include "text/fields.h"
#include "verifier/accuracy.h"

/* Only so many pairs are listed, those that err together most. */
enum { FITTING_PAIRS_MAX = 120 };

static json_t *fitting_ratio(double part, double whole) { return whole > 0 ? json_real(part / whole) : json_null(); }

static json_t *fitting_nats(int64_t quanta) { return evidence_decimal(quanta, 9); }

static json_t *fitting_counts_json(struct measured_accuracy record) {
    return json_pack("{s:i, s:i}", "verdicts", (int)record.verdicts, "right", (int)record.right);
}

static json_t *fitting_measured_accuracy_json(const struct fitting *fitting) {
    json_t *json = fitting_counts_json(fitting->trial.all.record), *answers = json_object();
    for (uint32_t h = 0; h < fitting->cases.hypotheses; h++)
        MUST(json_object_set_new(answers, fitting->hypotheses[h],
                                 fitting_counts_json(fitting->trial.outcomes[h].record)));
    MUST(json_object_set_new(json, "by_answer", answers));
    return json;
}

json_t *fitting_terms_json(const struct fitting *fitting) {
    struct topic_terms topic;
    json_t *hypotheses = json_array(), *strengths = json_object();
    trial_terms(&fitting->cases, &fitting->plan, &topic);
    for (uint32_t h = 0; h < fitting->cases.hypotheses; h++)
        MUST(json_array_append_new(hypotheses, json_string(fitting->hypotheses[h])));
    for (uint32_t j = 0; j < fitting->cases.judges; j++)
        MUST(json_object_set_new(strengths, fitting->members[j], fitting_nats(fitting->trial.strengths[j])));
    const struct terms *terms = &topic.terms;
    return json_pack("{s:s, s:o, s:o, s:o, s:i, s:o, s:i, s:i, s:i, s:o}", "kind", topic_kind_name(topic.mode),
                     "hypotheses", hypotheses, "strengths", strengths, "cap", fitting_nats(terms->cap), "rho",
                     (int)terms->rho_thousandths, "decide_at", fitting_nats(terms->decide_at), "min_margin",
                     (int)terms->min_margin, "min_support", (int)terms->min_support, "min_contributors",
                     (int)terms->min_contributors, "track_record", fitting_measured_accuracy_json(fitting));
}

static json_t *fitting_record_json(struct measured_accuracy record, size_t judged) {
    return json_pack("{s:i, s:i, s:o, s:o, s:o, s:f}", "verdicts", (int)record.verdicts, "right", (int)record.right,
                     "decided", fitting_ratio(record.verdicts, (double)judged), "observed",
                     fitting_ratio(record.right, record.verdicts), "right_of_all",
                     fitting_ratio(record.right, (double)judged), "at_least",
                     (double)accuracy_bound(record) / ACCURACY_ONE);
}

static json_t *fitting_score_json(struct trial_score score, size_t judged) {
    json_t *json = fitting_record_json(score.record, judged);
    MUST(json_object_set_new(json, "claimed", fitting_ratio(score.claimed, score.record.verdicts)));
    return json;
}

static json_t *fitting_trial_json(const struct trial_plan *plan, const struct trial_result *trial) {
    json_t *json = fitting_score_json(trial->all, trial->judged);
    double verdicts = trial->all.record.verdicts;
    MUST(json_object_update_new(json, json_pack("{s:f, s:f, s:o, s:o}", "max_share", plan->share, "decide_at",
                                                (double)plan->decide_at / (double)QUANTA_PER_NAT, "support_above_1",
                                                fitting_ratio((double)trial->supported, verdicts), "margin_above_1",
                                                fitting_ratio((double)trial->unturned, verdicts))));
    MUST(json_object_set_new(json, "minority_lying", fitting_record_json(trial->lied, trial->judged)));
    MUST(json_object_set_new(json, "min_support", json_integer(plan->min_support)));
    if (plan->seeks_worst)
        MUST(json_object_set_new(
            json, "worst_liars",
            json_pack("{s:o, s:o}", "wrong", fitting_ratio((double)trial->worst_wrong, (double)trial->judged),
                      "only_by_them", fitting_ratio((double)trial->worst_made, (double)trial->judged))));
    return json;
}

static json_t *fitting_variants_json(const struct fitting_variants *variants) {
    json_t *json = json_array();
    for (uint32_t i = 0; i < variants->count; i++)
        MUST(json_array_append_new(json, fitting_trial_json(&variants->plans[i], &variants->trials[i])));
    return json;
}

static json_t *fitting_judges_json(const struct fitting *fitting) {
    const int64_t *strengths = fitting->trial.strengths;
    json_t *json = json_array();
    double total = 0;
    for (uint32_t j = 0; j < fitting->cases.judges; j++) total += (double)strengths[j];
    for (uint32_t j = 0; j < fitting->cases.judges; j++) {
        struct judge_count count = judges_count(&fitting->cases, j);
        MUST(
            json_array_append_new(json, json_pack("{s:s, s:s, s:I, s:o, s:f, s:o}", "judge", fitting->judges[j],
                                                  "member", fitting->members[j], "votes", (json_int_t)count.votes,
                                                  "observed", fitting_ratio((double)count.right, (double)count.votes),
                                                  "strength", (double)strengths[j] / (double)QUANTA_PER_NAT, "share",
                                                  fitting_ratio((double)strengths[j], total))));
    }
    return json;
}

static int fitting_compare_pairs(const void *first, const void *second) {
    const struct judge_pair *a = first, *b = second;
    if (a->correlation != b->correlation) return a->correlation > b->correlation ? -1 : 1;
    return a->first != b->first ? (int)a->first - (int)b->first : (int)a->second - (int)b->second;
}

/* The judges are worth n / (1 + (n - 1) * correlation) independent ones (Kish's design effect). */
static json_t *fitting_errors_json(const struct fitting *fitting) {
    uint32_t n = fitting->cases.judges;
    struct judge_pair *pairs = calloc((size_t)n * n, sizeof *pairs);
    size_t count = 0;
    double sum = 0;
    json_t *list = json_array();
    CHECK(pairs != NULL);
    for (uint32_t first = 0; first < n; first++)
        for (uint32_t second = first + 1; second < n; second++) {
            pairs[count] = judges_pair(&fitting->cases, first, second);
            if (!isnan(pairs[count].correlation)) sum += pairs[count++].correlation;
        }
    qsort(pairs, count, sizeof *pairs, fitting_compare_pairs);
    for (const struct judge_pair *pair = pairs; pair < pairs + count && pair < pairs + FITTING_PAIRS_MAX; pair++)
        MUST(json_array_append_new(list,
                                   json_pack("{s:[s, s], s:I, s:I, s:f, s:f}", "judges", fitting->judges[pair->first],
                                             fitting->judges[pair->second], "both_voted",
                                             (json_int_t)pair->both_voted, "both_wrong", (json_int_t)pair->both_wrong,
                                             "by_chance", pair->by_chance, "correlation", pair->correlation)));
    free(pairs);
    return json_pack("{s:o, s:o, s:o}", "correlation", fitting_ratio(sum, (double)count), "independent_judges",
                     fitting_ratio((double)(n * count), (double)count + (n - 1) * fmax(sum, 0)), "pairs", list);
}

static json_t *fitting_bands_json(const struct trial_result *trial) {
    json_t *json = json_array();
    for (size_t band = 0; band < TRIAL_BANDS; band++)
        if (trial->bands[band].record.verdicts > 0)
            MUST(json_array_append_new(json, fitting_score_json(trial->bands[band], trial->judged)));
    return json;
}

static json_t *fitting_outcomes_json(const struct fitting *fitting) {
    json_t *json = json_array();
    for (uint32_t h = 0; h < fitting->cases.hypotheses; h++) {
        json_t *outcome = fitting_score_json(fitting->trial.outcomes[h], fitting->trial.judged);
        MUST(json_object_update_new(outcome, json_pack("{s:s, s:I}", "hypothesis", fitting->hypotheses[h], "known",
                                                       (json_int_t)judges_count_truth(&fitting->cases, h))));
        MUST(json_object_set_new(outcome, "judged", json_integer((json_int_t)fitting->trial.known[h])));
        MUST(json_array_append_new(json, outcome));
    }
    return json;
}

static json_t *fitting_minority_json(const struct fitting *fitting) {
    uint32_t n = fitting->cases.judges, minority = quorum_minority(n);
    return json_pack("{s:i, s:o}", "judges", (int)minority, "share",
                     fitting_ratio((double)backing_of_strongest(fitting->trial.strengths, n, minority),
                                   (double)backing_of_strongest(fitting->trial.strengths, n, n)));
}

json_t *fitting_json(const struct fitting *fitting) {
    const struct trial_result *trial = &fitting->trial;
    json_t *json =
        json_pack("{s:I, s:I, s:I, s:I, s:i, s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:o}", "known",
                  (json_int_t)fitting->cases.count, "left_out", (json_int_t)fitting->unknown, "fitted",
                  (json_int_t)trial->fitted, "judged", (json_int_t)trial->judged, "folds",
                  fitting->plan.held_out > 0 ? 0 : TRIAL_FOLDS, "judges", fitting_judges_json(fitting), "errors",
                  fitting_errors_json(fitting), "jury", fitting_trial_json(&fitting->plan, trial), "majority",
                  fitting_record_json(trial->majority, trial->judged), "best_judge",
                  fitting_record_json(trial->best_judge, trial->judged), "commonest_answer",
                  fitting_record_json(trial->commonest, trial->judged), "outcomes", fitting_outcomes_json(fitting),
                  "calibration", fitting_bands_json(trial), "by_max_share", fitting_variants_json(&fitting->shares),
                  "by_decide_at", fitting_variants_json(&fitting->leads), "terms", fitting_terms_json(fitting));
    CHECK(json != NULL);
    MUST(json_object_set_new(json_object_get(json, "majority"), "minority_lying",
                             fitting_record_json(trial->lied_majority, trial->judged)));
    MUST(json_object_set_new(json, "by_min_support", fitting_variants_json(&fitting->supports)));
    MUST(json_object_set_new(json, "minority", fitting_minority_json(fitting)));
    MUST(json_object_set_new(json, "warnings", fitting_warnings(fitting)));
    return json;
}
