/* The list of questions and the history of each: keeps the catalog and the timeline in step with the machine. */
#include <inttypes.h>
#include <stdlib.h>

#include "api/render.h"
#include "base/check.h"
#include "exchange/subject.h"
#include "http/publisher.h"
#include "http/resource.h"
#include "http/timeline.h"
#include "machine/topic_reads.h"

/* A few tenths of a millisecond (catalog_search_step). */
enum { QUESTIONS_PORTION = 16384 };

_Static_assert(256 % TIMELINE_THIN_EVERY == 0, "a row counts its changes in one byte");

struct questions_place {
    uint64_t number;
    uint64_t index;
    bool is_own;
};

static struct questions_place questions_place_of(const struct http *http, uint64_t index) {
    struct machine_question question = machine_question(http_machine(http), index);
    return (struct questions_place){question.number, index, question.asker == http_self(http)};
}

static int questions_by_number(const void *a, const void *b) {
    const struct questions_place *first = a, *second = b;
    return (first->number > second->number) - (first->number < second->number);
}

void questions_load(struct http *http) {
    const struct machine *machine = http_machine(http);
    uint64_t count = machine_questions_count(machine), index;
    struct questions_place *places = calloc(count + machine_subjects_count(machine) + 1, sizeof *places);
    CHECK(places != NULL);
    for (uint64_t i = 0; i < count; i++) places[i] = questions_place_of(http, i);
    for (struct question_id id, *after = NULL; machine_subject_next(machine, after, &index); after = &id) {
        places[count++] = questions_place_of(http, index);
        id = machine_subject(machine, index).id;
    }
    qsort(places, count, sizeof *places, questions_by_number);
    for (uint64_t i = 0; i < count; i++) {
        struct record_belief belief;
        MUST(machine_belief_at(machine, places[i].index, &belief));
        (void)catalog_note(http_catalog(http), places[i].number, &belief, places[i].is_own);
        lookup_note(http_prefixes(http), &belief);
    }
    free(places);
}

void questions_note(struct http *http, const struct record_belief *belief) {
    const struct machine *machine = http_machine(http);
    uint64_t index;
    MUST(machine_find_question(machine, &belief->question, &index));
    struct machine_question question = machine_question(machine, index);
    uint32_t row = catalog_note(http_catalog(http), question.number, belief, question.asker == http_self(http));
    lookup_note(http_prefixes(http), belief);
    if (question.is_forgotten) {
        catalog_forget(http_catalog(http), row);
        if (belief->verdict_height > 0) http_publisher(http)->forgotten_height = belief->height;
    }
    /* Leave the remaining disk space to the ledger. */
    if (http_disk(http) != HTTP_DISK_ROOM) return;
    if (question.is_forgotten) {
        timeline_forget(http_timeline(http), question.number, belief);
        return;
    }
    timeline_add(http_timeline(http), question.number, belief, machine_time_us(machine));
    if (http_catalog(http)->rows[row].changes % TIMELINE_THIN_EVERY == 0)
        timeline_thin(http_timeline(http), question.number, belief);
}

static void questions_begin_search(const struct request *request) {
    struct catalog_query query = request->questions;
    struct subject subject;
    if (query.text != NULL) {
        subject_of(slice_of_text(query.text), &subject);
        query.subject = subject.text;
    }
    catalog_search_begin(http_catalog(request->http), &query, &request->from);
}

static bool questions_search_portion(struct request *request) {
    if (!request->has_begun) questions_begin_search(request);
    return catalog_search_step(http_catalog(request->http), QUESTIONS_PORTION);
}

void questions_handle_list(struct request *request) {
    struct http *http = request->http;
    struct notes notes = http_notes(http);
    struct catalog_page page;
    struct text text = {0};
    if (!portions_run(request, questions_search_portion)) return;
    catalog_search_end(http_catalog(http), (uint32_t)request->limit, &page);
    text_put_text(&text, "{\"questions\": [");
    for (uint32_t i = 0; i < page.count; i++) {
        struct record_belief belief;
        uint64_t index;
        MUST(machine_find_question(notes.machine, &http_catalog(http)->rows[page.questions[i]].id, &index));
        MUST(machine_belief_at(notes.machine, index, &belief));
        if (i > 0) text_put_text(&text, ", ");
        render_belief(&text, &notes, &belief, render_finality(&belief, false, http_certified_height(http)));
    }
    text_format(&text, "], \"total\": %" PRIu32 ", \"matched\": %" PRIu32,
                http_catalog(http)->count - http_catalog(http)->gone, page.matched);
    text_format(&text, ", \"counts\": {\"open\": %" PRIu32 ", \"decided\": %" PRIu32 ", \"undecided\": %" PRIu32 "}",
                page.by_status[QUESTION_OPEN], page.by_status[QUESTION_DECIDED], page.by_status[QUESTION_UNDECIDED]);
    text_put_text(&text, ", \"next\": ");
    render_next(&text, &page.next, page.has_next);
    text_put_text(&text, "}\n");
    answer_json(request, MHD_HTTP_OK, &text);
}

bool questions_find(struct request *request, uint64_t *ret_index, struct record_belief *ret_belief) {
    const struct machine *machine = http_machine(request->http);
    enum status status = machine_find_question(machine, &request->id, ret_index);
    if (status == STATUS_OK) status = machine_belief_at(machine, *ret_index, ret_belief);
    if (status != STATUS_OK) answer_status(request, status, NULL);
    return status == STATUS_OK;
}

void questions_handle_history(struct request *request) {
    struct record_belief belief;
    struct text text = {0};
    uint64_t index;
    if (!questions_find(request, &index, &belief)) return;
    text_put_text(&text, "{\"question\": ");
    text_put_hex(&text, request->id.bytes, QUESTION_ID_BYTES);
    text_put_text(&text, ", \"points\": ");
    timeline_put(http_timeline(request->http), machine_question(http_machine(request->http), index).number, &belief,
                 &text);
    text_put_text(&text, "}\n");
    answer_json(request, MHD_HTTP_OK, &text);
}
