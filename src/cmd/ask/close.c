/* credimus close: closes a question that this member asked, decided or not. */
#include "cli/client/evidence.h"
#include "cli/command.h"
#include "cli/options.h"

enum { OPTION_ACK };

static const struct option_spec options[] = {
    {"ack", "local|available|committed|final", "the acknowledgement to wait for (default committed)", 0},
    {0},
};

static int close_run(const struct invocation *invocation) {
    return evidence_say(invocation, "close", OPTION_ACK, json_object());
}

const struct command command_close = {
    .name = "close",
    .arguments = "MEMBER_DIR QUESTION",
    .help = "Close a question that this member asked, decided or not",
    .more = "You can then reveal whether it was a canary (credimus reveal). "
            "To close a whole family: credimus family MEMBER_DIR NAME --close.",
    .options = options,
    .arguments_min = 2,
    .arguments_max = 2,
    .json = true,
    .remote = true,
    .run = close_run,
};
