/* Whose processes count as people, and whether the kernel says whose a connection is. */
#include "http/server/origin.h"

#include <netinet/in.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#include "../../skips.h"

static void users_then_people_root_and_the_own_one(void **state) {
    static const struct {
        uid_t user;
        enum origin_user kind;
    } rows[] = {
        {0, USER_OWNER},       {33, USER_SERVICE},   {999, USER_SERVICE},    {1000, USER_PERSON},
        {60000, USER_PERSON},  {61183, USER_PERSON}, {61184, USER_SERVICE},  {65534, USER_SERVICE},
        {65535, USER_SERVICE}, {65536, USER_PERSON}, {1000000, USER_PERSON},
    };
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++)
        if (origin_user_of(rows[i].user, 998) != rows[i].kind) fail_msg("user %u", (unsigned)rows[i].user);
    assert_int_equal(origin_user_of(998, 998), USER_OWNER);
    assert_int_equal(origin_user_of(65534, 65534), USER_SERVICE);
}

/* A child that connects as another user. */
static enum origin_user user_when_run_as(uid_t user) {
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    socklen_t bytes = sizeof address;
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    assert_int_equal(bind(listener, (struct sockaddr *)&address, bytes), 0);
    assert_int_equal(listen(listener, 1), 0);
    /* A child that may not become that user never connects. */
    const struct timeval patience = {.tv_sec = 30};
    assert_int_equal(setsockopt(listener, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience), 0);
    assert_int_equal(getsockname(listener, (struct sockaddr *)&address, &bytes), 0);
    pid_t child = fork();
    if (child == 0) {
        char byte;
        int fd = setuid(user) == 0 ? socket(AF_INET, SOCK_STREAM, 0) : -1;
        if (fd < 0 || connect(fd, (struct sockaddr *)&address, bytes) != 0) _exit(1);
        _exit(read(fd, &byte, 1) == 0 ? 0 : 1);
    }
    int fd = accept(listener, NULL, NULL);
    assert_true(fd >= 0);
    const enum origin_user kind = origin_user_at(fd);
    assert_int_equal(close(fd), 0);
    assert_int_equal(close(listener), 0);
    int status;
    assert_int_equal(waitpid(child, &status, 0), child);
    assert_int_equal(status, 0);
    return kind;
}

static void connections_then_as_their_users(void **state) {
    (void)state;
    assert_int_equal(user_when_run_as(geteuid()), USER_OWNER);
    if (geteuid() != 0) SKIP_BECAUSE("this takes root");
    assert_int_equal(user_when_run_as(1000), USER_PERSON);
    assert_int_equal(user_when_run_as(33), USER_SERVICE);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(users_then_people_root_and_the_own_one),
        cmocka_unit_test(connections_then_as_their_users),
    };
    return cmocka_run_group_tests_name("origin", tests, NULL, NULL);
}
