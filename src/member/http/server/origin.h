/* Where a request comes from. Local users may read without a token, but a local proxy forwards requests from
 * strangers.
 *
 * A proxy is recognised by a header that it adds, by using HTTP/1.0 (nginx's default), or by running as a system
 * user. The user comes from Linux's sock_diag; where that is unavailable, the other two signs decide. */
#ifndef HTTP_ORIGIN_H
#define HTTP_ORIGIN_H

#include <microhttpd.h>
#include <stdbool.h>
#include <sys/socket.h>
#include <sys/types.h>

/* NULL when it is not known. */
const struct sockaddr *origin_address(struct MHD_Connection *connection);
/* False for NULL. */
bool origin_is_loopback(const struct sockaddr *address);

/* Whether the request came through a proxy. */
bool origin_is_proxied(struct MHD_Connection *connection, const char *version);

/* Whether the peer of a local connection runs as a person, as root, or as the member's user. True if unknown. */
bool origin_is_person(int fd);

/* The same for a user id, when the member runs as `own`. */
bool origin_user_is_person(uid_t user, uid_t own);

#endif
