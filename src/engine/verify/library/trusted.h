/* Checking a group's keys costs more than checking a certificate's signatures, so a reader of many does it once. */
#ifndef LIBRARY_TRUSTED_H
#define LIBRARY_TRUSTED_H

#include "credimus/verify.h"
#include "wire/history.h"

/* It has no pointers, since callers may copy it. */
struct credimus_trust {
    struct genesis genesis;
    struct hash chain;
    struct roster first; /* from which histories are compared */
    struct roster newest;
    uint64_t large_since; /* each epoch from this one to the newest is known to have had at least four members */
};

/* Gives the fork, in `scratch`, or NULL. STATUS_NO_SPACE; STATUS_MISSING if `ours` begins after the first roster. */
enum status trusted_find_fork(const struct credimus_trust *trust, struct slice ours, struct slice theirs,
                              void *scratch, size_t scratch_size, const struct history_fork **ret_fork) MUST_USE;

#endif
