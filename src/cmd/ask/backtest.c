/* `backtest`: what sensors would get in a topic of questions, from files and without a group. The confined child reads the files, runs the
 * members' rule and writes the table. It hands the record to the parent as JSON, from which that writes the report. */
#include "arrays/backtest.h"

#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "cmd/ask/record_report.h"
#include "cmd/client/evidence.h"
#include "cmd/confined/confined.h"
#include "cmd/import/engine.h"
#include "cmd/import/guide_options.h"
#include "cmd/terminal/named_files.h"
#include "cmd/terminal/output.h"
#include "cmd/terminal/screen.h"
#include "figures/track_report.h"
#include "import/questions/logbook.h"
#include "publish/case_table.h"
#include "publish/track_json.h"
#include "reader/evidence/vote.h"
#include "text/cores.h"
#include "text/scan.h"
#include "text/stream.h"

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
};

static const struct option_spec backtest_options[] = {
    {"answers", "FILE", "what was true of each question; \"?\" if nobody knows", 0},
    {"one-in", "K", "at most 1 in K of the questions with each truth may get a wrong verdict (default 20)", 0},
    {"answer-every", "N", "the answers come after every N questions (default 100)", 0},
    {"waiting-max", "N", "no verdict while N verdicts await their answers (default: no such limit)", 0},
    {"check-one-in", "S", "only one question in S is drawn to be answered (default 1)", 0},
    {"hypotheses", "A,B,...", "the hypotheses (default: the first file's columns)", 0},
    {"output", "FILE", "write each question's verdict, as CSV", 'o'},
    {"report", "FILE", "write a report with plots, as HTML", 0},
    GUIDE_OPTION_SPECS,
    {"scores", "SCALE", "what the numbers are: logarithms (default), probabilities or percentages", 0},
    {0},
};

struct backtest_job {
    struct logbook logbook;
    struct credimus_backtest_record record;
    int8_t *verdicts;
    uint8_t *reasons;
    struct slice hypotheses[TRACK_HYPOTHESES_MAX], names[MEMBERS_MAX];
};

/* The table. */

enum { BACKTEST_TRUTHS = TRACK_HYPOTHESES_MAX - CREDIMUS_BACKTEST_OUTAGE, BACKTEST_BLOCKS = 16 };

/* A row is its subject and one of a few endings, which are written once. Blocks of rows are written side by side, each into room that is
 * surely enough, since a stream that grows would copy and clear the table several times. */
struct backtest_table {
    const struct backtest_job *job;
    struct backtest_ending {
        char *text;
        size_t bytes;
    } endings[(TRACK_REASONS + TRACK_HYPOTHESES_MAX) * BACKTEST_TRUTHS];
    char *text;
    size_t offsets[BACKTEST_BLOCKS + 1], bytes[BACKTEST_BLOCKS];
};

static void backtest_write_ending(const struct backtest_job *job, size_t at, struct backtest_ending *ret_ending) {
    const int8_t verdict = job->verdicts[at], truth = job->logbook.truths[at];
    FILE *out = stream_open(&ret_ending->text, &ret_ending->bytes);
    (void)fputs(verdict >= 0 ? ",decided," : ",undecided,", out);
    if (verdict >= 0) case_table_put_cell(out, job->hypotheses[verdict]);
    (void)fprintf(out, ",%s,%s", verdict >= 0 ? "" : track_reason_name(job->reasons[at]),
                  truth == CREDIMUS_BACKTEST_UNKNOWN  ? TRUTH_UNKNOWN_WORD
                  : truth == CREDIMUS_BACKTEST_OUTAGE ? TRUTH_OUTAGE_WORD
                                                      : "");
    if (truth >= 0) case_table_put_cell(out, job->hypotheses[truth]);
    (void)fputc('\n', out);
    MUST(fclose(out));
}

static struct backtest_ending *backtest_ending_of(struct backtest_table *table, size_t at) {
    const struct backtest_job *job = table->job;
    const int fate = job->verdicts[at] >= 0 ? TRACK_REASONS + job->verdicts[at] : job->reasons[at];
    return &table->endings[fate * BACKTEST_TRUTHS + job->logbook.truths[at] - CREDIMUS_BACKTEST_OUTAGE];
}

static size_t backtest_block_begin(const struct backtest_table *table, size_t block) {
    return table->job->logbook.questions * block / BACKTEST_BLOCKS;
}

/* A cell can double, and gets three marks at most. A stream ends with a NUL. */
static void backtest_plan_block(struct backtest_table *table, size_t block) {
    size_t room = 1;
    for (size_t at = backtest_block_begin(table, block), end = backtest_block_begin(table, block + 1); at < end;
         at++) {
        struct backtest_ending *ending = backtest_ending_of(table, at);
        if (ending->text == NULL) backtest_write_ending(table->job, at, ending);
        room += 2 * logbook_subject(&table->job->logbook, at).bytes + 3 + ending->bytes;
    }
    table->offsets[block + 1] = table->offsets[block] + room;
}

static void backtest_put_block(void *context, size_t block) {
    struct backtest_table *table = context;
    FILE *out = fmemopen(table->text + table->offsets[block], table->offsets[block + 1] - table->offsets[block], "w");
    CHECK(out != NULL);
    for (size_t at = backtest_block_begin(table, block), end = backtest_block_begin(table, block + 1); at < end;
         at++) {
        const struct backtest_ending *ending = backtest_ending_of(table, at);
        case_table_put_cell(out, logbook_subject(&table->job->logbook, at));
        (void)fwrite_unlocked(ending->text, 1, ending->bytes, out);
    }
    table->bytes[block] = (size_t)ftell(out);
    MUST(fclose(out));
}

static int backtest_write_table(const struct invocation *invocation, const struct backtest_job *job) {
    static const char heading[] = "subject,status,outcome,reason,truth\n";
    size_t bytes = strlen(heading);
    struct backtest_table table = {job, .offsets = {bytes}};
    for (size_t block = 0; block < BACKTEST_BLOCKS; block++) backtest_plan_block(&table, block);
    table.text = malloc(table.offsets[BACKTEST_BLOCKS]);
    CHECK(table.text != NULL);
    memcpy(table.text, heading, bytes);
    cores_run(BACKTEST_BLOCKS, backtest_put_block, &table);
    for (size_t block = 0; block < BACKTEST_BLOCKS; bytes += table.bytes[block++])
        memmove(table.text + bytes, table.text + table.offsets[block], table.bytes[block]);
    const int code =
        confined_write(invocation, option_text(invocation, BACKTEST_OUTPUT, NULL), slice_of(table.text, bytes));
    for (size_t i = 0; i < sizeof table.endings / sizeof *table.endings; i++) free(table.endings[i].text);
    free(table.text);
    return code;
}

/* The record. */

static void backtest_put_json(struct text *json, const struct backtest_job *job) {
    const struct credimus_backtest_record *record = &job->record;
    const struct track_view view = backtest_view(record, job->hypotheses, job->names);
    char remarks[BACKTEST_REMARKS_BYTES_MAX];
    struct prose prose = {writer_of(remarks, sizeof remarks), .is_plain = true};
    text_format(json,
                "{\"questions\": %zu, \"decided\": %ju, \"unanswered\": %ju, \"unknown\": %ju, \"outages\": %ju, "
                "\"terms\": {\"answer_every\": %u, \"waiting_max\": %u, \"check_one_in\": %u}, \"reasons\": {",
                record->terms.questions, record->reasons[REASON_NONE], record->unanswered, record->unknown,
                record->outages, record->terms.answer_every, record->terms.waiting_max, record->terms.check_one_in);
    for (enum track_reason reason = REASON_NO_QUORUM; reason < TRACK_REASONS; reason++)
        text_format(json, "\"%s\": %ju%s", track_reason_name(reason), record->reasons[reason],
                    reason + 1 < TRACK_REASONS ? ", " : "}, \"remarks\": [");
    backtest_put_remarks(&prose, record, &view);
    for (struct slice rest = writer_slice(&prose.writer); rest.bytes > 0;) {
        text_put_string(json, scan_line(&rest));
        text_put_text(json, rest.bytes > 0 ? ", " : "], ");
    }
    track_json_put(json, &view);
    text_put_text(json, "}");
    CHECK(!json->failed);
}

static void backtest_print(const struct backtest_job *job) {
    const char *hypotheses[TRACK_HYPOTHESES_MAX];
    char *text = malloc(CREDIMUS_BACKTEST_TEXT_SIZE), *rest = text;
    CHECK(text != NULL);
    for (uint32_t h = 0; h < job->record.terms.hypotheses; h++) hypotheses[h] = (const char *)job->hypotheses[h].data;
    MUST(credimus_backtest_describe(&job->record, hypotheses, (const char *const *)job->logbook.names,
                                    CREDIMUS_BACKTEST_TEXT, text, CREDIMUS_BACKTEST_TEXT_SIZE, NULL));
    for (char *line; (line = strsep(&rest, "\n")) != NULL && line[0] != '\0';) {
        screen_clean(line);
        screen_print_wrapped(stdout, line, 0, screen_width() > 0 ? screen_width() : SIZE_MAX);
    }
    free(text);
}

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

static void backtest_replay(struct backtest_job *job, struct credimus_backtest terms) {
    struct logbook *logbook = &job->logbook;
    terms.questions = logbook->questions;
    terms.sensors = logbook->count;
    terms.hypotheses = (uint32_t)json_array_size(logbook->hypotheses);
    terms.reports = (const uint8_t *const *)logbook->reports;
    terms.truths = logbook->truths;
    job->verdicts = malloc(logbook->questions);
    job->reasons = malloc(logbook->questions);
    CHECK(job->verdicts != NULL && job->reasons != NULL);
    MUST(credimus_backtest_run(&terms, job->verdicts, job->reasons, &job->record, sizeof job->record, NULL));
    for (uint32_t h = 0; h < terms.hypotheses; h++) job->hypotheses[h] = vote_hypothesis(logbook->hypotheses, h);
    for (uint32_t m = 0; m < terms.sensors; m++) {
        screen_clean(logbook->names[m]);
        job->names[m] = slice_of_text(logbook->names[m]);
    }
}

static int backtest_conclude(const struct invocation *invocation, const struct backtest_job *job) {
    struct text json = {0};
    const int code = option_given(invocation, BACKTEST_OUTPUT) ? backtest_write_table(invocation, job) : COMMAND_DONE;
    if (code != COMMAND_DONE) return code;
    if (!invocation->json) backtest_print(job);
    backtest_put_json(&json, job);
    confined_tell(CONFINED_RESULT, slice_of(json.data, json.bytes), (struct slice){0});
    text_free(&json);
    return COMMAND_DONE;
}

static int backtest_work(const struct invocation *invocation) {
    struct credimus_backtest terms = {0};
    struct engine_run run;
    engine_begin(invocation, &run);
    run.importer.reads_workbooks = true;
    int code = backtest_take_terms(invocation, &terms);
    if (code == COMMAND_DONE) code = guide_options_read(invocation, BACKTEST_GUIDE, &run.importer.guide);
    if (code != COMMAND_DONE) return code;
    struct backtest_job *job = calloc(1, sizeof *job);
    CHECK(job != NULL);
    job->logbook.hypotheses = evidence_list(option_text(invocation, BACKTEST_HYPOTHESES, NULL), ',');
    code = engine_exit(&run, logbook_load(&run.importer, invocation->arguments, invocation->arguments_count,
                                          option_text(invocation, BACKTEST_ANSWERS, NULL), &job->logbook));
    if (code == COMMAND_DONE) {
        backtest_replay(job, terms);
        code = backtest_conclude(invocation, job);
    }
    logbook_free(&job->logbook);
    free(job->verdicts);
    free(job->reasons);
    free(job);
    return code;
}

/* The parent. */

static int backtest_check_paths(const struct invocation *invocation) {
    const char *answers = option_text(invocation, BACKTEST_ANSWERS, NULL);
    const char *outputs[] = {option_text(invocation, BACKTEST_OUTPUT, NULL),
                             option_text(invocation, BACKTEST_REPORT, NULL)};
    if (answers == NULL) return command_misuse(invocation, "give the file of what was true with --answers FILE");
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
    .help = "Show which verdicts your sensors would get in a topic of questions",
    .more =
        "Each FILE has one sensor's log-likelihoods: a row for each question, in the order of time, and a column for each hypothesis. "
        "It needs no group, and runs the rule that members run. A missing row is silence, and a missing answer becomes overdue.",
    .options = backtest_options,
    .arguments_min = 1,
    .arguments_max = MEMBERS_MAX,
    .json = true,
    .confines = true,
    .run = backtest_run,
};
