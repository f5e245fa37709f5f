#include "cli/sibling.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/check.h"

void sibling_find(const char *name, char ret_path[SIBLING_PATH_BYTES]) {
    char own[PATH_MAX] = "";
    const char *slash = readlink("/proc/self/exe", own, sizeof own - 1) > 0 ? strrchr(own, '/') : NULL;
    (void)snprintf(ret_path, SIBLING_PATH_BYTES, "%.*s%s", slash != NULL ? (int)(slash + 1 - own) : 0, own, name);
}

void sibling_execute(const struct invocation *invocation, const char *path, char *first) {
    size_t count = 0;
    while (invocation->line[count] != NULL) count++;
    char **words = calloc(count + 2, sizeof *words);
    CHECK(words != NULL);
    words[0] = first;
    memcpy(words + 1, invocation->line, count * sizeof *words);
    /* A bare name is searched in PATH. execvp would give a file that is no program for this machine to the shell. */
    (void)(strchr(path, '/') != NULL ? execv(path, words) : execvp(path, words));
    const int error = errno;
    free(words);
    errno = error;
}
