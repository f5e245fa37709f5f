#include "cmd/verify/table_view.h"

#include <inttypes.h>
#include <stdlib.h>

#include "arrays/group_table.h"
#include "base/check.h"
#include "base/num.h"
#include "belief/questions/promise_words.h"
#include "cli/terminal/output.h"
#include "cmd/rounds/case_view.h"
#include "cmd/verify/check_view.h"
#include "cmd/verify/shown.h"
#include "cmd/verify/signers.h"
#include "cmd/verify/track_shown.h"
#include "codec/rfc3339.h"
#include "publish/case_table.h"
#include "text/stream.h"
#include "verifier/late_ballots.h"

int table_view_complete(const struct invocation *invocation, struct verify_result *result, void **ret_memory) {
    const struct slice boxes = result->check.boxes;
    struct group_check check;
    if (!result->table.has_ballots && boxes.bytes == 0) return COMMAND_DONE;
    if (boxes.bytes > 0) MUST(group_check_read(result->check.record, &check));
    *ret_memory =
        malloc(boxes.bytes > 0 ? group_table_repeat_bytes(&check, boxes) : late_ballots_bytes(&result->table));
    if (*ret_memory == NULL)
        return command_refuse(invocation, status_name(STATUS_NO_SPACE), "%s does not fit in memory",
                              invocation->arguments[0]);
    if (boxes.bytes == 0) late_ballots_join(&result->table, *ret_memory);
    if (boxes.bytes == 0 || group_table_repeat(&check, boxes, *ret_memory) == STATUS_OK) return COMMAND_DONE;
    return command_refuse(invocation, status_name(STATUS_CONFLICT),
                          "REFUSED %s: the group has signed it, but its ballots and answers give another table",
                          invocation->arguments[0]);
}

static uint64_t table_view_count(const struct verified_table *table) {
    return table->until.number - table->after.number;
}

void table_view_print_range(FILE *out, const struct verified_table *table) {
    char after[DOCKET_POSITION_BYTES], until[DOCKET_POSITION_BYTES];
    (void)fprintf(out, "%" PRIu64 " case%s, %" PRIu64 " decided, after position %s and up to position %s",
                  table_view_count(table), table_view_count(table) == 1 ? "" : "s", table->decided,
                  docket_position_text(&table->after, after), docket_position_text(&table->until, until));
}

json_t *table_view_range(const struct verified_table *table) {
    char after[DOCKET_POSITION_BYTES], until[DOCKET_POSITION_BYTES];
    return json_pack("{s:s, s:s, s:I, s:I}", "after", docket_position_text(&table->after, after), "position",
                     docket_position_text(&table->until, until), "count", (json_int_t)table_view_count(table),
                     "decided", (json_int_t)table->decided);
}

/* Liars can choose which cases get a quorum, so the rows alone may be wrong far more often than the bound says. */
static void table_view_print_count(FILE *out, const struct verified_table *table) {
    const uint64_t missing = table->pending + table->lapsed;
    if (!table->is_counted)
        (void)fputs(
            "  The bound also counts cases that lack a quorum, and so a row. Check that yours are all here.\n", out);
    else if (missing == 0 && table->sealed_later == 0)
        (void)fputs("  Every case that has begun has a row.\n", out);
    else if (missing > 0)
        (void)fprintf(out,
                      "  %" PRIu64 " %s no row: %" PRIu64 " still open, %" PRIu64 " lapsed.\n"
                      "  The bound counts those too, so the rows alone may be wrong more often.\n",
                      missing, missing == 1 ? "case has begun and has" : "cases have begun and have", table->pending,
                      table->lapsed);
    if (table->lapsed > 0)
        (void)fputs("  A lapsed case stays in that count, even if its subject was judged later.\n", out);
    if (table->sealed_later > 0)
        (void)fprintf(out, "  %" PRIu64 " more %s sealed after this table's end.\n", table->sealed_later,
                      table->sealed_later == 1 ? "was" : "were");
}

/* A record counts only sealed questions, so those without a row take nothing from it. */
static void table_view_print_track(FILE *out, const struct verify_result *result) {
    const struct verified_table *table = &result->table;
    track_shown_print(out, result);
    if (table->pending > 0 || table->lapsed > 0 || table->sealed_later > 0)
        (void)fprintf(out,
                      "  Questions without a row here: %" PRIu64 " still open, %" PRIu64 " lapsed, %" PRIu64
                      " sealed later.\n",
                      table->pending, table->lapsed, table->sealed_later);
}

static void table_view_print_summary(FILE *out, const struct verify_result *result) {
    const struct verified_table *table = &result->table;
    char first[RFC3339_BYTES], last[RFC3339_BYTES], sentence[PROMISE_SENTENCE_BYTES];
    const bool is_tracked = record_belief_is_tracked(&result->belief);
    (void)fprintf(out, "OK  a table of the %s %.*s, with no sealed case added or left out\n  ",
                  is_tracked ? "topic" : "jury", (int)result->topic_name.bytes,
                  (const char *)result->topic_name.data);
    table_view_print_range(out, table);
    if (table_view_count(table) > 0)
        (void)fprintf(out, "\n  sealed from %s to %s",
                      rfc3339_put(table->first_time_s * 1000000, RFC3339_SECONDS, first),
                      rfc3339_put(result->belief.verdict_time_us, RFC3339_SECONDS, last));
    (void)fputc('\n', out);
    if (is_tracked) {
        table_view_print_track(out, result);
        return;
    }
    (void)fprintf(out, "  %s\n  " PROMISE_CASES_ASSUMPTION "\n",
                  promise_of_cases(table->one_in, result->belief.terms.is_by_class, table->heads, sentence));
    table_view_print_count(out, table);
    if (table->has_ballots && table->calls.uncalled > 0)
        (void)fprintf(out,
                      "  It has the members' ballots, except on the first %" PRIu64
                      " cases, which are from before rules 10.\n",
                      table->calls.uncalled);
    else if (table->has_ballots)
        (void)fputs("  It has the members' ballots.\n", out);
    if (table->unsettled > 0)
        (void)fprintf(
            out,
            "  On %" PRIu64
            " cases, it may lack ballots that came after an early verdict. Save it again once the jury's window has passed.\n",
            table->unsettled);
}

static json_t *table_view_caseload(const struct verified_table *table) {
    if (!table->is_counted) return json_null();
    return json_pack("{s:I, s:I, s:I, s:I}", "missing",
                     (json_int_t)num_min_u64(table->pending + table->lapsed, INT64_MAX), "pending",
                     (json_int_t)table->pending, "lapsed", (json_int_t)table->lapsed, "sealed_later",
                     (json_int_t)table->sealed_later);
}

static json_t *table_view_grounds(const struct verify_result *result) {
    if (record_belief_is_tracked(&result->belief))
        return json_pack("{s:i, s:o}", "one_in", (int)result->table.one_in, "record", track_shown_json(result));
    return json_pack("{s:{s:i, s:b, s:i}}", "jury", "one_in", (int)result->table.one_in, "by_class",
                     result->belief.terms.is_by_class, "members", (int)result->table.heads);
}

static json_t *table_view_summary(const struct verify_result *result) {
    char time[RFC3339_BYTES];
    const struct record_belief *last = &result->belief;
    json_t *json =
        json_pack("{s:b, s:s, s:o, s:o, s:s}", "ok", 1, "claim", "table", "topic", shown_string(result->topic_name),
                  "hypotheses", shown_strings(last->hypotheses, last->hypotheses_count), "as_of",
                  rfc3339_put(result->as_of_us, RFC3339_MICROS, time));
    MUST(json_object_update_new(json, table_view_grounds(result)));
    MUST(json_object_update_new(json, table_view_range(&result->table)));
    MUST(json_object_set_new(json, "caseload", table_view_caseload(&result->table)));
    if (result->table.has_ballots)
        MUST(json_object_set_new(json, "may_lack_ballots", json_integer((json_int_t)result->table.unsettled)));
    signers_add(json, result);
    return json;
}

/* Rows. */

struct table_view_rows {
    const struct verify_result *result;
    const char *only;
    struct verified_table rest;
    bool is_check;
    struct group_check check;
    /* Of the last one taken. */
    struct case_row row;
    enum track_reason reason;
    uint64_t time_s, number; /* a spot check has only the second */
    struct roll_call call;
};

static void table_view_begin(const struct verify_result *result, const char *only, struct table_view_rows *rows) {
    *rows = (struct table_view_rows){
        .result = result, .only = only, .rest = result->table, .is_check = result->claim == CLAIM_CHECK};
    if (!rows->is_check) return;
    MUST(group_check_read(result->check.record, &rows->check));
    rows->rest.rows = result->check.rows;
}

static void table_view_take_sealed(struct table_view_rows *rows) {
    struct docket_row row;
    struct slice text;
    MUST(certificate_next_case(&rows->rest.rows, &text, &row));
    MUST(roll_next(&rows->rest.calls, &rows->call));
    rows->row = (struct case_row){row.subject,
                                  row.is_decided ? rows->result->belief.hypotheses[row.outcome] : slice_of(NULL, 0),
                                  row.odds, row.ballots, .is_checked = false};
    if (row.is_tracked) rows->row.reason = row.is_decided ? "" : track_reason_name(row.reason);
    rows->reason = row.reason;
    rows->time_s = row.time_s;
}

static void table_view_take_checked(struct table_view_rows *rows) {
    struct check_row row;
    MUST(check_row_take(&rows->rest.rows, &row));
    rows->row =
        (struct case_row){row.subject, slice_of_text(row.outcome >= 0 ? rows->check.classes[row.outcome] : ""),
                          row.odds, row.ballots, .is_checked = row.is_checked};
    rows->number = row.number;
}

static bool table_view_take_row(struct table_view_rows *rows) {
    do {
        if (rows->rest.rows.bytes == 0) return false;
        (rows->is_check ? table_view_take_checked : table_view_take_sealed)(rows);
    } while (rows->only != NULL && !slice_equal(rows->row.subject, slice_of_text(rows->only)));
    return true;
}

bool table_view_has(const struct verify_result *result, const char *subject) {
    struct table_view_rows rows;
    table_view_begin(result, subject, &rows);
    return table_view_take_row(&rows);
}

static const char *table_view_status(const struct case_row *row) {
    return row->is_checked ? "checked" : row->outcome.bytes > 0 ? "decided" : "undecided";
}

static void table_view_print_head(FILE *out, const struct table_view_rows *rows) {
    if (rows->is_check)
        check_view_print(out, rows->result, &rows->check);
    else
        table_view_print_summary(out, rows->result);
}

static json_t *table_view_head(const struct table_view_rows *rows) {
    return rows->is_check ? check_view_json(rows->result, &rows->check) : table_view_summary(rows->result);
}

static json_t *table_view_juror(const struct verify_result *result, const struct roll_juror *juror) {
    json_t *json = shown_ballot(&result->belief, &juror->ballot, juror->name);
    MUST(json_object_set_new(json, "cast", json_boolean(juror->ballot.vote != ROLL_NO_BALLOT)));
    MUST(json_object_set_new(json, "proof", json_boolean(juror->is_guilty)));
    return json;
}

static json_t *table_view_next_object(void *context) {
    struct table_view_rows *rows = context;
    if (!table_view_take_row(rows)) return NULL;
    const struct case_row row = rows->row;
    if (row.reason != NULL)
        return json_pack("{s:o, s:s, s:o, s:o, s:i}", "subject", shown_string(row.subject), "status",
                         table_view_status(&row), "outcome", shown_string(row.outcome), "reason",
                         track_shown_reason(rows->reason), "reports", (int)row.ballots);
    json_t *jurors = rows->call.count > 0 ? json_array() : NULL;
    for (uint32_t i = 0; i < rows->call.count; i++)
        MUST(json_array_append_new(jurors, table_view_juror(rows->result, &rows->call.jurors[i])));
    json_t *one = json_pack("{s:o, s:s, s:o, s:I, s:i, s:o*}", "subject", shown_string(row.subject), "status",
                            table_view_status(&row), "outcome", shown_string(row.outcome), "one_in",
                            (json_int_t)row.one_in, "ballots", (int)row.ballots, "jurors", jurors);
    CHECK(one != NULL);
    if (rows->is_check) MUST(json_object_set_new(one, "case", json_integer((json_int_t)text_readable(rows->number))));
    return one;
}

static void table_view_print_case(const struct table_view_rows *rows) {
    char text[SUBJECT_BYTES_MAX + 1], time[RFC3339_BYTES];
    (void)printf("\n%s\n  %s", shown_text(rows->row.subject, text, sizeof text), table_view_status(&rows->row));
    if (rows->row.outcome.bytes > 0) (void)printf(": %s", shown_text(rows->row.outcome, text, sizeof text));
    if (rows->reason != REASON_NONE) (void)printf(", since %s", track_reason_text(rows->reason));
    if (rows->row.reason != NULL)
        (void)printf("\n  sealed at %s\n", rfc3339_put(rows->time_s * 1000000, RFC3339_SECONDS, time));
    else if (rows->is_check)
        (void)printf("\n  case %" PRIu64 " of the jury, with %" PRIu32 " ballots\n", rows->number, rows->row.ballots);
    else
        (void)printf("\n  sealed at %s, with odds of %" PRIu32 "\n",
                     rfc3339_put(rows->time_s * 1000000, RFC3339_SECONDS, time), rows->row.one_in);
    for (uint32_t i = 0; i < rows->call.count; i++) {
        json_t *juror = table_view_juror(rows->result, &rows->call.jurors[i]);
        case_view_print_ballot(juror);
        json_decref(juror);
    }
}

void table_view_print(const struct verify_result *result, const char *only, bool is_json) {
    struct table_view_rows rows;
    table_view_begin(result, only, &rows);
    if (is_json) {
        command_print_long_json(table_view_head(&rows), "cases", table_view_next_object, &rows);
        return;
    }
    table_view_print_head(stdout, &rows);
    signers_print(result);
    if (only == NULL) (void)puts("  --format csv prints its rows");
    while (only != NULL && table_view_take_row(&rows)) table_view_print_case(&rows);
}

int table_view_write(const struct invocation *invocation, const struct verify_result *result, const char *only,
                     const char *path) {
    struct table_view_rows rows;
    table_view_begin(result, only, &rows);
    char *text = NULL;
    size_t bytes = 0;
    FILE *out = path != NULL ? stream_open(&text, &bytes) : stdout;
    (record_belief_is_tracked(&result->belief) ? case_table_put_reason_header : case_table_put_header)(out);
    while (table_view_take_row(&rows)) case_table_put(out, &rows.row);
    /* main says why standard output failed. */
    int code = fflush(out) == 0 && ferror(out) == 0 ? COMMAND_DONE : COMMAND_REFUSED;
    if (path != NULL) {
        CHECK(code == COMMAND_DONE);
        MUST(fclose(out));
        output_mark(result->table.jury.marking, false);
        code = output_write(invocation, path, slice_of(text, bytes));
        free(text);
    }
    if (code != COMMAND_DONE) return code;
    if (invocation->json)
        command_print_json(table_view_head(&rows), 0);
    else
        table_view_print_head(stderr, &rows);
    return COMMAND_DONE;
}
