/* credimus start: runs one member in the foreground until SIGINT or SIGTERM. */
#include "cmd/command.h"
#include "cmd/options.h"
#include "node/node.h"

enum { OPTION_RECOVER, OPTION_HISTORY };

static const struct option_spec options[] = {
    {"recover", NULL, "use after the ledger was lost or rolled back: check with the others before signing anything",
     0},
    {"history", NULL, "with no ledger: fetch the full history instead of starting from the newest snapshot", 0},
    {0},
};

static int start_run(const struct invocation *invocation) {
    return node_run(invocation->arguments[0], option_given(invocation, OPTION_RECOVER),
                    option_given(invocation, OPTION_HISTORY));
}

const struct command command_start = {
    .name = "start",
    .arguments = "MEMBER_DIR",
    .help = "Run one member in the foreground",
    .more = "SIGINT or SIGTERM stops the member, and SIGHUP reloads its configuration. "
            "After a crash it resumes from its ledger.",
    .options = options,
    .arguments_min = 1,
    .arguments_max = 1,
    .directory = COMMAND_MEMBER_FIRST,
    .run = start_run,
};
