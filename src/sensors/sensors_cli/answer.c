/* credimus answer: a checker tells the group the truth about sealed questions, or sees which ones are due. */
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/check.h"
#include "cli/terminal/screen.h"
#include "client/submission.h"
#include "publish/case_table.h"
#include "questions/answering.h"
#include "questions/track_files.h"
#include "reader/evidence/vote.h"
#include "sensors_cli/answer_wait.h"
#include "tables_cli/confined/broker.h"
#include "tables_cli/confined/forwarded.h"
#include "tables_cli/engine.h"
#include "tables_cli/guide_options.h"
#include "wire/field.h"
#include "wire/terms.h"

enum {
    OPTION_TOPIC,
    OPTION_FROM,
    OPTION_DUE,
    OPTION_CORRECT,
    OPTION_ACK,
    OPTION_DRY_RUN,
    OPTION_CONTRADICT,
    OPTION_WAIT,
    OPTION_GUIDE
};

static const struct option_spec options[] = {
    {"topic", "NAME", "the topic of questions; required", 0},
    {"from", "FILE", "a table of truths, by subject, by time or by interval; or - for standard input", 0},
    {"due", NULL, "only list the questions that await an answer, as a table to fill in", 0},
    {"correct", NULL, "replace your earlier answers, up to three times, until the topic's --answer-within has passed",
     0},
    {"ack", "local|available|committed|final", "the acknowledgement to wait for (default committed)", 0},
    {"dry-run", NULL, "only show what would be sent, and what would become of it", 0},
    {"contradict", NULL, "send the file even if it contradicts three quarters of ten or more calls", 0},
    {"wait", NULL, "answer each of the file's questions once it is sealed, and end after the last", 0},
    GUIDE_OPTION_SPECS,
    DATALOG_TRUTHS_SPECS,
    DATALOG_GAPS_SPEC,
    {"since", "TIME", "answer no period before this time", 0},
    {0},
};

/* Refused rows that are printed. Fewer calls than these may all be wrong by chance. */
enum { ANSWER_NAMED_MAX = 50, ANSWER_CALLS_MIN = 10 };

/* Due questions. */

static void answer_print_cell(struct slice text) {
    char whole[SUBJECT_BYTES_MAX + 1], cleaned[3 * SUBJECT_BYTES_MAX];
    (void)snprintf(whole, sizeof whole, "%.*s", (int)text.bytes, (const char *)text.data);
    case_table_put_cell(
        stdout, slice_of_text(isatty(STDOUT_FILENO) ? screen_cleaned(whole, cleaned, sizeof cleaned) : whole));
}

static void answer_print_due(void *count, json_t *due) {
    const char *subject = reply_text(due, "subject", reply_text(due, "question", ""));
    size_t *unnamed = count;
    *unnamed += !json_is_string(json_object_get(due, "subject"));
    answer_print_cell(slice_of_text(subject));
    (void)printf(",,%s,%s\n", screen_name(reply_text(due, "sealed", "")),
                 screen_name(reply_text(due, "overdue_at", "")));
}

static void answer_keep_due(void *list, json_t *due) { MUST(json_array_append(list, due)); }

static enum status answer_list_due(struct importer *importer, const char *topic) {
    size_t unnamed = 0;
    if (importer->is_json) {
        json_t *all = json_pack("{s:[]}", "due");
        const enum status status =
            answering_each_due(importer, topic, false, answer_keep_due, json_object_get(all, "due"));
        if (status == STATUS_OK) reply_print(all);
        json_decref(all);
        return status;
    }
    (void)puts("subject,truth,sealed,overdue_at");
    TRY(answering_each_due(importer, topic, false, answer_print_due, &unnamed));
    if (unnamed > 0)
        importer_note(
            importer,
            "warning: this member's log lacks the subjects of %zu, so their ids stand in place of them; list them at a member that retains more, or answer them with outage",
            unnamed);
    return STATUS_OK;
}

/* Answers. */

struct answer_file {
    struct answering *answering;
    const json_t *hypotheses;
};

static enum status answer_take_row(void *context, const struct track_row *row, struct blame *ret_blame) {
    const struct answer_file *file = context;
    (void)ret_blame;
    const struct slice truth = row->truth >= 0              ? vote_hypothesis(file->hypotheses, (uint32_t)row->truth)
                               : row->truth == TRUTH_OUTAGE ? slice_of_text(TRUTH_OUTAGE_WORD)
                               : row->truth == TRACK_ROW_STRANGER ? row->written
                                                                  : slice_of(NULL, 0);
    answering_add(file->answering, row->line, row->subject, truth);
    return STATUS_OK;
}

static enum status answer_read_subjects(struct answering *answering, const json_t *topic, struct input *input) {
    struct answer_file context = {answering, json_object_get(topic, "hypotheses")};
    struct track_file file = {.hypotheses = context.hypotheses, .take = answer_take_row, .context = &context};
    TRY(track_file_read_answers(answering->importer, input, &file));
    if (answering->count > 0) return STATUS_OK;
    return importer_fail(answering->importer, STATUS_NOT_FOUND, "%s holds no answers; fill in its column \"truth\"",
                         input->name);
}

static void answer_print_refused(struct importer *importer, const char *name, const json_t *refused) {
    for (size_t i = 0; i < json_array_size(refused) && i < ANSWER_NAMED_MAX; i++) {
        const json_t *row = json_array_get(refused, i);
        char line[32] = "";
        if (reply_whole(row, "line") > 0) (void)snprintf(line, sizeof line, ":%lld", reply_whole(row, "line"));
        importer_note(importer, "%s%s: %s: %s", name, line, reply_text(row, "subject", "?"),
                      reply_text(row, "detail", "?"));
    }
    if (json_array_size(refused) > ANSWER_NAMED_MAX)
        importer_note(importer, "and %zu more, which --json shows", json_array_size(refused) - ANSWER_NAMED_MAX);
}

/* What a dry run would send, as a table that --from takes. */
static void answer_print_rows(const struct answering *answering) {
    (void)puts("subject,truth");
    for (size_t i = 0; i < answering->count; i++) {
        const struct slice truth = answering_truth_at(answering, i);
        answer_print_cell(answering_subject_at(answering, i));
        (void)putchar(',');
        answer_print_cell(truth.data != NULL ? truth : slice_of_text(TRUTH_UNKNOWN_WORD));
        (void)putchar('\n');
    }
    (void)fflush(stdout);
}

static void answer_print_totals(FILE *out, const json_t *outcome, bool is_dry_run) {
    const long long accepted = reply_whole(outcome, "accepted"), repeated = reply_whole(outcome, "repeated"),
                    not_due = reply_whole(outcome, "not_due");
    const size_t refused = json_array_size(json_object_get(outcome, "refused"));
    const bool is_reached = json_is_true(json_object_get(outcome, "reached"));
    (void)fprintf(out, "%lld answer%s %saccepted", accepted, accepted == 1 ? "" : "s", is_dry_run ? "would be " : "");
    if (accepted > 0 && !is_dry_run)
        (void)fprintf(out, ": %s", evidence_ack_text(is_reached ? reply_text(outcome, "ack", "") : "local"));
    if (is_dry_run && reply_whole(outcome, "calls") > 0)
        (void)fprintf(out, ", and contradict %lld of %lld calls", reply_whole(outcome, "contradicted"),
                      reply_whole(outcome, "calls"));
    if (repeated > 0) (void)fprintf(out, "; %lld given before", repeated);
    if (not_due > 0) (void)fprintf(out, "; %lld not due, and ignored", not_due);
    if (reply_whole(outcome, "unsealed") > 0)
        (void)fprintf(out, "; %lld periods have no sealed question", reply_whole(outcome, "unsealed"));
    if (refused > 0) (void)fprintf(out, "; %zu refused", refused);
    (void)fputs(is_dry_run ? "; nothing was sent\n" : "\n", out);
}

static bool answer_is_slip(long long calls, long long contradicted) {
    return calls >= ANSWER_CALLS_MIN && 4 * contradicted >= 3 * calls;
}

/* A correction can't give back the credit that a swapped column has cost. Until they are sent, those verdicts wait, which is safe. */
static enum status answer_hold_back_slip(struct answering *answering, const json_t *sent) {
    long long calls = reply_whole(sent, "calls"), contradicted = reply_whole(sent, "contradicted");
    if (!answer_is_slip(calls + (long long)answering->count, contradicted + (long long)answering->count))
        return STATUS_OK;
    TRY(answering_try(answering));
    calls += reply_whole(answering->outcome, "calls");
    contradicted += reply_whole(answering->outcome, "contradicted");
    if (!answer_is_slip(calls, contradicted)) return STATUS_OK;
    char fate[64] = "none was";
    if (reply_whole(sent, "accepted") > 0)
        (void)snprintf(fate, sizeof fate, "none after the first %lld was", (long long)reply_whole(sent, "accepted"));
    return importer_fail(
        answering->importer, STATUS_CONFLICT,
        "these answers contradict %lld of %lld calls, so %s sent. "
        "See whether the column of answers has slipped or is swapped. If it is right, the sensors have failed: send it with --contradict",
        contradicted, calls, fate);
}

static int answer_report(const struct engine_run *run, const struct answering *answering, const char *file) {
    const json_t *outcome = answering->outcome, *refused = json_object_get(outcome, "refused");
    const bool is_reached = json_is_true(json_object_get(outcome, "reached"));
    if (file == NULL && json_array_size(refused) > 0)
        return client_refuse_with(run->invocation, reply_text(json_array_get(refused, 0), "error", "?"),
                                  reply_text(json_array_get(refused, 0), "detail", "?"));
    if (run->invocation->json) {
        reply_print(outcome);
    } else {
        if (answering->is_dry_run) answer_print_rows(answering);
        answer_print_refused(answering->importer, file, refused);
        answer_print_totals(answering->is_dry_run ? stderr : stdout, outcome, answering->is_dry_run);
        if (!is_reached)
            importer_note(answering->importer, "stored, but not all %s yet (see: credimus status)", answering->ack);
    }
    return is_reached && json_array_size(refused) == 0 ? COMMAND_DONE : COMMAND_REFUSED;
}

/* A log by time mostly reaches beyond the group's questions, so that is a failure only if it meets none. A dry run still shows how the file was read. */
static enum status answer_count_unsealed(struct answering *answering) {
    json_t *outcome = answering->outcome;
    const size_t unsealed = answering_drop_unsealed(answering);
    MUST(json_object_set_new(outcome, "unsealed", json_integer((json_int_t)unsealed)));
    if (unsealed == 0 || unsealed < answering->count) return STATUS_OK;
    if (answering->is_dry_run && !answering->importer->is_json) answer_print_rows(answering);
    const struct slice first = answering_subject_at(answering, 0);
    return importer_fail(
        answering->importer, STATUS_NOT_SEALED,
        "none of the file's periods has a sealed question, such as %.*s; `credimus answer --due` lists those that have, and --wait waits for them",
        (int)first.bytes, (const char *)first.data);
}

/* A member that names no roles can't try answers out. */
static enum status answer_deliver(const struct invocation *invocation, const json_t *topic, struct answer_log *log,
                                  struct answering *answering) {
    const bool is_dry_run = option_given(invocation, OPTION_DRY_RUN);
    const bool may_try = json_object_get(topic, "roles") != NULL;
    const bool holds_back = !option_given(invocation, OPTION_CONTRADICT) && !is_dry_run && may_try;
    answering->may_try = may_try;
    if (option_given(invocation, OPTION_WAIT)) {
        confined_catch_interrupts();
        return answer_wait(log, answering, holds_back ? answer_hold_back_slip : NULL);
    }
    if (log->is_by_time) TRY(answer_log_add_all(log, answering));
    if (log->is_by_time) TRY(answer_log_check_assets(log));
    if (holds_back) TRY(answer_hold_back_slip(answering, NULL));
    answering->is_dry_run = is_dry_run;
    TRY(answering_send(answering));
    return log->is_by_time ? answer_count_unsealed(answering) : STATUS_OK;
}

static int answer_load(struct engine_run *run, const json_t *topic, struct input *input, struct answer_log *log,
                       struct answering *answering) {
    int code =
        engine_exit(run, input_load_answers(&run->importer, option_text(run->invocation, OPTION_FROM, NULL), input));
    if (code == COMMAND_DONE) code = answer_log_read(run, OPTION_GUIDE, topic, input, log);
    if (code == COMMAND_DONE && !log->is_by_time)
        code = guide_options_read(run->invocation, OPTION_GUIDE, &run->importer.guide);
    if (code == COMMAND_DONE && !log->is_by_time)
        code = engine_exit(run, answer_read_subjects(answering, topic, input));
    input_free(input);
    return code;
}

static int answer_submit(struct engine_run *run, const json_t *topic) {
    const struct invocation *invocation = run->invocation;
    const bool has_file = option_given(invocation, OPTION_FROM);
    struct answering answering = {.importer = &run->importer,
                                  .topic = option_text(invocation, OPTION_TOPIC, ""),
                                  .ack = option_text(invocation, OPTION_ACK, "committed"),
                                  .is_correction = option_given(invocation, OPTION_CORRECT)};
    struct input input = {.text = NULL};
    struct answer_log *log = calloc(1, sizeof *log);
    CHECK(log != NULL);
    int code = has_file ? answer_load(run, topic, &input, log, &answering) : COMMAND_DONE;
    if (!has_file)
        answering_add(&answering, 0, slice_of_text(invocation->arguments[1]),
                      strcmp(invocation->arguments[2], "?") == 0 ? slice_of(NULL, 0)
                                                                 : slice_of_text(invocation->arguments[2]));
    if (code == COMMAND_DONE) code = engine_exit(run, answer_deliver(invocation, topic, log, &answering));
    if (code == COMMAND_DONE && log->is_by_time) answer_log_note_gaps(log);
    if (code == COMMAND_DONE) code = answer_report(run, &answering, has_file ? input.name : NULL);
    answering_free(&answering);
    answer_log_free(log);
    free(log);
    return code;
}

/* The command. */

static enum status answer_find_topic(struct importer *importer, const char *name, struct reply *ret_reply) {
    char path[128];
    (void)snprintf(path, sizeof path, "/v1/topics/%s", name);
    TRY(importer_get(importer, path, ret_reply));
    if (track_file_fits(ret_reply->json)) return STATUS_OK;
    return importer_fail(importer, STATUS_CONFLICT,
                         "the topic %s is a %s; only a topic of the kind question takes answers", name,
                         reply_text(ret_reply->json, "kind", "list"));
}

static int answer_work(const struct invocation *invocation) {
    const char *name = option_text(invocation, OPTION_TOPIC, "");
    const bool only_lists = option_given(invocation, OPTION_DUE);
    struct engine_run run;
    struct reply topic = {0};
    engine_begin(invocation, &run);
    int code = client_open(invocation, invocation->arguments[0], !only_lists, &run.importer.client);
    if (code == COMMAND_DONE) code = engine_exit(&run, answer_find_topic(&run.importer, name, &topic));
    if (code == COMMAND_DONE)
        code = only_lists ? engine_exit(&run, answer_list_due(&run.importer, name)) : answer_submit(&run, topic.json);
    reply_free(&topic);
    client_close(run.importer.client);
    return code;
}

static int answer_check_options(const struct invocation *invocation) {
    const char *ack;
    const bool is_typed = invocation->arguments_count > 1;
    if (!option_given(invocation, OPTION_TOPIC)) return command_misuse(invocation, "missing option: --topic NAME");
    if (is_typed + option_given(invocation, OPTION_FROM) + option_given(invocation, OPTION_DUE) != 1 ||
        invocation->arguments_count == 2)
        return command_misuse(invocation, "give either SUBJECT and TRUTH, or --from FILE, or --due");
    if (is_typed && !field_text_valid(slice_of_text(invocation->arguments[1]), SUBJECT_BYTES_MAX))
        return command_misuse(invocation, "a subject has 1 to %d bytes, and no control character", SUBJECT_BYTES_MAX);
    for (uint32_t option = OPTION_CORRECT; options[option].name != NULL; option++)
        if (option_given(invocation, option) && !option_given(invocation, OPTION_FROM) &&
            (!is_typed || option >= OPTION_CONTRADICT))
            return command_misuse(invocation, "--%s does not go with %s", options[option].name,
                                  is_typed ? "a single answer" : "--due");
    if (option_given(invocation, OPTION_WAIT) &&
        (option_given(invocation, OPTION_DRY_RUN) || option_given(invocation, OPTION_CORRECT)))
        return command_misuse(invocation, "--wait goes with neither --dry-run nor --correct");
    const int code = option_word(invocation, OPTION_ACK, evidence_acks, "committed", &ack);
    return code == COMMAND_DONE ? options_check_topic(invocation, option_text(invocation, OPTION_TOPIC, "")) : code;
}

static int answer_run(const struct invocation *invocation) {
    struct broker broker;
    int code = answer_check_options(invocation);
    if (code != COMMAND_DONE) return code;
    if (!option_given(invocation, OPTION_FROM)) return answer_work(invocation);
    broker_begin(invocation, &broker);
    broker.routes = forwarded_answer_routes;
    confined_add(&broker.job, option_text(invocation, OPTION_FROM, NULL));
    code = broker_run(&broker, answer_work);
    broker_end(&broker);
    return code;
}

const struct command command_answer = {
    .name = "answer",
    .arguments = "MEMBER_DIR [SUBJECT TRUTH]",
    .help = "As a topic's checker, tell the group what was true",
    .more =
        "TRUTH is one of the topic's hypotheses; or outage, if your reference was down; or ? if you will never know. It is your vote, and enough votes make the answer.\n"
        "A question can be answered once it is sealed. In a file, refused rows are named, and the rest is sent.\n"
        "For a topic with a period, a file may have the columns time,truth or start,end,truth, and asset.",
    .options = options,
    .arguments_min = 1,
    .arguments_max = 3,
    .json = true,
    .remote = true,
    .confines = true,
    .run = answer_run,
};
