/* Turns a stopped member's directory into a member of a successor, for `credimus group continue` and for a restore. */
#ifndef RECOVERY_CONTINUE_H
#define RECOVERY_CONTINUE_H

#include "home/group_file.h"
#include "recovery/refound.h"

/* `setup restore` leaves this empty file. Only its date matters, and only while the member is forgetful (home/directory.h). */
#define CONTINUE_RESTORED_FILE "restored"

struct continue_plan {
    const char *directory;      /* not locked by the caller */
    const char *from;           /* a backup or a snapshot; NULL: the directory's own ledger */
    const char *without, *keys; /* as in struct refound_plan, or NULL */
    uint64_t as_of_us;          /* as in struct refound_plan */
    bool is_uncertified;
    bool is_empty;   /* it begins alone and from nothing */
    bool leaves_all; /* the owner means to go on without any partner, also one that the source does not know */
    bool is_dry_run;
    struct refound_snapshots snapshots; /* needed only with `from` */
    checked_copy_meter *meter;
};

struct continued {
    struct group_file *heir;        /* the caller frees it */
    char before[CONFIG_PATH_BYTES]; /* the folder for the old chain's files */
    bool carries;                   /* items that the state lacks */
    bool may_repeat;                /* a successor that this member has forgotten */
    uint64_t unchecked;             /* as in struct refounded */
};

/* A successor of one member has a new chain at each call. The member's hosts are told of it (wire/successor.h). STATUS_USAGE:
 * the plan makes no sense. `ret_continued` may be NULL. */
enum status continue_member(const struct continue_plan *plan, struct continued *ret_continued,
                            struct config_detail *ret_detail) MUST_USE;

#endif
