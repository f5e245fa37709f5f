#include "cli/client/markings.h"

#include <stdio.h>

#include "cli/client/client.h"
#include "cli/terminal/output.h"
#include "subject/title.h"

void markings_note_name(const char *name) { output_mark(marking_named(name, MARKING_RED), false); }

void markings_note_topic(struct client *client, struct slice topic) {
    char path[sizeof "/v1/topics/" + TOPIC_NAME_BYTES_MAX];
    (void)snprintf(path, sizeof path, "/v1/topics/%.*s", (int)topic.bytes, (const char *)topic.data);
    json_t *terms = client_peek(client, path);
    markings_note_name(reply_text(terms, "marking", NULL));
    json_decref(terms);
}

void markings_note_question(struct client *client, struct slice topic, struct slice title) {
    if (topic.bytes > 0)
        markings_note_topic(client, topic);
    else
        output_mark(marking_take_from_title(&title), false);
}
