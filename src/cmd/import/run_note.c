#include "cmd/import/run_note.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "cmd/client/evidence.h"
#include "cmd/terminal/screen.h"
#include "text/fields.h"
#include "wire/field.h"
#include "wire/topic.h"

enum { RUN_NOTE_PATIENCE_S = 5, RUN_NOTE_USUAL_PATIENCE_S = 60, RUN_NOTE_PATH_BYTES = 64 + TOPIC_NAME_BYTES_MAX };

void run_note_send(const struct run_result *result) {
    uint8_t bytes[2 + 2 * sizeof(uint64_t)];
    struct writer writer = writer_of(bytes, sizeof bytes);
    writer_put_u8(&writer, result->is_skipped);
    writer_put_u8(&writer, result->is_plain_list);
    writer_put_u64(&writer, result->served);
    writer_put_u64(&writer, result->pause_s);
    confined_tell(CONFINED_RESULT, writer_slice(&writer), slice_of_text(command_last_error()));
}

struct run_result run_note_receive(const struct broker *broker) {
    struct reader reader = channel_reader(&broker->job.result);
    struct run_result result = {0};
    uint8_t is_skipped, is_plain_list;
    if (reader_u8(&reader, &is_skipped) != STATUS_OK || reader_u8(&reader, &is_plain_list) != STATUS_OK ||
        reader_u64(&reader, &result.served) != STATUS_OK || reader_u64(&reader, &result.pause_s) != STATUS_OK)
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

static json_t *run_note_json(const struct run_note *note, const struct run_result *result, int code) {
    json_t *json = json_pack("{s:s, s:b, s:I, s:I}", "kind", note->kind, "repeats", note->repeats, "every",
                             (json_int_t)num_min_u64(note->every_s, UINT32_MAX), "reports",
                             (json_int_t)num_min_u64(result->served, UINT32_MAX));
    evidence_set_text(json, "name", note->name);
    run_note_set_text(json, "origin", note->origin);
    if (code == COMMAND_DONE) return json;
    evidence_set_text(json, "failure", "the run has failed; its output says why");
    run_note_set_text(json, "failure", result->failure);
    return json;
}

void run_note_post(const struct broker *broker, const struct run_note *note, int code) {
    const struct run_result result = run_note_receive(broker);
    char path[RUN_NOTE_PATH_BYTES];
    struct config_detail detail;
    struct reply reply;
    if (broker->client == NULL || !broker->writes || result.is_skipped || code == COMMAND_USAGE ||
        !topic_name_valid(slice_of_text(note->topic)))
        return;
    json_t *json = run_note_json(note, &result, code);
    char *body = json_dumps(json, JSON_COMPACT);
    CHECK(body != NULL);
    run_note_path(note->topic, path);
    client_set_timeout(broker->client, RUN_NOTE_PATIENCE_S);
    if (client_call(broker->client, path, slice_of_text(body), "application/json", &reply, &detail) == STATUS_OK)
        reply_free(&reply);
    client_set_timeout(broker->client, RUN_NOTE_USUAL_PATIENCE_S);
    free(body);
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
