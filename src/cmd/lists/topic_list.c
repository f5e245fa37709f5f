/* The entries are filtered here rather than by the member, so that allow lists never leave this machine. */
#include "cmd/lists/topic_list.h"

#include "cmd/lists/list_output.h"
#include "cmd/options.h"
#include "wire/line.h"

int topic_list_get(const struct invocation *invocation, const char *topic, const char *resource,
                   struct reply *ret_reply) {
    char path[128];
    struct client *client;
    int code = options_check_topic(invocation, topic);
    if (code == COMMAND_DONE) code = client_open(invocation, invocation->arguments[0], false, &client);
    if (code != COMMAND_DONE) return code;
    (void)snprintf(path, sizeof path, "/v1/topics/%s%s", topic, resource);
    code = client_get(client, path, ret_reply);
    client_close(client);
    return code;
}

static enum status topic_list_read(struct slice text, struct blocklist *list, enum marking *ret_marking) {
    struct slice line;
    enum marking marking = MARKING_GREEN;
    TRY(line_take(&text, &line));
    while (marking < MARKINGS && !slice_equal(line, slice_of_text(blocklist_marking(marking)))) marking++;
    if (marking == MARKINGS) return STATUS_BAD_FORMAT;
    while (text.bytes > 0) {
        struct list_entry entry;
        TRY(line_take(&text, &line));
        TRY(list_entry_read(line, &entry));
        blocklist_add(list, &entry);
    }
    *ret_marking = marking;
    return STATUS_OK;
}

int topic_list_export(const struct invocation *invocation, const char *topic) {
    struct list_output output;
    struct reply reply = {0};
    enum marking marking = MARKING_GREEN;
    int code = list_output_open(invocation, allow_fetch, &output);
    if (code == COMMAND_DONE) code = topic_list_get(invocation, topic, "/list?format=entries", &reply);
    if (code == COMMAND_DONE) {
        output.list.choice.has_covers = reply.has_covers;
        output.list.choice.witnesses = reply.witnesses;
        enum status status = topic_list_read(slice_of(reply.text, reply.bytes), &output.list, &marking);
        code = status == STATUS_OK ? list_output_write(&output, slice_of_text(topic), marking)
                                   : command_refuse(invocation, status_name(status),
                                                    "the member's answer is not a list, so nothing was written");
        reply_free(&reply);
    }
    list_output_close(&output);
    return code;
}
