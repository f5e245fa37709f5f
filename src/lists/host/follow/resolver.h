/* People whose address changes allow it by name. Name servers are slow and may be hostile, so a follower asks them through a confined
 * child, which speaks as a fetcher does (follow/fetcher.h), and never waits for it. This keeps the names' parts of the host's allow list
 * current. A name that has no answer keeps its last addresses. */
#ifndef FOLLOW_RESOLVER_H
#define FOLLOW_RESOLVER_H

#include "follow/fetcher.h"
#include "follow/host_allowed.h"

enum { RESOLVER_ADDRESSES_MAX = 64, RESOLVER_RENEW_MS = 60000, RESOLVER_RETRY_MS = 10000 };

struct resolver {
    /* Set by the caller. A part's stamp is when it is due, by the loop's clock. */
    uv_loop_t *loop;
    char *const *line; /* makes a child of this program call resolver_serve */
    struct host_allowed *allowed;
    void *context;
    /* Takes over the settled addresses. With a reason there are none. */
    void (*on_answer)(void *context, struct allowed_part *part, struct override_set addresses, const char *why);
    bool (*accepts_sandbox)(void *context, unsigned missing);

    struct fetcher *fetcher;    /* NULL while no name is due */
    struct allowed_part *asked; /* with it */
};

/* Begins to ask for the names that are due, unless it is at it. */
void resolver_tend(struct resolver *resolver);
/* Also needed before a name's part is removed. */
void resolver_rest(struct resolver *resolver);

_Noreturn void resolver_serve(int socket);

#endif
