/* Most lines of most block lists are IPv4 addresses, and each is read several times on its way to a firewall. This reads the
 * **dotted quad** in the one spelling that inet_ntop writes and inet_pton accepts: four decimal numbers up to 255, without leading
 * zeros. So a text that it takes whole is canonical, and need not be written again to find that out. */
#ifndef CODEC_IPV4_H
#define CODEC_IPV4_H

#include "base/bytes.h"

enum { IPV4_BYTES = 4 };

/* The length of the dotted quad with which the text begins, or 0. A digit may follow it, as in "1.2.3.04". May write
 * the output in either case. */
static inline size_t ipv4_take(struct slice text, uint8_t ret_bytes[IPV4_BYTES]) {
    size_t at = 0;
    for (size_t i = 0; i < IPV4_BYTES; i++) {
        if (i > 0 && (at == text.bytes || text.data[at++] != '.')) return 0;
        unsigned number = at < text.bytes ? text.data[at++] - (unsigned)'0' : 10;
        if (number > 9) return 0;
        for (size_t more = 0; more < 2 && number > 0 && at < text.bytes && text.data[at] - (unsigned)'0' <= 9; more++)
            number = 10 * number + (text.data[at++] - (unsigned)'0');
        if (number > UINT8_MAX) return 0;
        ret_bytes[i] = (uint8_t)number;
    }
    return at;
}

static inline bool ipv4_read(struct slice text, uint8_t ret_bytes[IPV4_BYTES]) {
    return text.bytes > 0 && ipv4_take(text, ret_bytes) == text.bytes;
}

#endif
