/* Makes a successor's files, for `credimus refound` and `credimus group continue` (docs/trust/protocol.md 9). */
#ifndef RECOVERY_REFOUND_H
#define RECOVERY_REFOUND_H

#include "recovery/checked_copy.h"
#include "recovery/last_state.h"
#include "recovery/leftovers.h"

/* Reads and verifies a source that is a snapshot, whose memory stays the caller's. It reports its own failure. */
struct refound_snapshots {
    void *context;
    enum status (*read)(void *context, const char *path, const struct genesis *genesis,
                        struct proven_snapshot *ret_snapshot);
};

struct refound_plan {
    const char *source;    /* a member's directory, a backup or a snapshot */
    const char *directory; /* of the successor; it is created */
    const char *genesis;   /* the old one, if the source is a file; else NULL */
    const char *also;      /* further ledgers. This and the next two are separated by commas, and may be empty */
    const char *without;   /* names */
    const char *keys;      /* NAME=KEY */
    uint64_t as_of_us;     /* 0, or the successor's date; later blocks are left behind */
    bool is_fresh;         /* a successor of one member gets a chain that no other run gives */
    bool is_uncertified;
    struct refound_snapshots snapshots;
    checked_copy_meter *meter;
};

struct refounded {
    struct genesis heir;
    struct leftovers leftovers; /* only its counts */
    uint64_t log_lacks;         /* the leaves at the beginning of the old log that no ledger had */
    uint64_t unchecked;         /* at least so many cases lose their spot check */
};

/* The directory is complete or absent. STATUS_USAGE: the plan makes no sense. `ret_made` may be NULL. */
enum status refound_make(const struct refound_plan *plan, struct refounded *ret_made,
                         struct config_detail *ret_detail) MUST_USE;
/* Removes a directory that refound_make has made, with what is left of its files. */
void refound_remove(const char *directory);
/* Where it saves the items of a member that the state lacks. */
void refound_lost_path(const char *directory, uint32_t member, char ret_path[CONFIG_PATH_BYTES]);

#endif
