/* credimus fit: a jury's terms, from votes on subjects whose answers are known. It needs no group. */
#include <math.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/decimal.h"
#include "cli/client/evidence.h"
#include "cli/terminal/screen.h"
#include "fit/judges.h"
#include "jury/ballots.h"
#include "jury/certified.h"
#include "jury/exported.h"
#include "labels_cli/fit/fit_odds.h"
#include "labels_cli/fit/fitting.h"
#include "labels_cli/layout_options.h"
#include "quorum/quorum.h"
#include "tables_cli/confined/confined.h"
#include "tables_cli/engine.h"
#include "tables_cli/guide_options.h"
#include "text/scan.h"
#include "wire/field.h"

enum {
    OPTION_ANSWERS,
    OPTION_ONE_IN,
    OPTION_BY_CLASS,
    OPTION_GENESIS,
    OPTION_OUTPUT,
    OPTION_HYPOTHESES,
    OPTION_MEMBER,
    OPTION_MAX_SHARE,
    OPTION_DECIDE_AT,
    OPTION_MIN_SUPPORT,
    OPTION_MIN_CONTRIBUTORS,
    OPTION_HOLD_OUT,
    OPTION_SEED,
    OPTION_GUIDE,
};
enum { FIT_SCALE = 9 };

static const struct option_spec options[] = {
    {"answers", "FILE", "the known answers, unless the votes come with a column \"truth\"", 0},
    {"one-in", "K",
     "try a calibrated jury, in which at most 1 case in K gets a wrong verdict, if cases are like the known ones", 0},
    {"by-class", NULL, "for a calibrated jury: the bound holds within each true class", 0},
    {"genesis", "FILE", "the files are a jury's certificates: verify them by this trust file or genesis.json", 0},
    {"output", "FILE", "write the terms, for `credimus topic propose --terms`", 'o'},
    {"hypotheses", "A,B,...", "the jury's answers (default: as the first file has them)", 0},
    {"member", "JUDGE=MEMBER...", "the member that casts this judge's votes (default: the one of the same name)", 0},
    {"max-share", "SHARE",
     "the most that one member has of all strength, up to 1 (default: under a third hold under half)", 0},
    {"decide-at", "NATS", "the lead needed for a verdict (default 0.1)", 0},
    {"min-support", "N|auto",
     "a verdict must hold without the votes of any N - 1 members; auto: of any that are under a third (default)", 0},
    {"min-contributors", "N", "the votes needed for a verdict (default: three quarters of the judges)", 0},
    {"hold-out", "N", "measure the accuracy on this many answers, and fit on the rest (default: cross-validate)", 0},
    {"seed", "N", "of the shuffle that divides the answers (default 1)", 0},
    GUIDE_OPTION_SPECS,
    GUIDE_SCORES_SPEC,
    LAYOUT_OPTION_SPECS,
    LAYOUT_DRY_RUN_SPEC,
    {0},
};

struct fit_job {
    const struct invocation *invocation;
    struct ballots ballots;
    uint8_t *votes; /* [subject * judges + judge] */
    struct known_case *cases;
    struct fitting fitting;
};

static int fit_take_decimal(const struct invocation *invocation, uint32_t option, const char *otherwise, int64_t most,
                            int64_t *ret_value) {
    const char *text = option_text(invocation, option, otherwise);
    enum status status = decimal_parse(slice_of_text(text), FIT_SCALE, ret_value);
    if (status == STATUS_OK && *ret_value > 0 && *ret_value <= most * QUANTA_PER_NAT) return COMMAND_DONE;
    return command_misuse(invocation, "--%s takes a decimal above 0 and up to %d, not \"%s\"", options[option].name,
                          (int)most, text);
}

/* `auto` is 0 until the judges are counted. */
static int fit_take_support(const struct invocation *invocation, uint32_t *ret_support) {
    const char *text = option_text(invocation, OPTION_MIN_SUPPORT, "auto");
    uint64_t support = 0;
    if (strcmp(text, "auto") != 0 && !scan_only(slice_of_text(text), SCAN_DIGITS))
        return command_misuse(invocation, "--min-support takes auto or a number of judges, not \"%s\"", text);
    int code = strcmp(text, "auto") == 0 ? COMMAND_DONE
                                         : option_number(invocation, OPTION_MIN_SUPPORT, 1, MEMBERS_MAX, 1, &support);
    *ret_support = (uint32_t)support;
    return code;
}

static int fit_take_plan(const struct invocation *invocation, struct trial_plan *ret_plan) {
    uint64_t contributors = 0, held_out = 0;
    int64_t share = 0;
    int code = fit_take_decimal(invocation, OPTION_MAX_SHARE, "0.4", 1, &share);
    if (code == COMMAND_DONE) code = fit_take_decimal(invocation, OPTION_DECIDE_AT, "0.1", 100, &ret_plan->decide_at);
    if (code == COMMAND_DONE) code = fit_take_support(invocation, &ret_plan->min_support);
    if (code == COMMAND_DONE)
        code = option_number(invocation, OPTION_MIN_CONTRIBUTORS, 1, MEMBERS_MAX, 0, &contributors);
    if (code == COMMAND_DONE)
        code = option_number(invocation, OPTION_HOLD_OUT, 1, ACCURACY_VERDICTS_MAX, 0, &held_out);
    if (code == COMMAND_DONE) code = option_number(invocation, OPTION_SEED, 0, UINT64_MAX, 1, &ret_plan->seed);
    ret_plan->share = (double)share / (double)QUANTA_PER_NAT;
    ret_plan->min_contributors = (uint32_t)contributors;
    ret_plan->held_out = (size_t)held_out;
    return code;
}

static int fit_read(struct fit_job *job, struct engine_run *run, const struct input *first) {
    const struct invocation *invocation = job->invocation;
    job->ballots.hypotheses = evidence_list(option_text(invocation, OPTION_HYPOTHESES, NULL), ',');
    job->ballots.takes_truth = true;
    return layout_options_finish(run,
                                 ballots_load(&run->importer, invocation->arguments, invocation->arguments_count,
                                              first, option_text(invocation, OPTION_ANSWERS, NULL), &job->ballots));
}

static int fit_take_names(struct fit_job *job) {
    struct fitting *fitting = &job->fitting;
    size_t judges = json_array_size(job->ballots.judges), hypotheses = json_array_size(job->ballots.hypotheses);
    if (judges < 2 || judges > MEMBERS_MAX)
        return command_refuse(job->invocation, status_name(STATUS_BAD_VALUE),
                              "a jury has 2 to %d judges, and these files have %zu", MEMBERS_MAX, judges);
    if (hypotheses < HYPOTHESES_MIN)
        return command_refuse(job->invocation, status_name(STATUS_BAD_VALUE),
                              "answers of one class only: all votes and answers are the same");
    if (hypotheses > JURY_HYPOTHESES_MAX)
        return command_refuse(job->invocation, status_name(STATUS_TOO_MANY),
                              "a jury has at most %d hypotheses, and these files have %zu", JURY_HYPOTHESES_MAX,
                              hypotheses);
    fitting->cases = (struct cases){.hypotheses = (uint32_t)hypotheses, .judges = (uint32_t)judges};
    for (size_t h = 0; h < hypotheses; h++)
        fitting->hypotheses[h] = json_string_value(json_array_get(job->ballots.hypotheses, h));
    for (size_t j = 0; j < judges; j++)
        fitting->members[j] = fitting->judges[j] = json_string_value(json_array_get(job->ballots.judges, j));
    return COMMAND_DONE;
}

static int fit_take_member(struct fit_job *job, const char *pair) {
    const char *equals = strrchr(pair, '=');
    for (uint32_t j = 0; equals != NULL && j < job->fitting.cases.judges; j++) {
        if (!slice_equal(slice_of(pair, (size_t)(equals - pair)), slice_of_text(job->fitting.judges[j]))) continue;
        if (!field_name_valid(slice_of_text(equals + 1))) break;
        job->fitting.members[j] = equals + 1;
        return COMMAND_DONE;
    }
    return command_misuse(job->invocation, "--member %s: expected a judge of these files, \"=\" and a member's name",
                          pair);
}

/* Names need to be a member's only if the terms are written. */
static int fit_take_members(struct fit_job *job) {
    const struct invocation *invocation = job->invocation;
    const char *const *members = job->fitting.members;
    for (uint32_t i = 0; i < invocation->repeats_count; i++) {
        if (invocation->repeats[i].option != OPTION_MEMBER) continue;
        int code = fit_take_member(job, invocation->repeats[i].value);
        if (code != COMMAND_DONE) return code;
    }
    for (uint32_t j = 0; j < job->fitting.cases.judges; j++) {
        if (option_given(invocation, OPTION_OUTPUT) && !field_name_valid(slice_of_text(members[j])))
            return command_misuse(invocation, "no member can be called \"%s\"; name one with --member JUDGE=MEMBER",
                                  screen_name(members[j]));
        for (uint32_t before = 0; before < j; before++)
            if (strcmp(members[before], members[j]) == 0)
                return command_misuse(invocation, "the member %s has one vote, and can't be two judges",
                                      screen_name(members[j]));
    }
    return COMMAND_DONE;
}

/* Only subjects with an answer get a row, so that memory follows the cases. */
static void fit_gather_cases(struct fit_job *job) {
    const struct ballots *ballots = &job->ballots;
    struct cases *cases = &job->fitting.cases;
    size_t subjects = json_array_size(ballots->subjects), known = 0;
    for (size_t s = 0; s < subjects; s++) known += ballots->truths[s] != PLAIN_NO_VOTE;
    uint8_t **rows = (uint8_t **)calloc(subjects + 1, sizeof *rows);
    job->votes = calloc(known + 1, cases->judges);
    job->cases = calloc(known + 1, sizeof *job->cases);
    CHECK(rows != NULL && job->votes != NULL && job->cases != NULL);
    for (const struct ballot *ballot = ballots->list; ballot < ballots->list + ballots->count; ballot++) {
        uint32_t truth = ballots->truths[ballot->subject];
        if (truth == PLAIN_NO_VOTE || ballot->vote == PLAIN_NO_VOTE) continue;
        if (rows[ballot->subject] == NULL) {
            rows[ballot->subject] = memset(job->votes + cases->count * cases->judges, CASE_NO_VOTE, cases->judges);
            job->cases[cases->count++] = (struct known_case){rows[ballot->subject], (uint8_t)truth};
        }
        rows[ballot->subject][ballot->judge] = (uint8_t)ballot->vote;
    }
    free((void *)rows);
    cases->list = job->cases;
    job->fitting.unknown = subjects - cases->count;
}

static int fit_check_cases(const struct fit_job *job) {
    const struct invocation *invocation = job->invocation;
    const struct cases *cases = &job->fitting.cases;
    const struct trial_plan *plan = &job->fitting.plan;
    if (option_given(invocation, OPTION_MAX_SHARE) && plan->share < 1.0 / cases->judges - 0.001)
        return command_misuse(invocation, "--max-share can't be below an equal share, 1/%u", cases->judges);
    switch (trial_check(cases, plan)) {
    case TRIAL_TOO_FEW:
        return command_refuse(invocation, status_name(STATUS_MISSING),
                              "too few known answers: %zu subjects have one and a vote, and fitting takes %d%s",
                              cases->count, TRIAL_CASES_MIN,
                              cases->count == 0    ? "; give them in a column \"truth\", or with --answers FILE"
                              : plan->held_out > 0 ? " besides those that are held out"
                                                   : "");
    case TRIAL_TOO_MANY:
        return command_refuse(invocation, status_name(STATUS_TOO_MANY),
                              "too many known answers: the accuracy is measured on at most %d",
                              ACCURACY_VERDICTS_MAX);
    case TRIAL_ONE_CLASS:
        return command_refuse(
            invocation, status_name(STATUS_BAD_VALUE),
            "answers of one class only, or nearly: fitting takes at least %d each of two different answers, or a judge that always says the same would look perfect",
            TRIAL_RARER_MIN);
    case TRIAL_CLEAR: break;
    }
    return COMMAND_DONE;
}

static void fit_try(const struct cases *cases, struct trial_plan plan, struct fitting_variants *variants) {
    variants->plans[variants->count] = plan;
    trial_run(cases, &plan, &variants->trials[variants->count++]);
}

static void fit_try_variants(struct fitting *fitting) {
    /* The default, and about 2, 3 and 9 to 1. */
    static const int64_t leads[] = {100000000, 693000000, 1100000000, 2200000000};
    static const double shares[FITTING_VARIANTS_MAX - 1] = {1, 0.5, 0.4, 0.25, 0};
    const struct cases *cases = &fitting->cases;
    double equal = 1.0 / judges_voting(cases), own = fitting->plan.share;
    bool is_default = fitting->plan.bounds_minority;
    for (size_t i = 0; i == 0 || shares[i - 1] > equal; i++) {
        struct trial_plan plan = fitting->plan;
        plan.share = fmax(shares[i], equal);
        plan.bounds_minority = is_default && plan.share == own;
        if (is_default && i > 0 && shares[i - 1] > own && own > plan.share)
            fit_try(cases, fitting->plan, &fitting->shares);
        fit_try(cases, plan, &fitting->shares);
    }
    for (size_t i = 0; i < sizeof leads / sizeof leads[0]; i++) {
        struct trial_plan plan = fitting->plan;
        plan.decide_at = leads[i];
        fit_try(cases, plan, &fitting->leads);
    }
}

static void fit_try_supports(struct fitting *fitting) {
    struct trial_plan plan = fitting->plan;
    plan.seeks_worst = true;
    for (plan.min_support = 1; plan.min_support <= MEMBERS_MAX; plan.min_support++)
        if (plan.min_support == 1 || plan.min_support == quorum_minority(fitting->cases.judges) + 1 ||
            plan.min_support == fitting->plan.min_support)
            fit_try(&fitting->cases, plan, &fitting->supports);
}

static int fit_write_terms(const struct fit_job *job) {
    if (!option_given(job->invocation, OPTION_OUTPUT)) return COMMAND_DONE;
    json_t *terms = fitting_terms_json(&job->fitting);
    char *text = json_dumps(terms, JSON_INDENT(2));
    CHECK(text != NULL);
    size_t bytes = strlen(text);
    text[bytes++] = '\n';
    int code =
        confined_write(job->invocation, option_text(job->invocation, OPTION_OUTPUT, ""), slice_of(text, bytes));
    free(text);
    json_decref(terms);
    return code;
}

static int fit_report(struct fit_job *job) {
    struct fitting *fitting = &job->fitting;
    int64_t total = 0;
    if (fitting->plan.min_support == 0) fitting->plan.min_support = quorum_minority(fitting->cases.judges) + 1;
    if (!option_given(job->invocation, OPTION_MAX_SHARE))
        trial_plan_bound_minority(&fitting->plan, fitting->cases.judges);
    fitting->plan.share = fmax(fitting->plan.share, 1.0 / judges_voting(&fitting->cases));
    trial_run(&fitting->cases, &fitting->plan, &fitting->trial);
    for (uint32_t j = 0; j < fitting->cases.judges; j++) total += fitting->trial.strengths[j];
    if (total == 0)
        return command_refuse(
            job->invocation, status_name(STATUS_BAD_VALUE),
            "these judges do no better than chance; check the answers, or allow a higher --max-share");
    if (fitting->trial.all.record.verdicts == 0 && fitting->plan.bounds_minority &&
        fitting->plan.min_contributors > 0 &&
        fitting->plan.min_contributors <= quorum_minority(fitting->cases.judges))
        return command_refuse(
            job->invocation, status_name(STATUS_BAD_VALUE),
            "these terms would decide nothing: a verdict takes the votes of a third of the judges, whatever --min-contributors says");
    if (fitting->trial.all.record.verdicts == 0)
        return command_refuse(
            job->invocation, status_name(STATUS_BAD_VALUE),
            "these terms would decide nothing; lower --min-contributors if few judges vote on each subject, or --decide-at or --min-support");
    int code = fit_write_terms(job);
    if (code != COMMAND_DONE) return code;
    fit_try_variants(fitting);
    fit_try_supports(fitting);
    json_t *report = fitting_json(fitting);
    if (job->invocation->json) {
        command_print_json(report, JSON_REAL_PRECISION(6));
        return COMMAND_DONE;
    }
    fitting_print(report);
    (void)fflush(stdout);
    const json_t *warnings = json_object_get(report, "warnings");
    for (size_t i = 0; i < json_array_size(warnings); i++)
        (void)fprintf(stderr, "credimus fit: warning: %s\n", json_string_value(json_array_get(warnings, i)));
    json_decref(report);
    return COMMAND_DONE;
}

static int fit_plain(struct engine_run *run, const struct input *first, const struct trial_plan *plan) {
    if (option_given(run->invocation, OPTION_BY_CLASS))
        return command_misuse(run->invocation, "--by-class is for a calibrated jury; add its odds, like --one-in 20");
    struct fit_job *job = calloc(1, sizeof *job);
    CHECK(job != NULL);
    job->invocation = run->invocation;
    job->fitting.plan = *plan;
    int code = fit_read(job, run, first);
    if (!layout_options_is_dry(run->invocation)) {
        if (code == COMMAND_DONE) code = fit_take_names(job);
        if (code == COMMAND_DONE) code = fit_take_members(job);
        if (code == COMMAND_DONE) fit_gather_cases(job);
        if (code == COMMAND_DONE) code = fit_check_cases(job);
        if (code == COMMAND_DONE) code = fit_report(job);
    }
    ballots_free(&job->ballots);
    free(job->votes);
    free(job->cases);
    free(job);
    return code;
}

/* The first option that only a plain jury has, or NULL. */
static const char *fit_plain_option(const struct invocation *invocation) {
    for (uint32_t option = OPTION_OUTPUT; option < OPTION_GUIDE; option++)
        if (option != OPTION_HYPOTHESES && option_given(invocation, option)) return options[option].name;
    return NULL;
}

static int fit_work(const struct invocation *invocation) {
    const char *plain = fit_plain_option(invocation);
    struct trial_plan plan = {0};
    struct engine_run run;
    struct input first;
    uint64_t one_in = 0;
    engine_begin(invocation, &run);
    if (plain != NULL && (option_given(invocation, OPTION_ONE_IN) || option_given(invocation, OPTION_GENESIS)))
        return command_misuse(
            invocation, "--%s is not for a calibrated jury, whose only terms are --one-in and --by-class", plain);
    int code = fit_take_plan(invocation, &plan);
    if (code == COMMAND_DONE) code = option_number(invocation, OPTION_ONE_IN, ONE_IN_MIN, ONE_IN_MAX, 0, &one_in);
    if (code == COMMAND_DONE) code = guide_options_read(invocation, OPTION_GUIDE, &run.importer.guide);
    if (code == COMMAND_DONE) code = layout_options_begin(&run);
    if (code == COMMAND_DONE)
        code = layout_options_refuse(&run, input_load(&run.importer, invocation->arguments[0], &first));
    if (code != COMMAND_DONE) return code;
    const bool is_certified = option_given(invocation, OPTION_GENESIS) || certified_is_named(&first);
    const struct fit_odds_wish wish = {
        .answers = option_text(invocation, OPTION_ANSWERS, NULL),
        .hypotheses = option_text(invocation, OPTION_HYPOTHESES, NULL),
        .genesis = option_text(invocation, OPTION_GENESIS, NULL),
        .one_in = (uint32_t)one_in,
        .is_certified = is_certified,
        .is_by_class = option_given(invocation, OPTION_BY_CLASS),
        .is_ballots = is_certified || (plain == NULL && exported_is_ballots(slice_of(first.text, first.bytes)))};
    code = wish.is_ballots || one_in > 0 ? fit_odds_run(&run, &first, &wish) : fit_plain(&run, &first, &plan);
    input_free(&first);
    layout_options_end(&run);
    return code;
}

static int fit_run(const struct invocation *invocation) {
    const char *const more[3] = {option_text(invocation, OPTION_ANSWERS, NULL),
                                 option_text(invocation, OPTION_GENESIS, NULL)};
    return confined_run_offline(invocation, more, NULL, option_text(invocation, OPTION_OUTPUT, NULL), fit_work);
}

const struct command command_fit = {
    .name = "fit",
    .arguments = "FILE...",
    .help = "Measure a jury's judges on known answers, and write its terms",
    .more =
        "Each FILE has votes: a table with a column for each judge or a row for each vote, or results of promptfoo, inspect_ai or Label Studio. "
        "The report shows each judge's strength, who errs with whom, and how the verdicts fare on answers that the fit has not seen. "
        "That measured accuracy goes into the terms, and from there into certificates.\n"
        "With --one-in, the files hold models' scores, and the report shows what several odds would decide in a calibrated jury. "
        "Given such a jury's certificates or exported ballots, it checks each member's odds and the group's bound.",
    .options = options,
    .arguments_min = 1,
    .arguments_max = MEMBERS_MAX,
    .json = true,
    .confines = true,
    .run = fit_run,
};
