/* `credimus backup --all`: gathers a member's files into an archive (recovery/archive.h). */
#ifndef RECOVERY_BACKUP_ALL_H
#define RECOVERY_BACKUP_ALL_H

#include "recovery/archive.h"
#include "recovery/checked_copy.h"

struct backup_plan {
    const char *directory;
    const char *path;
    uint32_t
        keep; /* 0: an existing file is refused. Otherwise it becomes FILE.1, and so on, until there are so many in all */
    bool compresses;
    checked_copy_meter *meter;
};

struct backup_made {
    struct archive_manifest manifest; /* the caller frees it */
    uint64_t height;
    uint64_t bytes;
    uint32_t count;
    bool lacks_database;
};

enum status backup_all_run(const struct backup_plan *plan, struct backup_made *ret_made,
                           struct config_detail *ret_detail) MUST_USE;

#endif
