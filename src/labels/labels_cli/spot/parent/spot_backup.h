/* Keeps a copy of a table that somebody may have edited, before it is replaced. Labels are taken over or refused (table/spot_typed.c), but
 * a note may stand anywhere.
 *
 * So each output gets its own SHA-256 as an extended attribute, its **mark**. A table that does not fit that, or has none, is copied. */
#ifndef CMD_SPOT_BACKUP_H
#define CMD_SPOT_BACKUP_H

#include "cli/terminal/output.h"

enum spot_mark {
    SPOT_MARK_LOST, /* the file was edited, saved anew or copied */
    SPOT_MARK_FITS,
    SPOT_MARK_IMPOSSIBLE, /* on this file system */
};

enum spot_mark spot_backup_judge(const char *path);
/* The copy of labels.csv is the first free one of labels.old-1.csv, labels.old-2.csv and so on. None is made if `next`, which is to
 * replace the file, is the same. Returns as output_write. */
int spot_backup_make(const struct invocation *invocation, const char *path, struct slice next);
/* After `bytes` were written there. A file system may keep no such mark, which only costs a copy. */
void spot_backup_mark(const char *path, struct slice bytes);

#endif
