#include "cmd/verify/table_view.h"

#include <inttypes.h>
#include <stdlib.h>

#include "base/check.h"
#include "belief/promise_words.h"
#include "cmd/terminal/output.h"
#include "cmd/verify/shown.h"
#include "cmd/verify/signers.h"
#include "codec/rfc3339.h"
#include "publish/case_table.h"
#include "text/stream.h"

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

static void table_view_print_summary(FILE *out, const struct verify_result *result) {
    const struct verified_table *table = &result->table;
    char first[RFC3339_BYTES], last[RFC3339_BYTES], sentence[PROMISE_SENTENCE_BYTES];
    (void)fprintf(out, "OK  a table of the jury %.*s, with no sealed case added or left out\n  ",
                  (int)result->topic_name.bytes, (const char *)result->topic_name.data);
    table_view_print_range(out, table);
    if (table_view_count(table) > 0)
        (void)fprintf(out, "\n  sealed from %s to %s",
                      rfc3339_put(table->first_time_s * 1000000, RFC3339_SECONDS, first),
                      rfc3339_put(result->belief.verdict_time_us, RFC3339_SECONDS, last));
    (void)fprintf(
        out,
        "\n  %s\n  " PROMISE_CASES_ASSUMPTION
        "\n  The bound also counts cases that lack a quorum, and so a row. Check that yours are all here.\n",
        promise_of_cases(table->one_in, result->belief.terms.is_by_class, table->heads, sentence));
}

static json_t *table_view_summary(const struct verify_result *result) {
    char time[RFC3339_BYTES];
    const struct record_belief *last = &result->belief;
    json_t *json = json_pack("{s:b, s:s, s:o, s:o, s:{s:i, s:b, s:i}, s:s}", "ok", 1, "claim", "table", "topic",
                             shown_string(result->topic_name), "hypotheses",
                             shown_strings(last->hypotheses, last->hypotheses_count), "jury", "one_in",
                             (int)result->table.one_in, "by_class", last->terms.is_by_class, "members",
                             (int)result->table.heads, "as_of", rfc3339_put(result->as_of_us, RFC3339_MICROS, time));
    MUST(json_object_update_new(json, table_view_range(&result->table)));
    signers_add(json, result);
    return json;
}

static struct case_row table_view_take_row(const struct verify_result *result, struct slice *rest) {
    struct docket_row row;
    struct slice text;
    MUST(certificate_next_case(rest, &text, &row));
    return (struct case_row){row.subject, row.is_decided ? result->belief.hypotheses[row.outcome] : slice_of(NULL, 0),
                             row.odds, row.ballots, .is_checked = false};
}

struct table_view_rows {
    const struct verify_result *result;
    struct slice rest;
};

static json_t *table_view_next_object(void *context) {
    struct table_view_rows *rows = context;
    if (rows->rest.bytes == 0) return NULL;
    const struct case_row row = table_view_take_row(rows->result, &rows->rest);
    json_t *one = json_pack("{s:o, s:s, s:o, s:I, s:i}", "subject", shown_string(row.subject), "status",
                            row.outcome.bytes > 0 ? "decided" : "undecided", "outcome", shown_string(row.outcome),
                            "one_in", (json_int_t)row.one_in, "ballots", (int)row.ballots);
    CHECK(one != NULL);
    return one;
}

void table_view_print(const struct verify_result *result, bool is_json) {
    if (is_json) {
        struct table_view_rows rows = {result, result->table.rows};
        command_print_long_json(table_view_summary(result), "cases", table_view_next_object, &rows);
        return;
    }
    table_view_print_summary(stdout, result);
    signers_print(result);
    (void)puts("  --format csv prints its rows");
}

int table_view_write(const struct invocation *invocation, const struct verify_result *result, const char *path) {
    char *text = NULL;
    size_t bytes = 0;
    FILE *out = path != NULL ? stream_open(&text, &bytes) : stdout;
    case_table_put_header(out);
    for (struct slice rest = result->table.rows; rest.bytes > 0;) {
        const struct case_row row = table_view_take_row(result, &rest);
        case_table_put(out, &row);
    }
    /* main says why standard output failed. */
    int code = fflush(out) == 0 && ferror(out) == 0 ? COMMAND_DONE : COMMAND_REFUSED;
    if (path != NULL) {
        CHECK(code == COMMAND_DONE);
        MUST(fclose(out));
        code = output_write(invocation, path, slice_of(text, bytes));
        free(text);
    }
    if (code != COMMAND_DONE) return code;
    if (invocation->json)
        command_print_json(table_view_summary(result), 0);
    else
        table_view_print_summary(stderr, result);
    return COMMAND_DONE;
}
