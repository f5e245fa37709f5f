#include "labels_cli/fit/fit_odds.h"

#include "base/check.h"
#include "base/num.h"
#include "cli/client/evidence.h"
#include "codec/rfc3339.h"
#include "jury/certified.h"
#include "jury/exported.h"
#include "jury/known.h"
#include "labels_cli/layout_options.h"
#include "quorum/quorum.h"

/* The odds that are always shown: 5 to 100. Higher ones follow for as long as they decide anything. */
enum { FIT_RUNG_FIRST = 1, FIT_RUNG_LAST = 5 };

struct fit_odds {
    const struct fit_odds_wish *wish;
    struct predictions predictions;
    struct minutes minutes;
    struct known_terms terms;
    json_t *warnings;
    size_t shared;  /* known cases that a majority has */
    bool is_broken; /* some claim */
};

static json_t *fit_odds_claim(const struct fit_odds *job, struct review_claim claim) {
    return json_pack("{s:s, s:i, s:O?, s:i, s:i, s:i}", "finding", review_finding_name(claim.finding), "odds",
                     (int)claim.odds, "class", json_array_get(job->terms.hypotheses, claim.truth), "cases",
                     (int)claim.cases, "wrong", (int)claim.wrong, "allowed", (int)(claim.cases / claim.odds));
}

static void fit_odds_add_claim(struct fit_odds *job, struct review_claim claim, json_t *object) {
    job->is_broken |= claim.finding >= REVIEW_UNCLEAR;
    MUST(json_object_set_new(object, "check", fit_odds_claim(job, claim)));
}

static json_t *fit_odds_case(const struct fit_odds *job, const struct review_case *one) {
    const struct dictionary_entry *entry = NULL;
    char time[RFC3339_BYTES];
    for (size_t at = 0; at <= one->at; at++) entry = dictionary_next(&job->predictions.subjects, entry);
    const struct slice subject = dictionary_text(entry);
    return json_pack("{s:I, s:s%, s:s?}", "number", (json_int_t)one->number, "subject", (const char *)subject.data,
                     subject.bytes, "time",
                     one->time_s > 0 ? rfc3339_put(one->time_s * 1000000, RFC3339_SECONDS, time) : NULL);
}

static json_t *fit_odds_stretch(const struct fit_odds *job, uint32_t one_in) {
    const struct review_stretch worst = review_worst_stretch(&job->minutes.review, &job->predictions.lineup, one_in);
    if (worst.first == NULL) return json_null();
    return json_pack("{s:o, s:o, s:o}", "first", fit_odds_case(job, worst.first), "last",
                     fit_odds_case(job, worst.last), "check", fit_odds_claim(job, worst.claim));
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
        fit_odds_add_claim(job, review_judge(&job->minutes.review, lineup, j, job->terms.is_by_class), object);
    return object;
}

static json_t *fit_odds_score(const struct odds_score *score, json_t *hypothesis, bool has_liars) {
    return json_pack("{s:O*, s:i, s:i, s:i, s:o?, s:o?}", "class", hypothesis, "cases", (int)score->cases, "decided",
                     (int)score->decided, "wrong", (int)score->wrong, "right_with_liars",
                     has_liars ? json_integer(score->worst_right) : NULL, "wrong_with_liars",
                     has_liars ? json_integer(score->worst_wrong) : NULL);
}

/* A busy jury has always sealed a few more cases. They fail the audit only if their share of the answers could break the bound. */
static json_t *fit_odds_audit(struct fit_odds *job, const struct odds_trial *trial, uint32_t one_in) {
    const struct review *review = &job->minutes.review;
    const uint32_t classes = job->terms.is_by_class ? job->predictions.lineup.classes : 0;
    uint64_t blanks = 0, rows = 0;
    for (size_t i = 0; i < review->count; i++) {
        rows += review->cases[i].one_in == one_in;
        blanks += review->cases[i].one_in == one_in && review->cases[i].is_blank;
    }
    const uint64_t later =
        num_min_u64(review->sealed_later, UINT32_MAX) * trial->of[ODDS_ALL].cases / num_max_u64(rows, 1);
    job->is_broken |= review->lacks_count || review_at_worst(trial, one_in, classes, later) == REVIEW_BROKEN;
    return fit_odds_claim(job, review_audit(review, trial, one_in, classes, blanks));
}

/* Appends a row, and returns whether these odds decide anything. */
static bool fit_odds_try(struct fit_odds *job, uint32_t one_in, json_t *rows) {
    const struct lineup *lineup = &job->predictions.lineup;
    struct odds_trial trial;
    struct review *review = &job->minutes.review;
    bool has_liars = true;
    if (job->wish->is_ballots && !review->is_recorded) review_decide(lineup, one_in, review);
    if (job->wish->is_ballots)
        has_liars = review_score(review, lineup, one_in, &trial);
    else
        odds_trial_run(lineup, one_in, &trial);
    json_t *row = fit_odds_score(&trial.of[ODDS_ALL], NULL, has_liars), *classes = json_array();
    for (uint32_t truth = 0; truth < lineup->classes; truth++)
        MUST(json_array_append_new(
            classes, fit_odds_score(&trial.of[truth], json_array_get(job->terms.hypotheses, truth), has_liars)));
    MUST(json_object_update_new(row, json_pack("{s:i, s:I, s:b, s:o}", "one_in", (int)one_in, "known_needed",
                                               (json_int_t)conformal_odds_needed(job->terms.members, one_in) - 1,
                                               "exhaustive", trial.is_exhaustive, "classes", classes)));
    if (job->wish->is_ballots) {
        MUST(json_object_set_new(row, "check", fit_odds_audit(job, &trial, one_in)));
        MUST(json_object_set_new(row, "worst_stretch", fit_odds_stretch(job, one_in)));
    }
    MUST(json_array_append_new(rows, row));
    if (trial.of[ODDS_ALL].decided == 0 && one_in == job->terms.one_in && job->shared > 0 && has_liars)
        known_warn_of_no_verdict(&job->terms, lineup, true, job->warnings);
    return trial.of[ODDS_ALL].decided > 0;
}

/* Each verdict answers to the odds under which it was sealed, so there is a row for each that the jury has had. */
static void fit_odds_try_recorded(struct fit_odds *job, json_t *rows) {
    const struct review *review = &job->minutes.review;
    for (size_t i = 0; i < review->count; i++) {
        const uint32_t one_in = review->cases[i].one_in;
        size_t row = 0;
        if (job->predictions.lineup.truths[review->cases[i].at] < 0) continue;
        job->shared++;
        while (row < json_array_size(rows) && reply_whole(json_array_get(rows, row), "one_in") != one_in) row++;
        if (row < json_array_size(rows)) continue;
        (void)fit_odds_try(job, one_in, rows);
        if (job->wish->one_in > 0 && job->wish->one_in != one_in)
            known_warn(job->warnings, "cases that were sealed at 1 in %u are judged by that, whatever --one-in says",
                       one_in);
    }
}

static void fit_odds_try_ladder(struct fit_odds *job, json_t *rows) {
    const uint32_t own = job->terms.one_in;
    uint32_t last = 0;
    bool goes_on = !job->wish->is_ballots || own == 0;
    job->shared = known_warn_of_unshared(&job->predictions.lineup, true, job->warnings);
    for (uint32_t rung = FIT_RUNG_FIRST; rung < ODDS_RUNGS && goes_on; rung++) {
        if (last < own && own < odds_ladder(rung)) (void)fit_odds_try(job, own, rows);
        last = odds_ladder(rung);
        goes_on = fit_odds_try(job, last, rows) || rung < FIT_RUNG_LAST;
    }
    if (last < own) (void)fit_odds_try(job, own, rows);
}

static json_t *fit_odds_verdicts(const struct fit_odds *job) {
    const struct review *review = &job->minutes.review;
    if (!review->is_recorded) return NULL;
    return json_pack(
        "{s:b, s:I, s:o, s:o, s:o*, s:o?}", "certified", job->wish->is_certified, "count", (json_int_t)review->count,
        "first", fit_odds_case(job, review->cases), "last", fit_odds_case(job, &review->cases[review->count - 1]),
        "sealed_later", review->sealed_later > 0 ? json_integer((json_int_t)review->sealed_later) : NULL, "missing",
        job->wish->is_certified && review->is_counted ? json_integer((json_int_t)job->minutes.missing) : NULL);
}

static json_t *fit_odds_report(struct fit_odds *job) {
    json_t *judges = json_array(), *rows = json_array();
    const uint32_t own = job->terms.one_in;
    (job->minutes.review.is_recorded ? fit_odds_try_recorded : fit_odds_try_ladder)(job, rows);
    for (uint32_t j = 0; j < job->predictions.lineup.judges_count; j++)
        MUST(json_array_append_new(judges, fit_odds_judge(job, j)));
    return json_pack("{s:s, s:o?, s:b, s:i, s:I, s:o, s:o, s:O, s:o*}", "input",
                     job->wish->is_ballots ? "ballots" : "predictions", "one_in", own > 0 ? json_integer(own) : NULL,
                     "by_class", job->terms.is_by_class, "liars", (int)quorum_minority(job->terms.members), "shared",
                     (json_int_t)job->shared, "judges", judges, "odds", rows, "warnings", job->warnings, "sealed",
                     fit_odds_verdicts(job));
}

/* Too few known answers are no reason to refuse here: the report says what they are enough for. */
static int fit_odds_conclude(struct engine_run *run, struct fit_odds *job) {
    struct predictions *predictions = &job->predictions;
    struct lineup *lineup = &predictions->lineup;
    const struct review *review = &job->minutes.review;
    job->terms = (struct known_terms){
        predictions->hypotheses, review->is_recorded ? review->cases[review->count - 1].heads : lineup->judges_count,
        job->wish->one_in, job->wish->is_by_class || job->minutes.is_by_class,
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

static enum status fit_odds_load(struct engine_run *run, struct input *first, struct fit_odds *job) {
    const struct fit_odds_wish *wish = job->wish;
    const struct minutes_files files = {run->invocation->arguments, run->invocation->arguments_count, first,
                                        wish->answers, job->warnings};
    job->minutes.predictions = &job->predictions;
    if (!wish->is_ballots)
        return predictions_load(&run->importer, files.places, files.count, first, wish->answers, &job->predictions);
    if (wish->answers == NULL)
        return importer_fail(&run->importer, STATUS_USAGE,
                             "these are a jury's %s; give the truth with --answers FILE",
                             wish->is_certified ? "verdicts" : "ballots");
    if (!wish->is_certified) return minutes_load(&run->importer, &files, exported_read, NULL, &job->minutes);
    TRY(certified_load(&run->importer, &files, wish->genesis, &job->minutes));
    if (!wish->is_by_class || job->minutes.is_by_class) return STATUS_OK;
    return importer_fail(&run->importer, STATUS_USAGE,
                         "this jury has promised no bound within each class; leave out --by-class");
}

int fit_odds_run(struct engine_run *run, struct input *first, const struct fit_odds_wish *wish) {
    struct fit_odds job = {
        .wish = wish, .predictions.hypotheses = evidence_list(wish->hypotheses, ','), .warnings = json_array()};
    enum status status = fit_odds_load(run, first, &job);
    int code = layout_options_finish(run, status);
    if (code == COMMAND_DONE && !layout_options_is_dry(run->invocation)) code = fit_odds_conclude(run, &job);
    minutes_free(&job.minutes);
    predictions_free(&job.predictions);
    json_decref(job.warnings);
    return code;
}
