/* The group's topics, and the proposals that wait (docs/topics.md). */
#include "api/topic.h"
#include "http/resource.h"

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
    (void)refusal_say(&refusal, STATUS_CONFLICT, "the topic \"%s\" is a %s, not a %s", request->topic,
                      topic_kind_name(ret_topic->record.terms.mode), topic_kind_name(mode));
    answer_refusal(request, &refusal);
    return false;
}

void topics_handle_list(struct request *request) {
    const struct machine *machine = http_machine(request->http);
    struct machine_topic topic;
    struct text text = {0};
    text_put_text(&text, "{\"topics\": [");
    for (struct slice after = {0}; machine_topic_next(machine, after, &topic); after = topic.record.name) {
        if (after.bytes > 0) text_put_text(&text, ", ");
        topic_render(&text, machine, &topic);
    }
    text_put_text(&text, "], \"proposals\": ");
    topic_render_proposals(&text, machine);
    text_put_text(&text, "}\n");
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
