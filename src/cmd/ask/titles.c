/* Asks the questions of a file (cmd/ask/titles.h).
 *
 * Invariant: nothing is sent unless every line is usable, and the Nth line of the output is the id of the file's Nth. */
#include "cmd/ask/titles.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "cli/client/client.h"
#include "cli/terminal/screen.h"
#include "client/submission.h"
#include "home/keys.h"
#include "import/submit/deliver.h"
#include "tables_cli/engine.h"
#include "text/text.h"
#include "wire/field.h"

/* The file has room for more questions than a group's state. A list is overtaken once by other askers, and once by a change of members. */
enum { TITLES_FILE_BYTES_MAX = 256 << 20, TITLES_TRIES = 3 };

struct titles {
    struct engine_run run;
    struct delivery delivery;
    const char *name;
    json_t *question;
    struct slice rest;
    size_t done; /* lines whose ids are printed */
};

/* False if the next line is unusable. Without a tab, the subject has no bytes. */
static bool titles_take_line(struct slice *rest, struct slice *ret_title, struct slice *ret_subject) {
    const uint8_t *end = memchr(rest->data, '\n', rest->bytes);
    struct slice line = slice_of(rest->data, end != NULL ? (size_t)(end - rest->data) : rest->bytes);
    *rest = slice_of(rest->data + line.bytes + (end != NULL), rest->bytes - line.bytes - (end != NULL));
    if (line.bytes > 0 && line.data[line.bytes - 1] == '\r') line.bytes--;
    const uint8_t *tab = memchr(line.data, '\t', line.bytes);
    *ret_title = slice_of(line.data, tab != NULL ? (size_t)(tab - line.data) : line.bytes);
    *ret_subject = tab != NULL ? slice_of(tab + 1, line.bytes - ret_title->bytes - 1) : slice_of(NULL, 0);
    return field_text_valid(*ret_title, TITLE_BYTES_MAX) &&
           (tab == NULL || field_text_valid(*ret_subject, SUBJECT_BYTES_MAX));
}

static enum status titles_read(struct titles *titles, const char *path, char *text) {
    struct importer *importer = &titles->run.importer;
    struct config_detail detail;
    struct slice title, subject;
    size_t bytes, line = 1;
    enum status status = file_read_piped(path, text, TITLES_FILE_BYTES_MAX, &bytes, &detail);
    if (status == STATUS_OK) status = file_decode(path, text, TITLES_FILE_BYTES_MAX, &bytes, &detail);
    if (status != STATUS_OK) return importer_fail(importer, status, "%s", detail.text);
    titles->rest = slice_of(text, bytes);
    for (struct slice rest = titles->rest; rest.bytes > 0; line++)
        if (!titles_take_line(&rest, &title, &subject))
            return importer_fail(
                importer, STATUS_BAD_FORMAT,
                "%s:%zu: expected a title of 1 to %d bytes, and after a tab any subject of 1 to %d, in UTF-8 without control characters; nothing was asked",
                titles->name, line, TITLE_BYTES_MAX, SUBJECT_BYTES_MAX);
    return bytes > 0 ? STATUS_OK : importer_fail(importer, STATUS_NOT_FOUND, "%s has no titles", titles->name);
}

static int titles_put_json(const char *text, size_t bytes, void *body) {
    text_put(body, text, bytes);
    return 0;
}

/* Spells the next lines, and returns their count. */
static size_t titles_put_list(struct titles *titles, struct text *body) {
    struct slice title, subject;
    size_t count = 0;
    for (; count < SUBMISSION_ASKS_MAX && body->bytes < DELIVER_BYTES && titles->rest.bytes > 0; count++) {
        (void)titles_take_line(&titles->rest, &title, &subject);
        MUST(json_object_set_new(titles->question, "title", json_stringn((const char *)title.data, title.bytes)));
        (void)json_object_del(titles->question, "subject");
        if (subject.bytes > 0)
            MUST(json_object_set_new(titles->question, "subject",
                                     json_stringn((const char *)subject.data, subject.bytes)));
        MUST(json_dump_callback(titles->question, titles_put_json, body, JSON_COMPACT));
        text_put_text(body, "\n");
    }
    CHECK(!body->failed);
    return count;
}

static const json_t *titles_first_refusal(const struct reply *reply) {
    return json_array_get(json_object_get(reply->json, "refusals"), 0);
}

static enum status titles_post(struct titles *titles, struct slice body, struct reply *ret_reply) {
    char path[64];
    (void)snprintf(path, sizeof path, "questions?ack=%s", titles->delivery.ack);
    for (int tries = 1;; tries++) {
        TRY(deliver_post(&titles->delivery, path, body, ret_reply));
        if (tries == TITLES_TRIES ||
            !submission_is_overtaken(reply_text(titles_first_refusal(ret_reply), "error", "")))
            return STATUS_OK;
        reply_free(ret_reply);
    }
}

static enum status titles_judge(struct titles *titles, const struct reply *reply, size_t count) {
    struct importer *importer = &titles->run.importer;
    const char *rest = titles->done > 0 ? "; the lines with an id were asked, and it is safe to ask them again" : "";
    if (json_object_get(reply->json, "line") != NULL)
        return importer_fail_as(importer, reply, "%s:%zu: %s%s", titles->name,
                                titles->done + (size_t)reply_whole(reply->json, "line"), reply_detail(reply), rest);
    if (!deliver_is_taken(reply)) return importer_fail_as(importer, reply, "%s%s", reply_detail(reply), rest);
    if (reply_whole(reply->json, "refused") != 0)
        return importer_fail(importer, STATUS_CONFLICT, "the group has refused some of the questions: %s%s",
                             reply_text(titles_first_refusal(reply), "detail", "?"), rest);
    if (json_array_size(json_object_get(reply->json, "questions")) != count)
        return importer_fail(importer, STATUS_BAD_FORMAT, "the member's answer does not have %zu questions", count);
    if (!evidence_ack_reached(reply_text(reply->json, "ack", "local"), titles->delivery.ack))
        return importer_fail(
            importer, STATUS_UNAVAILABLE,
            "%s:%zu: the next questions are saved but not %s yet (see: credimus status); run this again for their ids",
            titles->name, titles->done + 1, titles->delivery.ack);
    return STATUS_OK;
}

static void titles_print(struct titles *titles, const json_t *answer) {
    const json_t *asked = json_object_get(answer, "questions");
    const char *warning = reply_text(answer, "warning", NULL);
    for (size_t i = 0; i < json_array_size(asked); i++, titles->done++) {
        if (titles->run.invocation->json)
            reply_print(json_array_get(asked, i));
        else
            (void)puts(screen_name(reply_text(json_array_get(asked, i), "question", "?")));
    }
    if (warning != NULL && !titles->delivery.has_warned) importer_note(&titles->run.importer, "warning: %s", warning);
    titles->delivery.has_warned |= warning != NULL;
}

static enum status titles_ask_list(struct titles *titles) {
    struct text body = {0};
    struct reply reply;
    const size_t count = titles_put_list(titles, &body);
    enum status status = titles_post(titles, slice_of(body.data, body.bytes), &reply);
    text_free(&body);
    TRY(status);
    status = titles_judge(titles, &reply, count);
    if (status == STATUS_OK) titles_print(titles, reply.json);
    reply_free(&reply);
    return status;
}

int titles_ask(const struct invocation *invocation, const char *path, json_t *question, const char *ack) {
    const bool is_piped = strcmp(path, "-") == 0;
    struct titles titles = {.name = is_piped ? INPUT_STANDARD : path, .question = question};
    char *text = malloc(TITLES_FILE_BYTES_MAX);
    CHECK(text != NULL);
    engine_begin(invocation, &titles.run);
    int code = engine_exit(&titles.run, titles_read(&titles, is_piped ? "/dev/stdin" : path, text));
    if (code == COMMAND_DONE) code = engine_connect(&titles.run);
    if (code == COMMAND_DONE) titles.delivery = deliver_begin(&titles.run.importer, ack);
    while (code == COMMAND_DONE && titles.rest.bytes > 0) code = engine_exit(&titles.run, titles_ask_list(&titles));
    client_close(titles.run.importer.client);
    free(text);
    return code;
}
