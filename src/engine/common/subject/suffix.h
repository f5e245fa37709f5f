/* Below a public suffix such as co.uk or github.io, names belong to strangers, so nothing may be said about all of them at once.
 * The Public Suffix List differs between machines and over time: it may decide what a member sends, never what members compute. */
#ifndef SUBJECT_SUFFIX_H
#define SUBJECT_SUFFIX_H

#include "base/bytes.h"

/* `name` is a domain in its canonical spelling. */
bool suffix_is_public(struct slice name);

#endif
