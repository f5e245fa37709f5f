#include "cmd/try/lab_program.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/check.h"

#define LAB_PROGRAM "credimus-lab"

int lab_program_run(const struct invocation *invocation) {
    char path[PATH_MAX + sizeof LAB_PROGRAM] = "";
    size_t count = 0;
    const char *slash = readlink("/proc/self/exe", path, PATH_MAX - 1) > 0 ? strrchr(path, '/') : NULL;
    memcpy(path + (slash != NULL ? slash + 1 - path : 0), LAB_PROGRAM, sizeof LAB_PROGRAM);
    while (invocation->line[count] != NULL) count++;
    char **words = calloc(count + 2, sizeof *words);
    CHECK(words != NULL);
    words[0] = path;
    memcpy(words + 1, invocation->line, count * sizeof *words);
    /* Without /proc the path has no slash, and PATH is searched. */
    (void)execvp(path, words);
    const int error = errno;
    free(words);
    if (error != ENOENT)
        return command_refuse(invocation, status_name(STATUS_IO), "%s can't be run: %s", path, strerror(error));
    return command_refuse(invocation, status_name(STATUS_NOT_FOUND),
                          "this needs the program %s; install the package " LAB_PROGRAM, path);
}
