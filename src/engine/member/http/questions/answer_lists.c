/* GET /v1/topics/{topic}/answers and /answers/table: a range of a topic's list of answers (wire/questions/answer_list.h), as JSON or as
 * one certificate. They show only what is certified.
 *
 * Records link backwards, so the lines are gathered newest first, and turned round at the end. A row has no subject, so each is looked up
 * in the topic's docket. */
#include <inttypes.h>

#include "api/purpose.h"
#include "api/render.h"
#include "codec/rfc3339.h"
#include "http/server/arguments.h"
#include "http/server/state.h"
#include "index/answer_search.h"
#include "index/docket_search.h"
#include "wire/certificate.h"
#include "wire/line.h"

/* Rows in one portion, and the wait for the next, as for a docket. */
enum { ANSWER_LISTS_PORTION = 256, ANSWER_LISTS_WAIT_MS = 20000 };
/* Each takes more than its id. */
enum { ANSWER_LISTS_RECORD_ROWS_MAX = ANSWER_RECORD_ROWS_BYTES / (2 * QUESTION_ID_BYTES) + 1 };

/* Arguments. */

static enum status answer_lists_take_after(struct request *request, const char *value) {
    request->docket.is_from_now = strcmp(value, "now") == 0;
    return request->docket.is_from_now ? STATUS_OK : dockets_after.read(request, value);
}

static enum status answer_lists_take_subjects(struct request *request, const char *value) {
    return argument_take_bool(value, &request->docket.has_subjects);
}

static enum status answer_lists_take_since(struct request *request, const char *value) {
    request->docket.has_since = true;
    return argument_question.read(request, value);
}

const struct argument_kind answer_lists_since = {answer_lists_take_since, "a question id of 32 hexadecimal digits"};
const struct argument_kind answer_lists_after = {answer_lists_take_after,
                                                 "0, now, or the position at which an earlier answer ended"};
const struct argument_kind answer_lists_subjects = {answer_lists_take_subjects, "true or false"};

/* The range. */

static void answer_lists_refuse(struct request *request, enum status why) {
    const struct docket_run *run = &request->docket;
    struct refusal refusal;
    if (why == STATUS_NOT_FOUND)
        (void)refusal_say(&refusal, why,
                          "this member's log has only the answers after position %" PRIu64
                          "; ask for those, or ask a member that retains more",
                          run->lacked);
    else if (why == STATUS_CONFLICT)
        (void)refusal_say(&refusal, why,
                          "this position is of another topic, or beyond the %" PRIu64
                          " answers that are certified here",
                          run->certified);
    else if (why == STATUS_UNKNOWN_QUESTION)
        (void)refusal_say(&refusal, why, "since: this member knows no such sealed question of this topic");
    else
        (void)refusal_say(&refusal, STATUS_UNAVAILABLE,
                          "this part of the log is being repaired; try again in a moment");
    answer_refusal(request, &refusal);
}

/* Where the list stood when the question of `since` was sealed. No answer to it comes before that. */
static enum status answer_lists_find_seal(struct request *request, uint64_t *ret_after) {
    const struct index_source *log = &http_index(request->http)->source;
    struct record_belief verdict;
    struct track_terms terms;
    struct track_record sealed;
    enum record_kind kind;
    struct slice bytes;
    uint64_t leaf;
    if (index_find_verdict(http_index(request->http), &request->id, &leaf) != STATUS_OK)
        return STATUS_UNKNOWN_QUESTION;
    TRY(log->leaf(log->context, leaf, &bytes));
    TRY(record_belief_read(bytes, &kind, &verdict));
    if (!record_belief_is_tracked(&verdict) || !slice_equal(verdict.topic, slice_of_text(request->topic)))
        return STATUS_UNKNOWN_QUESTION;
    TRY(record_track_of(&verdict, &terms, &sealed));
    *ret_after = sealed.listed;
    return STATUS_OK;
}

static enum status answer_lists_find_start(struct request *request, const struct answer_list *list) {
    const struct index_source *log = &http_index(request->http)->source;
    struct docket_run *run = &request->docket;
    struct answer_cut oldest, newest;
    TRY(answer_find_cut(log, list, 0, 0, &oldest));
    TRY(answer_find_cut(log, list, verdicts_end(request->http), UINT64_MAX, &newest));
    run->lacked = oldest.at.number;
    run->certified = newest.at.number;
    if (run->position == NULL && !run->has_start) run->after = run->is_from_now ? run->certified : run->lacked;
    if (run->has_since && run->position == NULL) TRY(answer_lists_find_seal(request, &run->after));
    run->has_start = true;
    return run->after < run->lacked ? STATUS_NOT_FOUND : STATUS_OK;
}

/* `run->at` is the end of the record at `run->leaf`, which may have rows beyond the limit. */
static enum status answer_lists_find_end(struct request *request, const struct answer_list *list) {
    struct docket_run *run = &request->docket;
    struct answer_cut cut;
    if (run->after > run->certified) return STATUS_CONFLICT;
    run->until.number = num_min_u64(run->certified, run->after + request->limit);
    TRY(answer_find_cut(&http_index(request->http)->source, list, UINT64_MAX, run->until.number, &cut));
    run->at = cut.at;
    run->leaf = run->last_leaf = cut.leaf;
    if (cut.at.number == run->until.number) run->until = cut.at;
    return STATUS_OK;
}

/* A caller sees all that was listed when it asked, unless its time is up first. False: it waits, or is refused. */
static bool answer_lists_begin(struct request *request) {
    const struct machine *machine = http_machine(request->http);
    struct docket_run *run = &request->docket;
    struct machine_topic topic;
    if (!topics_find_kind(request, MODE_TRACKED, &topic)) return false;
    if (machine_roster(machine)->rules < RULES_STAKES) {
        answer_sentence(request, STATUS_OLDER_RULES,
                        "answers are listed from rules 14 on, to which the members can vote to move");
        return false;
    }
    const struct answer_list *list = machine_answers(machine, topic.record.name);
    const uint64_t wait_ms = !request->verdicts.may_wait ? 0
                             : request->has_patience     ? request->patience_ms
                                                         : PATIENCE_MS_MAX;
    if (run->awaited_leaf == 0) run->awaited_leaf = jury_chain_leaf(&list->records, list->records.count);
    if (wait_ms == 0 && run->awaited_leaf > 0 && run->awaited_leaf >= verdicts_end(request->http) &&
        waiting_add(request, HTTP_READ_WAIT_MS))
        return false;
    if (wait_ms > 0 && run->has_start && list->end.number <= run->after && waiting_add(request, wait_ms))
        return false;
    enum status status = answer_lists_find_start(request, list);
    if (status == STATUS_OK && wait_ms > 0 && run->certified <= run->after && waiting_add(request, wait_ms))
        return false;
    if (status == STATUS_OK) status = answer_lists_find_end(request, list);
    if (status != STATUS_OK) answer_lists_refuse(request, status);
    run->since_height = topic.record.caseload.since_height;
    run->lines.is_unbounded = true;
    if (status == STATUS_OK) waiting_renew(request, ANSWER_LISTS_WAIT_MS);
    return status == STATUS_OK;
}

/* Lines. */

/* What one portion knows. Most rows are on the question before the last one that was looked up. */
struct answer_walk {
    struct request *request;
    struct machine_topic topic;
    uint64_t number, leaf; /* of a case in the docket */
    uint32_t rows;
};

/* Empty if the log lacks it. It is valid until the ledger is read again. */
static enum status answer_lists_find_subject(struct answer_walk *walk, uint64_t number, struct slice *ret_subject) {
    const struct docket *docket = machine_docket(http_machine(walk->request->http), walk->topic.record.name);
    struct docket_case sealed;
    *ret_subject = slice_of(NULL, 0);
    if (!walk->request->docket.has_subjects) return STATUS_OK;
    if (number > walk->number) {
        walk->number = docket->sealed.number;
        walk->leaf = docket_leaf(docket, walk->number);
    }
    const enum status status =
        docket_find_from(&http_index(walk->request->http)->source, walk->number, walk->leaf, number, &sealed);
    if (status != STATUS_OK) return status == STATUS_NOT_FOUND ? STATUS_OK : status;
    walk->number = number - 1;
    walk->leaf = sealed.entry.previous_leaf;
    *ret_subject = sealed.verdict.about.subject;
    return STATUS_OK;
}

static void answer_lists_put_value(struct text *text, const char *field, const struct slice *hypotheses,
                                   uint32_t value) {
    text_format(text, ", \"%s\": ", field);
    purpose_put_string_or_null(text, answer_name(hypotheses, value));
}

static void answer_lists_put_object(struct docket_run *run, const struct slice *hypotheses, struct slice subject,
                                    const struct answer_row *row, const struct docket_position *position) {
    struct text *text = &run->lines;
    char spelled[DOCKET_POSITION_BYTES], time[RFC3339_BYTES];
    text_format(text, "{\"number\": %" PRIu64 ", \"question\": ", row->number);
    text_put_hex(text, row->question.bytes, QUESTION_ID_BYTES);
    text_put_text(text, ", \"subject\": ");
    purpose_put_string_or_null(text, subject);
    answer_lists_put_value(text, "verdict", hypotheses, row->verdict);
    answer_lists_put_value(text, "answer", hypotheses, row->answer);
    answer_lists_put_value(text, "earlier", hypotheses, row->earlier);
    text_put_text(text, ", \"checkers\": [");
    for (struct slice names = row->checkers; names.bytes > 0; text_put_text(text, names.bytes > 0 ? ", " : "]"))
        text_put_string(text, line_take_until(&names, '\t'));
    render_word(text, "time", rfc3339_put(row->time_s * 1000000, RFC3339_SECONDS, time));
    render_word(text, "position", docket_position_text(position, spelled));
    text_put_text(text, position->number < run->until.number ? "},\n" : "}\n");
}

static enum status answer_lists_put_row(struct answer_walk *walk, struct slice line,
                                        const struct docket_position *position) {
    const struct topic_terms *terms = &walk->topic.record.terms;
    struct docket_run *run = &walk->request->docket;
    struct answer_row row;
    struct slice subject;
    TRY(answer_row_read(line, terms->hypotheses_count, &row));
    TRY(answer_lists_find_subject(walk, row.number, &subject));
    walk->rows++;
    if (!run->is_table) {
        answer_lists_put_object(run, terms->hypotheses, subject, &row, position);
        return STATUS_OK;
    }
    text_put_text(&run->lines, "answer ");
    if (subject.bytes > 0) text_put(&run->lines, subject.data, subject.bytes);
    text_put_text(&run->lines, "\t");
    text_put(&run->lines, line.data, line.bytes);
    text_put_text(&run->lines, "\n");
    return STATUS_OK;
}

/* Puts those rows of the record at `run->leaf` that are in the range, and moves the run back over them. Looking up a subject reads the
 * ledger, so the rows are copied. */
static enum status answer_lists_put_record(struct answer_walk *walk) {
    struct docket_run *run = &walk->request->docket;
    uint8_t copy[ANSWER_RECORD_BYTES_MAX];
    struct slice lines[ANSWER_LISTS_RECORD_ROWS_MAX];
    struct docket_position positions[ANSWER_LISTS_RECORD_ROWS_MAX + 1];
    struct answer_record record;
    size_t count = 0;
    TRY(answer_read(&http_index(walk->request->http)->source, run->leaf, &record));
    if (record.rows.bytes > sizeof copy) return STATUS_CORRUPT;
    struct slice rest = slice_of(memcpy(copy, record.rows.data, record.rows.bytes), record.rows.bytes);
    for (positions[0] = record.before; rest.bytes > 0 && positions[count].number < run->until.number; count++) {
        if (count == ANSWER_LISTS_RECORD_ROWS_MAX) return STATUS_CORRUPT;
        lines[count] = line_take_until(&rest, '\n');
        positions[count + 1] = positions[count];
        docket_advance(&positions[count + 1], lines[count]);
    }
    if (positions[count].number == run->until.number) run->until = positions[count];
    for (; count > 0 && positions[count].number > run->after; count--)
        TRY(answer_lists_put_row(walk, lines[count - 1], &positions[count]));
    run->at = positions[count];
    run->leaf = record.link.previous_leaf;
    return STATUS_OK;
}

/* The topic may have ended between two portions, and another may have its name. */
static bool answer_lists_portion(struct request *request) {
    struct docket_run *run = &request->docket;
    struct answer_walk walk = {.request = request};
    waiting_renew(request, ANSWER_LISTS_WAIT_MS);
    if (machine_find_topic(http_machine(request->http), slice_of_text(request->topic), &walk.topic) != STATUS_OK ||
        walk.topic.record.caseload.since_height != run->since_height)
        run->failure = STATUS_CONFLICT;
    while (run->failure == STATUS_OK && run->at.number > run->after && walk.rows < ANSWER_LISTS_PORTION)
        run->failure = answer_lists_put_record(&walk);
    if (run->failure == STATUS_NOT_FOUND) run->lacked = run->at.number;
    return run->failure != STATUS_OK || run->at.number <= run->after;
}

/* True once all lines are there. */
static bool answer_lists_gather(struct request *request) {
    struct docket_run *run = &request->docket;
    if (!run->has_range && !answer_lists_begin(request)) return false;
    run->has_range = true;
    if (run->at.number > run->after && !portions_run(request, answer_lists_portion)) return false;
    portions_forget(request);
    if (run->failure == STATUS_OK && run->position != NULL &&
        !docket_position_is(&run->at, slice_of_text(run->position)))
        run->failure = STATUS_CONFLICT;
    if (run->failure != STATUS_OK) answer_lists_refuse(request, run->failure);
    return run->failure == STATUS_OK;
}

/* Routes. */

void answer_lists_handle(struct request *request) {
    struct docket_run *run = &request->docket;
    struct text text = {.is_unbounded = true};
    char position[DOCKET_POSITION_BYTES];
    if (!answer_lists_gather(request)) return;
    text_put_text(&text, "{\"answers\": [");
    dockets_put_in_order(&text, &run->lines);
    text_format(&text, "], \"listed\": %" PRIu64 ", \"kept_after\": %" PRIu64, run->certified, run->lacked);
    render_word(&text, "position", docket_position_text(&run->until, position));
    text_format(&text, ", \"more\": %s}\n", run->until.number < run->certified ? "true" : "false");
    answer_json(request, MHD_HTTP_OK, &text);
}

/* The signed count is in the newest state, which may have yet to be signed. */
void answer_lists_handle_table(struct request *request) {
    const struct http_backend *backend = http_backend(request->http);
    struct http_certificate certificate;
    request->docket.is_table = true;
    if (!answer_lists_gather(request)) return;
    if (!request->has_asked) request->asked_height = machine_height(http_machine(request->http));
    request->has_asked = true;
    const struct http_claim claim = {.name.topic = slice_of_text(request->topic),
                                     .is_of_answers = true,
                                     .last_leaf = request->docket.last_leaf,
                                     .since = request->asked_height,
                                     .first_epoch = request->epoch};
    const enum status status = backend->certificate(backend->context, &claim, &certificate);
    if (status == STATUS_OK)
        dockets_answer_table(request, certificate.file);
    else if (status != STATUS_NOT_FINAL || !waiting_add(request, ANSWER_LISTS_WAIT_MS))
        certificates_answer_failed(request, status);
}
