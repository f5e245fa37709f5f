/* Whoever acts on a calibrated jury wants its cases by the thousand, and none left out. These reads serve a range of its docket
 * (wire/docket.h): as one certificate, or as JSON with the ballots. They show only what is certified.
 *
 * Entries link backwards, so the lines are gathered newest first, and turned round at the end. */
#include <inttypes.h>

#include "api/form.h"
#include "api/jury.h"
#include "api/render.h"
#include "codec/rfc3339.h"
#include "http/state.h"
#include "index/docket_search.h"
#include "wire/certificate.h"

/* Cases in one portion, a millisecond or two, and in one table. */
enum { DOCKETS_PORTION = 256 };
/* For the next portion, which may queue behind other long reads. */
enum { DOCKETS_WAIT_MS = 20000 };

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
    if (why == STATUS_NOT_FOUND)
        (void)refusal_say(&refusal, why,
                          "this member's log has only the cases after position %" PRIu64
                          "; ask for those, or ask a member that retains more",
                          request->docket.lacked);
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
    return STATUS_OK;
}

/* A caller sees all that was sealed when it asked. Once its time is up, what is certified will do. False: it waits, or is refused. */
static bool dockets_begin(struct request *request) {
    struct docket_run *run = &request->docket;
    struct machine_topic topic;
    if (!topics_find_kind(request, MODE_PANEL, &topic)) return false;
    if (!topic_is_calibrated(&topic.record.terms))
        answer_sentence(request, STATUS_CONFLICT,
                        "only a calibrated jury has tables, and this one was proposed without --one-in");
    else if (run->has_since && run->position != NULL)
        answer_sentence(request, STATUS_DUPLICATE, "give either after or since, not both");
    if (request->is_answered) return false;
    const struct docket *docket = machine_docket(http_machine(request->http), topic.record.name);
    if (run->awaited_leaf == 0) run->awaited_leaf = docket_leaf(docket, docket->sealed.number);
    if (run->awaited_leaf >= verdicts_end(request->http) && waiting_add(request, HTTP_READ_WAIT_MS)) return false;
    enum status status = dockets_find_range(request, docket);
    if (status != STATUS_OK) dockets_refuse(request, status);
    run->lines.is_unbounded = true;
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

static void dockets_put_object(struct docket_run *run, const struct machine *machine, const struct docket_case *one) {
    struct text *text = &run->lines;
    char position[DOCKET_POSITION_BYTES], time[RFC3339_BYTES];
    text_format(text, "{\"number\": %" PRIu64 ", \"question\": ", run->at.number);
    text_put_hex(text, one->verdict.question.bytes, QUESTION_ID_BYTES);
    text_put_text(text, ", \"subject\": ");
    text_put_string(text, one->verdict.about.subject);
    render_outcome(text, &one->verdict);
    text_format(text, ", \"odds\": %" PRIu32 ", \"decided_so_far\": %" PRIu64, one->verdict.odds, one->entry.decided);
    render_word(text, "time", rfc3339_put(one->verdict.verdict_time_us, RFC3339_SECONDS, time));
    render_word(text, "position", docket_position_text(&run->at, position));
    jury_put_ballots(text, machine, &one->verdict, &one->entry);
    text_put_text(text, run->at.number < run->until.number ? "},\n" : "}\n");
}

/* A table may take longer than other reads, as long as it gets on. */
static bool dockets_portion(struct request *request) {
    struct docket_run *run = &request->docket;
    for (unsigned i = 0; i < DOCKETS_PORTION && run->at.number > run->after; i++) {
        struct docket_case one;
        run->failure = docket_read(dockets_log(request), run->leaf, &one);
        if (run->failure == STATUS_NOT_FOUND) run->lacked = run->at.number;
        if (run->failure != STATUS_OK) return true;
        if (run->is_table)
            dockets_put_row(&run->lines, &one.verdict);
        else
            dockets_put_object(run, http_machine(request->http), &one);
        run->at = one.entry.before;
        run->leaf = one.entry.previous_leaf;
    }
    waiting_renew(request, DOCKETS_WAIT_MS);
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

static void dockets_put_in_order(struct text *text, struct text *lines) {
    text->failed |= lines->failed;
    for (size_t end = lines->bytes; end > 0 && !text->failed;) {
        const char *newline = memrchr(lines->data, '\n', end - 1);
        size_t start = newline != NULL ? (size_t)(newline + 1 - lines->data) : 0;
        text_put(text, lines->data + start, end - start);
        end = start;
    }
    text_free(lines);
}

/* Routes. */

static void dockets_answer_table(struct request *request, struct slice verdict_file) {
    struct text text = {.is_unbounded = true};
    uint8_t start[CERTIFICATE_CASE_BYTES_MAX];
    struct writer writer = writer_of(start, sizeof start);
    size_t at = certificate_entries_offset(verdict_file);
    certificate_put_after(&writer, &request->docket.at);
    text_put(&text, verdict_file.data, at);
    text_put(&text, start, writer.bytes);
    dockets_put_in_order(&text, &request->docket.lines);
    text_put(&text, verdict_file.data + at, verdict_file.bytes - at);
    answer_text(request, MHD_HTTP_OK, "text/plain; charset=utf-8", &text);
}

void dockets_handle_table(struct request *request) {
    const struct http_backend *backend = http_backend(request->http);
    struct docket_run *run = &request->docket;
    struct slice file;
    run->is_table = true;
    if (!dockets_gather(request)) return;
    if (run->sealed == 0) {
        answer_sentence(
            request, STATUS_TOO_EARLY,
            "this jury has sealed no case yet: that takes ballots from all members, or from a quorum and then one window");
        return;
    }
    if (run->lacked == run->sealed) {
        dockets_refuse(request, STATUS_NOT_FOUND);
        return;
    }
    enum status status = run->last_leaf > 0
                             ? backend->certificate_family(backend->context, run->last_leaf, request->epoch, &file)
                             : STATUS_NOT_FINAL;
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
    render_word(&text, "position", docket_position_text(&run->until, position));
    text_format(&text, ", \"more\": %s}\n", run->until.number < run->certified ? "true" : "false");
    answer_json(request, MHD_HTTP_OK, &text);
}

void dockets_handle_juries(struct request *request) {
    struct text text = {0};
    text_put_text(&text, "{\"juries\": ");
    jury_put_all(&text, http_machine(request->http));
    text_put_text(&text, "}\n");
    answer_json(request, MHD_HTTP_OK, &text);
}

void dockets_put_ballots(struct text *text, struct http *http, const struct record_belief *belief) {
    struct docket_case sealed;
    uint64_t leaf;
    if (!belief->is_closed)
        jury_put_open_ballots(text, http_machine(http), belief);
    else if (index_find_verdict(http_index(http), &belief->question, &leaf) == STATUS_OK &&
             docket_read(&http_index(http)->source, leaf, &sealed) == STATUS_OK)
        jury_put_ballots(text, http_machine(http), &sealed.verdict, &sealed.entry);
}
