/* Turns a stopped member's directory into a member of a successor, for `credimus group continue` and for a restore. */
#ifndef CMD_RECOVER_CONTINUE_H
#define CMD_RECOVER_CONTINUE_H

#include "cmd/recover/refound.h"

#define CONTINUE_NO_OPTION REFOUND_NO_OPTION
/* `setup restore` leaves this empty file. Only its date matters, and only while the member is forgetful (home/directory.h). */
#define CONTINUE_RESTORED_FILE "restored"

struct continue_plan {
    const struct invocation *invocation;
    const char *directory;      /* not locked by the caller */
    const char *from;           /* a backup or a snapshot; NULL: the directory's own ledger */
    const char *without, *keys; /* as in struct refound_plan, or NULL */
    uint32_t roster_option;     /* where the command has PINNED_OPTION, or CONTINUE_NO_OPTION */
    uint64_t as_of_us;          /* as in struct refound_plan */
    bool is_uncertified;
    bool is_empty; /* it begins alone and from nothing */
    bool is_dry_run;
    bool is_quiet; /* prints only errors */
};

/* A successor of one member has a new chain at each call. The member's hosts are told of it (wire/successor.h). Returns
 * COMMAND_DONE, or prints the error and returns the exit status. */
int continue_member(const struct continue_plan *plan);

#endif
