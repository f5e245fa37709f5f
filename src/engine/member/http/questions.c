/* The list of questions and the history of each. */
#include <inttypes.h>

#include "api/render.h"
#include "base/check.h"
#include "http/server/resource.h"
#include "index/timeline.h"
#include "machine/juries/jury_reads.h"
#include "text/scan.h"

/* The page includes every block that was executed when its turn came. */
static bool questions_search_portion(struct request *request) {
    struct index *index = http_index(request->http);
    if (request->search == NULL) {
        request->search =
            search_begin(&index->catalog, &request->questions, &request->from, (uint32_t)request->limit);
        request->asked_height = machine_height(index_machine(index));
    }
    if ((search_has_topics(request->search) ? follow_reach_lists : follow_reach)(index, request->asked_height,
                                                                                 search_needs(request->search)))
        request->page = search_step(request->search);
    return request->page != NULL;
}

static void questions_put_page(struct request *request, struct text *text) {
    const struct search_page *page = request->page;
    struct http *http = request->http;
    struct notes notes = http_notes(http);
    struct index_question question;
    const char *separator = "", *preference = head_value(request, "Prefer"); /* RFC 7240 */
    const bool is_brief = preference != NULL && strstr(preference, "return=minimal") != NULL;
    text_put_text(text, "{\"questions\": [");
    for (uint32_t i = 0; i < page->count; i++) {
        if (!index_look(http_index(http), &page->questions[i], &question) ||
            !search_admits(request->search, &question.belief))
            continue;
        text_put_text(text, separator);
        const enum finality finality = render_finality(&question.belief, false, http_certified_height(http));
        if (is_brief)
            render_brief_belief(text, &notes, &question.belief, finality);
        else
            render_belief(text, &notes, &question.belief, finality);
        separator = ", ";
    }
    text_format(text, "], \"total\": %" PRIu64 ", \"matched\": %" PRIu64,
                page->total + follow_count_deferred(http_index(http)), page->matched);
    text_format(text, ", \"counts\": {\"open\": %" PRIu64 ", \"decided\": %" PRIu64 ", \"undecided\": %" PRIu64 "}",
                page->by_status[QUESTION_OPEN], page->by_status[QUESTION_DECIDED],
                page->by_status[QUESTION_UNDECIDED]);
    if (http_kept(http).from > 1 && index_lacks_past(http_index(http)))
        text_format(text, ", \"incomplete_below\": %" PRIu64, http_kept(http).from);
    text_put_text(text, ", \"next\": ");
    render_next(text, &page->next, page->has_next);
    text_put_text(text, "}\n");
}

/* As portions_run. A read that waits for a rebuild doesn't hold up the other long ones. */
static bool questions_run(struct request *request, bool (*portion)(struct request *request)) {
    if (request->is_long_read || follow_is_whole(http_index(request->http))) return portions_run(request, portion);
    waiting_for_index(request);
    return false;
}

void questions_handle_list(struct request *request) {
    struct text text = {0};
    if (!questions_run(request, questions_search_portion)) return;
    questions_put_page(request, &text);
    answer_json(request, MHD_HTTP_OK, &text);
}

/* Questions by subject. A cursor is a line's offset in the body, and the number to go on from if that line is begun. */

struct questions_found {
    struct request *request;
    struct text text;
    struct cursor at;
    struct slice line; /* as it was sent, which is how a calibrated jury has its subjects */
    uint64_t count;
    uint64_t searches;
};

/* In one answer: a few milliseconds. */
enum { QUESTIONS_SEARCHES_MAX = 4096 };

static void questions_put_found(struct questions_found *found, const struct question_id *id) {
    struct http *http = found->request->http;
    struct notes notes = http_notes(http);
    struct index_question question;
    if (!index_look(http_index(http), id, &question)) return;
    if (found->request->questions.is_closed && !question.belief.is_closed) return;
    if (found->count++ > 0) text_put_text(&found->text, ", ");
    render_belief(&found->text, &notes, &question.belief,
                  render_finality(&question.belief, false, http_certified_height(http)));
}

static void questions_put_in_topics(struct questions_found *found, struct slice subject) {
    const struct machine *machine = http_machine(found->request->http);
    struct machine_topic topic = {.subjects = 0};
    for (; machine_topic_next(machine, topic.record.name, &topic); found->searches++) {
        struct question_id id;
        uint64_t at;
        struct slice text = topic_has_cases(&topic.record.terms) ? found->line : subject;
        if (text.bytes > SUBJECT_BYTES_MAX) continue;
        MUST(machine_subject_id(machine, &(struct item_subject){topic.record.name, text}, &id));
        if (topic_is_jury(&topic.record.terms) || topic_is_tracked(&topic.record.terms) ||
            (machine_find_question(machine, &id, &at) == STATUS_OK && machine_is_subject(at)))
            questions_put_found(found, &id);
    }
}

/* False if the page ends within this subject. */
static bool questions_put_about(struct questions_found *found, struct slice subject) {
    struct catalog *catalog = &http_index(found->request->http)->catalog;
    struct catalog_row row;
    int64_t number = found->at.least != 0 ? (int64_t)found->at.minor : INT64_MIN;
    if (found->at.least == 0 && !found->request->questions.skips_topics) questions_put_in_topics(found, subject);
    for (; catalog_next_named(catalog, subject, number, &row); number = row.number + 1) {
        found->at = (struct cursor){found->at.major, (uint64_t)row.number, 1};
        if (found->count >= found->request->limit) return false;
        questions_put_found(found, &row.id);
    }
    return true;
}

/* False if a line is refused. */
static bool questions_put_lines(struct questions_found *found) {
    const struct request *request = found->request;
    while (found->at.major < request->body_bytes && found->count < request->limit &&
           found->searches++ < QUESTIONS_SEARCHES_MAX) {
        struct slice rest = slice_of(request->body + found->at.major, request->body_bytes - found->at.major);
        struct slice line = scan_line(&rest);
        struct subject subject;
        if (!lookup_line_valid(line)) return false;
        found->line = line;
        subject_of(line, &subject);
        if (subject.bytes > 0 && !questions_put_about(found, subject_text(&subject))) break;
        found->at = (struct cursor){.major = request->body_bytes - rest.bytes};
    }
    return true;
}

static bool questions_reach_portion(struct request *request) {
    if (!request->has_begun) request->asked_height = machine_height(http_machine(request->http));
    return follow_reach(http_index(request->http), request->asked_height, CATALOG_BY_NUMBER);
}

void questions_handle_lookup(struct request *request) {
    struct questions_found found = {.request = request, .at = request->from};
    uint64_t from = request->from.major;
    if (from > 0 && from < request->body_bytes && request->body[from - 1] != '\n' &&
        request->body[from - 1] != '\r') {
        answer_sentence(request, STATUS_BAD_VALUE,
                        "cursor: expected the \"next\" of the previous page, with the same body");
        return;
    }
    if (!questions_run(request, questions_reach_portion)) return;
    text_put_text(&found.text, "{\"questions\": [");
    bool is_valid = questions_put_lines(&found);
    text_put_text(&found.text, "], \"next\": ");
    render_next(&found.text, &found.at, found.at.major < request->body_bytes);
    text_put_text(&found.text, "}\n");
    if (!is_valid) {
        answer_sentence(request, STATUS_BAD_FORMAT, "each line must be one subject, in UTF-8");
    } else if (follow_is_whole(http_index(request->http))) {
        answer_json(request, MHD_HTTP_OK, &found.text);
    } else {
        waiting_for_index(request);
    }
    text_free(&found.text);
}

/* One question. */

bool questions_may_come(struct http *http) {
    return http_index(http)->store.position.lacked_leaves > replica_lost_before(http_replica(http));
}

/* The state still has its id, so nobody should wait for a first vote. */
static void questions_answer_lost(struct request *request) {
    const bool may_come = questions_may_come(request->http);
    struct refusal refusal;
    (void)refusal_say(&refusal, STATUS_UNKNOWN_QUESTION,
                      "this case was sealed, but this member %s its verdict; ask another member",
                      may_come ? "has not yet fetched" : "has dropped");
    answer_refusal_with(request, &refusal, "verdict", may_come ? "fetching" : "dropped");
}

bool questions_find(struct request *request, struct index_question *ret_question) {
    enum status status = index_find(http_index(request->http), &request->id, ret_question);
    if (status == STATUS_BUSY)
        waiting_for_index(request);
    else if (status == STATUS_UNKNOWN_QUESTION && machine_is_sealed_case(http_machine(request->http), &request->id))
        questions_answer_lost(request);
    else if (status != STATUS_OK)
        answer_status(request, status, NULL);
    return status == STATUS_OK;
}

void questions_handle_history(struct request *request) {
    struct index_question question;
    struct text text = {0};
    if (!questions_run(request, questions_reach_portion) || !questions_find(request, &question)) return;
    text_put_text(&text, "{\"question\": ");
    text_put_hex(&text, request->id.bytes, QUESTION_ID_BYTES);
    text_put_text(&text, ", \"points\": ");
    timeline_put(&http_index(request->http)->timeline, (uint64_t)question.number, &question.belief, &text);
    text_put_text(&text, "}\n");
    answer_json(request, MHD_HTTP_OK, &text);
}
