/* Members and their CometBFT nodes as child processes: what `testnet up`, `demo` and `cometbft start` share.
 *
 * Each child has its own process group, so Ctrl-C reaches only the parent, which stops them cleanly. If the parent is
 * killed, the kernel sends them `parent_signal`. The parent receives signals with sigtimedwait and has no
 * handlers. */
#ifndef CMD_PROCESSES_H
#define CMD_PROCESSES_H

#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

#include "base/bytes.h"
#include "base/limits.h"
#include "cli/command.h"

/* The caller assigns places from 0 to PROCESSES_MAX - 1. */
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
    /* Gets the files `log`, to which the output is appended, and `pid`; NULL: the output is ours. */
    const char *log_directory;
    const char *working_directory; /* NULL: ours */
};

/* From here on SIGINT, SIGTERM, SIGHUP, SIGQUIT and SIGCHLD wait for processes_next_signal. */
void processes_begin(struct processes *processes, int parent_signal);
/* Restores the signal mask from before processes_begin, in this process or in a child about to exec. */
void processes_restore_signals(const struct processes *processes);
/* Waits the given milliseconds for a signal; 0 if none arrives. */
int processes_next_signal(const struct processes *processes, int wait_ms);

/* False, with errno set, if the process can't be created. */
bool processes_spawn(struct processes *processes, uint32_t place, const struct process_plan *plan);
/* The same without the program, and with the result of fork. */
pid_t processes_fork(struct processes *processes, uint32_t place, const struct process_plan *plan);
/* Spawns `credimus start` on a member's directory, which also takes its log. */
bool processes_start(struct processes *processes, uint32_t place, const char *directory);
/* Collects one exited process: its place and its waitpid status. False if there is none. */
bool processes_reap(struct processes *processes, uint32_t *ret_place, int *ret_how);
uint32_t processes_running(const struct processes *processes);
/* Both wait for a clean exit, and kill after 20 seconds. A process paused by SIGSTOP is resumed first; one that isn't
 * running is ignored. */
void processes_stop(struct processes *processes, uint32_t place);
void processes_stop_all(struct processes *processes);

/* Prints the end of a member's log on standard error. */
void processes_print_log_end(const char *directory);
enum process_stage { PROCESS_SILENT, PROCESS_ANSWERS, PROCESS_LINKED };
/* How far `member` of this group has started; linked means to all its peers. Anything else on its port counts as silence. */
enum process_stage processes_stage(const struct invocation *invocation, const char *directory,
                                   const struct hash *chain, uint32_t member);

#endif
