#include "cmd/watch/watch_entries.h"

#include <inttypes.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>

#include "cli/command.h"
#include "wire/lists/delta.h"

struct watch_page {
    struct record_topic topic;
    struct filter *filter;
    uint64_t since, height;
};

static json_t *watch_entries_text(struct slice text) { return json_stringn((const char *)text.data, text.bytes); }

/* Only the last line of a height moves the position, so that whoever goes on from any line loses nothing. */
static void watch_entries_put(const struct watch_page *page, json_t *subject, json_t *fields, bool is_last) {
    json_t *line = json_pack("{s:o, s:o}", "topic", watch_entries_text(page->topic.name), "subject", subject);
    (void)json_object_update_new(line, fields);
    (void)json_object_update_new(line, json_pack("{s:b, s:I, s:o}", "covers", record_topic_has_covers(&page->topic),
                                                 "height", (json_int_t)page->height, "position",
                                                 json_sprintf("%" PRIu64, is_last ? page->height : page->since)));
    command_print_json(line, JSON_ENSURE_ASCII);
}

static const char *watch_entries_standing(enum list_place place, bool is_left_out) {
    if (place == LIST_LISTED) return is_left_out ? "left_out" : "listed";
    return place == LIST_DISPUTED ? "disputed" : "unlisted";
}

static json_t *watch_entries_describe(struct filter *filter, const struct list_entry *entry) {
    struct subject subject;
    enum filter_reason reason = filter_judge(filter, entry->subject, &subject);
    bool is_left_out = reason != FILTER_PASSES;
    const char *below = NULL;
    if (entry->below.is_said)
        below = watch_entries_standing(entry->below.place, is_left_out || filter_is_suffix(filter, subject.text));
    json_t *fields =
        json_pack("{s:s, s:s?, s:I}", "standing", watch_entries_standing(list_entry_place(entry), is_left_out),
                  "below", below, "support", (json_int_t)entry->support);
    if (is_left_out && list_entry_place(entry) == LIST_LISTED)
        (void)json_object_set_new(
            fields, "left_out",
            json_pack("{s:s, s:s}", "reason", filter_reason_name(reason), "detail", filter_reason_words(reason)));
    return fields;
}

static void watch_entries_put_delta(const struct watch_page *page, struct slice rest) {
    for (struct delta_change change; rest.bytes > 0 && delta_next_change(&rest, &change) == STATUS_OK;)
        watch_entries_put(page, watch_entries_text(change.subject),
                          change.text.bytes > 0 ? watch_entries_describe(page->filter, &change.entry)
                                                : json_pack("{s:s}", "standing", "gone"),
                          rest.bytes == 0);
}

static void watch_entries_put_whole(const struct watch_page *page, struct slice rest) {
    struct list_entry entry;
    watch_entries_put(page, json_null(), json_pack("{s:s}", "standing", "reset"), rest.bytes == 0);
    for (struct slice text; rest.bytes > 0 && certificate_next_entry(&rest, &text, &entry) == STATUS_OK;)
        watch_entries_put(page, watch_entries_text(entry.subject), watch_entries_describe(page->filter, &entry),
                          rest.bytes == 0);
}

static enum status watch_entries_read(struct slice answer, uint8_t *scratch, struct watch_page *page) {
    struct delta delta = {.certificate = answer};
    struct certificate certificate;
    struct record_state state;
    bool is_delta = delta_is_named(answer);
    if (is_delta) TRY(delta_read(answer, scratch, CERTIFICATE_BYTES_MAX, &delta));
    TRY(certificate_read(delta.certificate, scratch, CERTIFICATE_BYTES_MAX, &certificate));
    if (certificate.claim != CLAIM_LIST) return STATUS_BAD_FORMAT;
    TRY(record_topic_read(certificate.tries.topic, &page->topic));
    TRY(record_state_read(certificate.state, &state));
    page->height = state.height;
    if (is_delta)
        watch_entries_put_delta(page, delta.changes);
    else
        watch_entries_put_whole(page, certificate.entries);
    return STATUS_OK;
}

enum status watch_entries_print(struct slice answer, uint64_t since, struct filter *filter, uint64_t *ret_height) {
    struct watch_page page = {.filter = filter, .since = since};
    uint8_t *scratch = malloc(CERTIFICATE_BYTES_MAX);
    enum status status = scratch != NULL ? watch_entries_read(answer, scratch, &page) : STATUS_TOO_LARGE;
    free(scratch);
    *ret_height = page.height;
    return status;
}
