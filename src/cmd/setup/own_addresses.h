/* A firewall that blocks its own host, its member or its operator can't be mended from afar. This finds the addresses that must
 * be allowed before anything is dropped. */
#ifndef CMD_OWN_ADDRESSES_H
#define CMD_OWN_ADDRESSES_H

#include "cmd/setup/site.h"
#include "subject/prefix.h"
#include "text/text.h"

/* The SSH session that this process runs in. */
struct own_session {
    char client[PREFIX_TEXT_BYTES + 16];
    char port[8]; /* the server's */
};

bool own_session_find(struct own_session *ret_session);

/* Starts zeroed. The arrays have what all the owner's hosts should spare. */
struct own_addresses {
    struct text list; /* this host's own allow list, ended by a NUL */
    json_t *lasting;  /* its interfaces, and fail2ban's ignoreip */
    json_t *sessions; /* the SSH client */
    json_t *all;      /* both, and earlier clients that the list has */
    const char *earlier;
    bool is_brief; /* as the site */
    bool is_quiet;
};

/* Makes the list anew from the `earlier` one, and prints what it adds: this machine's interfaces, the member at `api` (HOST:PORT),
 * the resolvers, the SSH client and the ignoreip of fail2ban's files. */
void own_addresses_find(const struct site *site, const char *earlier, const char *api, struct own_addresses *own);
/* Renews only ignoreip, as the running fail2ban has it, and prints nothing. False if that does not run. */
bool own_addresses_renew(const struct site *site, const char *earlier, struct own_addresses *own);
/* Takes the member's answer to a declaration. What it has taken, or its owner has removed there, leaves this host's list. */
void own_addresses_settle(struct own_addresses *own, const json_t *answer);
void own_addresses_free(struct own_addresses *own);

#endif
