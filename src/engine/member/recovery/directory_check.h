/* A damaged file often does no harm until the next start, or until its backup is needed. So this one check goes through the table of
 * a member's files (home/member_files.h), with the readers that the member itself uses. It opens no database. */
#ifndef RECOVERY_DIRECTORY_CHECK_H
#define RECOVERY_DIRECTORY_CHECK_H

#include "home/config.h"

enum directory_purpose {
    DIRECTORY_FOR_WATCH,  /* what the running member would not notice otherwise */
    DIRECTORY_FOR_BACKUP, /* also the allow list */
    DIRECTORY_FOR_START,  /* also what depends on this machine: owners, the clock, and TLS files elsewhere */
};

struct directory_finding {
    const char *name; /* a file's, or "tls", "directory" or "owner" */
    enum status status;
    const char *sentence; /* empty for STATUS_OK; not cleaned for the screen */
    const char *remedy;   /* where no backup helps; may be NULL */
};

struct directory_check {
    const char *directory;
    enum directory_purpose purpose;
    /* Gets each fault, and each of the main files that is sound. The finding is valid during the call. */
    void (*found)(void *context, const struct directory_finding *finding);
    void *context;
};

/* Returns the number of faults. `ret_config` may be NULL; it gets no secret, and is written only if its files are sound. */
uint32_t directory_check(const struct directory_check *check, struct node_config *ret_config);

#endif
