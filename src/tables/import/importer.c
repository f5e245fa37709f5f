/* The engine's caller (import/importer.h). */
#include "import/importer.h"

#include <stdarg.h>
#include <stdio.h>

#include "import/secrets.h"

static void importer_describe(struct importer *importer, enum status status, const char *name, const char *format,
                              va_list arguments) __attribute__((format(printf, 4, 0)));
static void importer_describe(struct importer *importer, enum status status, const char *name, const char *format,
                              va_list arguments) {
    struct import_error error = {.status = status};
    (void)snprintf(error.name, sizeof error.name, "%s", name);
    (void)vsnprintf(error.text, sizeof error.text, format, arguments);
    secrets_hide(error.text);
    importer->error = error;
}

enum status importer_fail(struct importer *importer, enum status status, const char *format, ...) {
    va_list arguments;
    va_start(arguments, format);
    importer_describe(importer, status, status_name(status), format, arguments);
    va_end(arguments);
    return status;
}

enum status importer_fail_as(struct importer *importer, const struct reply *reply, const char *format, ...) {
    va_list arguments;
    va_start(arguments, format);
    importer_describe(importer, STATUS_NOT_ALLOWED, reply_error(reply), format, arguments);
    va_end(arguments);
    return STATUS_NOT_ALLOWED;
}

void importer_note(const struct importer *importer, const char *format, ...) {
    char sentence[IMPORT_SENTENCE_BYTES];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(sentence, sizeof sentence, format, arguments);
    va_end(arguments);
    secrets_hide(sentence);
    importer->ports->note(importer->context, sentence);
}

/* Frees a refusal. */
static enum status importer_accept(struct importer *importer, struct reply *reply, struct reply *ret_reply) {
    if (reply->status >= 200 && reply->status <= 299) {
        *ret_reply = *reply;
        return STATUS_OK;
    }
    (void)importer_fail_as(importer, reply, "%s", reply_detail(reply));
    importer->error.is_members = true;
    reply_free(reply);
    return STATUS_NOT_ALLOWED;
}

enum status importer_demand(struct importer *importer, const char *path, struct slice body, const char *content_type,
                            struct reply *ret_reply) {
    struct config_detail detail;
    struct reply reply;
    enum status status = client_call(importer->client, path, body, content_type, &reply, &detail);
    if (status != STATUS_OK) return importer_fail(importer, status, "%s", detail.text);
    return importer_accept(importer, &reply, ret_reply);
}

enum status importer_demand_text(struct importer *importer, const char *path, struct slice body,
                                 const char *content_type, struct reply *ret_reply) {
    struct config_detail detail;
    struct reply reply;
    enum status status = client_call_text(importer->client, path, body, content_type, &reply, &detail);
    if (status != STATUS_OK) return importer_fail(importer, status, "%s", detail.text);
    return importer_accept(importer, &reply, ret_reply);
}

enum status importer_get(struct importer *importer, const char *path, struct reply *ret_reply) {
    return importer_demand(importer, path, slice_of(NULL, 0), NULL, ret_reply);
}

enum status importer_get_topics(struct importer *importer, const char *name, struct reply *ret_reply) {
    TRY(importer_get(importer, "/v1/topics", ret_reply));
    const json_t *topics = json_object_get(ret_reply->json, "topics");
    if (name == NULL || !json_is_true(json_object_get(ret_reply->json, "recovering"))) return STATUS_OK;
    for (size_t i = 0; i < json_array_size(topics); i++)
        if (strcmp(reply_text(json_array_get(topics, i), "topic", ""), name) == 0) return STATUS_OK;
    reply_free(ret_reply);
    return importer_fail(importer, STATUS_BUSY,
                         "this member is recovering or catching up, and may not have the topic yet; try again");
}

enum status importer_find_rounds(struct importer *importer, const char *name, json_t **ret_topic) {
    struct reply reply = {0};
    TRY(importer_get_topics(importer, name, &reply));
    const json_t *topics = json_object_get(reply.json, "topics");
    for (size_t i = 0; i < json_array_size(topics); i++) {
        json_t *topic = json_array_get(topics, i);
        if (strcmp(reply_text(topic, "topic", ""), name) == 0 &&
            strcmp(reply_text(topic, "kind", "list"), "list") != 0)
            *ret_topic = json_incref(topic);
    }
    reply_free(&reply);
    return STATUS_OK;
}

// NOLINTNEXTLINE(readability-non-const-parameter): the port's signature.
static void importer_drop_note(void *context, char *sentence) { (void)context, (void)sentence; }

static bool importer_goes_on(void) { return false; }

const struct importer_ports *importer_quiet_ports(void) {
    static const struct importer_ports ports = {
        .note = importer_drop_note, .is_interrupted = importer_goes_on, .result = json_decref};
    return &ports;
}
