/* The member's reports in a topic (import/submit/held.h). */
#include "import/submit/held.h"

#include <limits.h>
#include <stdio.h>
#include <unistd.h>

#include "crypto/sha256.h"
#include "wire/topic.h"

/* Pauses grow by a millisecond each time, which makes half a minute. */
enum { HELD_PAUSES_MAX = 250, HELD_PATH_BYTES = 256 + 3 * OBSERVATION_BYTES_MAX };

enum status held_look_up(const struct destination *destination, struct slice lines, struct reply *ret_reply) {
    char path[HELD_PATH_BYTES];
    (void)snprintf(path, sizeof path, "/v1/topics/%s/reports", destination->topic);
    enum status code = importer_demand(destination->importer, path, lines, "text/plain", ret_reply);
    if (code != STATUS_OK || lines.bytes == 0 || json_array_size(json_object_get(ret_reply->json, "subjects")) > 0)
        return code;
    reply_free(ret_reply);
    return importer_fail(destination->importer, STATUS_BAD_FORMAT, "the answer to %s has no subjects", path);
}

/* What others submit through the member meanwhile is not waited for. */
enum status held_settle(const struct destination *destination) {
    long long awaited = LLONG_MAX;
    uint64_t since_ms = client_now_ms();
    for (unsigned pauses = 1; pauses <= HELD_PAUSES_MAX && !importer_is_interrupted(destination->importer);
         pauses++) {
        struct reply reply;
        enum status code = held_look_up(destination, slice_of_text(""), &reply);
        if (code != STATUS_OK) return code;
        if (reply_whole(reply.json, "submitted_seq") < awaited) awaited = reply_whole(reply.json, "submitted_seq");
        if (json_is_true(json_object_get(reply.json, "recovering"))) awaited = LLONG_MAX;
        bool is_settled = reply_whole(reply.json, "executed_seq") >= awaited;
        reply_free(&reply);
        if (is_settled) return STATUS_OK;
        client_waits_for(destination->importer->client, "the group to commit this member's earlier reports",
                         since_ms);
        (void)usleep(1000 * pauses);
    }
    return importer_fail(
        destination->importer, STATUS_UNAVAILABLE,
        "the group has not committed this member's earlier reports (see: credimus status); nothing was submitted");
}

enum status held_each(const struct destination *destination, const char *observation, own_page_visit *visit,
                      void *context) {
    char path[HELD_PATH_BYTES];
    char escaped[3 * OBSERVATION_BYTES_MAX + 1];
    path_escape(observation, escaped);
    size_t bytes =
        (size_t)snprintf(path, sizeof path, "/v1/topics/%s/reports?observation=%s", destination->topic, escaped);
    enum status code = held_settle(destination);
    for (bool has_more = code == STATUS_OK; has_more;) {
        struct reply reply;
        struct slice next = slice_of_text("");
        code = importer_get_text(destination->importer, path, &reply);
        if (code != STATUS_OK) break;
        struct json json = json_of((uint8_t *)reply.text, reply.bytes);
        code = own_page_read(&json, visit, context, &next);
        if (code != STATUS_OK)
            code = importer_fail(destination->importer, code, "the answer to %s can't be read: %s", path,
                                 status_text(code));
        has_more = next.bytes > 0;
        if (has_more)
            (void)snprintf(path + bytes, sizeof path - bytes, "&cursor=%.*s", (int)next.bytes,
                           (const char *)next.data);
        reply_free(&reply);
    }
    return code;
}

const json_t *held_report(const json_t *subject, const char *observation) {
    const json_t *reports = json_object_get(subject, "reports");
    char tag[2 * OBSERVATION_TAG_BYTES + 1];
    struct hash hash;
    sha256_of(slice_of_text(observation), &hash);
    bytes_to_hex(hash.bytes, OBSERVATION_TAG_BYTES, tag);
    for (size_t i = 0; i < json_array_size(reports); i++)
        if (strcmp(reply_text(json_array_get(reports, i), "tag", ""), tag) == 0) return json_array_get(reports, i);
    return NULL;
}
