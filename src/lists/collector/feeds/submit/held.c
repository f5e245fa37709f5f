/* The member's reports in a topic (feeds/submit/held.h). */
#include "feeds/submit/held.h"

#include <limits.h>
#include <stdio.h>
#include <unistd.h>

#include "crypto/sha256.h"
#include "wire/topic.h"

/* Pauses grow by a millisecond each time, which makes half a minute. */
enum { HELD_PAUSES_MAX = 250, HELD_PATH_BYTES = 256 + 3 * OBSERVATION_BYTES_MAX };

static void held_put_path(const struct destination *destination, char ret_path[HELD_PATH_BYTES]) {
    (void)snprintf(ret_path, HELD_PATH_BYTES, "/v1/topics/%s/reports", destination->topic);
}

void held_free(struct held_answer *answer) {
    own_page_free(&answer->page);
    reply_free(&answer->reply);
}

/* A body makes it a POST. */
static enum status held_ask(struct importer *importer, const char *path, struct slice body,
                            struct held_answer *ret_answer) {
    TRY(importer_demand_text(importer, path, body, body.data != NULL ? "text/plain" : NULL, &ret_answer->reply));
    struct json json = json_of((uint8_t *)ret_answer->reply.text, ret_answer->reply.bytes);
    enum status status = own_page_read(&json, &ret_answer->page);
    if (status == STATUS_OK) return STATUS_OK;
    held_free(ret_answer);
    return importer_fail(importer, status, "the answer to %s can't be read: %s", path, status_text(status));
}

enum status held_look_up(const struct destination *destination, struct slice lines, struct held_answer *ret_answer) {
    char path[HELD_PATH_BYTES];
    held_put_path(destination, path);
    TRY(held_ask(destination->importer, path, lines, ret_answer));
    if (lines.bytes == 0 || ret_answer->page.count > 0) return STATUS_OK;
    held_free(ret_answer);
    return importer_fail(destination->importer, STATUS_BAD_FORMAT, "the answer to %s has no subjects", path);
}

/* What others submit through the member meanwhile is not waited for. */
enum status held_settle(const struct destination *destination) {
    char path[HELD_PATH_BYTES];
    long long awaited = LLONG_MAX;
    held_put_path(destination, path);
    uint64_t since_ms = client_now_ms();
    for (unsigned pauses = 1; pauses <= HELD_PAUSES_MAX && !importer_is_interrupted(destination->importer);
         pauses++) {
        struct reply reply;
        enum status code = importer_demand(destination->importer, path, slice_of_text(""), "text/plain", &reply);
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

enum status held_each(const struct destination *destination, const char *observation, held_visit *visit,
                      void *context) {
    char path[HELD_PATH_BYTES];
    char escaped[3 * OBSERVATION_BYTES_MAX + 1];
    path_escape(observation, escaped);
    size_t bytes =
        (size_t)snprintf(path, sizeof path, "/v1/topics/%s/reports?observation=%s", destination->topic, escaped);
    TRY(held_settle(destination));
    for (bool has_more = true; has_more;) {
        struct held_answer answer;
        TRY(held_ask(destination->importer, path, slice_of(NULL, 0), &answer));
        struct slice next = answer.page.next;
        visit(context, &answer.page);
        has_more = next.bytes > 0;
        (void)snprintf(path + bytes, sizeof path - bytes, "&cursor=%.*s", (int)next.bytes, (const char *)next.data);
        held_free(&answer);
    }
    return STATUS_OK;
}

const struct own_page_report *held_report(const struct own_page *page, const struct own_page_subject *subject,
                                          const char *observation) {
    char tag[2 * OBSERVATION_TAG_BYTES + 1];
    struct hash hash;
    sha256_of(slice_of_text(observation), &hash);
    bytes_to_hex(hash.bytes, OBSERVATION_TAG_BYTES, tag);
    for (size_t i = subject->from; i < subject->to; i++)
        if (slice_equal(page->reports[i].tag, slice_of_text(tag))) return &page->reports[i];
    return NULL;
}
