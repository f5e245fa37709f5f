/* The demo must drop a real packet, and must not touch this machine's firewall. So its firewall is a **host** of its own: a network
 * namespace with a wire on which the demo can send from any address, and a door at which it sees what arrives. */
#ifndef CMD_DEMO_HOST_H
#define CMD_DEMO_HOST_H

#include "cmd/try/demo.h"

enum demo_host_file { HOST_USERS, HOST_NETWORK, HOST_WIRE, HOST_DOOR, HOST_LISTENER, HOST_FILES };

struct demo_host {
    int files[HOST_FILES];
    char failure[160]; /* why this machine allows no such host; empty if it does */
};

/* `port` on the host's 127.0.0.1 leads to the same on ours. Close it also after a failure. */
void demo_host_open(struct demo *demo, struct demo_host *host, uint16_t port);
/* Starts a command of this program there, as DEMO_FOLLOWER; after a failure, on this machine. */
int demo_host_start(struct demo *demo, const struct demo_host *host, const char *const words[DEMO_ARGUMENTS_MAX]);
/* Whether a packet from this address, which must be in 203.0.113.0/24, arrives. */
bool demo_host_lets_in(const struct demo_host *host, const char *sender);
void demo_host_close(struct demo *demo, struct demo_host *host);

#endif
