/* Fuzz target: crowd labels. The input is the file of answers, a form feed, and the file of truths. */
#include <stdio.h>
#include <sys/mman.h>
#include <unistd.h>

#include "cmd/try/labels.h"
#include "fuzz_exchange.h"

enum { LABELS_PATH_BYTES = 32 };

static int labels_file(const uint8_t *data, size_t bytes, char ret_path[LABELS_PATH_BYTES]) {
    int file = memfd_create("labels", 0);
    require(file >= 0 && write(file, data, bytes) == (ssize_t)bytes);
    (void)snprintf(ret_path, LABELS_PATH_BYTES, "/proc/self/fd/%d", file);
    return file;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    static const struct command command = {.name = "lab"};
    static const struct invocation invocation = {.command = &command, .json = true};
    char paths[2][LABELS_PATH_BYTES];
    struct labels labels;
    const uint8_t *cut = bytes > 0 ? memchr(data, '\f', bytes) : NULL;
    if (cut == NULL) return 0;
    require(freopen("/dev/null", "w", stdout) != NULL); /* where refusals go */
    int answers = labels_file(data, (size_t)(cut - data), paths[0]);
    int truths = labels_file(cut + 1, bytes - (size_t)(cut - data) - 1, paths[1]);
    if (labels_read(&invocation, paths[0], paths[1], &labels) == COMMAND_DONE) {
        require(labels.answers > 0 && labels.answers < bytes);
        labels_free(&labels);
    }
    require(close(answers) == 0 && close(truths) == 0);
    return 0;
}
