#include "cmd/import/export_questions.h"

#include <inttypes.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "cli/terminal/output.h"
#include "cmd/verify/reliance.h"
#include "codec/rfc3339.h"
#include "text/scan.h"
#include "text/stream.h"
#include "text/text.h"

enum { EXPORT_ROWS = 50000, EXPORT_PATH_BYTES = 192 };

/* A question's newest answer. */
struct export_answer {
    uint32_t answer;   /* plus 1; 0: none */
    uint32_t checkers; /* where their names begin in `names`, with tabs between them and a NUL after them */
};

struct export_run {
    struct export_questions *export;
    uint64_t first, last; /* the questions after the one number, up to the other */
    struct export_answer *answers;
    struct text names;
    struct {
        uint32_t at[64], count; /* few sets of checkers come again and again */
    } recent;
    uint64_t time_s;
    char time[RFC3339_BYTES];
    struct text line;
    struct reliance reliance;
};

/* The member's own genesis only catches damage: an export rests on its word. */
static int export_fetch(struct export_run *run, const char *path, enum verify_wanted wanted,
                        struct reply *ret_reply) {
    const struct invocation *invocation = run->export->invocation;
    struct config_detail detail;
    const enum status status = client_get_text(run->export->client, path, ret_reply, &detail);
    if (status != STATUS_OK) return command_refuse(invocation, status_name(status), "%s", detail.text);
    run->reliance.policy.wanted = wanted;
    if (ret_reply->status != 200 || reliance_accepts(&run->reliance, slice_of(ret_reply->text, ret_reply->bytes)))
        return COMMAND_DONE;
    reply_free(ret_reply);
    (void)reliance_refuse(invocation, run->export->topic, &run->reliance.refusal);
    return COMMAND_REFUSED;
}

/* Answers. */

static uint32_t export_keep_names(struct export_run *run, struct slice names) {
    enum { RECENT = sizeof run->recent.at / sizeof *run->recent.at };
    for (uint32_t i = 0; i < num_min_u64(run->recent.count, RECENT); i++)
        if (slice_equal(slice_of_text(run->names.data + run->recent.at[i]), names)) return run->recent.at[i];
    const uint32_t at = run->recent.at[run->recent.count++ % RECENT] = (uint32_t)run->names.bytes;
    if (names.bytes > 0) text_put(&run->names, names.data, names.bytes);
    text_put(&run->names, "", 1);
    CHECK(!run->names.failed);
    return at;
}

/* Without a position, the member begins with the oldest answer that it has. Before rules 14 it lists none. */
static int export_read_answers(struct export_run *run) {
    const struct verify_result *result = &run->reliance.result;
    char path[EXPORT_PATH_BYTES], after[DOCKET_POSITION_BYTES] = "";
    for (bool is_more = true; is_more;) {
        struct verified_answer one;
        struct reply reply;
        (void)snprintf(path, sizeof path, "/v1/topics/%s/answers/table?subjects=false&limit=%d%s%s",
                       run->export->topic, EXPORT_ROWS, after[0] != '\0' ? "&after=" : "", after);
        int code = export_fetch(run, path, WANTED_ANSWERS, &reply);
        if (code != COMMAND_DONE) return code;
        if (reply.status != 200 && strcmp(reply_error(&reply), status_name(STATUS_OLDER_RULES)) != 0)
            code = client_refuse(run->export->invocation, &reply);
        struct verified_answers rest = reply.status == 200 ? result->answers : (struct verified_answers){0};
        run->export->is_incomplete |= after[0] == '\0' && rest.after.number > 0;
        is_more = rest.until.number - rest.after.number == EXPORT_ROWS;
        (void)docket_position_text(&rest.until, after);
        while (verified_answer_next(&rest, &one))
            if (one.row.number > run->first && one.row.number <= run->last)
                run->answers[one.row.number - run->first - 1] =
                    (struct export_answer){one.row.answer + 1, export_keep_names(run, one.row.checkers)};
        reply_free(&reply);
        if (code != COMMAND_DONE) return code;
    }
    return COMMAND_DONE;
}

/* Rows. */

struct export_row {
    char question[2 * QUESTION_ID_BYTES + 1];
    struct slice subject, outcome, answer, checkers; /* each may be empty */
    const char *status, *reason;
    uint32_t reports;
};

static void export_put_cell(FILE *out, const char *before, struct slice cell) {
    char text[ANSWER_ROW_BYTES_MAX + SUBJECT_BYTES_MAX];
    const size_t bytes = num_min_size(cell.bytes, sizeof text - 1);
    for (size_t i = 0; i < bytes; i++) text[i] = (char)(cell.data[i] == '\t' ? ' ' : cell.data[i]);
    text[bytes] = '\0';
    (void)fputs_unlocked(before, out);
    output_put_cell(out, text);
}

static void export_question_csv(const struct export_run *run, FILE *out, const struct export_row *row) {
    (void)fputs_unlocked(row->question, out);
    export_put_cell(out, ",", row->subject);
    export_put_cell(out, ",\"tracked\",", slice_of_text(row->status));
    export_put_cell(out, ",", row->outcome);
    (void)fprintf(out, ",\"final\",,\"\",,,,%" PRIu32 ",%" PRIu32 ",", row->reports, row->reports);
    export_put_cell(out, ",", row->subject);
    export_put_cell(out, ",", slice_of_text(run->export->marking));
    export_put_cell(out, ",", slice_of_text(row->reason));
    export_put_cell(out, ",", slice_of_text(run->time));
    export_put_cell(out, ",", row->answer);
    export_put_cell(out, ",", row->checkers);
    (void)fputs_unlocked("\r\n", out);
}

static void export_put_field(struct text *line, const char *before, struct slice value) {
    text_put_text(line, before);
    if (value.bytes > 0)
        text_put_string(line, value);
    else
        text_put_text(line, "null");
}

static void export_put_json(struct export_run *run, FILE *out, const struct export_row *row) {
    struct text *line = &run->line;
    line->bytes = 0;
    export_put_field(line, run->export->count > 0 ? ",\n    {\"question\": " : "\n    {\"question\": ",
                     slice_of_text(row->question));
    export_put_field(line, ", \"title\": ", row->subject);
    export_put_field(line, ", \"topic\": ", slice_of_text(run->export->topic));
    export_put_field(line, ", \"subject\": ", row->subject);
    export_put_field(line,
                     ", \"mode\": \"tracked\", \"finality\": \"final\", \"status\": ", slice_of_text(row->status));
    export_put_field(line, ", \"outcome\": ", row->outcome);
    export_put_field(line, ", \"reason\": ", slice_of_text(row->reason));
    text_put_text(line, ", \"contributors\": ");
    text_put_whole(line, row->reports);
    export_put_field(line, ", \"marking\": ", slice_of_text(run->export->marking));
    export_put_field(line, ", \"sealed_at\": ", slice_of_text(run->time));
    export_put_field(line, ", \"answer\": ", row->answer);
    text_put_text(line, ", \"answered_by\": [");
    for (struct slice rest = row->checkers; rest.bytes > 0;) {
        text_put_string(line, scan_until(&rest, "\t"));
        if (rest.bytes > 0) text_put_text(line, ", ");
    }
    text_put_text(line, "]}");
    CHECK(!line->failed);
    (void)fwrite_unlocked(line->data, 1, line->bytes, out);
}

static void export_put_row(struct export_run *run, FILE *out, const struct docket_row *sealed, uint64_t number) {
    const struct record_belief *last = &run->reliance.result.belief;
    const struct export_answer answer = run->answers[number - run->first - 1];
    const struct question_id id = topic_question_id(last->topic, sealed->subject);
    const bool is_named =
        answer.answer > TRACK_HYPOTHESES_MAX || (answer.answer > 0 && answer.answer <= last->hypotheses_count);
    struct export_row row = {.subject = sealed->subject,
                             .outcome = sealed->is_decided ? last->hypotheses[sealed->outcome] : slice_of_text(""),
                             .answer =
                                 is_named ? answer_name(last->hypotheses, answer.answer - 1) : slice_of_text(""),
                             .checkers = slice_of_text(is_named ? run->names.data + answer.checkers : ""),
                             .status = sealed->is_decided ? "decided" : "undecided",
                             .reason = sealed->is_decided ? "" : track_reason_name(sealed->reason),
                             .reports = sealed->ballots};
    bytes_to_hex(id.bytes, QUESTION_ID_BYTES, row.question);
    if (sealed->time_s != run->time_s)
        (void)rfc3339_put((run->time_s = sealed->time_s) * 1000000, RFC3339_SECONDS, run->time);
    if (run->export->is_json)
        export_put_json(run, out, &row);
    else
        export_question_csv(run, out, &row);
    run->export->count++;
}

static int export_questions_put_table(struct export_run *run, uint64_t *number) {
    char *text = NULL;
    size_t bytes = 0;
    FILE *out = stream_open(&text, &bytes);
    for (struct slice rest = run->reliance.result.table.rows, line; rest.bytes > 0 && *number < run->last;) {
        struct docket_row row;
        MUST(certificate_next_case(&rest, &line, &row));
        export_put_row(run, out, &row, ++*number);
    }
    MUST(fclose(out));
    const int code = run->export->put(run->export->context, slice_of(text, bytes));
    free(text);
    return code;
}

static int export_read_tables(struct export_run *run) {
    char path[EXPORT_PATH_BYTES], after[DOCKET_POSITION_BYTES];
    int code = COMMAND_DONE;
    for (uint64_t number = run->first, before = UINT64_MAX;
         code == COMMAND_DONE && number < run->last && ferror(stdout) == 0;) {
        struct reply reply;
        if (number == before)
            return command_refuse(run->export->invocation, status_name(STATUS_MISSING),
                                  "the member keeps back questions that it has counted");
        (void)snprintf(after, sizeof after, "%" PRIu64, before = number);
        (void)snprintf(path, sizeof path, "/v1/topics/%s/table?limit=%d&after=%s", run->export->topic, EXPORT_ROWS,
                       after);
        run->reliance.policy.after = slice_of_text(after);
        code = export_fetch(run, path, WANTED_TABLE, &reply);
        if (code != COMMAND_DONE) return code;
        code = reply.status == 200 ? export_questions_put_table(run, &number)
                                   : client_refuse(run->export->invocation, &reply);
        reply_free(&reply);
    }
    return code;
}

/* It ends with what was certified at its start, however fast new questions come. */
static int export_find_range(struct export_run *run) {
    char path[EXPORT_PATH_BYTES];
    struct reply reply;
    (void)snprintf(path, sizeof path, "/v1/topics/%s/cases?limit=1", run->export->topic);
    const int code = client_get(run->export->client, path, &reply);
    if (code != COMMAND_DONE) return code;
    if (docket_position_number(slice_of_text(reply_text(reply.json, "position", "")), &run->last) != STATUS_OK)
        run->last = 0;
    run->first = num_min_u64((uint64_t)reply_whole(reply.json, "kept_after"), run->last);
    run->export->is_incomplete = run->first > 0;
    reply_free(&reply);
    run->answers = calloc(run->last - run->first + 1, sizeof *run->answers);
    if (run->answers != NULL) return COMMAND_DONE;
    return command_refuse(run->export->invocation, status_name(STATUS_NO_SPACE),
                          "the topic's answers don't fit in memory");
}

int export_questions_write(struct export_questions *export) {
    struct export_run *run = calloc(1, sizeof *run);
    CHECK(run != NULL);
    run->export = export;
    run->names.is_unbounded = true;
    run->time_s = UINT64_MAX;
    int code = client_meet_group(export->client);
    if (code == COMMAND_DONE) {
        reliance_trust(&run->reliance, &client_config(export->client)->genesis);
        run->reliance.policy.topic = slice_of_text(export->topic);
        run->reliance.terms.waivers = JUDGE_VALID_ONLY;
        code = export_find_range(run);
    }
    if (code == COMMAND_DONE && run->last > run->first) code = export_read_answers(run);
    if (code == COMMAND_DONE) code = export_read_tables(run);
    trust_free(&run->reliance.trusting.trust);
    text_free(&run->names);
    text_free(&run->line);
    free(run->answers);
    free(run);
    return code;
}
