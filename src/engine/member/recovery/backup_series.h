/* Regular backups form a **series**: FILE, then FILE.1 and so on. They go by numbers, not dates, so that a wrong clock can't make an old
 * one the newest. Only a complete backup enters it, so a damaged member can't push its good ones out. */
#ifndef RECOVERY_BACKUP_SERIES_H
#define RECOVERY_BACKUP_SERIES_H

#include "home/config.h"

/* The newest backup of a damaged member lies beside the series, until there is a complete one. */
#define BACKUP_INCOMPLETE_ENDING ".incomplete"

/* Makes a durable file the newest of at most `keep`. The oldest goes only when that is done, and a failure moves all back.
 * STATUS_DISK_FULL, STATUS_IO. */
enum status backup_series_add(const char *path, const char *draft, uint32_t keep,
                              struct config_detail *ret_detail) MUST_USE;

struct backup_series_name {
    char text[CONFIG_PATH_BYTES + 16];
};
/* Finds the newest file of a series that is intact and complete, by reading it. A single backup is a series of one. */
bool backup_series_find_whole(const char *path, struct backup_series_name *ret_name);

#endif
