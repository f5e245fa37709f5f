/* A member from a backup may have signed things that it no longer knows, so it must never just go on. With partners it asks them
 * what it has signed. Alone it has nobody to ask, and begins a new chain, a successor. A **revival** unpacks an archive into an
 * empty folder, chooses one of those two ways, and leaves a directory that is safe to start. */
#ifndef CMD_SETUP_REVIVAL_H
#define CMD_SETUP_REVIVAL_H

#include "cmd/setup/site.h"
#include "home/group_file.h"
#include "recovery/archive.h"

struct revival_plan {
    const struct site *site;
    const char *path; /* of the archive, for messages */
    FILE *stream;
    const char *folder;
    const struct group_file *group; /* from a partner, or NULL */
    bool goes_alone;                /* whoever else is or may be a member */
    bool is_dry;                    /* it only checks and tells, and leaves the folder empty */
};

/* Beside the exit statuses: the directory is safe to start, but some of its files need mending, which has been said. */
enum { REVIVAL_DAMAGED = 3 };

/* The archive is hostile, and its ledger goes through SQLite. So the work is done by a child that has become the folder's owner for
 * good. The folder is empty after a failure. Returns as in cmd/setup/site.h. */
int revival_run(const struct revival_plan *plan);

#endif
