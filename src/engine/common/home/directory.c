/* Locks a member's directory, and writes the marker files of a restored ledger (home/directory.h). The marker that
 * closes the lane comes first, and all are durable before the ledger is put in place. */
#include "home/directory.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <unistd.h>

#include "home/keys.h"
#include "home/owner.h"

static const struct {
    const char *name;
    const char *text;
    uint32_t bit;
} MARKS[] = {
    {LANE_CLOSED_FILE,
     "the ledger was restored from a backup: places of the lane may be signed that it does not know\n",
     MARK_LANE_CLOSED},
    {FORGETFUL_FILE, "the ledger was restored from a backup: this member may have signed what it does not know\n",
     MARK_FORGETFUL},
    {STARTED_FILE, "this member has signed; its ledger must not be lost\n", MARK_STARTED},
};

bool directory_name_valid(const char *name) {
    size_t bytes = strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789-");
    return name[0] >= 'a' && name[bytes] == '\0' && bytes <= DIRECTORY_NAME_BYTES_MAX;
}

bool directory_exists(const char *path) {
    struct stat about;
    return OWNER_CALL(path, stat(path, &about)) == 0 && S_ISDIR(about.st_mode);
}

enum status directory_hold(const char *directory, int *ret_hold, struct config_detail *ret_detail) {
    int hold = owner_open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (hold < 0) {
        config_detail_set(ret_detail, "%s can't be opened: %s", directory, strerror(errno));
        return STATUS_IO;
    }
    if (flock(hold, LOCK_EX | LOCK_NB) == 0) {
        *ret_hold = hold;
        return STATUS_OK;
    }
    int error = errno;
    (void)close(hold);
    if (error == EWOULDBLOCK) {
        config_detail_set(ret_detail,
                          "%s is in use: this member is already running, or another command is using its ledger",
                          directory);
        return STATUS_LOCKED;
    }
    config_detail_set(ret_detail, "%s can't be locked: %s", directory, strerror(error));
    return STATUS_IO;
}

void directory_release(int hold) {
    if (hold >= 0) (void)close(hold);
}

void directory_start_command(const char *directory, bool is_node, char ret_command[DIRECTORY_COMMAND_BYTES]) {
    static const char services[] = DIRECTORY_PACKAGED "/";
    char *resolved = realpath(directory, NULL);
    const char *path = resolved != NULL ? resolved : directory;
    const char *name = strncmp(path, services, sizeof services - 1) == 0 ? path + sizeof services - 1 : "";
    if (name[0] != '\0' && strchr(name, '/') == NULL)
        (void)snprintf(ret_command, DIRECTORY_COMMAND_BYTES, "systemctl enable --now credimus%s@%s",
                       is_node ? "-cometbft" : "", name);
    else
        (void)snprintf(ret_command, DIRECTORY_COMMAND_BYTES, "credimus %sstart %s", is_node ? "cometbft " : "",
                       directory);
    free(resolved);
}

static enum status directory_leave_mark(const char *directory, size_t mark, uint32_t *left,
                                        struct config_detail *ret_detail) {
    char path[CONFIG_PATH_BYTES];
    enum status status = config_path(directory, MARKS[mark].name, path, sizeof path);
    if (status != STATUS_OK) {
        config_detail_set(ret_detail, "%s: the path is too long", directory);
        return status;
    }
    status = file_create(path, 0600, slice_of_text(MARKS[mark].text), ret_detail);
    if (status == STATUS_OK) *left |= MARKS[mark].bit;
    return status == STATUS_CONFLICT ? STATUS_OK : status;
}

enum status directory_mark_restored(const char *directory, uint32_t *ret_left, struct config_detail *ret_detail) {
    uint32_t left = 0;
    for (size_t i = 0; i < sizeof MARKS / sizeof MARKS[0]; i++) {
        enum status status = directory_leave_mark(directory, i, &left, ret_detail);
        if (status == STATUS_OK) continue;
        directory_unmark(directory, left);
        return status;
    }
    *ret_left = left;
    return STATUS_OK;
}

void directory_unmark(const char *directory, uint32_t left) {
    char path[CONFIG_PATH_BYTES];
    for (size_t i = 0; i < sizeof MARKS / sizeof MARKS[0]; i++) {
        if ((left & MARKS[i].bit) != 0 && config_path(directory, MARKS[i].name, path, sizeof path) == STATUS_OK)
            (void)unlink(path);
    }
}
