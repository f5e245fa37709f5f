/* A firewall must block again right after a reboot, before it has a network, and a change must not cost a copy of the list on
 * its flash. So the state directory has a whole certificate, and a **journal** of the deltas after it (credimus-storage(5),
 * "A follower's state"). Both are verified again when they are read, so they need no checksum, and a torn end is just cut off.
 *
 * Invariant: the journal is no larger than the certificate or JOURNAL_BYTES_MIN. */
#ifndef FOLLOW_JOURNAL_H
#define FOLLOW_JOURNAL_H

#include "follow/lineage.h"
#include "home/config.h"

#define JOURNAL_LIST_FILE      "list.cert"
#define JOURNAL_CHANGES_FILE   "changes"
#define JOURNAL_CLEARTEXT_FILE "allow-http"

enum { JOURNAL_BYTES_MIN = 64 * 1024 };

struct journal {
    const char *directory;
    int hold;
    int file;
    size_t bytes;
    size_t list_bytes;
    bool is_behind; /* the files don't lead to the copy, so only a new certificate helps */
    bool is_unsynced;
    struct config_detail trouble; /* empty: none */
};

/* Makes the directory if need be, and locks it. STATUS_LOCKED, STATUS_IO; STATUS_NOT_ALLOWED if others can write in it.
 * Needs journal_close even then. */
enum status journal_open(struct journal *journal, const char *directory, struct config_detail *ret_detail) MUST_USE;
/* Into a list that is still empty. What can't be used is logged and left out. */
void journal_load(struct journal *journal, struct verified_copy *copy);
/* After COPY_NEWER. It survives the end of the process at once, and that of the machine after journal_tend. */
void journal_note(struct journal *journal, struct verified_copy *copy, const struct copy_outcome *outcome);
/* Syncs, and tries again what has failed. */
void journal_tend(struct journal *journal, struct verified_copy *copy);
void journal_close(struct journal *journal);

/* A file of a state directory, for the caller to free. NULL if it is missing, or unreadable, which is logged. */
uint8_t *journal_read(const char *directory, const char *name, size_t *ret_bytes);
/* Into a lineage that is new, before its copy is loaded. What can't be used is logged and left out. */
void journal_load_lineage(const char *directory, struct lineage *lineage);
/* Applies the records of a journal for as long as they are good. Returns the bytes that those take. */
size_t journal_replay(struct verified_copy *copy, struct slice records);

#endif
