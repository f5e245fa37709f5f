#include "cmd/fit/fit_odds.h"

#include "base/check.h"
#include "cmd/client/evidence.h"
#include "fit/odds_trial.h"
#include "import/jury/exported.h"
#include "import/jury/known.h"
#include "quorum/quorum.h"

/* The odds that are always shown: 5 to 100. Higher ones follow for as long as they decide anything. */
enum { FIT_RUNG_FIRST = 1, FIT_RUNG_LAST = 5 };

struct fit_odds {
    const struct fit_odds_wish *wish;
    struct predictions predictions;
    struct known_terms terms;
    json_t *warnings;
    size_t shared;  /* known cases that a majority has */
    bool is_broken; /* some claim */
};

static void fit_odds_add_claim(struct fit_odds *job, struct odds_claim claim, json_t *object) {
    const char *finding = odds_claim_is_broken(&claim) ? "broken" : claim.surprise > 0 ? "within chance" : "kept";
    job->is_broken |= odds_claim_is_broken(&claim);
    MUST(json_object_set_new(object, "check",
                             json_pack("{s:s, s:i, s:O?, s:i, s:i, s:i}", "finding", finding, "odds", (int)claim.odds,
                                       "class", json_array_get(job->terms.hypotheses, claim.truth), "cases",
                                       (int)claim.cases, "wrong", (int)claim.wrong, "allowed",
                                       (int)(claim.cases / claim.odds))));
}

static json_t *fit_odds_judge(struct fit_odds *job, uint32_t j) {
    const struct lineup *lineup = &job->predictions.lineup;
    const struct lineup_judge *judge = &lineup->judges[j];
    const uint64_t needed = conformal_odds_needed(job->terms.members, job->terms.one_in);
    int cases = 0, right = 0, sure = 0;
    for (size_t at = 0; at < lineup->count; at++) {
        if (!lineup_is_known(lineup, judge, at)) continue;
        cases++;
        right += judge->answers[at] == lineup->truths[at];
        sure += judge->answers[at] >= 0 && judge->odds[at] >= needed;
    }
    json_t *object = json_pack("{s:O, s:i, s:i, s:o*}", "judge", job->predictions.names[j], "cases", cases, "right",
                               right, "sure", needed > 0 ? json_integer(sure) : NULL);
    if (job->wish->is_ballots)
        fit_odds_add_claim(job, odds_check_judge(lineup, judge, job->terms.is_by_class), object);
    return object;
}

static json_t *fit_odds_score(const struct odds_score *score, json_t *hypothesis) {
    return json_pack("{s:O*, s:i, s:i, s:i, s:i, s:i}", "class", hypothesis, "cases", (int)score->cases, "decided",
                     (int)score->decided, "wrong", (int)score->wrong, "right_with_liars", (int)score->worst_right,
                     "wrong_with_liars", (int)score->worst_wrong);
}

/* Appends a row, and returns whether these odds decide anything. */
static bool fit_odds_try(struct fit_odds *job, uint32_t one_in, json_t *rows) {
    const struct lineup *lineup = &job->predictions.lineup;
    struct odds_trial trial;
    odds_trial_run(lineup, one_in, &trial);
    json_t *row = fit_odds_score(&trial.of[ODDS_ALL], NULL), *classes = json_array();
    for (uint32_t truth = 0; truth < lineup->classes; truth++)
        MUST(json_array_append_new(classes,
                                   fit_odds_score(&trial.of[truth], json_array_get(job->terms.hypotheses, truth))));
    MUST(json_object_update_new(row, json_pack("{s:i, s:I, s:b, s:o}", "one_in", (int)one_in, "known_needed",
                                               (json_int_t)conformal_odds_needed(job->terms.members, one_in) - 1,
                                               "exhaustive", trial.is_exhaustive, "classes", classes)));
    if (job->wish->is_ballots)
        fit_odds_add_claim(job, odds_check_jury(lineup, one_in, &trial, job->terms.is_by_class), row);
    MUST(json_array_append_new(rows, row));
    if (trial.of[ODDS_ALL].decided == 0 && one_in == job->terms.one_in && job->shared > 0)
        known_warn_of_no_verdict(&job->terms, lineup, true, job->warnings);
    return trial.of[ODDS_ALL].decided > 0;
}

static json_t *fit_odds_report(struct fit_odds *job) {
    json_t *judges = json_array(), *rows = json_array();
    const uint32_t own = job->terms.one_in;
    uint32_t last = 0;
    bool goes_on = !job->wish->is_ballots || own == 0;
    job->shared = known_warn_of_unshared(&job->predictions.lineup, true, job->warnings);
    for (uint32_t j = 0; j < job->terms.members; j++) MUST(json_array_append_new(judges, fit_odds_judge(job, j)));
    for (uint32_t rung = FIT_RUNG_FIRST; rung < ODDS_RUNGS && goes_on; rung++) {
        if (last < own && own < odds_ladder(rung)) (void)fit_odds_try(job, own, rows);
        last = odds_ladder(rung);
        goes_on = fit_odds_try(job, last, rows) || rung < FIT_RUNG_LAST;
    }
    if (last < own) (void)fit_odds_try(job, own, rows);
    return json_pack("{s:s, s:o?, s:b, s:i, s:I, s:o, s:o, s:O}", "input",
                     job->wish->is_ballots ? "ballots" : "predictions", "one_in", own > 0 ? json_integer(own) : NULL,
                     "by_class", job->terms.is_by_class, "liars", (int)quorum_minority(job->terms.members), "shared",
                     (json_int_t)job->shared, "judges", judges, "odds", rows, "warnings", job->warnings);
}

/* Too few known answers are no reason to refuse here: the report says what they are enough for. */
static int fit_odds_conclude(struct engine_run *run, struct fit_odds *job) {
    struct predictions *predictions = &job->predictions;
    struct lineup *lineup = &predictions->lineup;
    job->terms =
        (struct known_terms){predictions->hypotheses, lineup->judges_count, job->wish->one_in, job->wish->is_by_class,
                             .has_base_rates = guide_has_base_rates(&run->importer.guide)};
    for (uint32_t j = 0; j < lineup->judges_count && !job->wish->is_ballots; j++)
        (void)known_cast(&job->terms, lineup, &lineup->judges[j], json_string_value(predictions->names[j]),
                         job->warnings);
    json_t *report = fit_odds_report(job);
    if (run->invocation->json) {
        command_print_json(report, 0);
    } else {
        fit_odds_print(report);
        known_print_warnings(&run->importer, job->warnings, 0);
        json_decref(report);
    }
    return job->is_broken ? COMMAND_REFUSED : COMMAND_DONE;
}

int fit_odds_run(struct engine_run *run, struct input *first, const struct fit_odds_wish *wish) {
    struct fit_odds job = {
        .wish = wish, .predictions.hypotheses = evidence_list(wish->hypotheses, ','), .warnings = json_array()};
    enum status status = (wish->is_ballots ? exported_load : predictions_load)(
        &run->importer, run->invocation->arguments, run->invocation->arguments_count, first, wish->answers,
        &job.predictions);
    int code = status == STATUS_OK ? fit_odds_conclude(run, &job) : engine_exit(run, status);
    predictions_free(&job.predictions);
    json_decref(job.warnings);
    return code;
}
