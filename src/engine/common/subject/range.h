/* Ranges of addresses, and the fewest networks that cover exactly the same. */
#ifndef SUBJECT_RANGE_H
#define SUBJECT_RANGE_H

#include "base/num.h"
#include "subject/subject.h"

struct address_range {
    uint128 first;
    uint128 last;
    unsigned bits; /* of an address: 32 or 128; 0: the range is used up */
};

/* False unless both are addresses of one family, in order. DShield's 192.000.002.001 is decimal. */
bool range_between(struct slice first, struct slice last, struct address_range *ret_range);
/* "FIRST-LAST", "ADDRESS/255.255.255.0", "ADDRESS/24" or one address. */
bool range_read(struct slice text, struct address_range *ret_range);
/* Takes the next network or single address off the range; false after the last. */
bool range_next(struct address_range *range, struct subject *ret_subject);

#endif
