/* credimus retract: withdraws a report while its question is open. The log keeps both the report and the
 * retraction. */
#include "cmd/client/evidence.h"
#include "cmd/command.h"
#include "cmd/options.h"
#include "text/fields.h"

enum { OPTION_ACK, OPTION_TOPIC };

static const struct option_spec options[] = {
    {"ack", "local|available|committed|final", "the acknowledgement to wait for (default committed)", 0},
    {"topic", "NAME", "QUESTION is a subject of this topic, such as an address in threats", 0},
    {0},
};

static int retract_run(const struct invocation *invocation) {
    json_t *retract = json_object();
    evidence_set_text(retract, "observation", invocation->arguments[2]);
    evidence_set_text(retract, "topic", option_text(invocation, OPTION_TOPIC, NULL));
    return evidence_say(invocation, "retract", OPTION_ACK, retract);
}

const struct command command_retract = {
    .name = "retract",
    .arguments = "MEMBER_DIR QUESTION OBSERVATION",
    .help = "Withdraw a piece of evidence that this member reported",
    .more = "It no longer counts. The verdict of a standing question or of a topic's subject follows. "
            "Elsewhere a verdict stays, and the observation's name can't be reused.",
    .options = options,
    .arguments_min = 3,
    .arguments_max = 3,
    .json = true,
    .remote = true,
    .run = retract_run,
};
