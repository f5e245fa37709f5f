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

#include "../skips.h"

static void users_then_people_root_and_the_own_one(void **state) {
    static const struct {
        uid_t user;
        bool is_person;
    } rows[] = {
        {0, true},      {33, false},    {999, false},   {1000, true},  {60000, true},   {61183, true},
        {61184, false}, {65534, false}, {65535, false}, {65536, true}, {1000000, true},
    };
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++)
        if (origin_user_is_person(rows[i].user, 998) != rows[i].is_person)
            fail_msg("user %u", (unsigned)rows[i].user);
    assert_true(origin_user_is_person(998, 998));
}

/* A child that connects as another user. */
static bool is_person_as(uid_t user) {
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
    bool is_person = origin_is_person(fd);
    assert_int_equal(close(fd), 0);
    assert_int_equal(close(listener), 0);
    int status;
    assert_int_equal(waitpid(child, &status, 0), child);
    assert_int_equal(status, 0);
    return is_person;
}

static void connections_then_as_their_users(void **state) {
    (void)state;
    assert_true(is_person_as(geteuid()));
    if (geteuid() != 0) SKIP_BECAUSE("this takes root");
    assert_true(is_person_as(1000));
    assert_false(is_person_as(33));
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(users_then_people_root_and_the_own_one),
        cmocka_unit_test(connections_then_as_their_users),
    };
    return cmocka_run_group_tests_name("origin", tests, NULL, NULL);
}
