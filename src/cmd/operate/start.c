/* credimus start: runs one member in the foreground until SIGINT or SIGTERM. */
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cli/command.h"
#include "cli/options.h"
#include "cli/sibling.h"
#include "cmd/operate/handoff.h"
#include "cmd/operate/services.h"
#include "home/log.h"
#include "home/owner.h"
#include "node/node.h"

enum { OPTION_RECOVER, OPTION_HISTORY };

static const struct option_spec options[] = {
    {"recover", NULL, "use after the ledger was lost or rolled back: check with the others before signing anything",
     0},
    {"history", NULL, "with no ledger: fetch the full history instead of starting from the newest snapshot", 0},
    {0},
};

/* In the wheel, libcurl has another name and place than the system's. */
static bool start_describe(const struct node_launch *launch, int descriptor) {
    char number[16];
    Dl_info curl;
    (void)snprintf(number, sizeof number, "%d", descriptor);
    return dladdr(dlsym(RTLD_DEFAULT, "curl_version"), &curl) != 0 &&
           setenv(HANDOFF_LIBCURL, curl.dli_fname, 1) == 0 && setenv(HANDOFF_STAMP, handoff_stamp, 1) == 0 &&
           setenv(HANDOFF_DIRECTORY, launch->directory, 1) == 0 &&
           setenv(HANDOFF_RECOVER, launch->recover ? "1" : "0", 1) == 0 &&
           setenv(HANDOFF_HISTORY, launch->wants_history ? "1" : "0", 1) == 0 &&
           setenv(HANDOFF_COMMANDS, number, 1) == 0;
}

/* Returns only if it fails, and says why. In a folder like /tmp, anybody could have put a program there to get the key. */
static const char *start_become(const struct invocation *invocation, const struct node_launch *launch,
                                const char *path) {
    struct stat own, other;
    if (stat(launch->commands, &own) != 0 || stat(path, &other) != 0) return strerror(errno);
    if (other.st_uid != own.st_uid && other.st_uid != geteuid() && other.st_uid != 0)
        return "it belongs to another user than credimus does";
    const int opened = open(launch->commands, O_PATH | O_CLOEXEC);
    /* With a standard stream closed, the descriptor could take its place. */
    const int descriptor = opened >= 0 ? fcntl(opened, F_DUPFD, STDERR_FILENO + 1) : -1;
    if (descriptor >= 0 && start_describe(launch, descriptor))
        sibling_execute(invocation, path, program_invocation_name);
    const char *why = strerror(errno);
    if (opened >= 0) (void)close(opened);
    if (descriptor >= 0) (void)close(descriptor);
    return why;
}

/* A group needs its member more than the member needs fewer libraries, so a credimus that was copied alone runs it itself. */
static int start_run(const struct invocation *invocation) {
    const struct node_launch launch = {.directory = invocation->arguments[0],
                                       .services = member_services,
                                       .recover = option_given(invocation, OPTION_RECOVER),
                                       .wants_history = option_given(invocation, OPTION_HISTORY),
                                       .commands = "/proc/self/exe"};
    char path[SIBLING_PATH_BYTES];
    sibling_find(HANDOFF_PROGRAM, path);
    /* The directory's owner may be unable to reach the programs. */
    owner_act_as_root();
    const char *why = start_become(invocation, &launch, path);
    node_log(LOG_WARNING, "%s can't be run (%s), so this member loads libraries that it doesn't need; " HANDOFF_CURE,
             path, why);
    return owner_act_for(launch.directory) ? node_run(&launch) : COMMAND_REFUSED;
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
