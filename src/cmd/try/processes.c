/* Members as child processes (cmd/try/processes.h). */
#include "cmd/try/processes.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "base/check.h"
#include "cli/client/client.h"
#include "home/owner.h"

enum { STOP_ROUNDS = 100, ROUND_MS = 200, READY_SECONDS = 2 };

void processes_begin(struct processes *processes, int parent_signal) {
    static const int taken[] = {SIGINT, SIGTERM, SIGHUP, SIGQUIT, SIGCHLD};
    *processes = (struct processes){.parent_signal = parent_signal};
    (void)sigemptyset(&processes->signals);
    for (size_t i = 0; i < sizeof taken / sizeof taken[0]; i++) (void)sigaddset(&processes->signals, taken[i]);
    MUST(sigprocmask(SIG_BLOCK, &processes->signals, &processes->signals_then));
}

void processes_restore_signals(const struct processes *processes) {
    MUST(sigprocmask(SIG_SETMASK, &processes->signals_then, NULL));
}

int processes_next_signal(const struct processes *processes, int wait_ms) {
    struct timespec wait = {wait_ms / 1000, (long)(wait_ms % 1000) * 1000000};
    int taken = sigtimedwait(&processes->signals, NULL, &wait);
    return taken > 0 ? taken : 0;
}

/* Lets users send it a signal: `kill -STOP $(cat DIR/m3/pid)`. */
static bool write_number(const char *directory) {
    char path[CONFIG_PATH_BYTES];
    MUST(config_path(directory, "pid", path, sizeof path));
    FILE *file = fopen(path, "we");
    if (file == NULL) return false;
    bool is_written = fprintf(file, "%ld\n", (long)getpid()) > 0;
    return fclose(file) == 0 && is_written;
}

static bool processes_log_into(const char *directory) {
    char log[CONFIG_PATH_BYTES];
    if (config_path(directory, "log", log, sizeof log) != STATUS_OK) return false;
    int file = open(log, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
    return file >= 0 && dup2(file, STDOUT_FILENO) >= 0 && dup2(file, STDERR_FILENO) >= 0 && write_number(directory);
}

/* In the child. */
static bool processes_prepare(const struct processes *processes, const struct process_plan *plan, pid_t parent) {
    int nothing = open("/dev/null", O_RDONLY | O_CLOEXEC);
    if (nothing < 0 || dup2(nothing, STDIN_FILENO) < 0) return false;
    if (setpgid(0, 0) != 0 || prctl(PR_SET_PDEATHSIG, processes->parent_signal) != 0 || getppid() != parent)
        return false;
    if (plan->log_directory != NULL && !processes_log_into(plan->log_directory)) return false;
    if (plan->working_directory != NULL && chdir(plan->working_directory) != 0) return false;
    processes_restore_signals(processes);
    return true;
}

static _Noreturn void processes_fail(const struct process_plan *plan) {
    perror(plan->arguments[0]);
    _exit(COMMAND_REFUSED);
}

pid_t processes_fork(struct processes *processes, uint32_t place, const struct process_plan *plan) {
    CHECK(place < PROCESSES_MAX && processes->ids[place] == 0);
    pid_t parent = getpid();
    (void)fflush(NULL);
    pid_t process = fork();
    if (process == 0 && !processes_prepare(processes, plan, parent)) processes_fail(plan);
    if (process > 0) processes->ids[place] = process;
    return process;
}

/* Root may have installed the program where the owner can't look, so it is then run through a descriptor. */
static bool processes_become_owner(const char *program, char ret_program[PATH_MAX]) {
    int file = OWNER_CALL(program, open(program, O_PATH));
    if (!owner_become()) return false;
    if (access(program, X_OK) != 0 && file >= 0) return snprintf(ret_program, PATH_MAX, "/proc/self/fd/%d", file) > 0;
    if (file >= 0) (void)close(file);
    return snprintf(ret_program, PATH_MAX, "%s", program) < PATH_MAX;
}

bool processes_spawn(struct processes *processes, uint32_t place, const struct process_plan *plan) {
    const char *const *words = plan->arguments;
    char program[PATH_MAX] = "/proc/self/exe";
    pid_t process = processes_fork(processes, place, plan);
    if (process != 0) return process > 0;
    /* This program acts for the owner by itself, and another one knows nothing of that. */
    if (plan->program == NULL) owner_stay_root();
    if (plan->program != NULL && !processes_become_owner(plan->program, program)) processes_fail(plan);
    (void)execl(program, words[0], words[1], words[2], words[3], (char *)NULL);
    processes_fail(plan);
}

bool processes_start(struct processes *processes, uint32_t place, const char *directory) {
    const struct process_plan plan = {.arguments = {"credimus", "start", directory}, .log_directory = directory};
    return processes_spawn(processes, place, &plan);
}

bool processes_reap(struct processes *processes, uint32_t *ret_place, int *ret_how) {
    for (uint32_t i = 0; i < PROCESSES_MAX; i++) {
        if (processes->ids[i] == 0 || waitpid(processes->ids[i], ret_how, WNOHANG) != processes->ids[i]) continue;
        processes->ids[i] = 0;
        *ret_place = i;
        return true;
    }
    return false;
}

uint32_t processes_running(const struct processes *processes) {
    uint32_t count = 0;
    for (uint32_t i = 0; i < PROCESSES_MAX; i++) count += processes->ids[i] != 0;
    return count;
}

static void ask_to_stop(pid_t process) {
    (void)kill(process, SIGTERM);
    (void)kill(process, SIGCONT);
}

static void force_to_stop(struct processes *processes, uint32_t place) {
    int how;
    if (processes->ids[place] == 0) return;
    (void)kill(processes->ids[place], SIGKILL);
    while (waitpid(processes->ids[place], &how, 0) < 0 && errno == EINTR) {
    }
    processes->ids[place] = 0;
}

void processes_stop(struct processes *processes, uint32_t place) {
    int how;
    pid_t process = processes->ids[place];
    if (process == 0) return;
    ask_to_stop(process);
    /* A Ctrl-C during this wait stays pending. */
    for (int round = 0; round < STOP_ROUNDS; round++) {
        if (waitpid(process, &how, WNOHANG) == process) {
            processes->ids[place] = 0;
            return;
        }
        (void)nanosleep(&(struct timespec){0, ROUND_MS * 1000000L}, NULL);
    }
    force_to_stop(processes, place);
}

void processes_stop_all(struct processes *processes) {
    uint32_t place;
    int how;
    for (uint32_t i = 0; i < PROCESSES_MAX; i++) {
        if (processes->ids[i] != 0) ask_to_stop(processes->ids[i]);
    }
    for (int round = 0; round < STOP_ROUNDS && processes_running(processes) > 0; round++) {
        while (processes_reap(processes, &place, &how)) {
        }
        if (processes_running(processes) > 0) (void)processes_next_signal(processes, ROUND_MS);
    }
    for (uint32_t i = 0; i < PROCESSES_MAX; i++) force_to_stop(processes, i);
}

void processes_print_log_end(const char *directory) {
    char path[CONFIG_PATH_BYTES];
    char end[2048];
    if (config_path(directory, "log", path, sizeof path) != STATUS_OK) return;
    FILE *file = fopen(path, "re");
    if (file == NULL) return;
    if (fseek(file, -(long)sizeof end, SEEK_END) != 0) (void)fseek(file, 0, SEEK_SET);
    size_t bytes = fread(end, 1, sizeof end, file);
    (void)fwrite(end, 1, bytes, stderr);
    (void)fclose(file);
}

static bool processes_has_all_links(const json_t *status) {
    const json_t *peers = json_object_get(status, "peers");
    for (size_t i = 0; i < json_array_size(peers); i++)
        if (!json_is_true(json_object_get(json_array_get(peers, i), "link"))) return false;
    return true;
}

enum process_stage processes_stage(const struct invocation *invocation, const char *directory,
                                   const struct hash *chain, uint32_t member) {
    char hex[2 * HASH_BYTES + 1];
    struct client *client = client_try(invocation, directory);
    struct reply reply = {0};
    struct config_detail detail;
    enum status status = client != NULL ? STATUS_OK : STATUS_UNAVAILABLE;
    if (status == STATUS_OK) {
        client_set_timeout(client, READY_SECONDS);
        status = client_call(client, "/v1/status", slice_of(NULL, 0), NULL, &reply, &detail);
    }
    bytes_to_hex(chain->bytes, HASH_BYTES, hex);
    bool ready = status == STATUS_OK && strcmp(reply_text(reply.json, "chain", ""), hex) == 0 &&
                 reply_whole(reply.json, "member") == (long long)member;
    enum process_stage stage = PROCESS_SILENT;
    if (ready) stage = processes_has_all_links(reply.json) ? PROCESS_LINKED : PROCESS_ANSWERS;
    reply_free(&reply);
    client_close(client);
    return stage;
}
