/* Where a request comes from. Some local users may read without a token, but a local proxy forwards requests from
 * strangers.
 *
 * A proxy is recognised by a header that it adds, by using HTTP/1.0 (nginx's default), or by running as a system
 * user. The user comes from Linux's sock_diag; where that is unavailable, no caller passes for the owner. */
#ifndef HTTP_ORIGIN_H
#define HTTP_ORIGIN_H

#include <microhttpd.h>
#include <stdbool.h>
#include <sys/socket.h>
#include <sys/types.h>

/* NULL when it is not known. */
const struct sockaddr *origin_address(struct MHD_Connection *connection);

/* Whether the request came through a proxy. */
bool origin_is_proxied(struct MHD_Connection *connection, const char *version);

enum origin_user {
    USER_UNKNOWN = 1, /* the kernel does not say */
    USER_SERVICE,
    USER_PERSON,
    USER_OWNER, /* root, or the member's own user */
};
/* Whose process is the peer of a local connection. */
enum origin_user origin_user_at(int fd);

/* The same for a user id, when the member runs as `own`. */
enum origin_user origin_user_of(uid_t user, uid_t own);

#endif
