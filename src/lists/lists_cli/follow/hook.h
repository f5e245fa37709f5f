/* The command that loads a list may need rights that the follower gives up. So a small process stays behind with them, and runs
 * that one command whenever it is sent a byte. */
#ifndef CMD_HOOK_H
#define CMD_HOOK_H

#include <stdbool.h>
#include <sys/types.h>

/* A command that takes longer is killed. */
enum { HOOK_PATIENCE_S = 300 };

struct hook {
    pid_t pid;
    int socket; /* becomes readable when the command has ended */
};

/* The command is for `sh -c`, with the variable LIST set to `list`. False with errno. */
bool hook_start(struct hook *hook, const char *command, const char *list);
void hook_run(const struct hook *hook);
/* Its exit status, or 128 and the signal; -1 if the process that runs it has gone. */
int hook_result(const struct hook *hook);
/* A command that is running may finish. */
void hook_close(const struct hook *hook);

#endif
