/* When the owner lifts a ban anywhere, the host that made it still has fail2ban's own ban, which only root can end. The follower
 * writes what was lifted into its file `lifted`, and this ends those bans of fail2ban that began before.
 *
 * The follower talks to the network, so its file is hostile: no link is followed, and all that fail2ban is ever sent is an
 * address that fail2ban has named itself. */
#ifndef FAIL2BAN_JAIL_LIFTS_H
#define FAIL2BAN_JAIL_LIFTS_H

#include "fail2ban/fail2ban_socket.h"
#include "subject/prefix.h"

/* Four times what a follower writes. */
enum { JAIL_LIFTS_MAX = 4096 };

struct jail_lift {
    struct prefix prefix;
    uint64_t time_s;
    bool is_new; /* not yet applied; only then does it end a ban of the same second */
};

struct jail_lifts {
    size_t count;
    struct jail_lift at[JAIL_LIFTS_MAX];
};

/* False unless the text is just an address or a network. */
bool jail_lifts_prefix(struct slice text, struct prefix *ret_prefix);
/* Leaves out every line that is not an address or a network of at most a /8, a tab, and a time that has come. */
void jail_lifts_parse(struct slice text, uint64_t now_s, struct jail_lifts *ret_lifted);
/* Whether it ends a ban, which is a line of `fail2ban-client get JAIL banip --with-time`. If so, `ret_id` is what is banned. */
bool jail_lifts_ends(const struct jail_lifts *lifted, const char *ban, uint64_t now_s,
                     char ret_id[PREFIX_TEXT_BYTES]);

/* Watches HOME/state/lifted for ever. While it ends a ban, a file of that name in the folder `marks` tells the action not to
 * pass the unban on, which could lift a newer ban at the member. Returns only if it can't begin. */
void jail_lifts_watch(const char *home, const struct fail2ban_socket *server, const char *marks);

#endif
