/* GET /v1/topics/{topic}/due: the questions that lack this member's vote, in the order of sealing. It shows no verdict, call or vote, which
 * could sway a checker. With `all`, it has all that await an answer instead. A cursor is the number of the last question of a page. */
#include <inttypes.h>
#include <stdlib.h>

#include "api/purpose.h"
#include "api/render.h"
#include "belief/questions/votes.h"
#include "codec/rfc3339.h"
#include "http/server/arguments.h"
#include "http/server/state.h"
#include "index/docket_search.h"
#include "machine/questions/track_reads.h"

struct due_question {
    struct question_id id;
    uint64_t number, until_us;
    bool is_overdue, is_answered, has_abstained;
    uint32_t abstentions;
    size_t subject_at, subject_bytes; /* in the page's subjects; none if the log lacks the question */
    uint64_t sealed_us;
};

struct due_page {
    struct due_question *questions; /* ascending; one more than the limit shows that there is another page */
    size_t count, most;
    bool has_all;
    struct text subjects;
};

/* The queue is nearly in order, so most questions are put at the end, or nowhere. */
static void due_insert(struct due_page *page, struct due_question question) {
    size_t at = page->count;
    while (at > 0 && page->questions[at - 1].number > question.number) at--;
    if (at == page->most) return;
    page->count += page->count < page->most;
    memmove(page->questions + at + 1, page->questions + at, (page->count - 1 - at) * sizeof question);
    page->questions[at] = question;
}

static uint32_t due_count_abstentions(struct slice votes) {
    uint32_t count = 0;
    for (size_t i = 0; i < votes.bytes; i++) count += vote_value(votes.data[i]) == TRACK_UNKNOWN;
    return count;
}

/* Where an answer takes several votes, a checker is asked even after there is one. Otherwise a liar who votes first would make the first honest
 * slip the answer, and nobody would outvote it. */
static bool due_asks_after_answer(const struct http *http, struct slice topic) {
    const struct machine *machine = http_machine(http);
    const struct track_roles *roles = machine_track_roles(machine, topic);
    return roles->needed > 1 && member_set_has(&roles->checkers, http->self) &&
           machine_member(machine, http->self).proof == 0;
}

/* Overdue verdicts are out of order, so a full page only narrows the search. Once there is no draw any more, all questions are due. */
static void due_gather(const struct http *http, const struct record_topic *topic, uint64_t after,
                       struct due_page *page) {
    const struct machine *machine = http_machine(http);
    const bool has_answered = !page->has_all && due_asks_after_answer(http, topic->name);
    uint64_t before = UINT64_MAX;
    for (struct waiting_question one = {.link = 0};
         machine_waiting_between(machine, topic->name, after, before, &one);) {
        const bool is_awaited = waiting_is_awaited(&one);
        if (!is_awaited && (!has_answered || one.question.answer == TRACK_PASSED_OVER)) continue;
        const bool has_voted = http->self < one.votes.bytes && one.votes.data[http->self] > 0;
        if ((has_voted && !page->has_all) || (!one.is_drawn && topic->terms.track.check_one_in > 1)) continue;
        due_insert(page, (struct due_question){
                             one.id, one.question.number, machine_waiting_until_us(machine, &one),
                             .is_overdue = is_awaited && one.question.is_overdue, .is_answered = !is_awaited,
                             .has_abstained = has_voted && vote_value(one.votes.data[http->self]) == TRACK_UNKNOWN,
                             .abstentions = due_count_abstentions(one.votes)});
        if (page->count == page->most) before = page->questions[page->count - 1].number;
    }
}

static enum status due_name_all(struct http *http, struct slice topic, struct due_page *page) {
    const struct docket *docket = machine_docket(http_machine(http), topic);
    uint64_t at = docket->sealed.number, leaf = docket_leaf(docket, at);
    for (size_t i = page->count; i > 0; i--) {
        struct due_question *question = &page->questions[i - 1];
        struct docket_case sealed;
        TRY(docket_find_from(&http_index(http)->source, at, leaf, question->number, &sealed));
        question->sealed_us = sealed.verdict.verdict_time_us;
        question->subject_at = page->subjects.bytes;
        question->subject_bytes = sealed.verdict.about.subject.bytes;
        text_put(&page->subjects, sealed.verdict.about.subject.data, question->subject_bytes);
        at = question->number - 1;
        leaf = sealed.entry.previous_leaf;
    }
    return STATUS_OK;
}

/* An overdue verdict keeps no note of when it became so. */
static void due_put(struct text *text, const struct due_page *page, const struct due_question *question,
                    uint64_t within_us) {
    const bool is_named = question->subject_bytes > 0 && !page->subjects.failed;
    const uint64_t until_us = !question->is_overdue ? question->until_us
                              : is_named            ? question->sealed_us + within_us
                                                    : 0;
    char time[RFC3339_BYTES];
    text_format(text, "{\"number\": %" PRIu64 ", \"question\": ", question->number);
    text_put_hex(text, question->id.bytes, QUESTION_ID_BYTES);
    text_put_text(text, ", \"subject\": ");
    purpose_put_string_or_null(
        text,
        is_named ? slice_of(page->subjects.data + question->subject_at, question->subject_bytes) : slice_of(NULL, 0));
    render_word(text, "sealed", is_named ? rfc3339_put(question->sealed_us, RFC3339_SECONDS, time) : NULL);
    render_word(text, "overdue_at", until_us > 0 ? rfc3339_put(until_us, RFC3339_SECONDS, time) : NULL);
    text_format(text, ", \"overdue\": %s, \"answered\": %s, \"abstentions\": %" PRIu32 ", \"abstained\": %s}",
                question->is_overdue ? "true" : "false", question->is_answered ? "true" : "false",
                question->abstentions, question->has_abstained ? "true" : "false");
}

static void due_answer(struct request *request, const struct record_topic *topic, struct due_page *page) {
    const bool is_more = page->count == page->most;
    struct text text = {0};
    page->count -= is_more;
    const enum status status = due_name_all(request->http, topic->name, page);
    if (status != STATUS_OK && status != STATUS_NOT_FOUND) {
        answer_sentence(request, STATUS_UNAVAILABLE, "this part of the log is being repaired; try again in a moment");
        return;
    }
    text_put_text(&text, "{\"due\": [");
    for (size_t i = 0; i < page->count; i++) {
        if (i > 0) text_put_text(&text, ",\n");
        due_put(&text, page, &page->questions[i], topic->terms.track.answer_within_us);
    }
    text_put_text(&text, "], \"next\": ");
    render_next(&text, &(struct cursor){.major = is_more ? page->questions[page->count - 1].number : 0}, is_more);
    text_put_text(&text, "}\n");
    answer_json(request, MHD_HTTP_OK, &text);
}

static enum status due_take_all(struct request *request, const char *value) {
    return argument_take_bool(value, &request->wants_all);
}

const struct argument_kind due_all = {due_take_all, "true or false"};

void due_handle(struct request *request) {
    struct machine_topic topic;
    if (!topics_find_kind(request, MODE_TRACKED, &topic)) return;
    struct situation situation;
    http_look(request->http, &situation);
    if (causes_state_is_overtaken(&situation)) {
        answer_sentence(
            request, STATUS_BUSY,
            "this member has stopped or is catching up, so it would list answered questions as due; try again in a moment");
        return;
    }
    struct due_page page = {calloc(request->limit + 1, sizeof *page.questions), .most = request->limit + 1,
                            .has_all = request->wants_all};
    if (page.questions == NULL) {
        answer_status(request, STATUS_BUSY, NULL);
        return;
    }
    due_gather(request->http, &topic.record, request->from.major, &page);
    due_answer(request, &topic.record, &page);
    text_free(&page.subjects);
    free(page.questions);
}
