/* With --own a host blocks what the group lists and what its own member does. Each of the two lists has its own nesting: an exception
 * in one frees nothing that the other blocks. But an outlet takes one list. The **overlay** makes that one, change by change.
 *
 * Invariant: once it has settled, its entries block a subject exactly if one of the two lists alone would, whatever the allow list. */
#ifndef FOLLOW_OVERLAY_H
#define FOLLOW_OVERLAY_H

#include "publish/blocklist.h"
#include "subject/tree.h"

enum overlay_side { OVERLAY_GROUP, OVERLAY_OWN, OVERLAY_SIDES };

struct overlay {
    struct subject_tree tree;
    struct filter filter;
    /* By side. Only `min_support`, `takes_disputed` and `has_covers` count. */
    struct blocklist_choice choices[OVERLAY_SIDES];
    uint64_t entries[OVERLAY_SIDES];
};

void overlay_init(struct overlay *overlay);
void overlay_free(struct overlay *overlay);
/* Empties one list, and says how its entries are to be read from now on. */
void overlay_begin(struct overlay *overlay, enum overlay_side side, const struct blocklist_choice *choice);
/* `entry` NULL: the subject has none any more. */
void overlay_set(struct overlay *overlay, enum overlay_side side, struct slice subject,
                 const struct list_entry *entry);
/* While a subject's ban counts as ended, the group's list frees it, whatever that says of it or of its covers. */
void overlay_set_ended(struct overlay *overlay, struct slice subject, bool is_ended);

/* Entries are for a list that has covers if either of the two has. They have all the support there is. */
typedef void overlay_listener(void *context, struct slice subject, const struct list_entry *entry);
/* Tells each entry that has come, changed or gone since the last call, and returns whether any has. `tell` may be NULL. */
bool overlay_settle(struct overlay *overlay, overlay_listener *tell, void *context);
/* As it has last settled. */
void overlay_each(const struct overlay *overlay, void (*visit)(void *context, const struct list_entry *entry),
                  void *context);
/* The same for the entries within a network, which is no wider than a cover may be. */
void overlay_each_within(struct overlay *overlay, const struct prefix *network,
                         void (*visit)(void *context, const struct list_entry *entry), void *context);
/* What one list says of that very subject, read by the list's choice. False if it says nothing. The entry borrows `subject`. */
bool overlay_find(const struct overlay *overlay, enum overlay_side side, struct slice subject,
                  struct list_entry *ret_entry);
/* A bit for each side whose entry of that very subject blocks it. */
unsigned overlay_sides_blocking(const struct overlay *overlay, struct slice subject);

#endif
