/* credimus-member: the program that `credimus start` becomes (cmd/operate/handoff.h). */
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>

#include "cmd/operate/handoff.h"
#include "cmd/operate/services.h"
#include "home/log.h"
#include "home/owner.h"
#include "node/node.h"

enum { MEMBER_MAIN_FAILED = 1, MEMBER_MAIN_USAGE = 2 };

static const char *handoff_read(const char *name) {
    const char *value = getenv(name);
    return value != NULL ? value : "";
}

int main(void) {
    char commands[32];
    if (getenv(HANDOFF_STAMP) == NULL) {
        (void)fputs("usage: credimus start MEMBER_DIR\nThat command runs this program.\n", stderr);
        return MEMBER_MAIN_USAGE;
    }
    if (strcmp(handoff_read(HANDOFF_STAMP), handoff_stamp) != 0) {
        node_log(LOG_ERROR,
                 HANDOFF_PROGRAM " " CREDIMUS_VERSION " is from another build than credimus; " HANDOFF_CURE);
        return MEMBER_MAIN_FAILED;
    }
    /* The name by which pgrep and killall know a member. */
    (void)prctl(PR_SET_NAME, "credimus");
    const int descriptor = (int)strtol(handoff_read(HANDOFF_COMMANDS), NULL, 10);
    (void)fcntl(descriptor, F_SETFD, FD_CLOEXEC);
    (void)snprintf(commands, sizeof commands, "/proc/self/fd/%d", descriptor);
    const struct node_launch launch = {.directory = handoff_read(HANDOFF_DIRECTORY),
                                       .services = member_services,
                                       .recover = *handoff_read(HANDOFF_RECOVER) == '1',
                                       .wants_history = *handoff_read(HANDOFF_HISTORY) == '1',
                                       .commands = commands,
                                       .libcurl = getenv(HANDOFF_LIBCURL)};
    owner_name(launch.libcurl);
    if (owner_act_for(launch.directory)) return node_run(&launch);
    node_log(LOG_ERROR, "%s belongs to another user; start the member as that user", launch.directory);
    return MEMBER_MAIN_FAILED;
}
