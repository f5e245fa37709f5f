#include "recovery/backup_series.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <unistd.h>

#include "home/keys.h"
#include "home/owner.h"
#include "recovery/archive.h"
#include "recovery/gzip_stream.h"

/* At the age `keep`, the oldest waits for its end. */
static struct backup_series_name backup_series_name(const char *path, uint32_t age, uint32_t keep) {
    struct backup_series_name name;
    (void)snprintf(name.text, sizeof name.text,
                   age == 0      ? "%s"
                   : age == keep ? "%s.oldest"
                                 : "%s.%" PRIu32,
                   path, age);
    return name;
}

/* FILE stays where the file system allows, for whoever is about to fetch it. */
static bool backup_series_age(const char *path, uint32_t age, uint32_t keep) {
    const struct backup_series_name from = backup_series_name(path, age, keep),
                                    to = backup_series_name(path, age + 1, keep);
    return (age == 0 && link(from.text, to.text) == 0) || rename(from.text, to.text) == 0;
}

/* Renaming a file to another of its names does nothing. */
static bool backup_series_move_back(const char *path, uint32_t age, uint32_t keep) {
    const struct backup_series_name from = backup_series_name(path, age + 1, keep);
    return rename(from.text, backup_series_name(path, age, keep).text) == 0 &&
           (unlink(from.text) == 0 || errno == ENOENT);
}

/* Only the files before the first gap move, so runs that are killed here don't push the others out. */
enum status backup_series_add(const char *path, const char *draft, uint32_t keep, struct config_detail *ret_detail) {
    char incomplete[CONFIG_PATH_BYTES + sizeof BACKUP_INCOMPLETE_ENDING];
    struct stat about;
    uint32_t count = 0;
    while (count < keep && lstat(backup_series_name(path, count, keep).text, &about) == 0) count++;
    uint32_t unmoved = count;
    while (unmoved > 0 && backup_series_age(path, unmoved - 1, keep)) unmoved--;
    bool is_placed = unmoved == 0 && rename(draft, path) == 0;
    if (is_placed && file_sync_name(path) == STATUS_OK) {
        (void)snprintf(incomplete, sizeof incomplete, "%s" BACKUP_INCOMPLETE_ENDING, path);
        (void)unlink(incomplete);
        (void)unlink(backup_series_name(path, keep, keep).text);
        return STATUS_OK;
    }
    int error = errno;
    while (unmoved < count && backup_series_move_back(path, unmoved, keep)) unmoved++;
    return config_refuse(ret_detail, error == ENOSPC || error == EDQUOT ? STATUS_DISK_FULL : STATUS_IO,
                         "no backup was made, and the earlier ones are kept: %s can't be replaced: %s", path,
                         strerror(error));
}

/* Takes over the file. */
static bool backup_series_is_whole(int file) {
    struct config_detail ignored;
    struct archive archive = {.stream = gzip_stream_read(file), .path = "", .detail = &ignored};
    const bool is_whole = archive_verify(&archive) == STATUS_OK && json_array_size(archive.manifest.damage) == 0;
    archive_free(&archive);
    (void)fclose(archive.stream);
    return is_whole;
}

/* FILE itself is missing if a run was killed while it moved the others. */
bool backup_series_find_whole(const char *path, struct backup_series_name *ret_name) {
    for (uint32_t age = 0;; age++) {
        struct stat about;
        *ret_name = backup_series_name(path, age, UINT32_MAX);
        const bool is_plain = OWNER_CALL(path, stat(ret_name->text, &about)) == 0 && S_ISREG(about.st_mode);
        const int file = is_plain ? owner_open(ret_name->text, O_RDONLY | O_NONBLOCK | O_CLOEXEC) : -1;
        if (file >= 0 && backup_series_is_whole(file)) return true;
        if (!is_plain && age > 0) return false;
    }
}
