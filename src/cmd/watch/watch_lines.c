#include "cmd/watch/watch_lines.h"

#include "base/check.h"
#include "cli/command.h"
#include "cmd/verify/shown.h"
#include "codec/rfc3339.h"
#include "text/scan.h"
#include "wire/questions/period.h"

static json_t *watch_lines_time(uint64_t time_us) {
    char time[RFC3339_BYTES];
    return json_string(rfc3339_put(time_us, RFC3339_SECONDS, time));
}

static json_t *watch_lines_begin(const struct verify_result *result, struct slice subject) {
    json_t *line =
        json_pack("{s:o, s:o}", "topic", shown_string(result->topic_name), "subject", shown_string(subject));
    struct slice asset;
    uint64_t start_us;
    CHECK(line != NULL);
    if ((record_belief_is_tracked(&result->belief) || result->claim == CLAIM_ANSWERS) &&
        period_subject_split(subject, &asset, &start_us) == STATUS_OK)
        MUST(json_object_update_new(
            line, json_pack("{s:o, s:o}", "asset", shown_string(asset), "period", watch_lines_time(start_us))));
    return line;
}

void watch_lines_print_table(const struct reliance *reliance, uint64_t after) {
    const struct verify_result *result = &reliance->result;
    struct docket_position reached = result->table.after;
    char position[DOCKET_POSITION_BYTES];
    struct judge_refusal refusal;
    for (struct slice rest = result->table.rows, text; rest.bytes > 0;) {
        struct docket_row row;
        MUST(certificate_next_case(&rest, &text, &row));
        docket_advance(&reached, text);
        if (reached.number <= after) continue;
        json_t *line = watch_lines_begin(result, row.subject);
        const char *status = row.is_decided ? "decided" : "undecided",
                   *reason = row.reason != REASON_NONE ? track_reason_name(row.reason) : NULL;
        if (!judge_accepts_row(result, &reliance->policy, &reliance->terms, &row, &refusal)) {
            status = "refuted";
            reason =
                strcmp(refusal.code, JUDGE_RECORD_ENDED) == 0 ? "record_ended" : track_reason_name(REASON_OVER_BOUND);
            row.is_decided = false;
        }
        MUST(json_object_update_new(
            line, json_pack("{s:s, s:o, s:s?, s:o, s:s}", "status", status, "outcome",
                            row.is_decided ? shown_string(result->belief.hypotheses[row.outcome]) : json_null(),
                            "reason", reason, "time", watch_lines_time(row.time_s * 1000000), "position",
                            docket_position_text(&reached, position))));
        command_print_json(line, JSON_ENSURE_ASCII);
    }
}

void watch_lines_print_answers(const struct reliance *reliance, uint64_t after) {
    const struct verify_result *result = &reliance->result;
    const struct slice *hypotheses = result->topic.terms.hypotheses;
    char position[DOCKET_POSITION_BYTES], question[2 * QUESTION_ID_BYTES + 1];
    struct verified_answer one;
    for (struct verified_answers rest = result->answers; verified_answer_next(&rest, &one);) {
        if (rest.after.number <= after) continue;
        json_t *line = watch_lines_begin(result, one.subject), *checkers = json_array();
        for (struct slice names = one.row.checkers; names.bytes > 0;)
            MUST(json_array_append_new(checkers, shown_string(scan_until(&names, "\t"))));
        bytes_to_hex(one.row.question.bytes, QUESTION_ID_BYTES, question);
        MUST(json_object_update_new(line, json_pack("{s:o, s:o, s:o, s:o, s:s, s:o, s:s}", "answer",
                                                    shown_string(answer_name(hypotheses, one.row.answer)), "earlier",
                                                    shown_string(answer_name(hypotheses, one.row.earlier)), "verdict",
                                                    shown_string(answer_name(hypotheses, one.row.verdict)),
                                                    "answered_by", checkers, "question", question, "time",
                                                    watch_lines_time(one.row.time_s * 1000000), "position",
                                                    docket_position_text(&rest.after, position))));
        command_print_json(line, JSON_ENSURE_ASCII);
    }
}

/* As text, so that no digit is lost. */
static json_t *watch_lines_number(const struct record_belief *belief, int64_t value) {
    uint8_t digits[ABOUT_VALUE_BYTES_MAX];
    struct writer writer = writer_of(digits, sizeof digits);
    if (value == INT64_MIN || value == INT64_MAX) return json_null();
    about_put_value(&writer, &belief->about, value);
    return shown_string(writer_slice(&writer));
}

json_t *watch_lines_round(const struct verify_result *result) {
    const struct record_belief *belief = &result->belief;
    json_t *line = watch_lines_begin(result, belief->about.subject);
    MUST(json_object_update_new(
        line, json_pack("{s:o, s:s, s:o, s:o, s:o, s:o, s:o, s:I}", "period", watch_lines_time(belief->observed_us),
                        "status", render_status_name(belief->status), "outcome",
                        watch_lines_number(belief, belief->status == QUESTION_DECIDED ? belief->verdict : INT64_MAX),
                        "unit", shown_string(belief->about.unit), "low", watch_lines_number(belief, belief->live.low),
                        "high", watch_lines_number(belief, belief->live.high), "time",
                        watch_lines_time(belief->verdict_time_us), "height", (json_int_t)belief->verdict_height)));
    return line;
}
