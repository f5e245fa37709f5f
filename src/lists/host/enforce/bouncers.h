/* CrowdSec has modules for firewalls, web servers and proxies, its **bouncers**, which ask a local server whom to turn away. This
 * outlet is such a server (docs/use/follow.md). A bouncer believes its server, so it should be the consumer's own follower. */
#ifndef ENFORCE_BOUNCERS_H
#define ENFORCE_BOUNCERS_H

#include <uv.h>

#include "publish/outlet.h"

enum { BOUNCERS_DETAIL_BYTES = 512 };

/* The texts are borrowed for the outlet's life. */
struct bouncers_settings {
    int listener;          /* a socket, which it takes even if it fails */
    const char *keys_path; /* enforce/bouncer_keys.h */
    const char *directory; /* for DECISIONS_FILE */
    struct slice topic;    /* a valid name */
    uint64_t lease_s;      /* at least 1 */
    bool may_keep;         /* the firewall bouncer is exempt from it */
};

/* STATUS_BAD_VALUE if there is not one key, STATUS_IO. A bad line among the keys, or decisions that can't be used, are the outlet's trouble, since other outlets must work all the same. */
enum status bouncers_open(uv_loop_t *loop, const struct bouncers_settings *settings, struct list_outlet **ret_outlet,
                          char ret_detail[BOUNCERS_DETAIL_BYTES]) MUST_USE;

#endif
