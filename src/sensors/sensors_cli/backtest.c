/* `backtest`: what sensors would get in a topic of questions, from files and without a group. The confined child reads the files, runs the
 * members' rule and writes the table. It hands the record to the parent as JSON, from which that writes the report. */
#include "arrays/backtest.h"

#include <stdlib.h>

#include "base/check.h"
#include "cli/client/evidence.h"
#include "cli/terminal/named_files.h"
#include "cli/terminal/output.h"
#include "cli/terminal/screen.h"
#include "questions/logbook.h"
#include "reader/evidence/vote.h"
#include "sensors_cli/backtest_output.h"
#include "sensors_cli/backtest_readings.h"
#include "sensors_cli/datalog_options.h"
#include "sensors_cli/record_report.h"
#include "tables_cli/confined/confined.h"
#include "tables_cli/engine.h"
#include "tables_cli/guide_options.h"

enum {
    BACKTEST_ANSWERS,
    BACKTEST_ONE_IN,
    BACKTEST_ANSWER_EVERY,
    BACKTEST_WAITING_MAX,
    BACKTEST_CHECK_ONE_IN,
    BACKTEST_HYPOTHESES,
    BACKTEST_OUTPUT,
    BACKTEST_REPORT,
    BACKTEST_GUIDE,
    BACKTEST_READINGS = BACKTEST_GUIDE + GUIDE_OPTIONS, /* all after it go with it, but the last */
};

static const struct option_spec backtest_options[] = {
    {"answers", "FILE", "what was true of each question; \"?\" if nobody knows", 0},
    {"one-in", "K", "at most 1 in K of the questions with each truth may get a wrong verdict (default 20)", 0},
    {"answer-every", "N", "the answers come after every N questions, or with --readings N periods (default 100)", 0},
    {"waiting-max", "N", "no verdict while N verdicts await their answers (default: no such limit)", 0},
    {"check-one-in", "S", "only one question in S is drawn to be answered (default 1)", 0},
    {"hypotheses", "A,B,...", "the hypotheses (default: the first file's columns, or with --readings the truths)", 0},
    {"output", "FILE", "write each question's verdict, as CSV", 'o'},
    {"report", "FILE", "write a report with plots, as HTML", 0},
    GUIDE_OPTION_SPECS,
    {"readings", NULL, "the files have raw readings with their times, from which stations learn", 0},
    {"period", "TIME", "each question is about one such period of one asset, like 1m or 1h; required with --readings",
     0},
    {"period-offset", "TIME", "periods begin this long after their multiples in UTC (default 0)", 0},
    {"station", "NAME=A,B...",
     "a station with these sensors (default: one for each file, or for each column of a single file)", 0},
    {"answer-after", "TIME", "each answer comes this long after its period", 0},
    {"liars", "N", "the last N stations know the truth, and back another hypothesis", 0},
    {"ambush", NULL, "the liars lie only when that wins a verdict", 0},
    {"compare", NULL, "also show the best single station, one trusted model and, with liars, the plain sum", 0},
    {"by-asset", NULL, "also show each asset's counts", 0},
    DATALOG_READINGS_SPECS,
    DATALOG_TRUTHS_SPECS,
    DATALOG_GAPS_SPEC,
    {"scores", "SCALE", "what the numbers are: logarithms (default), probabilities or percentages", 0},
    {0},
};

/* The child. */

static int backtest_take_terms(const struct invocation *invocation, struct credimus_backtest *ret_terms) {
    const struct {
        uint32_t option;
        uint64_t low, high;
        uint32_t *term;
    } numbers[] = {{BACKTEST_ONE_IN, ONE_IN_MIN, ONE_IN_MAX, &ret_terms->one_in},
                   {BACKTEST_ANSWER_EVERY, 1, UINT32_MAX, &ret_terms->answer_every},
                   {BACKTEST_WAITING_MAX, 1, TRACK_WAITING_MAX, &ret_terms->waiting_max},
                   {BACKTEST_CHECK_ONE_IN, 1, TRACK_CHECK_ONE_IN_MAX, &ret_terms->check_one_in}};
    for (size_t i = 0; i < sizeof numbers / sizeof *numbers; i++) {
        uint64_t number;
        const int code = option_number(invocation, numbers[i].option, numbers[i].low, numbers[i].high, 0, &number);
        if (code != COMMAND_DONE) return code;
        *numbers[i].term = (uint32_t)number;
    }
    return COMMAND_DONE;
}

static struct slice backtest_subject_in(const void *logbook, size_t question, char room[SUBJECT_BYTES_MAX]) {
    room[0] = '\0';
    return logbook_subject(logbook, question);
}

static int backtest_replay(const struct invocation *invocation, struct logbook *logbook,
                           struct credimus_backtest terms) {
    struct credimus_backtest_record *record = malloc(sizeof *record);
    int8_t *verdicts = malloc(logbook->questions);
    uint8_t *reasons = malloc(logbook->questions);
    struct backtest_job job = {record, logbook->truths, verdicts, reasons, backtest_subject_in, .context = logbook};
    CHECK(record != NULL && verdicts != NULL && reasons != NULL);
    terms.questions = logbook->questions;
    terms.sensors = logbook->count;
    terms.hypotheses = (uint32_t)json_array_size(logbook->hypotheses);
    terms.reports = (const uint8_t *const *)logbook->reports;
    terms.truths = logbook->truths;
    MUST(credimus_backtest_run(&terms, verdicts, reasons, record, sizeof *record, NULL));
    for (uint32_t h = 0; h < terms.hypotheses; h++) job.hypotheses[h] = vote_hypothesis(logbook->hypotheses, h);
    for (uint32_t m = 0; m < terms.sensors; m++) {
        screen_clean(logbook->names[m]);
        job.names[m] = slice_of_text(logbook->names[m]);
    }
    const int code = backtest_conclude(invocation, &job);
    free(record);
    free(verdicts);
    free(reasons);
    return code;
}

static int backtest_work(const struct invocation *invocation) {
    struct credimus_backtest terms = {0};
    struct engine_run run;
    engine_begin(invocation, &run);
    run.importer.reads_workbooks = true;
    int code = backtest_take_terms(invocation, &terms);
    if (code == COMMAND_DONE && option_given(invocation, BACKTEST_READINGS))
        return backtest_readings_run(&run, BACKTEST_GUIDE, terms);
    if (code == COMMAND_DONE) code = guide_options_read(invocation, BACKTEST_GUIDE, &run.importer.guide);
    if (code != COMMAND_DONE) return code;
    struct logbook *logbook = calloc(1, sizeof *logbook);
    CHECK(logbook != NULL);
    logbook->hypotheses = evidence_list(option_text(invocation, BACKTEST_HYPOTHESES, NULL), ',');
    code = engine_exit(&run, logbook_load(&run.importer, invocation->arguments, invocation->arguments_count,
                                          option_text(invocation, BACKTEST_ANSWERS, NULL), logbook));
    if (code == COMMAND_DONE) code = backtest_replay(invocation, logbook, terms);
    logbook_free(logbook);
    free(logbook);
    return code;
}

/* The parent. */

static int backtest_check_paths(const struct invocation *invocation) {
    const char *answers = option_text(invocation, BACKTEST_ANSWERS, NULL);
    const char *outputs[] = {option_text(invocation, BACKTEST_OUTPUT, NULL),
                             option_text(invocation, BACKTEST_REPORT, NULL)};
    const bool has_readings = option_given(invocation, BACKTEST_READINGS);
    for (uint32_t option = BACKTEST_READINGS + 1; backtest_options[option].name != NULL; option++) {
        const bool needs_readings = backtest_options[option + 1].name != NULL;
        if (option_given(invocation, option) && has_readings != needs_readings)
            return command_misuse(invocation, "--%s %s --readings", backtest_options[option].name,
                                  needs_readings ? "goes only with" : "does not go with");
    }
    if (answers == NULL && !has_readings)
        return command_misuse(invocation, "give the file of what was true with --answers FILE");
    for (uint32_t i = 0; i < invocation->arguments_count; i++)
        for (uint32_t before = 0; before < i; before++)
            if (named_files_are_same(invocation->arguments[i], invocation->arguments[before]))
                return command_misuse(invocation, "file %u is given twice, and would count as two sensors",
                                      before + 1);
    for (size_t k = 0; k < sizeof outputs / sizeof *outputs; k++)
        if (outputs[k] != NULL && output_check_name(invocation, outputs[k]) != COMMAND_DONE) return COMMAND_USAGE;
    return COMMAND_DONE;
}

static int backtest_run(const struct invocation *invocation) {
    const char *report = option_text(invocation, BACKTEST_REPORT, NULL);
    struct confined_job job = confined_job_of(invocation);
    int code = backtest_check_paths(invocation);
    if (code != COMMAND_DONE) return code;
    for (uint32_t i = 0; i < invocation->arguments_count; i++) confined_add(&job, invocation->arguments[i]);
    confined_add(&job, option_text(invocation, BACKTEST_ANSWERS, NULL));
    job.output = option_text(invocation, BACKTEST_OUTPUT, NULL);
    code = confined_run(&job, backtest_work);
    if (confined_is_child()) return code;
    json_t *record =
        job.result.data != NULL ? json_loadb((const char *)job.result.data, job.result.bytes, 0, NULL) : NULL;
    if (code == COMMAND_DONE && report != NULL) code = record_report_write(invocation, report, record);
    if (code == COMMAND_DONE && invocation->json && record != NULL)
        command_print_kept_json(record, JSON_REAL_PRECISION(15));
    json_decref(record);
    free(job.result.data);
    return code;
}

const struct command command_backtest = {
    .name = "backtest",
    .arguments = "FILE...",
    .help = "Show which verdicts your sensors' files would get",
    .more =
        "With --readings, each FILE has one station's raw readings with their times; of a single file, each column is a station. "
        "The truth is in a column or in --answers. It needs no group, and runs the code of stations and members.\n"
        "Otherwise each FILE has one sensor's log-likelihoods: a row for each question, in the order of time, and a column for each hypothesis.",
    .options = backtest_options,
    .arguments_min = 1,
    .arguments_max = MEMBERS_MAX,
    .json = true,
    .confines = true,
    .run = backtest_run,
};
