/* An address that the owner has freed is still shut out by the fail2ban of the host that banned it. A follower has no right to change
 * that, so it keeps the file `lifted` for a program that has: the addresses and networks that were lately lifted, allowed or objected
 * to, each with the time at which this host learnt of it (credimus-storage(5), "A follower's state"). It does no I/O. */
#ifndef FOLLOW_LIFTED_H
#define FOLLOW_LIFTED_H

#include "publish/overrides.h"

#define LIFTED_FILE "lifted"

enum { LIFTED_MAX = 1024, LIFTED_KEPT_S = 86400 };

/* Starts zeroed. A ring, in which the newest take the places of the oldest. */
struct lifted {
    struct lifted_line {
        struct prefix network;
        uint64_t time_s;
    } lines[LIFTED_MAX];
    uint64_t count; /* ever */
    bool is_unsaved;
};

void lifted_add(struct lifted *lifted, struct prefix network, uint64_t time_s);
/* Adds the lines of a file, and passes over what is none. */
void lifted_read(struct lifted *lifted, struct slice file);
/* Oldest first, and none older than LIFTED_KEPT_S. */
void lifted_put(const struct lifted *lifted, uint64_t now_s, struct text *text);

#endif
