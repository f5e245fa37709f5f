/* credimus overlap: how far the members of a group list the same subjects. */
#include "publish/overlap.h"
#include "cli/client/client.h"
#include "cli/options.h"
#include "lists_cli/lookup/overlap_view.h"
#include "wire/terms.h"

enum { OPTION_TOPIC };

static const struct option_spec options[] = {
    {"topic", "NAME", "default " TOPIC_THREATS, 0},
    {0},
};

static int overlap_run(const struct invocation *invocation) {
    struct reply reply;
    int code = client_get_topic(invocation, option_text(invocation, OPTION_TOPIC, TOPIC_THREATS), "/overlap", &reply);
    if (code != COMMAND_DONE) return code;
    if (!json_is_array(json_object_get(reply.json, "sources")))
        code = command_refuse(invocation, status_name(STATUS_BAD_FORMAT), "the member's answer names no sources");
    else if (invocation->json)
        reply_print(reply.json);
    else
        overlap_view_print(stdout, reply.json, "member");
    reply_free(&reply);
    return code;
}

const struct command command_overlap = {
    .name = "overlap",
    .arguments = "MEMBER_DIR",
    .help = "Show how far the members' lists overlap, and who seems to copy",
    .more = "It passes over common sources: those named " SOURCE_COMMON
            ", or like one of this member's feeds of several lists. "
            "With --json, the answer has the count for every pair.",
    .options = options,
    .arguments_min = 1,
    .arguments_max = 1,
    .json = true,
    .remote = true,
    .run = overlap_run,
};
