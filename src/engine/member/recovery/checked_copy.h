/* Every way back begins with a copy of a ledger that is checked row by row (ledger/backup.h). That can take minutes, so it shows
 * its progress and stops at Ctrl-C. */
#ifndef RECOVERY_CHECKED_COPY_H
#define RECOVERY_CHECKED_COPY_H

#include "home/config.h"
#include "ledger/backup.h"

/* Told how far a copy is, and two zeros when it has ended. */
typedef void checked_copy_meter(uint64_t done_bytes, uint64_t total_bytes);

struct checked_copy {
    const char *what;          /* the file that a refusal names first */
    struct ledger_copy copy;   /* source, path, chain and member; the rest is filled in here */
    const char *way_out;       /* what the refusal of a ledger that is not whole advises; may be NULL */
    checked_copy_meter *meter; /* may be NULL */
    /* As in ledger/backup.h; may be NULL. */
    enum status (*ready)(void *context);
    void *ready_context;
};

/* The statuses of ledger_copy. */
enum status checked_copy_run(struct checked_copy *copying, struct ledger_copied *ret_copied,
                             struct config_detail *ret_detail) MUST_USE;
/* Removes an abandoned database and SQLite's auxiliary files. */
void checked_copy_remove(const char *path);
/* STATUS_CONFLICT if a path has a ledger or the remains of one: an orphaned write-ahead log would be applied to the new ledger. */
enum status checked_copy_check_place(const char *path, struct config_detail *ret_detail) MUST_USE;
/* Reads the configuration and locks the directory until directory_release, so that the member can't start. */
enum status checked_copy_hold(const char *directory, struct node_config *ret_config, int *ret_hold,
                              struct config_detail *ret_detail) MUST_USE;

#endif
