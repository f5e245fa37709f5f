#include "lists_cli/follow/hook.h"

#include <errno.h>
#include <signal.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "confine/sandbox.h"

enum { HOOK_NOT_STARTED = 127, HOOK_SIGNALLED = 128 };

/* They are meant for the follower, whose end closes the socket. */
static void hook_set_signals(void (*action)(int)) {
    static const int numbers[] = {SIGHUP, SIGINT, SIGTERM, SIGPIPE};
    for (size_t i = 0; i < sizeof numbers / sizeof *numbers; i++) (void)signal(numbers[i], action);
}

static void hook_on_alarm(int number) { (void)number; }

static uint8_t hook_execute(const char *command) {
    int status;
    pid_t pid = fork();
    if (pid < 0) return HOOK_NOT_STARTED;
    if (pid == 0) {
        hook_set_signals(SIG_DFL);
        (void)setsid();
        (void)execl("/bin/sh", "sh", "-c", command, (char *)NULL);
        _exit(HOOK_NOT_STARTED);
    }
    (void)alarm(HOOK_PATIENCE_S);
    while (waitpid(pid, &status, 0) < 0) {
        if (errno != EINTR) return HOOK_NOT_STARTED;
        (void)kill(-pid, SIGKILL);
    }
    (void)alarm(0);
    return (uint8_t)(WIFSIGNALED(status) ? HOOK_SIGNALLED + WTERMSIG(status) : WEXITSTATUS(status));
}

static _Noreturn void hook_serve(int socket, const char *command, const char *list) {
    uint8_t byte;
    sandbox_close_all_but(socket);
    hook_set_signals(SIG_IGN);
    (void)signal(SIGCHLD, SIG_DFL);
    (void)sigaction(SIGALRM, &(struct sigaction){.sa_handler = hook_on_alarm}, NULL);
    if (setenv("LIST", list, 1) != 0) _exit(1);
    while (recv(socket, &byte, 1, 0) == 1) {
        byte = hook_execute(command);
        (void)send(socket, &byte, 1, MSG_NOSIGNAL);
    }
    _exit(0);
}

bool hook_start(struct hook *hook, const char *command, const char *list) {
    int ends[2];
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) return false;
    *hook = (struct hook){fork(), ends[0]};
    if (hook->pid == 0) hook_serve(ends[1], command, list);
    int error = errno;
    (void)close(ends[1]);
    if (hook->pid < 0) (void)close(ends[0]);
    errno = error;
    return hook->pid > 0;
}

void hook_run(const struct hook *hook) { (void)send(hook->socket, "", 1, MSG_NOSIGNAL); }

int hook_result(const struct hook *hook) {
    uint8_t byte;
    return recv(hook->socket, &byte, 1, MSG_DONTWAIT) == 1 ? byte : -1;
}

void hook_close(const struct hook *hook) {
    (void)shutdown(hook->socket, SHUT_RDWR);
    (void)close(hook->socket);
    while (waitpid(hook->pid, NULL, 0) < 0 && errno == EINTR) continue;
}
