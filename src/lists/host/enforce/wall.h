/* A follower's files say what a host should drop. Only the kernel knows what it does drop, and who has come. The **wall** is a
 * follower's own table as another process finds it there. All of this takes CAP_NET_ADMIN, and no nft program. */
#ifndef ENFORCE_WALL_H
#define ENFORCE_WALL_H

#include "enforce/nft_batch.h"

enum wall_state { WALL_UNKNOWN, WALL_MISSING, WALL_DROPPING, WALL_OBSERVING };

/* A key of the record (enforce/nft_batch.h). */
struct wall_visit {
    struct prefix sender;
    uint8_t protocol; /* 0: all packets of this sender */
    uint16_t port;
    uint64_t packets;
    uint64_t ago_ms; /* the last of them */
};

struct wall {
    enum wall_state state;
    uint64_t entries;          /* addresses and networks in its sets */
    struct wall_visit *visits; /* by sender; its sum comes first, and then its ports, the busiest first */
    size_t visits_count;
    bool is_full; /* the record may lack senders or ports */
};

enum wall_part { WALL_ENTRIES = 1, WALL_VISITS = 2 };
/* `name` is the list's. Only the state is read, and those `parts`. The caller frees `visits`. */
struct wall wall_read(const char *name, unsigned parts);
/* Returns 0 or an errno; ENOENT if there is no such table. */
int wall_remove(const char *name);

#endif
