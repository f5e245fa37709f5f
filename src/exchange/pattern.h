/* Patterns of STIX (2.1, part 9): what one is about when it says one thing, else the same pattern in one spelling.
 *
 * Quotes, blanks, comments and the letter case of keywords do not matter. Where this deviates: what says where a thing was seen
 * (a port, the address that a domain had, the name of a file that has a hash) is no part of the thing. */
#ifndef EXCHANGE_PATTERN_H
#define EXCHANGE_PATTERN_H

#include "exchange/subject.h"

/* The one thing that the pattern is about. STATUS_NOT_FOUND: it says more, or something else, and then `writer` has the
 * pattern in its one spelling, of at most pattern_room bytes. STATUS_BAD_FORMAT: not such a pattern. */
enum status pattern_read(struct slice text, struct writer *writer, struct subject *ret_subject) MUST_USE;
static inline size_t pattern_room(struct slice text) { return 4 * text.bytes + 1024; }
bool pattern_is_valid(struct slice text);

/* Appends a text between quotes. */
void pattern_put_value(struct writer *writer, struct slice value);

#endif
