/* Submits questions and evidence. */
#include "cli/client/evidence.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/decimal.h"
#include "base/num.h"
#include "cli/options.h"
#include "codec/base64.h"
#include "home/keys.h"
#include "text/fields.h"

json_t *evidence_list(const char *text, char separator) {
    if (text == NULL) return NULL;
    json_t *list = json_array();
    for (;;) {
        const char *end = strchrnul(text, separator);
        json_t *part = json_stringn(text, (size_t)(end - text));
        /* JSON can't hold invalid UTF-8, so send an empty string, which the member refuses. */
        MUST(json_array_append_new(list, part != NULL ? part : json_string("")));
        if (*end == '\0') return list;
        text = end + 1;
    }
}

/* An unparsable duration is passed on unchanged, for the member to explain. */
void evidence_set_duration(json_t *object, const char *name, const char *text) {
    char seconds[32] = "";
    struct writer writer = writer_of(seconds, sizeof seconds - 1);
    uint64_t duration_us;
    bool is_duration = text != NULL && options_duration(text, &duration_us) == STATUS_OK;
    if (is_duration) decimal_put(&writer, (int64_t)duration_us, 6);
    evidence_set_text(object, name, is_duration ? seconds : text);
}

void evidence_set_content_bytes(json_t *object, struct slice content) {
    size_t characters = base64_encoded_bytes(content.bytes);
    char *text = malloc(characters + 1);
    CHECK(text != NULL);
    base64_encode(content, text);
    MUST(json_object_set_new(object, "content_base64", json_stringn(text, characters)));
    free(text);
}

enum status evidence_set_content(json_t *object, const char *path, struct config_detail *ret_detail) {
    static uint8_t content[CONTENT_BYTES_MAX];
    size_t bytes;
    TRY(file_read_piped(path, content, sizeof content, &bytes, ret_detail));
    evidence_set_content_bytes(object, slice_of(content, bytes));
    return STATUS_OK;
}

/* With 15 digits, a number that came from a file is sent as it was written. */
int evidence_post(struct client *client, const char *path, const json_t *object, struct reply *ret_reply) {
    char *text = json_dumps(object, JSON_COMPACT | JSON_REAL_PRECISION(15));
    CHECK(text != NULL);
    int code = client_demand(client, path, slice_of_text(text), "application/json", ret_reply);
    free(text);
    return code;
}

int evidence_print_accepted(const struct invocation *invocation, const struct reply *reply, const char *wanted) {
    const char *reached = reply_text(reply->json, "ack", "local");
    bool enough = evidence_ack_reached(reached, wanted);
    if (invocation->json) {
        reply_print(reply->json);
    } else if (reply_whole(reply->json, "late") > 0) {
        (void)printf("skipped\n");
    } else if (reply_whole(reply->json, "seq") == 0) {
        (void)printf("accepted before\n");
    } else {
        (void)printf("accepted: %s, batch %lld item %lld\n", evidence_ack_text(reached),
                     reply_whole(reply->json, "seq"), reply_whole(reply->json, "index"));
    }
    const char *warning = reply_text(reply->json, "warning", NULL);
    if (warning != NULL && !invocation->json) {
        (void)fflush(stdout);
        (void)fprintf(stderr, "credimus %s: %s\n", invocation->command->name, warning);
    }
    if (!enough && !invocation->json) {
        (void)fprintf(stderr, "credimus %s: stored, but not %s yet (see: credimus status)\n",
                      invocation->command->name, wanted);
    }
    return enough ? COMMAND_DONE : COMMAND_REFUSED;
}

int evidence_set_target(const struct invocation *invocation, json_t *object) {
    char question[QUESTION_TEXT_BYTES];
    if (json_object_get(object, "topic") != NULL) {
        evidence_set_text(object, "subject", invocation->arguments[1]);
        return options_check_topic(invocation, reply_text(object, "topic", ""));
    }
    int code = question_parse(invocation, invocation->arguments[1], question);
    if (code == COMMAND_DONE) evidence_set_text(object, "question", question);
    return code;
}

static int evidence_post_item(const struct invocation *invocation, const char *route, uint32_t option_ack,
                              json_t *object) {
    char path[64];
    const char *ack;
    struct client *client;
    struct reply reply;
    int code = evidence_set_target(invocation, object);
    if (code == COMMAND_DONE) code = option_word(invocation, option_ack, evidence_acks, "committed", &ack);
    if (code == COMMAND_DONE) code = client_open(invocation, invocation->arguments[0], true, &client);
    if (code != COMMAND_DONE) return code;
    (void)snprintf(path, sizeof path, "/v1/%s?ack=%s", route, ack);
    code = evidence_post(client, path, object, &reply);
    if (code == COMMAND_DONE) {
        code = evidence_print_accepted(invocation, &reply, ack);
        reply_free(&reply);
    }
    client_close(client);
    return code;
}

int evidence_say(const struct invocation *invocation, const char *route, uint32_t option_ack, json_t *object) {
    int code = evidence_post_item(invocation, route, option_ack, object);
    json_decref(object);
    return code;
}
