#include "http/lookup.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "api/render.h"
#include "base/check.h"
#include "codec/utf8.h"
#include "exchange/subject.h"
#include "http/resource.h"
#include "machine/topic_reads.h"

/* Searches of the state in one portion: a millisecond or two. */
enum { LOOKUP_PORTION = 512 };

static unsigned lookup_bits(const struct subject *host) {
    const char *slash = strchr(host->text, '/');
    return slash != NULL ? (unsigned)strtoul(slash + 1, NULL, 10) : STORE_PREFIX_BITS;
}

/* The belief's id is set even if nobody reports on the subject. */
static bool lookup_find(const struct request *request, const struct subject *subject,
                        struct record_belief *ret_belief) {
    const struct machine *machine = http_machine(request->http);
    const struct item_subject name = {slice_of_text(request->topic), subject_text(subject)};
    uint64_t index;
    MUST(machine_subject_id(machine, &name, &ret_belief->question));
    if (machine_find_question(machine, &ret_belief->question, &index) != STATUS_OK) return false;
    MUST(machine_belief_at(machine, index, ret_belief));
    return ret_belief->items > 0;
}

const char *lookup_standing(const struct record_belief *belief) {
    if (belief->status == QUESTION_DECIDED) return belief->top == 0 ? "listed" : "cleared";
    return belief->is_disputed ? "disputed" : "open";
}

/* Leaves the object open. */
static void lookup_put_subject(struct text *text, const struct subject *subject, const struct record_belief *belief,
                               bool is_known) {
    double posterior[HYPOTHESES_MAX];
    text_put_text(text, "{\"subject\": ");
    text_put_string(text, subject_text(subject));
    text_put_text(text, ", \"question\": ");
    text_put_hex(text, belief->question.bytes, QUESTION_ID_BYTES);
    if (!is_known) {
        text_put_text(text,
                      ", \"standing\": \"unknown\", \"probability\": null, \"support\": 0, \"contributors\": 0");
        return;
    }
    render_posterior(belief, posterior);
    text_format(text,
                ", \"standing\": \"%s\", \"probability\": %.6g, \"support\": %" PRIu32 ", \"contributors\": %" PRIu32,
                lookup_standing(belief), posterior[0], belief->support, belief->contributors);
}

/* The smallest first. Returns the number of searches. */
static uint32_t lookup_put_networks(struct request *request, const struct subject *host) {
    struct text *text = &request->lookup.text;
    uint32_t searches = 0, found = 0;
    for (unsigned bits = lookup_bits(host); bits-- > 0;) {
        char spelling[64];
        struct subject network;
        struct record_belief belief;
        if (!index_may_have_prefix(http_index(request->http), strchr(host->text, ':') != NULL, bits)) continue;
        searches++;
        (void)snprintf(spelling, sizeof spelling, "%.*s/%u", (int)strcspn(host->text, "/"), host->text, bits);
        if (!subject_read(SUBJECT_NETWORK, slice_of_text(spelling), &network)) continue;
        if (!lookup_find(request, &network, &belief) || list_place_of(&belief) == LIST_ABSENT) continue;
        if (found++ > 0) text_put_text(text, ", ");
        lookup_put_subject(text, &network, &belief, true);
        text_put_text(text, "}");
    }
    return searches;
}

static uint32_t lookup_put_line(struct request *request, struct slice line) {
    struct lookup_run *run = &request->lookup;
    struct record_belief belief;
    struct subject subject;
    uint32_t searches = 1;
    subject_of(line, &subject);
    if (subject.bytes == 0) return searches;
    if (run->count++ > 0) text_put_text(&run->text, ",\n");
    bool is_known = lookup_find(request, &subject, &belief);
    lookup_put_subject(&run->text, &subject, &belief, is_known);
    text_put_text(&run->text, ", \"networks\": [");
    if (subject.kind == SUBJECT_ADDRESS || subject.kind == SUBJECT_NETWORK)
        searches += lookup_put_networks(request, &subject);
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

static enum status lookup_check_lines(struct slice rest, struct refusal *ret_refusal) {
    for (size_t number = 1; rest.bytes > 0; number++) {
        struct slice line = lookup_take_line(&rest);
        if (number > LOOKUP_LINES_MAX)
            return refusal_say(ret_refusal, STATUS_TOO_LARGE, "one look-up takes at most %d lines", LOOKUP_LINES_MAX);
        if (!lookup_line_valid(line))
            return refusal_say(ret_refusal, STATUS_BAD_FORMAT, LOOKUP_LINE_REFUSAL, number, LOOKUP_LINE_BYTES_MAX);
    }
    return STATUS_OK;
}

static bool lookup_portion(struct request *request) {
    struct lookup_run *run = &request->lookup;
    for (uint32_t searches = 0; searches < LOOKUP_PORTION && run->rest.bytes > 0;)
        searches += lookup_put_line(request, lookup_take_line(&run->rest));
    return run->rest.bytes == 0;
}

static bool lookup_begin(struct request *request) {
    struct lookup_run *run = &request->lookup;
    struct refusal refusal;
    run->rest =
        request->subject != NULL ? slice_of_text(request->subject) : slice_of(request->body, request->body_bytes);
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
