#include "cmd/try/lab_program.h"

#include <errno.h>
#include <string.h>

#include "cli/sibling.h"

#define LAB_PROGRAM "credimus-lab"

int lab_program_run(const struct invocation *invocation) {
    char path[SIBLING_PATH_BYTES];
    sibling_find(LAB_PROGRAM, path);
    sibling_execute(invocation, path, path);
    const int error = errno;
    if (error != ENOENT)
        return command_refuse(invocation, status_name(STATUS_IO), "%s can't be run: %s", path, strerror(error));
    return command_refuse(invocation, status_name(STATUS_NOT_FOUND),
                          "this needs the program %s; install the package " LAB_PROGRAM, path);
}
