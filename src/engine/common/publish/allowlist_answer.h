/* An entry that is a name or a URL lets a stranger write into an allow list: whoever runs that name server or that site, or has
 * broken into it. One answer of 0.0.0.0/0 would end all blocking. These are the bounds on an answer. */
#ifndef PUBLISH_ALLOWLIST_ANSWER_H
#define PUBLISH_ALLOWLIST_ANSWER_H

#include "subject/prefix.h"

enum {
    ALLOWLIST_WHY_BYTES = 200,
    /* The widest networks that providers have are 17.0.0.0/8 and a few /20s of IPv6. */
    ALLOWLIST_V4_BITS_MIN = 8,
    ALLOWLIST_V6_BITS_MIN = 16,
    ALLOWLIST_NAME_ADDRESSES_MAX = 64,
    ALLOWLIST_RANGES_MAX = 250000,
};

bool allowlist_is_too_wide(const struct prefix *network);
/* Whether a settled answer may be believed: it is not empty, a name's has only a few single addresses, and a provider's has no network
 * that is too wide, and no more than a /3 of IPv4 and a /12 of IPv6 in all. */
bool allowlist_answer_fits(const struct prefixes *answer, bool is_of_name, char ret_why[ALLOWLIST_WHY_BYTES]);

#endif
