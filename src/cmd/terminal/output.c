#include "cmd/terminal/output.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "node/keys.h"

/* A terminal, a pipe or /dev/stdout is written directly, not replaced. */
static int write_through(const struct invocation *invocation, const char *path, struct slice bytes) {
    int file = open(path, O_WRONLY | O_CLOEXEC | O_NOCTTY);
    int error = file < 0 ? errno : 0;
    while (error == 0 && bytes.bytes > 0) {
        ssize_t written = write(file, bytes.data, bytes.bytes);
        if (written < 0 && errno != EINTR) error = errno;
        if (written > 0) bytes = slice_of(bytes.data + written, bytes.bytes - (size_t)written);
    }
    if (file >= 0 && close(file) != 0 && error == 0) error = errno;
    if (error == 0) return COMMAND_DONE;
    return command_refuse(invocation, status_name(STATUS_IO), "%s can't be written: %s", path, strerror(error));
}

int output_write(const struct invocation *invocation, const char *path, struct slice bytes) {
    struct stat about;
    if (stat(path, &about) == 0 && !S_ISREG(about.st_mode) && !S_ISDIR(about.st_mode))
        return write_through(invocation, path, bytes);
    char temporary[CONFIG_PATH_BYTES];
    struct config_detail detail;
    if (snprintf(temporary, sizeof temporary, "%s.%ld.tmp", path, (long)getpid()) >= (int)sizeof temporary) {
        return command_misuse(invocation, "the output path is too long");
    }
    enum status status = file_create(temporary, 0644, bytes, &detail);
    if (status != STATUS_OK) return command_refuse(invocation, status_name(status), "%s", detail.text);
    if (rename(temporary, path) == 0) return COMMAND_DONE;
    int error = errno;
    (void)unlink(temporary);
    return command_refuse(invocation, status_name(STATUS_IO), "%s cannot be replaced: %s", path, strerror(error));
}

/* Unlike rename, link never replaces an existing file. */
int output_name(const struct invocation *invocation, const char *temporary, const char *path) {
    bool is_named = link(temporary, path) == 0;
    int error = errno;
    (void)unlink(temporary);
    if (is_named && file_sync_name(path) == STATUS_OK) return COMMAND_DONE;
    if (!is_named && error == EEXIST)
        return command_refuse(invocation, status_name(STATUS_CONFLICT),
                              "%s already exists; move it away or choose another name", path);
    if (is_named) {
        error = errno;
        (void)unlink(path);
    }
    return command_refuse(invocation, status_name(STATUS_IO),
                          "%s cannot be saved under that name: %s; the partial file was removed", path,
                          strerror(error));
}

int output_keep(const struct invocation *invocation, const char *path, struct slice bytes) {
    char temporary[CONFIG_PATH_BYTES];
    struct config_detail detail;
    if (snprintf(temporary, sizeof temporary, "%s.%ld.part", path, (long)getpid()) >= (int)sizeof temporary)
        return command_misuse(invocation, "the output path is too long");
    enum status status = file_create(temporary, 0600, bytes, &detail);
    if (status != STATUS_OK) return command_refuse(invocation, status_name(status), "%s", detail.text);
    return output_name(invocation, temporary, path);
}
