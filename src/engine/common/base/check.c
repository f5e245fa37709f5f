#include "base/check.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static void check_write_stderr(const char *text) {
    /* A short write is of no interest: the process ends on the next line. */
    ssize_t written = write(STDERR_FILENO, text, strlen(text));
    (void)written;
}

void check_failed(const char *expression, const char *file, int line) {
    char digits[12];
    size_t at = sizeof digits;
    digits[--at] = '\0';
    do {
        digits[--at] = (char)('0' + line % 10);
        line /= 10;
    } while (line > 0 && at > 0);
    /* Allocations are checked like invariants, but their failure is no bug. */
    const int error = errno;
    check_write_stderr(error == ENOMEM ? "out of memory" : "CHECK failed: ");
    if (error != ENOMEM) check_write_stderr(expression);
    check_write_stderr(" at ");
    check_write_stderr(file);
    check_write_stderr(":");
    check_write_stderr(&digits[at]);
    check_write_stderr("\n");
    errno = error;
    abort();
}
