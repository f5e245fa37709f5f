/* A ban can only be undone over the network, so some packets must pass whatever is listed. The **spares** say which
 * (credimus-follow(1)); enforce/nft_batch.h turns them into rules. */
#ifndef ENFORCE_SPARES_H
#define ENFORCE_SPARES_H

#include "base/status.h"
#include "subject/prefix.h"

/* A mail and web server has about ten. */
enum { SPARES_PORTS_MAX = 24, SPARES_BYTES = 3 + 4 * 2 * SPARES_PORTS_MAX + 2 + 18 };

/* Starts zeroed. A port of 0 is none. */
struct spares {
    bool replies;      /* to connections that began at this host or behind it */
    bool is_untracked; /* those are known by their ports and flags, without connection tracking */
    bool observes;     /* everything passes, and what would be dropped is only recorded */
    /* If there are any, all passes but TCP and UDP to these ports. */
    struct spares_range {
        uint16_t first, last;
    } guarded[SPARES_PORTS_MAX];
    uint16_t ssh_ports[SPARES_PORTS_MAX];  /* of this host: open connections go on, and no new one begins */
    uint16_t open_ports[SPARES_PORTS_MAX]; /* of this host: anybody may connect, and answer from the same port */
    uint16_t member_port;                  /* at which this host calls its member */
    struct prefix member_address;          /* no bits: any, since the member is known by a name */
};

/* Words between commas: "replies", "untracked-replies", "ssh" and "ssh:PORT". STATUS_BAD_VALUE, STATUS_TOO_LARGE. */
enum status spares_take_kinds(struct spares *spares, struct slice text) MUST_USE;
/* Ports between commas. STATUS_BAD_VALUE, STATUS_TOO_LARGE. */
enum status spares_take_ports(struct spares *spares, struct slice text) MUST_USE;
/* "all", or ports and ranges such as 6000-6010 between commas. STATUS_BAD_VALUE, STATUS_TOO_LARGE. */
enum status spares_take_guarded(struct spares *spares, struct slice text) MUST_USE;
/* Whether a listed address can open no TCP connection to this port of the host, unless that only observes. */
bool spares_guard(const struct spares *spares, uint16_t port);
/* The URL of the member, or of the proxy that leads to it. One without a usable port spares nothing. */
void spares_take_member(struct spares *spares, const char *url, bool is_proxy);

/* For the way to the child that changes the firewall: SPARES_BYTES. */
void spares_put(struct writer *writer, const struct spares *spares);
enum status spares_read(struct reader *reader, struct spares *ret_spares) MUST_USE;

/* No higher than the lowest port that the kernel gives to outgoing connections. */
uint16_t spares_first_client_port(void);

#endif
