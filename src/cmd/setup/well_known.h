/* Public lists name resolvers and CDNs, and a host that drops those seems broken. So the starter set puts a file of well-known
 * addresses, and of URLs at which providers publish their ranges, on the member's allow list. Those entries carry a mark, so that they
 * can be replaced or taken off without touching the owner's. Functions return as in cmd/setup/site.h. */
#ifndef CMD_WELL_KNOWN_H
#define CMD_WELL_KNOWN_H

#include "cmd/setup/own_member.h"
#include "publish/allow_book.h"

/* Adds a text's entries to a book, which needs freeing also after STATUS_BAD_FORMAT. `name` is for messages. */
enum status well_known_parse(const char *name, struct slice text, struct allow_book *wanted,
                             struct config_detail *ret_detail) MUST_USE;
/* Refuses a file with a line that is no address, network or https URL. */
int well_known_check(const struct site *site, const char *path);
/* Makes the marked entries those of the file, or none for NULL. A URL need not answer yet; the running member fetches it. */
int well_known_allow(const struct site *site, const struct own_member *member, const char *path);
/* Gives the running member some seconds to ask each provider, and names those that have not answered. */
void well_known_await(const struct own_member *member);

#endif
