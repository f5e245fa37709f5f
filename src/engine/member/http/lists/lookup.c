#include "http/lists/lookup.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "api/finding.h"
#include "api/render.h"
#include "base/check.h"
#include "codec/utf8.h"
#include "http/server/resource.h"
#include "machine/topic_reads.h"
#include "subject/subject.h"
#include "text/scan.h"

/* Searches of the state in one portion: a millisecond or two. */
enum { LOOKUP_PORTION = 1024 };
/* Lines that are searched for together, so that their cache misses overlap. */
enum { LOOKUP_TOGETHER = 32 };

static unsigned lookup_bits(const struct subject *host) {
    const char *slash = strchr(host->text, '/');
    return slash != NULL ? (unsigned)strtoul(slash + 1, NULL, 10) : STORE_PREFIX_BITS;
}

static struct question_id lookup_id(const struct request *request, const struct subject *subject) {
    const struct item_subject name = {slice_of_text(request->topic), subject_text(subject)};
    struct question_id id;
    MUST(machine_subject_id(http_machine(request->http), &name, &id));
    return id;
}

/* The belief's id is set even if nobody reports on the subject. */
static bool lookup_find(const struct request *request, struct question_id id, struct record_belief *ret_belief) {
    const struct machine *machine = http_machine(request->http);
    uint64_t index;
    ret_belief->question = id;
    if (machine_find_question(machine, &id, &index) != STATUS_OK) return false;
    MUST(machine_belief_at(machine, index, ret_belief));
    return ret_belief->items > 0;
}

const char *lookup_standing(const struct record_belief *belief) {
    if (belief->status == QUESTION_DECIDED) return belief->top == 0 ? "listed" : "cleared";
    return belief->is_disputed ? "disputed" : "open";
}

/* Most subjects share their numbers with many others, and spelling them would cost as much as all the rest. */
static void lookup_put_numbers(struct lookup_run *run, const struct record_belief *belief) {
    double posterior[HYPOTHESES_MAX];
    render_posterior(belief, posterior);
    struct lookup_numbers *numbers = &run->numbers[belief->contributors % LOOKUP_NUMBERS_KEPT];
    if (numbers->text[0] == '\0' || numbers->probability != posterior[0] || numbers->support != belief->support ||
        numbers->contributors != belief->contributors) {
        *numbers = (struct lookup_numbers){posterior[0], belief->support, belief->contributors, ""};
        (void)snprintf(numbers->text, sizeof numbers->text,
                       ", \"probability\": %.6g, \"support\": %" PRIu32 ", \"contributors\": %" PRIu32, posterior[0],
                       belief->support, belief->contributors);
    }
    text_put_text(&run->text, numbers->text);
}

/* Leaves the object open. */
static void lookup_put_subject(struct lookup_run *run, const struct subject *subject,
                               const struct record_belief *belief, bool is_known) {
    struct text *text = &run->text;
    text_put_text(text, "{\"subject\": ");
    text_put_string(text, subject_text(subject));
    text_put_text(text, ", \"question\": ");
    text_put_hex(text, belief->question.bytes, QUESTION_ID_BYTES);
    if (!is_known) {
        text_put_text(text,
                      ", \"standing\": \"unknown\", \"probability\": null, \"support\": 0, \"contributors\": 0");
        return;
    }
    render_word(text, "standing", lookup_standing(belief));
    lookup_put_numbers(run, belief);
}

/* The smallest first. Returns the number of searches. */
static uint32_t lookup_put_networks(struct request *request, const struct subject *host) {
    struct text *text = &request->lookup.text;
    uint32_t searches = 0, found = 0;
    const struct index *index = http_index(request->http);
    bool is_ipv6 = strchr(host->text, ':') != NULL;
    for (unsigned bits = lookup_bits(host); index_next_prefix(index, is_ipv6, &bits);) {
        char spelling[64];
        struct subject network;
        struct record_belief belief;
        searches++;
        (void)snprintf(spelling, sizeof spelling, "%.*s/%u", (int)strcspn(host->text, "/"), host->text, bits);
        if (!subject_read(SUBJECT_NETWORK, slice_of_text(spelling), &network)) continue;
        if (!lookup_find(request, lookup_id(request, &network), &belief) || list_place_of(&belief) == LIST_ABSENT)
            continue;
        if (found++ > 0) text_put_text(text, ", ");
        lookup_put_subject(&request->lookup, &network, &belief, true);
        text_put_text(text, "}");
    }
    return searches;
}

/* No output has a subject that the filter refuses, nor one that is listed only through such a cover. */
static void lookup_put_left_out(struct lookup_run *run, struct slice subject, const struct list_entry *cover) {
    enum filter_reason reason = filter_judge(&run->filter, subject, NULL);
    if (reason == FILTER_PASSES && cover != NULL) reason = filter_judge(&run->filter, cover->subject, NULL);
    if (reason == FILTER_PASSES) return;
    text_format(&run->text, ", \"left_out\": {\"reason\": \"%s\"", filter_reason_name(reason));
    render_word(&run->text, "detail", filter_reason_words(reason));
    text_put_text(&run->text, "}");
}

/* Returns the number of searches. */
static uint32_t lookup_put_finding(struct request *request, struct slice subject) {
    const struct machine *machine = http_machine(request->http);
    struct lookup_run *run = &request->lookup;
    struct machine_finding finding;
    MUST(machine_list_find(machine, &(struct item_subject){slice_of_text(request->topic), subject}, &finding));
    finding_put(&run->text, machine, subject, &finding, run->is_single);
    if (finding.place == LIST_LISTED) lookup_put_left_out(run, subject, finding_cover(&finding, subject));
    return 1 + finding.subjects_count;
}

static uint32_t lookup_put_line(struct request *request, const struct subject *subject, struct question_id id) {
    struct lookup_run *run = &request->lookup;
    struct record_belief belief;
    uint32_t searches = 0;
    if (run->count++ > 0) text_put_text(&run->text, ",\n");
    bool is_known = lookup_find(request, id, &belief);
    lookup_put_subject(run, subject, &belief, is_known);
    if (run->has_witnesses)
        searches += lookup_put_finding(request, subject_text(subject));
    else if (is_known && list_place_of(&belief) == LIST_LISTED)
        lookup_put_left_out(run, subject_text(subject), NULL);
    text_put_text(&run->text, ", \"networks\": [");
    if (subject->kind == SUBJECT_ADDRESS || subject->kind == SUBJECT_NETWORK)
        searches += lookup_put_networks(request, subject);
    text_put_text(&run->text, "]}");
    return searches;
}

static struct slice lookup_take_line(struct slice *rest) {
    const uint8_t *end = memchr(rest->data, '\n', rest->bytes);
    struct slice line = slice_of(rest->data, end != NULL ? (size_t)(end - rest->data) + 1 : rest->bytes);
    *rest = slice_of(rest->data + line.bytes, rest->bytes - line.bytes);
    return line;
}

bool lookup_line_valid(struct slice line) {
    return line.bytes <= LOOKUP_LINE_BYTES_MAX && utf8_valid(line) && memchr(line.data, '\0', line.bytes) == NULL;
}

enum status lookup_check_lines(struct slice rest, struct refusal *ret_refusal) {
    for (size_t number = 1; rest.bytes > 0; number++) {
        struct slice line = lookup_take_line(&rest);
        if (number > LOOKUP_LINES_MAX)
            return refusal_say(ret_refusal, STATUS_TOO_LARGE, "one look-up takes at most %d lines", LOOKUP_LINES_MAX);
        if (!lookup_line_valid(line))
            return refusal_say(ret_refusal, STATUS_BAD_FORMAT, LOOKUP_LINE_REFUSAL, number, LOOKUP_LINE_BYTES_MAX);
    }
    return STATUS_OK;
}

static uint32_t lookup_put_lines(struct request *request) {
    struct lookup_run *run = &request->lookup;
    struct subject subjects[LOOKUP_TOGETHER];
    struct question_id ids[LOOKUP_TOGETHER] = {0};
    uint32_t count = 0, searches = 0;
    for (; searches < LOOKUP_TOGETHER && run->rest.bytes > 0; searches++) {
        subject_of(scan_trim(lookup_take_line(&run->rest)), &subjects[count]);
        if (subjects[count].bytes == 0) continue;
        ids[count] = lookup_id(request, &subjects[count]);
        count++;
    }
    machine_foresee_subjects(http_machine(request->http), ids, count);
    for (uint32_t i = 0; i < count; i++) searches += lookup_put_line(request, &subjects[i], ids[i]);
    return searches;
}

static bool lookup_portion(struct request *request) {
    struct lookup_run *run = &request->lookup;
    for (uint32_t searches = 0; searches < LOOKUP_PORTION && run->rest.bytes > 0;)
        searches += lookup_put_lines(request);
    return run->rest.bytes == 0;
}

static bool lookup_begin(struct request *request) {
    struct lookup_run *run = &request->lookup;
    struct refusal refusal;
    run->rest =
        request->subject != NULL ? slice_of_text(request->subject) : slice_of(request->body, request->body_bytes);
    struct slice lines = scan_trim(run->rest);
    run->is_single = lines.bytes == 0 || memchr(lines.data, '\n', lines.bytes) == NULL;
    text_put_text(&run->text, "{\"subjects\": [");
    if (lookup_check_lines(run->rest, &refusal) == STATUS_OK) return true;
    answer_refusal(request, &refusal);
    return false;
}

/* A short look-up shares no memory with the long reads, so it doesn't wait for them. */
void lookup_handle(struct request *request) {
    struct lookup_run *run = &request->lookup;
    struct machine_topic topic;
    bool is_first = !request->is_long_read;
    if (!topics_find_kind(request, MODE_POOL, &topic) || (is_first && !lookup_begin(request))) return;
    run->has_witnesses = topic.record.witnesses > 0;
    if (!(is_first && lookup_portion(request)) && !portions_run(request, lookup_portion)) return;
    if (run->count == 0 && !request->route->has_body) {
        answer_sentence(request, STATUS_BAD_FORMAT, "subject: give the subject to look up");
        return;
    }
    text_put_text(&run->text, "]");
    render_word(&run->text, "topic", request->topic);
    render_word(&run->text, "marking", marking_names[topic.record.terms.marking]);
    text_format(&run->text, ", \"height\": %" PRIu64 "}\n", machine_height(http_machine(request->http)));
    answer_json(request, MHD_HTTP_OK, &run->text);
}
