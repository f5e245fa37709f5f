/* Stands in for arc4random_buf, which the wheel's static Expat calls. glibc has that only since 2.36, and the wheel is for 2.34. */
#include <errno.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/random.h>

void wheel_entropy(void *buffer, size_t bytes);

void wheel_entropy(void *buffer, size_t bytes) {
    for (size_t filled = 0; filled < bytes;) {
        const ssize_t got = getrandom((uint8_t *)buffer + filled, bytes - filled, 0);
        if (got < 0 && errno != EINTR) abort();
        if (got > 0) filled += (size_t)got;
    }
}
