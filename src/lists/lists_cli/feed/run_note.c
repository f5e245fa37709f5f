#include "lists_cli/feed/run_note.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "cli/client/evidence.h"
#include "cli/terminal/screen.h"
#include "import/secrets.h"
#include "text/fields.h"
#include "wire/field.h"
#include "wire/topic.h"

enum { RUN_NOTE_PATIENCE_S = 5, RUN_NOTE_USUAL_PATIENCE_S = 60, RUN_NOTE_PATH_BYTES = 64 + TOPIC_NAME_BYTES_MAX };

void run_note_send(const struct run_result *result) {
    uint8_t bytes[sizeof *result];
    struct writer writer = writer_of(bytes, sizeof bytes);
    writer_put_u8(&writer, result->is_skipped);
    writer_put_u8(&writer, result->is_plain_list);
    writer_put_u64(&writer, result->served);
    writer_put_u64(&writer, result->pause_s);
    writer_put_u8(&writer, result->needs_network);
    writer_put_u8(&writer, result->has_worked);
    const struct set_support *support = &result->support;
    const uint64_t numbers[] = {support->entries, support->paired, support->pair[0], support->pair[1],
                                support->orphaned};
    for (size_t i = 0; i < sizeof numbers / sizeof *numbers; i++) writer_put_u64(&writer, numbers[i]);
    writer_put_u8(&writer, (uint8_t)result->lists_count);
    for (const struct set_list_state *list = result->lists; list < result->lists + result->lists_count; list++) {
        writer_put_u64(&writer, list->entries);
        writer_put_u64(&writer, list->success_s);
        writer_put(&writer, list->name, strlen(list->name) + 1);
        writer_put(&writer, list->failure, strlen(list->failure) + 1);
        writer_put(&writer, list->notice, strlen(list->notice) + 1);
    }
    confined_tell(CONFINED_RESULT, writer_slice(&writer), slice_of_text(command_last_error()));
}

static enum status run_note_take_lists(struct reader *reader, struct run_result *result) {
    struct set_support *support = &result->support;
    uint64_t *const numbers[] = {&support->entries, &support->paired, &support->pair[0], &support->pair[1],
                                 &support->orphaned};
    uint8_t count, needs_network, has_worked;
    TRY(reader_u8(reader, &needs_network));
    TRY(reader_u8(reader, &has_worked));
    result->needs_network = needs_network != 0;
    result->has_worked = has_worked != 0;
    for (size_t i = 0; i < sizeof numbers / sizeof *numbers; i++) TRY(reader_u64(reader, numbers[i]));
    TRY(reader_u8(reader, &count));
    if (count > LIST_SET_MAX) return STATUS_TOO_MANY;
    for (struct set_list_state *list = result->lists; list < result->lists + count; list++) {
        const char *name, *failure, *notice;
        TRY(reader_u64(reader, &list->entries));
        TRY(reader_u64(reader, &list->success_s));
        TRY(channel_take_text(reader, &name));
        TRY(channel_take_text(reader, &failure));
        TRY(channel_take_text(reader, &notice));
        (void)snprintf(list->notice, sizeof list->notice, "%s", notice);
        (void)snprintf(list->name, sizeof list->name, "%s", name);
        (void)snprintf(list->failure, sizeof list->failure, "%s", failure);
    }
    result->lists_count = count;
    return STATUS_OK;
}

struct run_result run_note_receive(const struct broker *broker) {
    struct reader reader = channel_reader(&broker->job.result);
    struct run_result result = {0};
    uint8_t is_skipped, is_plain_list;
    if (reader_u8(&reader, &is_skipped) != STATUS_OK || reader_u8(&reader, &is_plain_list) != STATUS_OK ||
        reader_u64(&reader, &result.served) != STATUS_OK || reader_u64(&reader, &result.pause_s) != STATUS_OK ||
        run_note_take_lists(&reader, &result) != STATUS_OK)
        return (struct run_result){0};
    result.is_skipped = is_skipped != 0;
    result.is_plain_list = is_plain_list != 0;
    memcpy(result.failure, reader.data, num_min_size(reader.bytes, RUN_NOTE_TEXT_BYTES));
    return result;
}

/* Cut to what the member takes. */
static void run_note_set_text(json_t *note, const char *name, const char *text) {
    char cleaned[RUN_NOTE_TEXT_BYTES + 1];
    (void)screen_cleaned(text, cleaned, sizeof cleaned);
    if (field_text_valid(slice_of_text(cleaned), RUN_NOTE_TEXT_BYTES)) evidence_set_text(note, name, cleaned);
}

static void run_note_path(const char *topic, char ret_path[RUN_NOTE_PATH_BYTES]) {
    (void)snprintf(ret_path, RUN_NOTE_PATH_BYTES, "/v1/topics/%s/sources", topic);
}

/* With --every, the child may have read a newer description of the set than its parent. */
static json_t *run_note_lists(const struct list_set *set, const struct run_result *result) {
    json_t *lists = json_array();
    for (const struct set_list_state *state = result->lists; state < result->lists + result->lists_count; state++) {
        json_t *json =
            json_pack("{s:s, s:I, s:I}", "name", "?", "entries", (json_int_t)num_min_u64(state->entries, UINT32_MAX),
                      "last_success", (json_int_t)num_min_u64(state->success_s, UINT32_MAX));
        run_note_set_text(json, "name", state->name);
        run_note_set_text(json, "failure", state->failure);
        run_note_set_text(json, "notice", state->notice);
        for (const struct set_list *list = set->lists; list < set->lists + set->count; list++) {
            char origin[RUN_NOTE_TEXT_BYTES + 1];
            if (strcmp(list->name, state->name) != 0) continue;
            secrets_name_place(list->place, origin, sizeof origin);
            run_note_set_text(json, "origin", origin);
            run_note_set_text(json, "publisher", list->publisher != NULL ? list->publisher : "");
            run_note_set_text(json, "terms", list->terms != NULL ? list->terms : "");
        }
        MUST(json_array_append_new(lists, json));
    }
    return lists;
}

static json_t *run_note_support(const struct run_result *result) {
    const struct set_support *support = &result->support;
    json_t *json = json_pack("{s:I, s:I}", "entries", (json_int_t)num_min_u64(support->entries, UINT32_MAX),
                             "orphaned", (json_int_t)num_min_u64(support->orphaned, UINT32_MAX));
    if (support->paired == 0 || num_max_u64(support->pair[0], support->pair[1]) >= result->lists_count) return json;
    MUST(json_object_set_new(json, "paired", json_integer((json_int_t)num_min_u64(support->paired, UINT32_MAX))));
    run_note_set_text(json, "first", result->lists[support->pair[0]].name);
    run_note_set_text(json, "second", result->lists[support->pair[1]].name);
    return json;
}

static json_t *run_note_json(const struct run_note *note, const struct run_result *result, int code) {
    json_t *json = json_pack("{s:s, s:b, s:I, s:I}", "kind", note->kind, "repeats", note->repeats, "every",
                             (json_int_t)num_min_u64(note->every_s, UINT32_MAX), "reports",
                             (json_int_t)num_min_u64(result->served, UINT32_MAX));
    evidence_set_text(json, "name", note->name);
    run_note_set_text(json, "origin", note->origin);
    if (note->set != NULL && result->lists_count > 0)
        MUST(json_object_set_new(json, "lists", run_note_lists(note->set, result)));
    if (note->set != NULL && result->support.entries > 0)
        MUST(json_object_set_new(json, "support", run_note_support(result)));
    if (code == COMMAND_DONE) return json;
    if (result->has_worked) MUST(json_object_set_new(json, "worked", json_true()));
    evidence_set_text(json, "failure", "the run has failed; its output says why");
    run_note_set_text(json, "failure", result->failure);
    return json;
}

/* A note that is lost does not fail the run. */
static void run_note_call(struct client *client, const char *topic, const json_t *json) {
    char path[RUN_NOTE_PATH_BYTES];
    struct config_detail detail;
    struct reply reply = {0};
    char *body = json_dumps(json, JSON_COMPACT);
    CHECK(body != NULL);
    run_note_path(topic, path);
    if (client_call(client, path, slice_of_text(body), "application/json", &reply, &detail) == STATUS_OK)
        reply_free(&reply);
    free(body);
}

void run_note_post(const struct broker *broker, const struct run_note *note, int code) {
    const struct run_result result = run_note_receive(broker);
    if (broker->client == NULL || !broker->writes || result.is_skipped ||
        (code == COMMAND_USAGE && (note->set == NULL || note->set->slips + result.lists_count == 0)) ||
        !topic_name_valid(slice_of_text(note->topic)))
        return;
    json_t *json = run_note_json(note, &result, code);
    client_set_timeout(broker->client, RUN_NOTE_PATIENCE_S);
    run_note_call(broker->client, note->topic, json);
    client_set_timeout(broker->client, RUN_NOTE_USUAL_PATIENCE_S);
    json_decref(json);
}

int run_note_remove(struct client *client, const char *topic, const char *name) {
    char path[RUN_NOTE_PATH_BYTES];
    struct reply reply;
    json_t *json = json_pack("{s:b}", "removed", true);
    evidence_set_text(json, "name", name);
    run_note_path(topic, path);
    int code = evidence_post(client, path, json, &reply);
    if (code == COMMAND_DONE) reply_free(&reply);
    json_decref(json);
    return code;
}
