/* CHECK: an invariant of our own code. It stays on in release builds and stops the process when it is broken.
 *
 * Whatever a peer or a user sends is answered by a status instead; a CHECK that outside bytes can reach is a bug. */
#ifndef BASE_CHECK_H
#define BASE_CHECK_H

/* Writes one line to standard error and aborts. The only function of floors 0-5 that does I/O, to report where an
 * invariant broke. */
_Noreturn void check_failed(const char *expression, const char *file, int line);

#define CHECK(condition)                                                                                             \
    do {                                                                                                             \
        if (__builtin_expect(!(condition), 0)) check_failed(#condition, __FILE__, __LINE__);                         \
    } while (0)

/* Makes a call that returns 0 for success (a status, libc, libuv, Jansson) and cannot fail here; stops the process if
 * it does. Calls with effects go here or on a line of their own, never into CHECK, so readers can skip every CHECK. */
#define MUST(call)                                                                                                   \
    do {                                                                                                             \
        _Static_assert(_Generic((call), _Bool : 0, default : 1), "MUST takes 0 for success, not true");              \
        if (__builtin_expect((call) != 0, 0)) check_failed(#call " == 0", __FILE__, __LINE__);                       \
    } while (0)

#endif
