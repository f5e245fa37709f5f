/* What this member has reported in a topic, as the group's state has it (docs/clients/api.md). An answer takes one turn: it
 * ends when its work is used up, and the client asks for the rest.
 *
 * Where such a page ends tells of the other topics' subjects. So for a token that is limited to some topics, only what is on the page
 * counts as work, and the search for that goes on in portions. */
#include <inttypes.h>

#include "api/marks.h"
#include "api/render.h"
#include "base/check.h"
#include "crypto/sha256.h"
#include "http/server/resource.h"
#include "text/scan.h"
#include "wire/field.h"

/* Subjects and reports looked at for one answer: a few milliseconds. Finding a subject by its name costs more. */
enum { OWN_REPORTS_WORK = 4096, OWN_REPORTS_NAME_WORK = 4 };

struct own_reports {
    const struct machine *machine;
    struct machine_topic topic;
    uint32_t self;
    uint64_t now_us;
    const uint8_t *tag; /* NULL: any observation */
    bool is_limited;
    uint32_t looked; /* at so many subjects, in this turn */
    struct witnesses_run *run;
};

/* The wanted reports of a subject are adjacent; 0 for them. */
static int own_reports_order(const struct own_reports *page, uint64_t index, uint32_t i) {
    struct machine_report report;
    machine_subject_report(page->machine, index, i, &report);
    if (report.member != page->self) return report.member < page->self ? -1 : 1;
    return page->tag != NULL ? memcmp(report.tag, page->tag, OBSERVATION_TAG_BYTES) : 0;
}

struct own_reports_run {
    uint64_t index;
    uint32_t from;
    uint32_t to;
};

static struct own_reports_run own_reports_find(const struct own_reports *page, uint64_t index, uint32_t count) {
    struct own_reports_run run = {index, 0, count};
    while (run.from < run.to) {
        uint32_t middle = run.from + (run.to - run.from) / 2;
        if (own_reports_order(page, index, middle) < 0)
            run.from = middle + 1;
        else
            run.to = middle;
    }
    while (run.to < count && own_reports_order(page, index, run.to) == 0) run.to++;
    return run;
}

static void own_reports_put(struct own_reports *page, const struct machine_subject *subject, bool exists,
                            struct own_reports_run run) {
    struct text *text = &page->run->text;
    text_put_text(text, page->run->put++ > 0 ? ",\n{\"subject\": " : "{\"subject\": ");
    text_put_string(text, subject->name.text);
    text_put_text(text, ", \"question\": ");
    text_put_hex(text, subject->id.bytes, QUESTION_ID_BYTES);
    text_put_text(text, exists ? ", \"exists\": true, \"reports\": [" : ", \"exists\": false, \"reports\": [");
    for (uint32_t i = run.from; i < run.to; i++, page->run->work++) {
        struct machine_report report;
        machine_subject_report(page->machine, run.index, i, &report);
        text_put_text(text, i > run.from ? ", {\"tag\": " : "{\"tag\": ");
        text_put_hex(text, report.tag, OBSERVATION_TAG_BYTES);
        text_put_text(text, ", \"age\": ");
        text_put_whole(text,
                       page->now_us > report.told_us ? (int64_t)((page->now_us - report.told_us) / 1000000) : 0);
        text_put_text(text, ", \"ratios_quanta\": [");
        for (uint32_t j = 0; j + 1 < page->topic.record.terms.hypotheses_count; j++) {
            if (j > 0) text_put_text(text, ", ");
            text_put_whole(text, report.ratios[j]);
        }
        text_put_text(text, "]");
        marks_render(text, &report.marks);
        text_put_text(text, "}");
    }
    text_put_text(text, "]}");
}

/* The answer reflects all that the member has accepted once "executed_seq" has reached "submitted_seq". */
static void own_reports_open(struct request *request, struct text *text) {
    struct replica *replica = http_replica(request->http);
    struct replica_status status;
    struct replica_lane lane;
    replica_status(replica, &status);
    replica_lane(replica, http_self(request->http), &lane);
    text_format(
        text, "{\"submitted_seq\": %" PRIu64 ", \"executed_seq\": %" PRIu64 ", \"recovering\": %s, \"subjects\": [",
        status.outstanding > 0 || status.waiting > 0 ? replica_kept(replica).seq : lane.committed_seq,
        lane.committed_seq, status.is_asking || status.lane_closed || status.abandoned > 0 ? "true" : "false");
}

static void own_reports_answer(struct request *request, const struct cursor *next, bool has_next) {
    struct text *text = &request->witnesses.text;
    text_put_text(text, "], \"next\": ");
    render_next(text, next, has_next);
    text_put_text(text, "}\n");
    answer_json(request, MHD_HTTP_OK, text);
}

static struct own_reports own_reports_of(struct request *request) {
    struct own_reports page = {.machine = http_machine(request->http),
                               .self = http_self(request->http),
                               .now_us = http_now(request->http).wall_us,
                               .is_limited = request->caller.topics.count > 0,
                               .run = &request->witnesses};
    MUST(machine_find_topic(page.machine, slice_of_text(request->topic), &page.topic));
    return page;
}

static bool own_reports_begin(struct request *request) {
    struct machine_topic topic;
    struct witnesses_run *run = &request->witnesses;
    if (!topics_find_kind(request, MODE_POOL, &topic)) return false;
    if (request->is_long_read) return true;
    own_reports_open(request, &run->text);
    run->has_last = cursor_to_id(&request->from, &run->last);
    return true;
}

static bool own_reports_look_at(void *context, uint64_t index) {
    struct own_reports *page = context;
    struct machine_subject subject = machine_subject(page->machine, index);
    struct own_reports_run found = {0};
    page->run->last = subject.id;
    page->run->has_last = true;
    if (slice_equal(subject.name.topic, page->topic.record.name))
        found = own_reports_find(page, index, subject.reports);
    if (found.from < found.to) own_reports_put(page, &subject, true, found);
    page->run->work += found.from < found.to || !page->is_limited;
    return ++page->looked < OWN_REPORTS_WORK && page->run->work < OWN_REPORTS_WORK;
}

/* True if the page is full, or the last. */
static bool own_reports_portion(struct request *request) {
    struct own_reports page = own_reports_of(request);
    const struct question_id after = page.run->last;
    struct hash tag;
    if (request->observation != NULL) {
        sha256_of(slice_of_text(request->observation), &tag);
        page.tag = tag.bytes;
    }
    if (machine_room(page.machine, page.self).held > 0)
        machine_subjects_each(page.machine, page.run->has_last ? &after : NULL, own_reports_look_at, &page);
    return page.looked < OWN_REPORTS_WORK || page.run->work >= OWN_REPORTS_WORK;
}

void own_reports_handle_all(struct request *request) {
    if (!own_reports_begin(request)) return;
    if (request->caller.topics.count == 0)
        (void)own_reports_portion(request);
    else if (!portions_run(request, own_reports_portion))
        return;
    const struct cursor next = cursor_of_id(&request->witnesses.last);
    own_reports_answer(request, &next, request->witnesses.work >= OWN_REPORTS_WORK);
}

void own_reports_handle_named(struct request *request) {
    struct slice rest = slice_of(request->body, request->body_bytes);
    if (!own_reports_begin(request)) return;
    struct own_reports page = own_reports_of(request);
    for (; rest.bytes > 0 && page.run->work < OWN_REPORTS_WORK; page.run->work += OWN_REPORTS_NAME_WORK) {
        struct machine_subject subject = {.name = {page.topic.record.name, scan_line(&rest)}};
        struct own_reports_run run = {0};
        if (!field_text_valid(subject.name.text, SUBJECT_BYTES_MAX)) {
            answer_sentence(request, STATUS_BAD_FORMAT, "each line must be one subject in its canonical spelling");
            return;
        }
        MUST(machine_subject_id(page.machine, &subject.name, &subject.id));
        bool exists = machine_find_question(page.machine, &subject.id, &run.index) == STATUS_OK &&
                      machine_is_subject(run.index);
        if (exists) run = own_reports_find(&page, run.index, machine_subject(page.machine, run.index).reports);
        own_reports_put(&page, &subject, exists, run);
    }
    own_reports_answer(request, &request->from, false);
}
