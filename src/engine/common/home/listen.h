/* A listening TCP socket, with readable errors. */
#ifndef HOME_LISTEN_H
#define HOME_LISTEN_H

#include <stddef.h>
#include <stdint.h>

#include "base/status.h"

/* `host` is an address or a name; port 0 picks a free one. The caller closes `ret_socket`, which is non-blocking and
 * close-on-exec. On UNAVAILABLE or IO, `ret_detail` says why. */
enum status listen_open(const char *host, uint16_t port, int *ret_socket, uint16_t *ret_port, char *ret_detail,
                        size_t detail_bytes) MUST_USE;

#endif
