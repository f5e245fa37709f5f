/* Entries nest: an address is freed within a listed network, a name is listed below one that is freed. The nearest entry decides,
 * but a firewall's set knows no exceptions, and each resolver has its own idea of a wildcard. This turns nested entries into
 * rows that a format can write one by one, in O(n log n). Private to publish/blocklist.c. */
#ifndef PUBLISH_NESTING_H
#define PUBLISH_NESTING_H

#include "publish/blocklist.h"

/* Each copies the text. */
void nesting_add_row(struct blocklist *list, const char *text, struct blocklist_row row);
/* For a list with covers in a format with wildcards. */
void nesting_add_name(struct blocklist *list, const char *name, struct blocklist_row row);
void nesting_add_network(struct blocklist *list, struct prefix network, uint32_t rank);

/* Whether the row is one of those that nesting_resolve_names looks at. */
bool nesting_is_nested_name(const struct blocklist *list, const struct blocklist_row *row);
/* Sorts the rows, and merges those that have the same text. */
void nesting_sort(struct blocklist *list);

/* Makes rows of the listed networks, without their holes and what is reserved or allowed. */
void nesting_cut_networks(struct blocklist *list);
/* Leaves the names at which the answer turns, and those that the format needs to get there. */
void nesting_resolve_names(struct blocklist *list);

#endif
