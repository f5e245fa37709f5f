/* Members and their CometBFT nodes as child processes: what `testnet up`, `demo` and `cometbft start` share.
 *
 * The members are in process groups of their own, so that Ctrl-C reaches the parent alone, which then stops them in good
 * order; should the parent be killed, the kernel sends them a signal of its choice. All signals of the parent are taken
 * in one place, by sigtimedwait, so there are no handlers. */
#ifndef CMD_PROCESSES_H
#define CMD_PROCESSES_H

#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

#include "base/bytes.h"
#include "base/limits.h"
#include "cmd/command.h"

/* Places are 0 to PROCESSES_MAX - 1, and the caller's to give. */
enum { PROCESSES_MAX = 2 * MEMBERS_MAX };

struct processes {
    pid_t ids[PROCESSES_MAX]; /* 0: not running */
    int parent_signal;        /* what they get when this process dies */
    sigset_t signals;         /* taken by processes_next_signal */
    sigset_t signals_then;    /* what a child starts with */
};

struct process_plan {
    const char *program;      /* NULL: this one */
    const char *arguments[4]; /* from its name on; those left over are NULL */
    const char *
        log_directory; /* gets the files `log`, to which the output is appended, and `pid`; NULL: the output is ours */
    const char *working_directory; /* NULL: ours */
};

/* From here on SIGINT, SIGTERM, SIGHUP, SIGQUIT and SIGCHLD wait for processes_next_signal. */
void processes_begin(struct processes *processes, int parent_signal);
/* The signals are again as they were before processes_begin; for this process, or a child of it that becomes another
 * program. */
void processes_restore_signals(const struct processes *processes);
/* The next signal within a while, in milliseconds; 0 when none came. */
int processes_next_signal(const struct processes *processes, int wait_ms);

/* False, with errno, when there can be no other process. */
bool processes_spawn(struct processes *processes, uint32_t place, const struct process_plan *plan);
/* Spawns `credimus start` on a member's directory, which also takes its log. */
bool processes_start(struct processes *processes, uint32_t place, const char *directory);
/* Takes note of a process that ended: where it was and its status as of waitpid. False when there is none. */
bool processes_reap(struct processes *processes, uint32_t *ret_place, int *ret_how);
uint32_t processes_running(const struct processes *processes);
/* Both return when they have ended, in good order or, after 20 seconds, by force. One that was stopped by SIGSTOP goes
 * on first. Whoever is not running is ignored. */
void processes_stop(struct processes *processes, uint32_t place);
void processes_stop_all(struct processes *processes);

/* The end of what the member of this directory said, on standard error. */
void processes_print_log_end(const char *directory);
/* Whether the one who answers at the member's address is `member` of this very group: the port may be another's. */
bool processes_is_ready(const struct invocation *invocation, const char *directory, const struct hash *chain,
                        uint32_t member);

#endif
