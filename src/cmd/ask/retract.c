/* credimus retract: withdraws a report while its question is open. The log keeps both the report and the
 * retraction. */
#include <stdio.h>
#include <stdlib.h>

#include "cli/client/evidence.h"
#include "cli/command.h"
#include "cli/options.h"
#include "feeds/submit/source.h"
#include "text/fields.h"

enum { OPTION_ACK, OPTION_TOPIC };

static const struct option_spec options[] = {
    {"ack", "local|available|committed|final", "the acknowledgement to wait for (default committed)", 0},
    {"topic", "NAME", "QUESTION is a subject of this topic, such as an address in threats", 0},
    {0},
};

/* Whether this member has a report under that name. */
static bool retract_would_pass(struct client *client, json_t *trial, const char *observation) {
    struct config_detail detail;
    struct reply reply = {0};
    evidence_set_text(trial, "observation", observation);
    char *body = json_dumps(trial, JSON_COMPACT);
    bool passes = body != NULL &&
                  client_call(client, "/v1/retract?dry_run=true", slice_of_text(body), "application/json", &reply,
                              &detail) == STATUS_OK &&
                  reply.status / 100 == 2;
    reply_free(&reply);
    free(body);
    return passes;
}

/* In a topic, a name that is no observation's may be a source's. */
static int retract_find_source(const struct invocation *invocation, json_t *retract) {
    char observation[OBSERVATION_BYTES_MAX + 1];
    struct client *client;
    const char *name = invocation->arguments[2];
    if (!option_given(invocation, OPTION_TOPIC) || strlen(name) > SOURCE_NAME_BYTES_MAX) return COMMAND_DONE;
    int code = evidence_set_target(invocation, retract);
    if (code == COMMAND_DONE) code = client_open(invocation, invocation->arguments[0], true, &client);
    if (code != COMMAND_DONE) return code;
    source_observation(name, observation);
    if (retract_would_pass(client, retract, name) || !retract_would_pass(client, retract, observation))
        evidence_set_text(retract, "observation", name);
    client_close(client);
    return COMMAND_DONE;
}

static int retract_run(const struct invocation *invocation) {
    json_t *retract = json_object();
    evidence_set_text(retract, "observation", invocation->arguments[2]);
    evidence_set_text(retract, "topic", option_text(invocation, OPTION_TOPIC, NULL));
    int code = retract_find_source(invocation, retract);
    if (code != COMMAND_DONE) {
        json_decref(retract);
        return code;
    }
    return evidence_say(invocation, "retract", OPTION_ACK, retract);
}

const struct command command_retract = {
    .name = "retract",
    .arguments = "MEMBER_DIR QUESTION OBSERVATION",
    .help = "Withdraw a piece of evidence that this member reported",
    .more =
        "It no longer counts. The verdict of a standing question or of a topic's subject follows. "
        "Elsewhere a verdict stays, and the observation's name can't be reused.\n"
        "For an imported entry, OBSERVATION is its source's name, or unknown if it had none. An import that still has the entry brings it back.\n"
        "A ban by this member's hosts is not retracted, but lifted with `credimus unban`.",
    .options = options,
    .arguments_min = 3,
    .arguments_max = 3,
    .json = true,
    .remote = true,
    .run = retract_run,
};
