/* A follower's confined children don't start with libfaketime, so tests preload this file instead. It leaves time() alone.
 *
 * FAKETIME_BY       moves the wall clock by so many seconds.
 * FAKETIME_STEPS    names a file through which a test steps the clocks of running processes (clocks.py).
 * FAKETIME_SLOWER   makes timers take so many times as long.
 * FAKETIME_HURRIED  lets each pause of the process pass at once. */
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static const volatile struct {
    int64_t passed_s; /* on all clocks */
    int64_t jumped_s; /* on the wall clock alone */
} * false_clock_steps;
static _Atomic long long false_clock_skipped_ns;

static long long false_clock_setting(const char *name) {
    const char *value = getenv(name);
    return value != NULL ? strtoll(value, NULL, 10) : 0;
}

/* Before the process confines itself. */
__attribute__((constructor)) static void false_clock_map_steps(void) {
    const char *path = getenv("FAKETIME_STEPS");
    int file = path != NULL ? open(path, O_RDONLY | O_CLOEXEC) : -1;
    if (file < 0) return;
    void *steps = mmap(NULL, sizeof *false_clock_steps, PROT_READ, MAP_SHARED, file, 0);
    if (steps == MAP_FAILED) abort();
    false_clock_steps = steps;
    (void)close(file);
}

__attribute__((visibility("default"))) int clock_gettime(clockid_t clock, struct timespec *now) {
    int status = (int)syscall(SYS_clock_gettime, clock, now);
    const int is_steady = clock == CLOCK_MONOTONIC || clock == CLOCK_MONOTONIC_COARSE;
    if (status != 0 || !(is_steady || clock == CLOCK_REALTIME || clock == CLOCK_BOOTTIME)) return status;
    if (is_steady) {
        const long long slower = false_clock_setting("FAKETIME_SLOWER"), second_ns = 1000000000;
        const long long true_ns = now->tv_sec * second_ns + now->tv_nsec;
        const long long false_ns = true_ns / (slower > 0 ? slower : 1) + false_clock_skipped_ns;
        *now = (struct timespec){.tv_sec = false_ns / second_ns, .tv_nsec = false_ns % second_ns};
    }
    if (clock == CLOCK_REALTIME) now->tv_sec += false_clock_setting("FAKETIME_BY");
    if (false_clock_steps != NULL)
        now->tv_sec += false_clock_steps->passed_s + (clock == CLOCK_REALTIME ? false_clock_steps->jumped_s : 0);
    return 0;
}

__attribute__((visibility("default"))) int usleep(useconds_t pause_us) {
    const struct timespec pause = {.tv_sec = pause_us / 1000000, .tv_nsec = pause_us % 1000000 * 1000L};
    if (false_clock_setting("FAKETIME_HURRIED") == 0) return nanosleep(&pause, NULL);
    false_clock_skipped_ns += pause_us * 1000LL;
    return 0;
}
