/* check_failed for libcredimus: aborts without a message, because the library promises to do no I/O. */
#include "base/check.h"

void check_failed(const char *expression, const char *file, int line) {
    (void)expression;
    (void)file;
    (void)line;
    __builtin_trap();
}
