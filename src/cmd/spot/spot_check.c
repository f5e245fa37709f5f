/* credimus spot-check: draws a sample from models' files, and decides the other cases once it is filled in (conformal/spot_check.h). */
#include <stdlib.h>
#include <sys/random.h>
#include <sys/stat.h>

#include "base/check.h"
#include "base/num.h"
#include "cmd/client/evidence.h"
#include "cmd/confined/confined.h"
#include "cmd/import/guide_options.h"
#include "cmd/spot/spot_job.h"
#include "conformal/lottery.h"
#include "import/jury/certified.h"
#include "import/jury/known.h"
#include "import/weigh/offline.h"
#include "publish/case_table.h"
#include "text/scan.h"
#include "text/stream.h"

enum { SPOT_ONE_IN_DEFAULT = 20, SPOT_SEED_BYTES = 16 };

static const struct option_spec options[] = {
    {"output", "FILE", "the sample to write, or the verdicts (default: standard output)", 'o'},
    {"draw", "N", "draw a sample of so many cases", 0},
    {"seed", "WORD", "only to repeat a draw; a seed that a member could guess voids the bound", 0},
    {"witnesses", "N", "how many members must name a case, and back its answer (default: a third)", 0},
    {"sample", "FILE", "a drawn sample, with its column \"truth\" filled in", 0},
    {"answers", "FILE", "take the truth of the drawn cases from this file", 0},
    {"one-in", "K", "at most 1 unchecked case in K gets a wrong verdict, on average (default 20)", 0},
    {"confidence", "PERCENT", "the bound holds for this very table, in so many of 100 draws", 0},
    {"by-class", NULL, "the bound holds within each true class", 0},
    {"hypotheses", "A,B,...", "the classes (default: those that the files name)", 0},
    {"genesis", "FILE", "the files are a jury's certificates: verify them by this trust file or genesis.json", 0},
    GUIDE_SCORES_SPEC,
    GUIDE_OPTION_SPECS,
    {0},
};
enum { SPOT_GUIDE = sizeof options / sizeof options[0] - 1 - GUIDE_OPTIONS };

static bool spot_only_draws(const struct invocation *invocation) {
    return !option_given(invocation, SPOT_SAMPLE) && !option_given(invocation, SPOT_ANSWERS);
}

/* The command line. */

static bool spot_is_same_file(const char *a, const char *b) {
    struct stat first, second;
    if (a == NULL || b == NULL) return false;
    return strcmp(a, b) == 0 || (stat(a, &first) == 0 && stat(b, &second) == 0 && S_ISREG(first.st_mode) &&
                                 first.st_dev == second.st_dev && first.st_ino == second.st_ino);
}

static int spot_check_files(const struct invocation *invocation) {
    const char *output = option_text(invocation, SPOT_OUTPUT, NULL);
    bool is_read = spot_is_same_file(output, option_text(invocation, SPOT_SAMPLE, NULL)) ||
                   spot_is_same_file(output, option_text(invocation, SPOT_GENESIS, NULL)) ||
                   spot_is_same_file(output, option_text(invocation, SPOT_ANSWERS, NULL));
    for (uint32_t i = 0; i < invocation->arguments_count; i++) {
        is_read |= spot_is_same_file(output, invocation->arguments[i]);
        for (uint32_t before = 0; before < i; before++)
            if (spot_is_same_file(invocation->arguments[i], invocation->arguments[before]))
                return command_misuse(invocation, "file %u is given twice, and would count as two members",
                                      before + 1);
    }
    return is_read ? command_misuse(invocation, "%s is among the files to read; give -o another name", output)
                   : COMMAND_DONE;
}

static int spot_check_options(const struct invocation *invocation) {
    if (option_given(invocation, SPOT_DRAW) == option_given(invocation, SPOT_SAMPLE))
        return command_misuse(invocation,
                              "give either --draw N, to draw a sample, or --sample FILE, once that is filled in");
    if (option_given(invocation, SPOT_BY_CLASS) && option_given(invocation, SPOT_CONFIDENCE))
        return command_misuse(invocation, "a bound --by-class holds only on average, so it takes no --confidence");
    if (spot_only_draws(invocation) && !option_given(invocation, SPOT_OUTPUT))
        return command_misuse(invocation, "name the sample's file, as with -o sample.csv");
    return spot_check_files(invocation);
}

static int spot_read_seed(const struct invocation *invocation, char ret_seed[CREDIMUS_DRAW_SEED_SIZE]) {
    const char *seed = option_text(invocation, SPOT_SEED, NULL);
    uint8_t fresh[SPOT_SEED_BYTES];
    if (seed == NULL) {
        MUST(getentropy(fresh, sizeof fresh));
        bytes_to_hex(fresh, sizeof fresh, ret_seed);
    } else if (snprintf(ret_seed, CREDIMUS_DRAW_SEED_SIZE, "%s", seed) >= CREDIMUS_DRAW_SEED_SIZE ||
               !scan_only(slice_of_text(seed), SCAN_DIGITS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ")) {
        return command_misuse(invocation, "--seed takes 1 to %d letters or digits", CREDIMUS_DRAW_SEED_SIZE - 1);
    }
    return COMMAND_DONE;
}

static int spot_read_options(const struct invocation *invocation, struct spot_job *job) {
    const struct {
        uint32_t option, least, most, otherwise, *number;
    } numbers[] = {
        {SPOT_DRAW, 2, CREDIMUS_SAMPLE_MAX, 0, &job->sheet.stamp.size},
        {SPOT_WITNESSES, 1, MEMBERS_MAX, 0, &job->sheet.stamp.witnesses},
        {SPOT_ONE_IN, ONE_IN_MIN, ONE_IN_MAX, SPOT_ONE_IN_DEFAULT, &job->terms.one_in},
        {SPOT_CONFIDENCE, 50, 99, 0, &job->terms.confidence},
    };
    int code = spot_check_options(invocation);
    for (size_t i = 0; i < sizeof numbers / sizeof *numbers && code == COMMAND_DONE; i++) {
        uint64_t number = 0;
        code = option_number(invocation, numbers[i].option, numbers[i].least, numbers[i].most, numbers[i].otherwise,
                             &number);
        *numbers[i].number = (uint32_t)number;
    }
    job->terms.is_by_class = option_given(invocation, SPOT_BY_CLASS);
    if (code == COMMAND_DONE) code = spot_read_seed(invocation, job->sheet.stamp.seed);
    return code == COMMAND_DONE ? guide_options_read(invocation, SPOT_GUIDE, &job->run.importer.guide) : code;
}

/* The files. */

/* The file that the output would replace, or NULL. */
static const char *spot_old_output(const struct invocation *invocation) {
    const char *path = option_text(invocation, SPOT_OUTPUT, "");
    struct stat about;
    if (strcmp(path, "-") == 0) path = "./-";
    return stat(path, &about) == 0 && S_ISREG(about.st_mode) && about.st_size > 0 &&
                   (size_t)about.st_size <= TOKENS_BYTES_MAX
               ? path
               : NULL;
}

/* What can't be read may be a sample in a spreadsheet's own format. */
static enum status spot_spare_answers(struct spot_job *job) {
    const char *path = spot_old_output(job->run.invocation);
    struct input old;
    if (path == NULL) return STATUS_OK;
    const bool is_read =
        input_load(&job->run.importer, path, &old) == STATUS_OK && memchr(old.text, '\0', old.bytes) == NULL;
    const bool is_spared = !is_read || sample_has_answers(old.text, old.bytes);
    input_free(&old);
    return is_spared ? importer_fail(&job->run.importer, STATUS_CONFLICT,
                                     "%s %s answers, so it was not replaced; give -o another name", path,
                                     is_read ? "has" : "may have")
                     : STATUS_OK;
}

static enum status spot_load_sample(struct spot_job *job, const char *place) {
    struct importer *importer = &job->run.importer;
    const struct credimus_stamp typed = job->sheet.stamp, *drawn = &job->sheet.stamp;
    struct blame blame;
    TRY(input_load(importer, place, &job->sample));
    enum status status = sample_read(job->sample.text, job->sample.bytes, &job->sheet, &blame);
    if (status != STATUS_OK) return input_refuse(importer, job->sample.name, status, &blame, "");
    if ((typed.witnesses == 0 || typed.witnesses == drawn->witnesses) &&
        (!option_given(job->run.invocation, SPOT_SEED) || strcmp(typed.seed, drawn->seed) == 0))
        return STATUS_OK;
    return importer_fail(
        importer, STATUS_CONFLICT,
        "%s was drawn with --witnesses %u --seed %s, which can't be changed afterwards; leave them out",
        job->sample.name, drawn->witnesses, drawn->seed);
}

/* The subjects move out of their dictionary, whose table is not needed any more. */
static void spot_gather_votes(struct spot_job *job) {
    struct predictions *predictions = &job->predictions;
    const struct lineup *lineup = &predictions->lineup;
    _Static_assert(LINEUP_ABSTAINS == CREDIMUS_NO_ANSWER && LINEUP_MISSING == CREDIMUS_UNREADABLE,
                   "a lineup's columns are votes");
    job->subjects = dictionary_dissolve(&predictions->subjects, &job->offsets);
    for (uint32_t j = 0; j < lineup->judges_count; j++)
        job->members[j] = (struct credimus_guesses){lineup->judges[j].answers, lineup->judges[j].gaps, lineup->count};
    for (uint32_t c = 0; c < lineup->classes; c++)
        job->classes[c] = json_string_value(json_array_get(predictions->hypotheses, c));
    job->votes = (struct credimus_votes){job->members,  job->classes,         job->subjects,  job->offsets,
                                         lineup->count, lineup->judges_count, lineup->classes};
}

/* A member with a proof against it is taken to have said nothing, so it is no witness either. */
static enum status spot_load_certified(struct spot_job *job, struct input *first) {
    const struct invocation *invocation = job->run.invocation;
    const struct minutes_files files = {invocation->arguments, invocation->arguments_count, first, NULL,
                                        job->warnings};
    const struct lineup *lineup = &job->predictions.lineup;
    job->minutes.predictions = &job->predictions;
    enum status status =
        certified_load(&job->run.importer, &files, option_text(invocation, SPOT_GENESIS, NULL), &job->minutes);
    input_free(first);
    TRY(status);
    if (lineup->judges_count == 0)
        return importer_fail(&job->run.importer, STATUS_MISSING,
                             "there are no ballots here; save the table with `credimus certificate --ballots`");
    for (uint32_t j = 0; j < lineup->judges_count; j++) {
        if (!spot_has_proof(job, j)) continue;
        memset(lineup->judges[j].answers, (uint8_t)LINEUP_MISSING, lineup->count);
        known_warn(job->warnings, "the group holds a proof against %s, so its ballots get no weight",
                   json_string_value(job->predictions.names[j]));
    }
    return STATUS_OK;
}

static enum status spot_load_votes(struct spot_job *job) {
    const struct invocation *invocation = job->run.invocation;
    struct importer *importer = &job->run.importer;
    struct input first;
    job->predictions = (struct predictions){
        .hypotheses = evidence_list(option_text(invocation, SPOT_HYPOTHESES, NULL), ','), .ignores_truth = true};
    TRY(input_load(importer, invocation->arguments[0], &first));
    if (option_given(invocation, SPOT_GENESIS) || certified_is_named(&first))
        TRY(spot_load_certified(job, &first));
    else
        TRY(predictions_load(importer, invocation->arguments, invocation->arguments_count, &first, NULL,
                             &job->predictions));
    if (job->predictions.crowded != NULL)
        return importer_fail(
            importer, STATUS_CONFLICT,
            "%s holds more than one model, so its owner would count as several members. Give a file for each member, or one file with all",
            job->predictions.crowded);
    spot_gather_votes(job);
    return option_given(invocation, SPOT_ANSWERS) ? STATUS_OK
                                                  : input_check_rules(importer, job->predictions.rules_met);
}

/* The two steps. */

static void spot_show_progress(struct spot_job *job, size_t done, size_t total) {
    importer_progress(&job->run.importer, spot_only_draws(job->run.invocation) ? "drawing" : "deciding", done, total);
}

static enum status spot_draw(struct spot_job *job) {
    struct importer *importer = &job->run.importer;
    const struct credimus_stamp *stamp = &job->sheet.stamp;
    const size_t bytes = credimus_draw_size(&job->votes, stamp->size);
    const char *fault;
    if (stamp->members != 0 && stamp->members != job->votes.members_count)
        return importer_fail(
            importer, STATUS_CONFLICT,
            "%s was drawn from the ballots of %u members, but these are of %u. Give the same files as for the draw",
            job->sample.name, stamp->members, job->votes.members_count);
    if (stamp->witnesses > job->votes.members_count)
        return importer_fail(importer, STATUS_USAGE, "--witnesses can be at most %u, the number of members",
                             job->votes.members_count);
    job->draw = malloc(bytes);
    CHECK(job->draw != NULL);
    const enum status status = (enum status)credimus_spot_draw(&job->votes, stamp, job->draw, bytes, &fault);
    if (status == STATUS_CONFLICT)
        return importer_fail(
            importer, status,
            "the ballots have changed since %s was drawn, or it is of other files. Give the same files as for the draw, in the same order, with the same options for reading them",
            job->sample.name);
    if (status == STATUS_TOO_MANY && job->draw->cases < job->votes.rows)
        return importer_fail(
            importer, status,
            "a sample of %u is larger than the table: only %zu of %zu subjects are named by %u members. Check that all files have the same ids; if few judge each case, lower --witnesses",
            stamp->size, job->draw->cases, job->votes.rows, job->draw->stamp.witnesses);
    if (status == STATUS_TOO_MANY)
        return importer_fail(importer, status, "a sample of %u is larger than the table, which has %zu cases",
                             stamp->size, job->draw->cases);
    return status == STATUS_OK ? STATUS_OK : importer_fail(importer, status, "%s", fault);
}

static enum status spot_check_reach(struct spot_job *job) {
    const size_t cases = job->draw->cases;
    const uint32_t size = job->draw->stamp.size, reach = credimus_spot_reach(cases, size, job->terms.confidence);
    const uint32_t end = (uint32_t)num_min_size(cases, CREDIMUS_SAMPLE_MAX + 1);
    uint32_t enough = size;
    char remedy[128] = "No sample of this table would do, so lower --one-in";
    if (reach >= job->terms.one_in) return STATUS_OK;
    while (enough < end && credimus_spot_reach(cases, enough, job->terms.confidence) < job->terms.one_in)
        enough += job->terms.confidence > 0 ? 1 + enough / 32 : 1;
    if (enough < end)
        (void)snprintf(remedy, sizeof remedy,
                       "Lower --one-in, or draw at least %u cases, and several times that to decide much", enough);
    return importer_fail(&job->run.importer, STATUS_MISSING,
                         "a sample of %u is too small for 1 in %u: it reaches 1 in %u at best. %s", size,
                         job->terms.one_in, reach, remedy);
}

static enum status spot_load_answers(struct spot_job *job) {
    struct importer *importer = &job->run.importer;
    const char *place = option_text(job->run.invocation, SPOT_ANSWERS, NULL);
    struct input answers;
    checked_begin(importer, job->predictions.hypotheses, &job->votes, job->draw, &job->checked);
    if (job->sheet.count > 0) TRY(checked_take_sheet(&job->checked, &job->sheet, job->sample.name));
    if (place == NULL) return STATUS_OK;
    TRY(checked_load_answers(importer, place, &answers));
    const enum status status = checked_take_file(&job->checked, &answers, &job->predictions.rules_met);
    input_free(&answers);
    return status == STATUS_OK ? input_check_rules(importer, job->predictions.rules_met) : status;
}

static enum status spot_check_answers(struct spot_job *job) {
    struct importer *importer = &job->run.importer;
    const uint32_t lacking = spot_warn_of_answers(job);
    if (lacking < job->draw->stamp.size && (lacking == 0 || !job->terms.is_by_class)) return STATUS_OK;
    known_print_warnings(importer, job->warnings, 0);
    if (lacking < job->draw->stamp.size)
        return importer_fail(importer, STATUS_MISSING,
                             "--by-class needs one of the members' classes for every drawn case; cases without: %u",
                             lacking);
    return importer_fail(importer, STATUS_MISSING, "no drawn case has one of the classes as its answer; %s",
                         option_given(job->run.invocation, SPOT_ANSWERS)
                             ? "--answers must have the same subjects and classes as the other files"
                             : "fill in the sample's column \"truth\"");
}

static enum status spot_compute(struct spot_job *job) {
    const struct invocation *invocation = job->run.invocation;
    TRY(spot_spare_answers(job));
    if (option_given(invocation, SPOT_SAMPLE)) TRY(spot_load_sample(job, option_text(invocation, SPOT_SAMPLE, NULL)));
    TRY(spot_load_votes(job));
    spot_show_progress(job, 0, 2);
    TRY(spot_draw(job));
    spot_show_progress(job, 1, 2);
    if (spot_only_draws(invocation) && !option_given(invocation, SPOT_ONE_IN)) {
        const uint32_t reach = credimus_spot_reach(job->draw->cases, job->draw->stamp.size, job->terms.confidence);
        if (reach >= ONE_IN_MIN && reach < job->terms.one_in) job->terms.one_in = reach;
    }
    TRY(spot_check_reach(job));
    if (spot_only_draws(invocation)) return STATUS_OK;
    TRY(spot_load_answers(job));
    TRY(spot_check_answers(job));
    job->fates = malloc(job->votes.rows);
    job->verdicts = (struct credimus_ballots){malloc(job->votes.rows), calloc(job->votes.rows, sizeof(uint32_t))};
    CHECK(job->fates != NULL && job->verdicts.answers != NULL && job->verdicts.odds != NULL);
    MUST(credimus_spot_decide(job->draw, job->checked.truths, &job->terms, job->fates, &job->verdicts, &job->report,
                              NULL));
    return STATUS_OK;
}

/* The results. */

static void spot_put_verdicts(FILE *out, const struct spot_job *job) {
    case_table_put_header(out);
    for (size_t at = 0; at < job->votes.rows; at++) {
        const int8_t answer = job->verdicts.answers[at];
        const struct case_row row = {lottery_subject(&job->votes, at),
                                     slice_of_text(answer >= 0 ? job->classes[answer] : ""), job->verdicts.odds[at],
                                     job->draw->ballots[at], job->fates[at] == CREDIMUS_SPOT_CHECKED};
        if (job->fates[at] != CREDIMUS_SPOT_LEFT_OUT) case_table_put(out, &row);
    }
}

static int spot_write(const struct spot_job *job, const char *path) {
    char *text = NULL;
    size_t bytes = 0;
    FILE *out = path != NULL ? stream_open(&text, &bytes) : stdout;
    if (job->fates != NULL)
        spot_put_verdicts(out, job);
    else
        sample_write(out, &job->votes, job->draw);
    if (path == NULL) return fflush(out) == 0 ? COMMAND_DONE : COMMAND_REFUSED;
    MUST(fclose(out));
    int code = confined_write(job->run.invocation, path, slice_of(text, bytes));
    free(text);
    return code;
}

static int spot_conclude(struct spot_job *job) {
    const struct invocation *invocation = job->run.invocation;
    const char *path = option_text(invocation, SPOT_OUTPUT, NULL);
    json_t *report = (job->fates != NULL ? spot_report_verdicts : spot_report_draw)(job);
    predictions_free(&job->predictions); /* to make room for the table; the report keeps the classes */
    job->predictions = (struct predictions){0};
    const int code = path != NULL || !invocation->json ? spot_write(job, path) : COMMAND_DONE;
    if (code == COMMAND_DONE && invocation->json) {
        command_print_kept_json(report, JSON_REAL_PRECISION(6));
    } else if (code == COMMAND_DONE) {
        known_print_warnings(&job->run.importer, job->warnings, 0);
        (job->fates != NULL ? spot_view_verdicts : spot_view_draw)(path != NULL ? stdout : stderr, report);
    }
    json_decref(report);
    return code;
}

static int spot_work(const struct invocation *invocation) {
    struct spot_job job = {.warnings = json_array()};
    engine_begin(invocation, &job.run);
    int code = spot_read_options(invocation, &job);
    if (code == COMMAND_DONE) {
        const enum status status = spot_compute(&job);
        spot_show_progress(&job, 0, 0);
        code = status == STATUS_OK ? spot_conclude(&job) : engine_exit(&job.run, status);
    }
    void *const owned[] = {job.sheet.rows, job.subjects,         job.offsets,      job.draw,
                           job.fates,      job.verdicts.answers, job.verdicts.odds};
    for (size_t i = 0; i < sizeof owned / sizeof *owned; i++) free(owned[i]);
    input_free(&job.sample);
    minutes_free(&job.minutes);
    checked_free(&job.checked);
    predictions_free(&job.predictions);
    json_decref(job.warnings);
    return code;
}

static int spot_run(const struct invocation *invocation) {
    const char *const more[] = {option_text(invocation, SPOT_SAMPLE, NULL),
                                option_text(invocation, SPOT_ANSWERS, NULL),
                                option_text(invocation, SPOT_GENESIS, NULL)};
    return confined_run_offline(invocation, more, spot_old_output(invocation),
                                option_text(invocation, SPOT_OUTPUT, NULL), spot_work);
}

const struct command command_spot_check = {
    .name = "spot-check",
    .arguments = "FILE...",
    .help = "Decide models' cases, with errors bounded by a checked sample",
    .more =
        "Each FILE has one member's predictions, or a single one has all, or they are a jury's certificates with ballots. First --draw a sample, and fill in its column \"truth\". "
        "Then give the same files with --sample. Half of the sample gives each member its weight, and the other half shows how far their pooled belief can be trusted. "
        "The bound holds whatever the files say, even if cases drift or members lie.",
    .options = options,
    .arguments_min = 1,
    .arguments_max = MEMBERS_MAX,
    .json = true,
    .confines = true,
    .run = spot_run,
};
