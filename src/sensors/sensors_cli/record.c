/* credimus record: shows a topic's track record, as words, JSON or a report with plots. */
#include <stdio.h>

#include "cli/client/client.h"
#include "cli/client/markings.h"
#include "cli/options.h"
#include "sensors_cli/record_assets.h"
#include "sensors_cli/record_report.h"
#include "sensors_cli/record_view.h"

enum { OPTION_TOPIC, OPTION_REPORT, OPTION_BY_ASSET };

static const struct option_spec options[] = {
    {"topic", "NAME", "the topic of questions; required", 0},
    {"report", "FILE.html", "also write a report that plots the record and the reputations over time", 0},
    {"by-asset", NULL, "show each asset's counts instead, in a topic with a period", 0},
    {0},
};

static int record_note_marking(const struct invocation *invocation, const char *topic) {
    struct reply reply;
    const int code = client_get_topic(invocation, topic, "", &reply);
    if (code != COMMAND_DONE) return code;
    markings_note_name(reply_text(reply.json, "marking", NULL));
    reply_free(&reply);
    return COMMAND_DONE;
}

static int record_run(const struct invocation *invocation) {
    const char *topic = option_text(invocation, OPTION_TOPIC, NULL),
               *report = option_text(invocation, OPTION_REPORT, NULL);
    struct reply reply;
    if (topic == NULL) return command_misuse(invocation, "missing option: --topic NAME");
    if (option_given(invocation, OPTION_BY_ASSET))
        return report != NULL ? command_misuse(invocation, "give either --by-asset or --report")
                              : record_assets_print(invocation, topic);
    int code = report != NULL ? record_note_marking(invocation, topic) : COMMAND_DONE;
    if (code == COMMAND_DONE) code = client_get_topic(invocation, topic, "/record", &reply);
    if (code != COMMAND_DONE) return code;
    if (report != NULL) code = record_report_write(invocation, report, reply.json);
    if (code == COMMAND_DONE && invocation->json) {
        reply_print(reply.json);
    } else if (code == COMMAND_DONE) {
        record_view_print_head(reply.json);
        record_view_print(reply.json, NULL);
        record_view_print_reputations(reply.json);
    }
    reply_free(&reply);
    return code;
}

const struct command command_record = {
    .name = "record",
    .arguments = "MEMBER_DIR",
    .help = "Show a topic's track record, and why it holds verdicts back",
    .more = "This is one member's word on the present. A verdict's certificate proves the record.",
    .options = options,
    .arguments_min = 1,
    .arguments_max = 1,
    .json = true,
    .remote = true,
    .run = record_run,
};
