/* Pages: chunks that snapshots share, stored once under their leaf hash. The machine hands them over as blocks execute,
 * before any snapshot refers to them, and keeps no copy.
 *
 * Invariant: a page stays while a stored snapshot refers to it, or may yet: until the first snapshot after it. */
#ifndef LEDGER_PAGE_H
#define LEDGER_PAGE_H

#include "ledger/ledger.h"

/* The ports persist_page and persist_shared (replica/ports.h). During a replay, only pages that the ledger misses
 * are stored. */
bool ledger_persist_page(void *context, uint64_t height, const struct hash *leaf, struct slice bytes);
void ledger_persist_shared(void *context, const struct hash *leaf);

/* Drops pages that don't match their leaf. Returns how many; O(pages). */
uint32_t ledger_drop_damaged_pages(struct ledger *ledger);

/* The rest is private to this room. */
struct write;
enum status page_keep(struct ledger *ledger, const struct write *write) MUST_USE;
enum status page_keep_reference(struct ledger *ledger, const struct write *write) MUST_USE;
enum status page_drop(struct ledger *ledger, const struct write *write) MUST_USE;
/* Marks the pages that are no longer needed, for ledger/tidy.h to delete. */
enum status page_mark_unused(struct ledger *ledger, const struct write *write) MUST_USE;
/* The page stored as `place`. STATUS_CORRUPT: it is damaged or missing, and is now remembered as such. */
enum status page_read(struct ledger *ledger, uint64_t place, struct slice *ret_bytes) MUST_USE;
/* Says where peers have a damaged page: in the newest snapshot. False if that one does not need it. */
bool page_locate(struct ledger *ledger, struct damage *damage);

#endif
