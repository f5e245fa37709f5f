#include "sightings/own_answer.h"

#include "base/check.h"

struct own_update own_answer_update(const struct own_answer *answer, const struct own_topic *topic,
                                    const struct hash *chain, const struct record_topic *record) {
    return (struct own_update){.version = answer->is_second ? 2 : 1,
                               .chain = *chain,
                               .topic = record->name,
                               .marking = record->terms.marking,
                               .has_covers = topic->has_covers,
                               .position = topic->shown};
}

enum own_answer_kind own_answer_choose(const struct own_answer *answer, const struct own_topic *topic, uint64_t since,
                                       struct own_update *update) {
    if (topic->shown == 0) return OWN_ANSWER_NOT_YET;
    if (answer->from > 0 || !own_list_changes(topic->list, since, topic->shown, &update->changes))
        return OWN_ANSWER_WHOLE;
    update->since = since;
    return OWN_ANSWER_CHANGES;
}

bool own_answer_has_news(const struct own_answer *answer, const struct own_topic *topic,
                         const struct own_update *update) {
    return update->changes.bytes > 0 ||
           (answer->is_second && answer->overrides_since != own_overrides_position(&topic->overrides));
}

static void own_answer_put_frame(struct own_answer *answer, const struct own_update *update,
                                 void (*put)(struct writer *writer, const struct own_update *update)) {
    uint8_t bytes[OWN_FRAME_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    put(&writer, update);
    CHECK(writer_status(&writer) == STATUS_OK);
    text_put(&answer->text, bytes, writer.bytes);
}

static void own_answer_put_end(struct own_answer *answer, const struct own_topic *topic,
                               const struct own_update *update) {
    text_put(&answer->text, update->changes.data, update->changes.bytes);
    own_answer_put_frame(answer, update, own_update_put_end);
    if (answer->is_second)
        own_overrides_put(&topic->overrides, update->topic, answer->overrides_since, &answer->text);
}

void own_answer_put_changes(struct own_answer *answer, const struct own_topic *topic,
                            const struct own_update *update) {
    own_answer_put_frame(answer, update, own_update_put_head);
    own_answer_put_end(answer, topic, update);
}

void own_answer_begin_whole(struct own_answer *answer, const struct own_topic *topic,
                            const struct own_update *update) {
    answer->from = own_list_position(topic->list);
    text_free(&answer->text);
    answer->text.is_unbounded = true;
    own_answer_put_frame(answer, update, own_update_put_head);
}

bool own_answer_put_portion(struct own_answer *answer, const struct own_topic *topic) {
    return own_list_put(topic->list, &answer->cursor, OWN_LISTS_PORTION, &answer->text) &&
           topic->shown == own_list_position(topic->list);
}

bool own_answer_end_whole(struct own_answer *answer, const struct own_topic *topic, struct own_update *update) {
    if (!own_list_changes(topic->list, answer->from, update->position, &update->changes)) return false;
    own_answer_put_end(answer, topic, update);
    return true;
}
