#include "cmd/follow/allow_watch.h"

#include <dirent.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "base/check.h"
#include "cmd/options.h"
#include "home/log.h"

/* Any change of a file or its name moves its ctime. */
static uint64_t allow_watch_stamp_of(int folder, const char *name) {
    struct stat about;
    if (fstatat(folder, name, &about, 0) != 0) return 0;
    return (uint64_t)about.st_ctim.tv_sec * 1000000000 + (uint64_t)about.st_ctim.tv_nsec + (uint64_t)about.st_ino +
           (uint64_t)about.st_size;
}

static uint64_t allow_watch_stamp(const char *path) {
    uint64_t stamp = allow_watch_stamp_of(AT_FDCWD, path);
    DIR *listing = opendir(path);
    if (listing == NULL) return stamp;
    for (const struct dirent *entry; (entry = readdir(listing)) != NULL;)
        if (entry->d_name[0] != '.') stamp += allow_watch_stamp_of(dirfd(listing), entry->d_name);
    (void)closedir(listing);
    return stamp;
}

static void allow_watch_free(struct list_output *output) {
    if (output != NULL) list_output_close(output);
    free(output);
}

static bool allow_watch_load(struct allow_watch *watch, struct list_follower *follower) {
    struct list_output *output = calloc(1, sizeof *output);
    CHECK(output != NULL);
    if (watch->path != NULL) watch->read_stamp = watch->seen_stamp = allow_watch_stamp(watch->path);
    if (list_output_open(watch->invocation, allow_fetch, output) != COMMAND_DONE) {
        allow_watch_free(output);
        return false;
    }
    follower->outlets.choice = output->list.choice;
    follower_allow(follower, &output->allowed);
    allow_watch_free(watch->output);
    watch->output = output;
    return true;
}

int allow_watch_open(struct allow_watch *watch, const struct invocation *invocation, struct list_follower *follower) {
    struct stat about;
    const char *path = list_output_value(invocation, "allow");
    *watch = (struct allow_watch){.invocation = invocation, .path = path};
    if (path != NULL && (options_is_url(path) || strcmp(path, "-") == 0 ||
                         (stat(path, &about) == 0 && !S_ISREG(about.st_mode) && !S_ISDIR(about.st_mode))))
        return command_misuse(invocation,
                              "--allow must be a file or a directory, which can be read again and without a network");
    return allow_watch_load(watch, follower) ? COMMAND_DONE : COMMAND_USAGE;
}

void allow_watch_read(struct allow_watch *watch, struct list_follower *follower) {
    if (watch->path == NULL) return;
    bool is_read = allow_watch_load(watch, follower);
    follower->allow_trouble = is_read ? NULL : "the allow list can't be read, so the last good one stays in force";
    if (is_read) node_log(LOG_INFO, "%s was read again", watch->path);
}

void allow_watch_look(struct allow_watch *watch, struct list_follower *follower) {
    if (watch->path == NULL) return;
    uint64_t stamp = allow_watch_stamp(watch->path);
    bool is_settled = stamp == watch->seen_stamp;
    watch->seen_stamp = stamp;
    if (is_settled && stamp != watch->read_stamp) allow_watch_read(watch, follower);
}

void allow_watch_close(struct allow_watch *watch) { allow_watch_free(watch->output); }
