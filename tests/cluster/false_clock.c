/* A follower's confined children don't start with libfaketime. Preloaded, this file moves the wall clock by FAKETIME_BY seconds,
 * from the moment at which the true one shows FAKETIME_FROM. Timers take FAKETIME_SLOWER times as long. */
#include <stdlib.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static long long false_clock_setting(const char *name) {
    const char *value = getenv(name);
    return value != NULL ? strtoll(value, NULL, 10) : 0;
}

__attribute__((visibility("default"))) int clock_gettime(clockid_t clock, struct timespec *now) {
    int status = (int)syscall(SYS_clock_gettime, clock, now);
    if (status == 0 && clock == CLOCK_REALTIME && now->tv_sec >= false_clock_setting("FAKETIME_FROM"))
        now->tv_sec += false_clock_setting("FAKETIME_BY");
    const long long slower = false_clock_setting("FAKETIME_SLOWER"), second_ns = 1000000000;
    if (status == 0 && slower > 0 && (clock == CLOCK_MONOTONIC || clock == CLOCK_MONOTONIC_COARSE)) {
        const long long slowed_ns = (now->tv_sec * second_ns + now->tv_nsec) / slower;
        *now = (struct timespec){.tv_sec = slowed_ns / second_ns, .tv_nsec = slowed_ns % second_ns};
    }
    return status;
}
