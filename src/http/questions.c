/* The list of questions and the history of each. */
#include <inttypes.h>

#include "api/render.h"
#include "http/resource.h"
#include "index/timeline.h"

/* The page includes every block that was executed when its turn came. */
static bool questions_search_portion(struct request *request) {
    struct index *index = http_index(request->http);
    if (request->search == NULL) {
        request->search =
            search_begin(&index->catalog, &request->questions, &request->from, (uint32_t)request->limit);
        request->asked_height = machine_height(index_machine(index));
    }
    if (follow_reach(index, request->asked_height, search_needs(request->search)))
        request->page = search_step(request->search);
    return request->page != NULL;
}

static void questions_put_page(struct request *request, struct text *text) {
    const struct search_page *page = request->page;
    struct http *http = request->http;
    struct notes notes = http_notes(http);
    struct index_question question;
    const char *separator = "";
    text_put_text(text, "{\"questions\": [");
    for (uint32_t i = 0; i < page->count; i++) {
        if (!index_look(http_index(http), &page->questions[i], &question) ||
            !search_admits(request->search, &question.belief))
            continue;
        text_put_text(text, separator);
        render_belief(text, &notes, &question.belief,
                      render_finality(&question.belief, false, http_certified_height(http)));
        separator = ", ";
    }
    text_format(text, "], \"total\": %" PRIu64 ", \"matched\": %" PRIu64, page->total, page->matched);
    text_format(text, ", \"counts\": {\"open\": %" PRIu64 ", \"decided\": %" PRIu64 ", \"undecided\": %" PRIu64 "}",
                page->by_status[QUESTION_OPEN], page->by_status[QUESTION_DECIDED],
                page->by_status[QUESTION_UNDECIDED]);
    text_put_text(text, ", \"next\": ");
    render_next(text, &page->next, page->has_next);
    text_put_text(text, "}\n");
}

/* A list that waits for a rebuild doesn't hold up the other long reads. */
void questions_handle_list(struct request *request) {
    struct text text = {0};
    if (!request->is_long_read && !follow_is_whole(http_index(request->http))) {
        waiting_for_index(request);
        return;
    }
    if (!portions_run(request, questions_search_portion)) return;
    questions_put_page(request, &text);
    answer_json(request, MHD_HTTP_OK, &text);
}

bool questions_find(struct request *request, struct index_question *ret_question) {
    enum status status = index_find(http_index(request->http), &request->id, ret_question);
    if (status == STATUS_BUSY)
        waiting_for_index(request);
    else if (status != STATUS_OK)
        answer_status(request, status, NULL);
    return status == STATUS_OK;
}

void questions_handle_history(struct request *request) {
    struct index_question question;
    struct text text = {0};
    if (!questions_find(request, &question)) return;
    text_put_text(&text, "{\"question\": ");
    text_put_hex(&text, request->id.bytes, QUESTION_ID_BYTES);
    text_put_text(&text, ", \"points\": ");
    timeline_put(&http_index(request->http)->timeline, (uint64_t)question.number, &question.belief, &text);
    text_put_text(&text, "}\n");
    answer_json(request, MHD_HTTP_OK, &text);
}
