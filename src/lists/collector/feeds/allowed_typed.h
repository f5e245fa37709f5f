/* People write addresses into allow lists as they would into a mail, or paste them from fail2ban, nginx or a router. Read as a
 * block list, such a line may pass for a URL, a domain or a remark, and protect nothing. This reads it as it was meant:
 *
 *     203.0.113.0/24#office              2001:db8:1::/48 office          ignoreip = 127.0.0.1 ::1 203.0.113.7 home.example
 *     203.0.113.1 to 203.0.113.50        203.0.113.1-50                  allow 203.0.113.0/24;
 *     203.0.113.0 netmask 255.255.255.0  203.0.113.0 0.0.0.255           203.0.113.7, 198.51.100.0/24 */
#ifndef IMPORT_ALLOWED_TYPED_H
#define IMPORT_ALLOWED_TYPED_H

#include "publish/allowlist.h"

enum typed_line {
    TYPED_OTHER, /* it is of another form */
    TYPED_READ,
    TYPED_HIDES, /* it is read, but its remark has an address, which is not allowed */
    TYPED_WRONG, /* it was meant for addresses, and names none, or not all */
};

/* `line` is trimmed. Adds the entries of a line that is read, unless `list` is NULL. */
enum typed_line allowed_typed_read(struct allowlist *list, struct slice line);

#endif
