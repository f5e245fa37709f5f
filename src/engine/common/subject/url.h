/* URLs in one canonical spelling (RFC 3986, section 6.2.2 and 6.2.3): scheme and host in lower case, no default port, no
 * "." and ".." in the path, "/" for an empty one, each character escaped only when it has to be, and then in upper
 * case. Query and fragment stay, as they may be what matters. Where browsers know the scheme, the host is the one that they
 * would call. */
#ifndef SUBJECT_URL_H
#define SUBJECT_URL_H

#include <stdbool.h>

#include "base/bytes.h"

/* An upper bound on the length of the canonical URL. */
static inline size_t url_room(struct slice text) { return 3 * text.bytes + 300; }

/* Appends the canonical URL. False, with partial output, if the text is not a URL with "://" and a host. */
bool url_put(struct writer *writer, struct slice text);

#endif
