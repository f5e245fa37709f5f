/* Makes a successor's files, for `credimus refound` and `credimus group continue` (docs/trust/protocol.md 9). */
#ifndef CMD_RECOVER_REFOUND_H
#define CMD_RECOVER_REFOUND_H

#include "cmd/command.h"
#include "home/config.h"

#define REFOUND_NO_OPTION UINT32_MAX

struct refound_plan {
    const struct invocation *invocation;
    const char *source;     /* a member's directory, a backup or a snapshot */
    const char *directory;  /* of the successor; it is created */
    const char *genesis;    /* the old one, if the source is a file; else NULL */
    const char *also;       /* further ledgers. This and the next two are separated by commas, and may be empty */
    const char *without;    /* names */
    const char *keys;       /* NAME=KEY */
    uint32_t roster_option; /* where the command has PINNED_OPTION, or REFOUND_NO_OPTION */
    uint64_t as_of_us;      /* 0, or the successor's date; later blocks are left behind */
    bool is_fresh;          /* a successor of one member gets a chain that no other run gives */
    bool is_uncertified;
    bool is_quiet; /* prints only errors */
};

/* The directory is complete or absent. Returns COMMAND_DONE, or prints the error and returns the exit status. */
int refound_make(const struct refound_plan *plan);
/* Removes a directory that refound_make has made, with what is left of its files. */
void refound_remove(const char *directory);
/* Where it saves the items of a member that the state lacks. */
void refound_lost_path(const char *directory, uint32_t member, char ret_path[CONFIG_PATH_BYTES]);

#endif
