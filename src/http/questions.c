/* The list of questions and the history of each. */
#include <inttypes.h>

#include "api/render.h"
#include "base/check.h"
#include "exchange/subject.h"
#include "http/resource.h"
#include "index/timeline.h"

/* A few tenths of a millisecond (catalog_search_step). */
enum { QUESTIONS_PORTION = 16384 };

static void questions_begin_search(const struct request *request) {
    struct catalog_query query = request->questions;
    struct subject subject;
    if (query.text != NULL) {
        subject_of(slice_of_text(query.text), &subject);
        query.subject = subject.text;
    }
    catalog_search_begin(&http_index(request->http)->catalog, &query, &request->from);
}

static bool questions_search_portion(struct request *request) {
    if (!request->has_begun) questions_begin_search(request);
    return catalog_search_step(&http_index(request->http)->catalog, QUESTIONS_PORTION);
}

void questions_handle_list(struct request *request) {
    struct http *http = request->http;
    struct notes notes = http_notes(http);
    struct catalog_page page;
    struct text text = {0};
    if (!portions_run(request, questions_search_portion)) return;
    catalog_search_end(&http_index(http)->catalog, (uint32_t)request->limit, &page);
    text_put_text(&text, "{\"questions\": [");
    for (uint32_t i = 0; i < page.count; i++) {
        struct record_belief belief;
        uint64_t index;
        MUST(machine_find_question(notes.machine, &http_index(http)->catalog.rows[page.questions[i]].id, &index));
        MUST(machine_belief_at(notes.machine, index, &belief));
        if (i > 0) text_put_text(&text, ", ");
        render_belief(&text, &notes, &belief, render_finality(&belief, false, http_certified_height(http)));
    }
    text_format(&text, "], \"total\": %" PRIu32 ", \"matched\": %" PRIu32,
                http_index(http)->catalog.count - http_index(http)->catalog.gone, page.matched);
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
    timeline_put(&http_index(request->http)->timeline, machine_question(http_machine(request->http), index).number,
                 &belief, &text);
    text_put_text(&text, "}\n");
    answer_json(request, MHD_HTTP_OK, &text);
}
