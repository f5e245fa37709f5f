/* The group's topics, and the proposals that wait (docs/start/concepts.md). */
#include <inttypes.h>

#include "api/topic.h"
#include "base/num.h"
#include "http/server/resource.h"

bool topics_find_named(struct request *request, struct machine_topic *ret_topic) {
    struct slice name = slice_of_text(request->topic);
    struct refusal refusal;
    enum status status = machine_find_topic(http_machine(request->http), name, ret_topic);
    if (status == STATUS_OK) return true;
    (void)topic_explain(name, status, &refusal);
    answer_refusal(request, &refusal);
    return false;
}

bool topics_find_kind(struct request *request, enum question_mode mode, struct machine_topic *ret_topic) {
    struct refusal refusal;
    if (!topics_find_named(request, ret_topic)) return false;
    if (ret_topic->record.terms.mode == mode) return true;
    (void)refusal_say(&refusal, STATUS_CONFLICT, "the topic \"%s\" is a %s, not a %s%s", request->topic,
                      topic_kind_noun(ret_topic->record.terms.mode), topic_kind_noun(mode),
                      topic_has_cases(&ret_topic->record.terms)
                          ? "; for a table of its cases, use `credimus certificate` with --after"
                          : "");
    answer_refusal(request, &refusal);
    return false;
}

void topics_handle_list(struct request *request) {
    const struct machine *machine = http_machine(request->http);
    struct machine_topic topic;
    struct text text = {0};
    uint32_t count = 0;
    text_put_text(&text, "{\"topics\": [");
    for (struct slice after = {0}; machine_topic_next(machine, after, &topic); after = topic.record.name) {
        if (!token_topics_admit(&request->caller.topics, topic.record.name)) continue;
        if (count++ > 0) text_put_text(&text, ", ");
        topic_render(&text, machine, &topic);
    }
    text_put_text(&text, "], \"proposals\": ");
    topic_render_proposals(&text, machine, &request->caller.topics);
    text_put_text(&text, http_is_recovering(request->http) ? ", \"recovering\": true}\n" : "}\n");
    answer_json(request, MHD_HTTP_OK, &text);
}

void topics_handle_one(struct request *request) {
    struct machine_topic topic;
    struct text text = {0};
    if (!topics_find_named(request, &topic)) return;
    topic_render(&text, http_machine(request->http), &topic);
    text_put_text(&text, "\n");
    answer_json(request, MHD_HTTP_OK, &text);
}

/* Moves. Days end at this member's present time, rounded up to the minute so that the answer keeps its ETag. */

#define TOPICS_MINUTE_US UINT64_C(60000000)

static void topics_put_named(void *context, struct slice subject, uint64_t time_us) {
    struct text *text = context;
    if (!text->failed && text->data[text->bytes - 1] != '[') text_put_text(text, ", ");
    text_put_text(text, "{\"subject\": ");
    text_put_string(text, subject);
    text_format(text, ", \"time_us\": %" PRIu64 "}", time_us);
}

enum { TOPICS_HOURS = 24 };

/* For each of so many spans, the latest first. */
static void topics_put_counts(struct text *text, struct index_store *store, struct moves_query query,
                              uint64_t until_us, uint64_t span_us, uint64_t spans) {
    uint64_t later = 0;
    for (uint64_t span = 1; span <= spans; span++) {
        uint64_t count = moves_count_since(store, query, until_us - num_min_u64(until_us, span * span_us));
        text_format(text, "%s%" PRIu64, span > 1 ? ", " : "", count - later);
        later = count;
    }
}

static void topics_put_moves(struct text *text, struct index_store *store, struct moves_query query,
                             uint64_t until_us) {
    text_put_text(text, "{\"days\": [");
    topics_put_counts(text, store, query, until_us, MOVES_DAY_US, MOVES_KEPT_DAYS);
    text_put_text(text, "], \"hours\": [");
    topics_put_counts(text, store, query, until_us, MOVES_DAY_US / TOPICS_HOURS, TOPICS_HOURS);
    text_put_text(text, "], \"newest\": [");
    moves_each_named(store, query, topics_put_named, text);
    text_put_text(text, "]}");
}

void topics_handle_moves(struct request *request) {
    static const char *const names[MOVE_KINDS_OF_LIST] = {"added", "dropped", "disputed"};
    struct index_store *store = &http_index(request->http)->store;
    uint64_t until_us = (http_now(request->http).wall_us / TOPICS_MINUTE_US + 1) * TOPICS_MINUTE_US;
    struct machine_topic topic;
    struct text text = {0};
    if (!topics_find_kind(request, MODE_POOL, &topic)) return;
    text_format(&text, "{\"since_us\": %" PRIu64 ", \"until_us\": %" PRIu64, store->position.moves_since_us,
                until_us);
    for (enum move_kind kind = 0; kind < MOVE_KINDS_OF_LIST; kind++) {
        text_format(&text, ", \"%s\": ", names[kind]);
        topics_put_moves(&text, store, (struct moves_query){topic.record.name, kind}, until_us);
    }
    text_put_text(&text, "}\n");
    if (store_failure(store) == NULL)
        answer_json(request, MHD_HTTP_OK, &text);
    else
        waiting_for_index(request);
    text_free(&text);
}
