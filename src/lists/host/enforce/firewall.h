/* A follower parses what comes from the network, so it should not be able to rewrite the host's firewall. This outlet keeps the
 * blocked addresses in sets of nftables through a small child, which alone holds CAP_NET_ADMIN. The child takes orders to add
 * and remove addresses (enforce/firewall_order.h), and says when another program has changed them. */
#ifndef ENFORCE_FIREWALL_H
#define ENFORCE_FIREWALL_H

#include <uv.h>

#include "enforce/spares.h"
#include "publish/outlet.h"

enum { FIREWALL_NAME_BYTES_MAX = 64, FIREWALL_DETAIL_BYTES = 384 };

struct firewall_settings {
    const char *name; /* the sets' names begin with it */
    const char *
        table; /* of the family inet; NULL: a table of its own, "credimus_" and the name, that drops the sets' addresses */
    struct spares spares; /* only in a table of its own */
};

/* Starts the child, after which the caller gives up CAP_NET_ADMIN. So if the child ever dies, the process exits with 1: only a new
 * one can have another. STATUS_BAD_VALUE for a name, STATUS_UNAVAILABLE. */
enum status firewall_open(uv_loop_t *loop, const struct firewall_settings *settings, struct list_outlet **ret_outlet,
                          char ret_detail[FIREWALL_DETAIL_BYTES]) MUST_USE;

#endif
