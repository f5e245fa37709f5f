/* `credimus backup --all`: gathers a member's files into an archive (recovery/archive.h). */
#ifndef RECOVERY_BACKUP_ALL_H
#define RECOVERY_BACKUP_ALL_H

#include "recovery/archive.h"
#include "recovery/checked_copy.h"

struct backup_plan {
    const char *directory;
    const char *path; /* with a stream, only for messages */
    int stream;       /* a pipe or the like, which stays open; -1: the backup goes to `path` */
    uint32_t keep; /* 0: an existing file is refused. Otherwise the length of a series (recovery/backup_series.h) */
    bool compresses;
    checked_copy_meter *meter;
};

struct backup_made {
    struct archive_manifest manifest; /* the caller frees it */
    char path[CONFIG_PATH_BYTES];
    uint64_t height;
    uint64_t bytes;
    uint32_t count;
};

/* STATUS_OK also for a backup that is incomplete, and whose manifest names the damage. */
enum status backup_all_run(const struct backup_plan *plan, struct backup_made *ret_made,
                           struct config_detail *ret_detail) MUST_USE;

#endif
