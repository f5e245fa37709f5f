/* The member of a site: one where the packaged unit looks for it, with TLS from its own authority and an API that its hosts can
 * reach. Functions return as in cmd/setup/site.h. */
#ifndef CMD_OWN_MEMBER_H
#define CMD_OWN_MEMBER_H

#include "cmd/setup/site.h"
#include "home/token_file.h"

#define OWN_MEMBERS_FOLDER DIRECTORY_PACKAGED

/* clang-format off */
#define OWN_MEMBER_OPTION {"member", "NAME", "which member of this machine, if it has several", 0}
#define OWN_NAT_OPTION    {"behind-nat", NULL, "other members can't reach that address, so this one dials them", 0}
/* clang-format on */

/* Large: hold it on the heap. */
struct own_member {
    char name[TICKET_NAME_BYTES_MAX + 1];
    char unit[TICKET_NAME_BYTES_MAX + 16];
    char timer[TICKET_NAME_BYTES_MAX + 32]; /* of its backups */
    struct site_path directory;
    struct node_config config; /* once it is loaded or started */
};

/* Chooses the member of that name, whether or not it exists. */
int own_member_name(const struct site *site, const char *name, struct own_member *member);
/* Chooses the member of that name, or for NULL the only one. It must have a key. */
int own_member_find(const struct site *site, const char *name, struct own_member *member);
bool own_member_has(const struct own_member *member, const char *file);
int own_member_load(const struct site *site, struct own_member *member);

/* Makes the member's key, unless it has one. `address` is HOST[:PORT]. */
int own_member_create(struct site *site, struct own_member *member, const char *address, bool is_hidden);
bool own_member_is_port_taken(unsigned port);
/* Starts it and its backups, now and at each boot. */
int own_member_enable(struct site *site, const struct own_member *member);
/* For one that has joined a group: makes its certificate if that is missing, and starts it. */
int own_member_start(struct site *site, struct own_member *member, const char *address);

/* Revokes a token if there is such a valid one. */
int own_member_revoke(struct site *site, const struct own_member *member, const char *token);
/* A ticket from this member, with a new token in place of any of that name. `terms` has four words for `token add`. */
int own_member_issue(struct site *site, const struct own_member *member, const char *token, const char *const *terms,
                     const char *lifetime, struct ticket *ticket);
/* Prints a new line for its hosts. */
int own_member_offer(struct site *site, const struct own_member *member, const char *lifetime);
/* A GET at the running member. Release the reply. */
int own_member_ask(const struct site *site, const struct own_member *member, const char *path,
                   struct reply *ret_reply);

#endif
