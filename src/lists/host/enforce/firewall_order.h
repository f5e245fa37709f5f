/* The child that changes the firewall should have next to nothing to parse. So the follower sends it **orders** of one size, and
 * gets answers of one size. Both run the same program on the same machine; nothing here is stored. */
#ifndef ENFORCE_FIREWALL_ORDER_H
#define ENFORCE_FIREWALL_ORDER_H

#include "subject/prefix.h"

enum firewall_verb {
    FIREWALL_RESET = 1, /* makes what is missing or changed, and empties the sets */
    FIREWALL_ADD,
    FIREWALL_REMOVE,
    FIREWALL_COMMIT, /* is answered */
};

struct firewall_order {
    enum firewall_verb verb;
    struct prefix piece; /* zero unless it is added or removed */
};
enum { FIREWALL_ORDER_BYTES = 19 };

void firewall_order_put(struct writer *writer, const struct firewall_order *order);
/* STATUS_TRUNCATED; STATUS_BAD_VALUE, also for a network that is too wide for any list. */
enum status firewall_order_read(struct reader *reader, struct firewall_order *ret_order) MUST_USE;

/* An answer is a byte, and then the number of packets that were dropped so far. The byte is 0, an errno, or one of these. The child
 * first reads the spares (enforce/spares.h), and its first answer says whether it can work at all. */
enum { FIREWALL_ANSWER_BYTES = 9 };
enum {
    FIREWALL_UNTRACKED = 250, /* it can work, but the kernel does not track connections */
    FIREWALL_COUNTED,         /* answers no order: the number has grown */
    FIREWALL_NO_TABLE,
    FIREWALL_UNFIT,      /* a set of that name has another type or other flags */
    FIREWALL_CHANGED,    /* another program has changed something of ours */
    FIREWALL_INTERRUPTS, /* the same, but it answers no order */
};

#endif
