/* Clouds, CDNs and crawlers publish their networks in JSON, each in a shape of its own, and new shapes keep coming. What they
 * share is that the networks are strings somewhere within an array, and that no other string there looks like one. So this knows
 * no provider, and takes those strings. An error that quotes the caller's address has it outside of any array. */
#ifndef IMPORT_ALLOWED_RANGES_H
#define IMPORT_ALLOWED_RANGES_H

#include "publish/allowlist.h"
#include "reader/tokens.h"

/* How the refusal of a file ends that both blocks and allows. */
#define ALLOWED_UNCLEAR "so it is unclear what this allow list frees; keep one kind"

/* Adds the networks, but for those below a key such as "removed". If `part` is not empty, only those below a key of that name, or in an
 * object that has it as a value, such as "hooks" or "CLOUDFRONT".
 *
 * STATUS_NOT_FOUND if it is no JSON, or has no network; STATUS_BAD_FORMAT if it is cut off, tells of an error or is far too wide.
 * The blame says which, and nothing is added. */
enum status allowed_ranges_read(struct allowlist *list, struct slice text, const char *part,
                                struct blame *ret_blame) MUST_USE;
/* Adds only the networks in the arrays at the top of an object, unless their key says that they are gone. A reader of block lists
 * takes the one array whose key it knows, and would lose "ipv6" beside "ips". */
void allowed_ranges_read_outer(struct allowlist *list, struct slice text);

#endif
