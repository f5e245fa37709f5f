/* Reduces a STIX pattern (2.1, part 9) to its single subject, or else to a canonical spelling.
 *
 * Quotes, blanks, comments and the case of keywords are ignored. Deviation: context, such as a port, a domain's
 * address or a hashed file's name, is not part of the subject. */
#ifndef SUBJECT_PATTERN_H
#define SUBJECT_PATTERN_H

#include "subject/subject.h"

/* Finds the pattern's single subject. STATUS_NOT_FOUND if it has none; `writer` then holds the canonical pattern, at
 * most pattern_room bytes. STATUS_BAD_FORMAT if it is not a pattern. */
enum status pattern_read(struct slice text, struct writer *writer, struct subject *ret_subject) MUST_USE;
static inline size_t pattern_room(struct slice text) { return 4 * text.bytes + 1024; }
bool pattern_is_valid(struct slice text);

/* Appends a text between quotes. */
void pattern_put_value(struct writer *writer, struct slice value);

#endif
