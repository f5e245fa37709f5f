/* A STIX indicator stands alone, so one for a listed network would also block the addresses that the list frees within it, and
 * the private ones. These are its **cutouts**: the indicator's pattern names only what is left. */
#ifndef PUBLISH_CUTOUTS_H
#define PUBLISH_CUTOUTS_H

#include "subject/prefix.h"
#include "wire/topic.h"

/* The parts of a network in one pattern. Further ones are left out. */
enum { CUTOUTS_PARTS_MAX = 1024 };

/* Adds the entry of a list with covers to `holes`, if it frees an address or a network. */
void cutouts_add(struct prefixes *holes, const struct list_entry *entry);
/* Needed between the last entry and the first pattern. */
void cutouts_sort(struct prefixes *holes);
/* The pattern for a listed subject, which the caller frees; empty if nothing is left. NULL if it is no network. */
char *cutouts_pattern(const struct prefixes *holes, struct slice subject);

#endif
