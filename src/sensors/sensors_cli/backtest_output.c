#include "sensors_cli/backtest_output.h"

#include <stdlib.h>

#include "base/check.h"
#include "cli/options.h"
#include "cli/terminal/screen.h"
#include "figures/track_report.h"
#include "publish/case_table.h"
#include "publish/track_json.h"
#include "tables_cli/confined/confined.h"
#include "text/cores.h"
#include "text/scan.h"
#include "text/stream.h"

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
    const int8_t verdict = job->verdicts[at], truth = job->truths[at];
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
    return &table->endings[fate * BACKTEST_TRUTHS + job->truths[at] - CREDIMUS_BACKTEST_OUTAGE];
}

static size_t backtest_block_begin(const struct backtest_table *table, size_t block) {
    return table->job->record->terms.questions * block / BACKTEST_BLOCKS;
}

/* A cell can double, and gets three marks at most. A stream ends with a NUL. */
static void backtest_plan_block(struct backtest_table *table, size_t block) {
    char subject[SUBJECT_BYTES_MAX];
    size_t room = 1;
    for (size_t at = backtest_block_begin(table, block), end = backtest_block_begin(table, block + 1); at < end;
         at++) {
        struct backtest_ending *ending = backtest_ending_of(table, at);
        if (ending->text == NULL) backtest_write_ending(table->job, at, ending);
        room += 2 * table->job->subject_at(table->job->context, at, subject).bytes + 3 + ending->bytes;
    }
    table->offsets[block + 1] = table->offsets[block] + room;
}

static void backtest_put_block(void *context, size_t block) {
    struct backtest_table *table = context;
    char subject[SUBJECT_BYTES_MAX];
    FILE *out = fmemopen(table->text + table->offsets[block], table->offsets[block + 1] - table->offsets[block], "w");
    CHECK(out != NULL);
    for (size_t at = backtest_block_begin(table, block), end = backtest_block_begin(table, block + 1); at < end;
         at++) {
        const struct backtest_ending *ending = backtest_ending_of(table, at);
        case_table_put_cell(out, table->job->subject_at(table->job->context, at, subject));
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
    const int code = confined_write(invocation, option_named(invocation, "output"), slice_of(table.text, bytes));
    for (size_t i = 0; i < sizeof table.endings / sizeof *table.endings; i++) free(table.endings[i].text);
    free(table.text);
    return code;
}

/* The record. */

static void backtest_put_score(struct text *json, const char *name, const struct backtest_score *score,
                               uint32_t count) {
    text_format(json, "\"%s\": {\"right\": [", name);
    for (uint32_t h = 0; h < count; h++)
        text_format(json, "%ju%s", score->right[h], h + 1 < count ? ", " : "], \"wrong\": [");
    for (uint32_t h = 0; h < count; h++) text_format(json, "%ju%s", score->wrong[h], h + 1 < count ? ", " : "]}, ");
}

static void backtest_put_comparison(struct text *json, const struct backtest_job *job) {
    const struct credimus_backtest_record *record = job->record;
    text_put_text(json, "\"comparison\": {");
    if (record->liars > 0) backtest_put_score(json, "plain_sum", &record->plain_sum, record->terms.hypotheses);
    backtest_put_score(json, "single", &record->comparison.single, record->terms.hypotheses);
    backtest_put_score(json, "trusted", &record->comparison.trusted, record->terms.hypotheses);
    text_put_text(json, "\"best_station\": ");
    text_put_string(json, job->names[record->comparison.best_station]);
    text_put_text(json, "}, ");
}

static void backtest_put_json(struct text *json, const struct backtest_job *job) {
    const struct credimus_backtest_record *record = job->record;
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
    backtest_put_findings(&prose, record, &view);
    for (struct slice rest = writer_slice(&prose.writer); rest.bytes > 0;) {
        text_put_string(json, scan_line(&rest));
        text_put_text(json, rest.bytes > 0 ? ", " : "], ");
    }
    if (record->comparison.is_made) backtest_put_comparison(json, job);
    if (job->assets.bytes > 0) {
        text_put_text(json, "\"assets\": ");
        text_put(json, job->assets.data, job->assets.bytes);
        text_put_text(json, ", ");
    }
    track_json_put(json, &view);
    text_put_text(json, "}");
    CHECK(!json->failed);
}

static void backtest_print(const struct backtest_job *job) {
    const char *hypotheses[TRACK_HYPOTHESES_MAX], *names[MEMBERS_MAX];
    char *text = malloc(CREDIMUS_BACKTEST_TEXT_SIZE), *rest = text;
    CHECK(text != NULL);
    for (uint32_t h = 0; h < job->record->terms.hypotheses; h++)
        hypotheses[h] = (const char *)job->hypotheses[h].data;
    for (uint32_t m = 0; m < job->record->terms.sensors; m++) names[m] = (const char *)job->names[m].data;
    MUST(credimus_backtest_describe(job->record, hypotheses, names, CREDIMUS_BACKTEST_TEXT, text,
                                    CREDIMUS_BACKTEST_TEXT_SIZE, NULL));
    for (char *line; (line = strsep(&rest, "\n")) != NULL && rest != NULL;) {
        screen_clean(line);
        if (strstr(line, "  ") != NULL)
            (void)puts(line);
        else
            screen_print_wrapped(stdout, line, 0, screen_width() > 0 ? screen_width() : SIZE_MAX);
    }
    free(text);
}

int backtest_conclude(const struct invocation *invocation, const struct backtest_job *job) {
    struct text json = {0};
    const int code =
        option_named(invocation, "output") != NULL ? backtest_write_table(invocation, job) : COMMAND_DONE;
    if (code != COMMAND_DONE) return code;
    if (!invocation->json) backtest_print(job);
    backtest_put_json(&json, job);
    confined_tell(CONFINED_RESULT, slice_of(json.data, json.bytes), (struct slice){0});
    text_free(&json);
    return COMMAND_DONE;
}
