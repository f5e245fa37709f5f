/* A crowd of followers that costs little itself: each waits for a delta, reads its height, and asks again. It verifies nothing.
 * bench/followers.py drives it.
 *
 * usage: bench_followers PORT FOLLOWERS HEIGHT      (the token comes through a pipe)
 *
 * It prints "ready" once all have asked. At the end of its input it prints "NUMBER BYTES NANOSECONDS" for each entry that a
 * follower got: how many it had got before, the answer's size, and the monotonic clock. Any answer but a delta ends it with status 1. */
#include <arpa/inet.h>
#include <inttypes.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/resource.h>
#include <unistd.h>

#include "measure.h"

enum { CROWD_ANSWER_BYTES = 64 * 1024, CROWD_EVENTS = 64 };

struct crowd_follower {
    int fd;
    size_t entries;
    size_t bytes;
    char answer[CROWD_ANSWER_BYTES];
};

static char crowd_token[128];

static void crowd_require(bool holds, const char *what) {
    if (holds) return;
    (void)fprintf(stderr, "bench_followers: %s\n", what);
    exit(1);
}

static void crowd_ask(struct crowd_follower *follower, uint64_t height) {
    char request[512];
    int bytes = snprintf(request, sizeof request,
                         "GET /v1/topics/threats/certificate?since=%" PRIu64
                         "&wait=true HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer %s\r\n\r\n",
                         height, crowd_token);
    follower->bytes = 0;
    crowd_require(write(follower->fd, request, (size_t)bytes) == bytes, "a request can't be sent");
}

static uint64_t crowd_number_after(const char *text, const char *word) {
    const char *at = strstr(text, word);
    crowd_require(at != NULL, text);
    return at != NULL ? strtoull(at + strlen(word), NULL, 10) : 0;
}

static void crowd_hear(struct crowd_follower *follower, FILE *log) {
    struct timespec now;
    ssize_t got = read(follower->fd, follower->answer + follower->bytes, CROWD_ANSWER_BYTES - 1 - follower->bytes);
    crowd_require(got > 0, "the member has closed a connection, or its answer is too long");
    follower->bytes += (size_t)got;
    follower->answer[follower->bytes] = '\0';
    const char *body = strstr(follower->answer, "\r\n\r\n");
    if (body == NULL || strlen(body + 4) < crowd_number_after(follower->answer, "Content-Length: ")) return;
    crowd_require(strncmp(body + 4, "credimus/delta/", strlen("credimus/delta/")) == 0, follower->answer);
    uint64_t height = crowd_number_after(body, "\nheight ");
    clock_gettime(CLOCK_MONOTONIC, &now);
    for (const char *at = body; (at = strstr(at + 1, "\nentry ")) != NULL; follower->entries++)
        (void)fprintf(log, "%zu %zu %" PRId64 "\n", follower->entries, follower->bytes,
                      (int64_t)now.tv_sec * 1000000000 + now.tv_nsec);
    crowd_ask(follower, height);
}

static void crowd_watch(int poll, int fd, void *context) {
    struct epoll_event event = {.events = EPOLLIN, .data.ptr = context};
    crowd_require(epoll_ctl(poll, EPOLL_CTL_ADD, fd, &event) == 0, "a descriptor can't be watched");
}

static void crowd_connect(struct crowd_follower *follower, uint16_t port) {
    const struct sockaddr_in address = {
        .sin_family = AF_INET, .sin_port = htons(port), .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    follower->fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    crowd_require(follower->fd >= 0 && connect(follower->fd, (const struct sockaddr *)&address, sizeof address) == 0,
                  "no connection; is the limit on open files too low?");
}

static void crowd_follow(int poll, FILE *log) {
    for (;;) {
        struct epoll_event events[CROWD_EVENTS];
        int count = epoll_wait(poll, events, CROWD_EVENTS, -1);
        for (int i = 0; i < count; i++) {
            if (events[i].data.ptr == NULL) return;
            crowd_hear(events[i].data.ptr, log);
        }
    }
}

int main(int count, char **arguments) {
    struct rlimit limit;
    char *logged;
    size_t logged_bytes, followers_count = number_argument(count, arguments, 2, 1);
    crowd_require(count == 4 && scanf("%127s", crowd_token) == 1,
                  "usage: PORT FOLLOWERS HEIGHT, and a token as input");
    if (getrlimit(RLIMIT_NOFILE, &limit) == 0)
        (void)setrlimit(RLIMIT_NOFILE, &(struct rlimit){limit.rlim_max, limit.rlim_max});
    struct crowd_follower *followers = calloc(followers_count, sizeof *followers);
    FILE *log = open_memstream(&logged, &logged_bytes);
    int poll = epoll_create1(EPOLL_CLOEXEC);
    crowd_require(followers != NULL && log != NULL && poll >= 0, "out of memory");
    crowd_watch(poll, STDIN_FILENO, NULL);
    for (struct crowd_follower *follower = followers; follower < followers + followers_count; follower++) {
        crowd_connect(follower, (uint16_t)number_argument(count, arguments, 1, 0));
        crowd_watch(poll, follower->fd, follower);
        crowd_ask(follower, number_argument(count, arguments, 3, 0));
    }
    crowd_require(puts("ready") >= 0 && fflush(stdout) == 0, "nobody listens");
    crowd_follow(poll, log);
    crowd_require(fclose(log) == 0 && fputs(logged, stdout) >= 0, "nobody listens");
    free(logged);
    free(followers);
    return 0;
}
