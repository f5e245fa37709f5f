/* Where a member and its CometBFT node find each other, in CometBFT's notation: unix://PATH, tcp://127.0.0.1:PORT or tcp://[::1]:PORT. */
#ifndef HOME_ADDRESS_H
#define HOME_ADDRESS_H

#include <netinet/in.h>
#include <sys/un.h>

#include "base/bytes.h"

struct abci_address {
    socklen_t bytes;
    union {
        struct sockaddr any;
        struct sockaddr_un file;
        struct sockaddr_in v4;
        struct sockaddr_in6 v6;
    };
};

/* STATUS_BAD_FORMAT, STATUS_TOO_LARGE for a path that is too long for a socket, STATUS_NOT_ALLOWED for a host that is not loopback;
 * `ret_detail` says so in words. */
enum status abci_address_parse(const char *text, struct abci_address *ret_address, char *ret_detail,
                               size_t detail_bytes) MUST_USE;

/* False for NULL. */
bool address_is_loopback(const struct sockaddr *address);

#endif
