/* Whoever acts on a calibrated jury wants its cases by the thousand, and none left out. These reads serve a range of its docket
 * (wire/juries/docket.h): as one certificate, or as JSON with the ballots. They show only what is certified.
 *
 * Entries link backwards, so the lines are gathered newest first, and turned round at the end. */
#include <inttypes.h>

#include "api/form.h"
#include "api/jury.h"
#include "api/purpose.h"
#include "api/render.h"
#include "codec/rfc3339.h"
#include "http/server/arguments.h"
#include "http/server/state.h"
#include "index/docket_search.h"
#include "machine/juries/check_reads.h"
#include "machine/questions/track_reads.h"
#include "wire/certificate.h"
#include "wire/juries/roll_call.h"
#include "wire/line.h"

/* Cases in one portion, a millisecond or two, and in one table. */
enum { DOCKETS_PORTION = 256 };
/* For the next portion, which may queue behind other long reads. */
enum { DOCKETS_WAIT_MS = 20000 };
/* For the signatures on the state that has a table's count of cases. */
enum { DOCKETS_COUNT_WAIT_MS = 4 * HTTP_READ_WAIT_MS };
/* In one table, so that a large group's is no larger than a small one's. */
enum { DOCKETS_BALLOTS_MAX = 16 * DOCKETS_TABLE_MAX };

/* Arguments. */

static enum status dockets_take_after(struct request *request, const char *value) {
    request->docket.position = value;
    return docket_position_number(slice_of_text(value), &request->docket.after);
}

static enum status dockets_take_since(struct request *request, const char *value) {
    request->docket.has_since = true;
    return rfc3339_read(slice_of_text(value), &request->docket.since_us);
}

static enum status dockets_take_limit(struct request *request, const char *value) {
    TRY(form_read_number(slice_of_text(value), DOCKETS_TABLE_MAX, &request->limit));
    return request->limit > 0 ? STATUS_OK : STATUS_BAD_VALUE;
}

static enum status dockets_take_ballots(struct request *request, const char *value) {
    return argument_take_bool(value, &request->docket.has_ballots);
}

const struct argument_kind dockets_ballots = {dockets_take_ballots, "true or false"};
const struct argument_kind dockets_after = {dockets_take_after,
                                            "0, or the position at which an earlier answer ended"};
const struct argument_kind dockets_since = {dockets_take_since, "an RFC 3339 time from 1970 on"};
const struct argument_kind dockets_limit = {dockets_take_limit, "a whole number from 1 to 1000000"};

/* The range. */

static const struct index_source *dockets_log(const struct request *request) {
    return &http_index(request->http)->source;
}

static void dockets_refuse(struct request *request, enum status why) {
    struct refusal refusal;
    if ((why == STATUS_NOT_FOUND && questions_may_come(request->http)) ||
        (why == STATUS_CONFLICT && http_is_recovering(request->http))) {
        answer_recovering(request);
        return;
    }
    if (why == STATUS_NOT_FOUND)
        (void)refusal_say(&refusal, why,
                          "this member's log has only the cases after position %" PRIu64
                          "; ask for those, or ask a member that retains more",
                          request->docket.lacked);
    else if (why == STATUS_VERSION)
        (void)refusal_say(
            &refusal, STATUS_CONFLICT,
            "only ballots from rules 10 on are certified, and these cases were sealed earlier; `credimus export --format ballots` has this member's word on them");
    else if (why == STATUS_MISSING)
        (void)refusal_say(
            &refusal, STATUS_NOT_FOUND,
            "this member can name the voters only after position %" PRIu64
            ", since the group was refounded or it is still catching up; ask for those cases, or for a table without ballots",
            request->docket.at.number);
    else if (why == STATUS_CONFLICT)
        (void)refusal_say(&refusal, why,
                          "this position is of another jury, or beyond the %" PRIu64 " cases that are certified here",
                          request->docket.certified);
    else
        (void)refusal_say(&refusal, STATUS_UNAVAILABLE,
                          "this part of the log is being repaired; try again in a moment");
    answer_refusal(request, &refusal);
}

/* A time says nothing about the cases that the log lacks, unless one that it has is earlier too. */
static enum status dockets_find_start(struct request *request, const struct docket *docket) {
    struct docket_run *run = &request->docket;
    if (run->position != NULL) return run->after <= run->certified ? STATUS_OK : STATUS_CONFLICT;
    run->after = num_max_u64(run->lacked, run->certified - num_min_u64(run->certified, request->limit));
    if (!run->has_since) return STATUS_OK;
    TRY(docket_count_before(dockets_log(request), docket, verdicts_end(request->http), run->since_us, &run->after));
    return run->after == run->lacked && run->lacked > 0 ? STATUS_NOT_FOUND : STATUS_OK;
}

static enum status dockets_find_range(struct request *request, const struct docket *docket) {
    const struct index_source *log = dockets_log(request);
    struct docket_run *run = &request->docket;
    struct docket_case last;
    struct roll_seal seal;
    if (run->has_ballots)
        request->limit =
            num_min_u64(request->limit, DOCKETS_BALLOTS_MAX / machine_roster(http_machine(request->http))->members);
    TRY(docket_count_before(log, docket, 0, 0, &run->lacked));
    TRY(docket_count_before(log, docket, verdicts_end(request->http), UINT64_MAX, &run->certified));
    TRY(dockets_find_start(request, docket));
    if (run->after < run->lacked) return STATUS_NOT_FOUND;
    run->decided = docket->decided;
    run->sealed = docket->sealed.number;
    run->at = run->until = run->certified > 0 ? docket->sealed : (struct docket_position){0};
    if (run->certified == 0 || run->lacked == run->sealed) return STATUS_OK;
    TRY(docket_find(log, docket, num_min_u64(run->certified, run->after + request->limit), &last));
    run->at = run->until = docket_position_after(&last.entry, &last.verdict);
    run->leaf = run->last_leaf = last.leaf;
    if (!run->has_ballots) return STATUS_OK;
    if (roll_seal_of(&last.verdict, &seal) != STATUS_OK) return STATUS_VERSION;
    run->called = roll_hash_after(&seal, &last.entry);
    return STATUS_OK;
}

/* A caller sees all that was sealed when it asked. Once its time is up, what is certified will do. False: it waits, or is refused. */
static bool dockets_begin(struct request *request) {
    struct docket_run *run = &request->docket;
    struct machine_topic topic;
    if (!topics_find_named(request, &topic)) return false;
    const bool is_tracked = topic_is_tracked(&topic.record.terms);
    if (!is_tracked && !topics_find_kind(request, MODE_PANEL, &topic)) return false;
    if (is_tracked && run->has_ballots)
        answer_sentence(
            request, STATUS_CONFLICT,
            "ballots: a topic of questions has none; `credimus certificate --report` proves a member's report");
    else if (!topic_has_cases(&topic.record.terms))
        answer_sentence(request, STATUS_CONFLICT,
                        "only a calibrated jury has tables, and this one was proposed without --one-in");
    else if (run->has_since && run->position != NULL)
        answer_sentence(request, STATUS_DUPLICATE, "give either after or since, not both");
    if (request->is_answered) return false;
    const struct docket *docket = machine_docket(http_machine(request->http), topic.record.name);
    const struct jury_chain *boxes = machine_boxes(http_machine(request->http), topic.record.name);
    if (run->awaited_leaf == 0)
        run->awaited_leaf =
            num_max_u64(docket_leaf(docket, docket->sealed.number), jury_chain_leaf(boxes, boxes->count));
    if (run->awaited_leaf >= verdicts_end(request->http) && waiting_add(request, HTTP_READ_WAIT_MS)) return false;
    enum status status = dockets_find_range(request, docket);
    if (status != STATUS_OK) dockets_refuse(request, status);
    run->lines.is_unbounded = run->calls.is_unbounded = true;
    if (status == STATUS_OK) waiting_renew(request, DOCKETS_WAIT_MS);
    return status == STATUS_OK;
}

/* Lines. */

static void dockets_put_row(struct text *text, const struct record_belief *verdict) {
    uint8_t line[CERTIFICATE_CASE_BYTES_MAX];
    struct writer writer = writer_of(line, sizeof line);
    const struct docket_row row = docket_row_of(verdict);
    certificate_put_case(&writer, &row);
    text_put(text, line, writer.bytes);
}

/* Today's members, without those who came after the verdict. */
static void dockets_keep_holders(const struct machine *machine, const struct record_belief *verdict,
                                 struct roster *ret_roster) {
    struct machine_topic topic;
    const bool has_topic = machine_find_topic(machine, verdict->topic, &topic) == STATUS_OK;
    *ret_roster = *machine_roster(machine);
    for (uint32_t m = 0; m < ret_roster->members; m++)
        if (!has_topic || machine_juror(machine, verdict->topic, m)->since_height > verdict->verdict_height)
            (void)member_set_add(&ret_roster->absent, m);
}

/* Also moves the roster back to the case's epoch, as far as that is known. Looking for it reads the ledger too. */
static enum status dockets_read_with_roster(struct http *http, uint64_t leaf, struct roster *roster,
                                            struct docket_case *ret_case) {
    TRY(docket_read(&http_index(http)->source, leaf, ret_case));
    if (ret_case->verdict.verdict_height > roster->height) return STATUS_OK;
    const enum status status = replica_jurors(http_replica(http), &ret_case->verdict, roster);
    TRY(docket_read(&http_index(http)->source, leaf, ret_case));
    if (status != STATUS_OK) dockets_keep_holders(http_machine(http), &ret_case->verdict, roster);
    return STATUS_OK;
}

static void dockets_end_jurors(struct docket_run *run) {
    run->calls.failed |= run->jurors.failed;
    if (run->jurors.bytes > 0) text_put(&run->calls, run->jurors.data, run->jurors.bytes);
    run->jurors.bytes = 0;
}

static enum status dockets_put_call(struct docket_run *run, const struct roster *roster,
                                    const struct docket_case *one) {
    uint8_t text[ROLL_JURORS_BYTES_MAX];
    struct writer jurors = writer_of(text, sizeof text), ballots = jurors;
    struct roll_seal seal;
    if (roll_seal_of(&one->verdict, &seal) != STATUS_OK) return STATUS_OK;
    if (!hash_equal(&seal.jurors, &run->jurors_hash)) {
        dockets_end_jurors(run);
        roll_put_jurors(&jurors, roster, &seal.guilty);
        sha256_of(writer_slice(&jurors), &run->jurors_hash);
        text_format(&run->jurors, "jurors %.*s\n", (int)jurors.bytes, (const char *)text);
    }
    roll_put_ballots(&ballots, &one->entry);
    text_format(&run->calls, "ballots %.*s\n", (int)ballots.bytes, (const char *)text);
    run->called = seal.before;
    return hash_equal(&seal.jurors, &run->jurors_hash) ? STATUS_OK : STATUS_MISSING;
}

/* The state has an answer and its votes only for as long as they can be corrected. */
static void dockets_put_answer(struct text *text, const struct machine *machine, const struct record_belief *belief) {
    struct waiting_question one;
    if (!record_belief_is_tracked(belief) || !machine_find_waiting(machine, &belief->question, &one)) return;
    if (one.question.answer == TRACK_NONE || one.question.answer == TRACK_PASSED_OVER) return;
    text_put_text(text, ", \"answer\": ");
    purpose_put_string_or_null(text, one.question.answer == TRACK_UNKNOWN
                                         ? slice_of(NULL, 0)
                                         : answer_name(belief->hypotheses, one.question.answer));
    text_put_text(text, ", \"answer_votes\": {");
    for (uint32_t m = 0, shown = 0; m < one.votes.bytes; m++) {
        if (one.votes.data[m] == 0) continue;
        if (shown++ > 0) text_put_text(text, ", ");
        text_put_string(text, slice_of_text(machine_roster(machine)->names[m]));
        text_put_text(text, ": ");
        text_put_string(text, answer_name(belief->hypotheses, vote_value(one.votes.data[m])));
    }
    text_put_text(text, "}");
}

static void dockets_put_object(struct docket_run *run, const struct machine *machine, const struct roster *roster,
                               const struct docket_case *one) {
    struct text *text = &run->lines;
    char position[DOCKET_POSITION_BYTES], time[RFC3339_BYTES];
    text_format(text, "{\"number\": %" PRIu64 ", \"question\": ", run->at.number);
    text_put_hex(text, one->verdict.question.bytes, QUESTION_ID_BYTES);
    text_put_text(text, ", \"subject\": ");
    text_put_string(text, one->verdict.about.subject);
    render_outcome(text, &one->verdict);
    if (record_belief_is_tracked(&one->verdict))
        jury_put_case(text, &one->verdict);
    else
        text_format(text, ", \"odds\": %" PRIu32, one->verdict.odds);
    text_format(text, ", \"decided_so_far\": %" PRIu64, one->entry.decided);
    text_format(text, ", \"one_in\": %" PRIu32 ", \"members\": %" PRIu32, one->verdict.terms.one_in,
                one->verdict.heads);
    render_word(text, "time", rfc3339_put(one->verdict.verdict_time_us, RFC3339_SECONDS, time));
    render_word(text, "position", docket_position_text(&run->at, position));
    dockets_put_answer(text, machine, &one->verdict);
    jury_put_ballots(text, roster, &one->verdict, &one->entry);
    text_put_text(text, run->at.number < run->until.number ? "},\n" : "}\n");
}

/* A table may take longer than other reads, as long as it gets on. */
static bool dockets_portion(struct request *request) {
    struct docket_run *run = &request->docket;
    struct roster roster = *machine_roster(http_machine(request->http));
    waiting_renew(request, DOCKETS_WAIT_MS);
    if (!late_boxes_portion(request)) return false;
    if (run->failure != STATUS_OK) return true;
    for (unsigned i = 0; i < DOCKETS_PORTION && run->at.number > run->after; i++) {
        struct docket_case one;
        run->failure = run->is_table && !run->has_ballots
                           ? docket_read(dockets_log(request), run->leaf, &one)
                           : dockets_read_with_roster(request->http, run->leaf, &roster, &one);
        if (run->failure == STATUS_OK && run->has_ballots) run->failure = dockets_put_call(run, &roster, &one);
        if (run->failure == STATUS_NOT_FOUND) run->lacked = run->at.number;
        if (run->failure != STATUS_OK) return true;
        late_boxes_complete(request, &one.entry);
        if (run->is_table)
            dockets_put_row(&run->lines, &one.verdict);
        else
            dockets_put_object(run, http_machine(request->http), &roster, &one);
        run->at = one.entry.before;
        run->leaf = one.entry.previous_leaf;
    }
    return run->at.number <= run->after;
}

/* True once all lines are there. */
static bool dockets_gather(struct request *request) {
    struct docket_run *run = &request->docket;
    if (!run->has_range && !dockets_begin(request)) return false;
    run->has_range = true;
    if (run->at.number > run->after && !portions_run(request, dockets_portion)) return false;
    portions_forget(request);
    if (run->failure == STATUS_OK && run->position != NULL &&
        !docket_position_is(&run->at, slice_of_text(run->position)))
        run->failure = STATUS_CONFLICT;
    if (run->failure != STATUS_OK) dockets_refuse(request, run->failure);
    return run->failure == STATUS_OK;
}

void dockets_put_in_order(struct text *text, struct text *lines) {
    text->failed |= lines->failed;
    for (size_t end = lines->bytes; end > 0 && !text->failed;) {
        const char *newline = memrchr(lines->data, '\n', end - 1);
        size_t start = newline != NULL ? (size_t)(newline + 1 - lines->data) : 0;
        text_put(text, lines->data + start, end - start);
        end = start;
    }
    text_free(lines);
}

static void dockets_put_calls(struct text *text, struct docket_run *run) {
    uint8_t start[CERTIFICATE_CASE_BYTES_MAX];
    struct writer writer = writer_of(start, sizeof start);
    line_put_base64(&writer, "ballots-hash", slice_of(run->called.bytes, HASH_BYTES));
    text_put(text, start, writer.bytes);
    dockets_end_jurors(run);
    dockets_put_in_order(text, &run->calls);
    if (!text->failed) certificate_mark_ballots((uint8_t *)text->data);
}

/* Routes. */

/* All zeros if the jury has ended meanwhile. */
static struct caseload dockets_caseload(const struct request *request) {
    struct machine_topic topic;
    enum status status = machine_find_topic(http_machine(request->http), slice_of_text(request->topic), &topic);
    return status == STATUS_OK ? topic.record.caseload : (struct caseload){0};
}

/* The count of cases is in the newest state, which has yet to be signed. If that takes too long, the table goes without it. */
static enum status dockets_certify(struct request *request, struct slice *ret_file) {
    const struct http_backend *backend = http_backend(request->http);
    const uint64_t leaf = request->docket.last_leaf;
    struct http_certificate certificate = {0};
    if (!request->has_asked) {
        request->has_asked = true;
        request->asked_height = machine_height(http_machine(request->http));
        waiting_renew(request, DOCKETS_COUNT_WAIT_MS);
    }
    if (dockets_caseload(request).since_height > 0) {
        const struct http_claim claim = {.name.topic = slice_of_text(request->topic),
                                         .last_leaf = leaf,
                                         .since = request->asked_height,
                                         .first_epoch = request->epoch};
        enum status status = backend->certificate(backend->context, &claim, &certificate);
        *ret_file = certificate.file;
        if (status != STATUS_NOT_FINAL || waiting_add(request, DOCKETS_COUNT_WAIT_MS)) return status;
    }
    return backend->certificate_family(backend->context, leaf, request->epoch, ret_file);
}

void dockets_answer_table(struct request *request, struct slice verdict_file) {
    struct text text = {.is_unbounded = true};
    uint8_t start[CERTIFICATE_CASE_BYTES_MAX];
    struct writer writer = writer_of(start, sizeof start);
    size_t at = certificate_entries_offset(verdict_file);
    certificate_put_after(&writer, &request->docket.at);
    text_put(&text, verdict_file.data, at);
    late_boxes_put(request, &text);
    text_put(&text, start, writer.bytes);
    dockets_put_in_order(&text, &request->docket.lines);
    if (request->docket.has_ballots) dockets_put_calls(&text, &request->docket);
    text_put(&text, verdict_file.data + at, verdict_file.bytes - at);
    answer_text(request, MHD_HTTP_OK, "text/plain; charset=utf-8", &text);
}

void dockets_handle_table(struct request *request) {
    struct docket_run *run = &request->docket;
    struct slice file;
    run->is_table = true;
    if (!dockets_gather(request)) return;
    if (run->sealed == 0) {
        answer_sentence(
            request, STATUS_TOO_EARLY,
            "this topic has sealed no case yet: that takes ballots or reports from all members, or from a quorum and then one window");
        return;
    }
    if (run->lacked == run->sealed) {
        dockets_refuse(request, STATUS_NOT_FOUND);
        return;
    }
    enum status status = run->last_leaf > 0 ? dockets_certify(request, &file) : STATUS_NOT_FINAL;
    if (status == STATUS_OK)
        dockets_answer_table(request, file);
    else if (status != STATUS_NOT_FINAL || run->last_leaf == 0 || !waiting_add(request, HTTP_READ_WAIT_MS))
        certificates_answer_failed(request, status);
}

void dockets_handle_cases(struct request *request) {
    struct docket_run *run = &request->docket;
    struct text text = {.is_unbounded = true};
    char position[DOCKET_POSITION_BYTES];
    if (!dockets_gather(request)) return;
    text_put_text(&text, "{\"cases\": [");
    dockets_put_in_order(&text, &run->lines);
    text_format(&text, "], \"sealed\": %" PRIu64 ", \"decided\": %" PRIu64 ", \"kept_after\": %" PRIu64, run->sealed,
                run->decided, run->lacked);
    const struct caseload load = dockets_caseload(request);
    if (load.since_height > 0) text_format(&text, ", \"begun\": %" PRIu64, load.sealed + load.pending + load.lapsed);
    render_word(&text, "position", docket_position_text(&run->until, position));
    text_format(&text, ", \"more\": %s}\n", run->until.number < run->certified ? "true" : "false");
    answer_json(request, MHD_HTTP_OK, &text);
}

void dockets_handle_juries(struct request *request) {
    struct text text = {0};
    text_put_text(&text, "{\"juries\": ");
    jury_put_all(&text, http_machine(request->http), &request->caller.topics);
    text_put_text(&text, "}\n");
    answer_json(request, MHD_HTTP_OK, &text);
}

void dockets_put_ballots(struct text *text, struct http *http, const struct record_belief *belief) {
    struct roster roster = *machine_roster(http_machine(http));
    struct docket_case sealed;
    uint64_t leaf;
    dockets_put_answer(text, http_machine(http), belief);
    if (!belief->is_closed)
        jury_put_open_ballots(text, http_machine(http), belief);
    else if (index_find_verdict(http_index(http), &belief->question, &leaf) == STATUS_OK &&
             dockets_read_with_roster(http, leaf, &roster, &sealed) == STATUS_OK)
        jury_put_ballots(text, &roster, &sealed.verdict, &sealed.entry);
}
