/* A host can stop blocking or reporting while its member and its own files look well. This finds what is wrong on the machine itself:
 * in its settings, its follower, the kernel and fail2ban (cmd/operate/health.h). It asks nobody over the network, and loads no list. */
#ifndef CMD_HOST_HEALTH_H
#define CMD_HOST_HEALTH_H

#include "cmd/operate/health.h"
#include "enforce/spares.h"

/* The key of all that is wrong with the follower. */
#define HOST_HEALTH_FOLLOWER "follower"

/* `root` is empty for this machine itself. With `asks_follower`, it adds what the follower says, which that also tells its member. */
void host_health_look(const char *root, bool asks_follower, json_t *troubles);
/* Takes out what the follower says only because its member is away or halted. */
void host_health_drop_effects(json_t *troubles);

/* The kernel's table of connections; zeros if there is none. */
struct host_tracked {
    uint64_t count, room;
};
struct host_tracked host_health_tracked(void);

/* "on all ports but 80, 443", or the like. */
void host_health_print_ports(const struct spares *spares);

#endif
