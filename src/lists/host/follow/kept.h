/* A member that comes back from a backup lacks what its owner has allowed, unblocked or lifted since, and a host that obeyed it would
 * lock that owner out again. So when the member's memory falls short of the host's (sightings/own_memory.h), the host **keeps**
 * what is missing. It does no I/O.
 *
 * An entry or objection is kept until the member has it again, the owner withdraws it, or a week is over. A lift is kept only while
 * its ban is back on the own list, and the host returns it to the member as an unban, so that it shields nobody. */
#ifndef FOLLOW_KEPT_H
#define FOLLOW_KEPT_H

#include "follow/overlay.h"
#include "publish/overrides.h"

#define KEPT_FILE "kept"

/* Starts zeroed. */
struct kept_overrides {
    /* Entries, objections and lifts, each with the time at which it is given up. OVERRIDE_ENDED has the lifts that were returned. */
    struct override_set sets[OVERRIDE_ORIGINS];
    uint64_t now_s;   /* by the host's clock, as the next; the caller sets both */
    uint64_t heard_s; /* when the member answered before; 0: unknown */
    bool has_changed; /* for the caller to clear, who stores the sets before the overrides */
};

/* Before a whole update replaces `held`. Returns whether the member has forgotten anything that this host had heard. */
bool kept_compare(struct kept_overrides *kept, const struct override_set held[OVERRIDE_ORIGINS],
                  const struct overrides_update *update);
/* Before `next` replaces `held`, which are withdrawals of that origin. Only those count that are news. */
void kept_withdraw(struct kept_overrides *kept, enum override_origin origin, const struct override_set *held,
                   const struct override_set *next);
/* Gives up what has run out, or is no longer needed. `held` is NULL if it has not changed. Returns whether there was any. */
bool kept_release(struct kept_overrides *kept, const struct override_set *held, const struct overlay *lists);

/* Writes the next lifts to return, as lines for the member's route of unbans. The caller frees the set of them. */
struct override_set kept_put_lifts(const struct kept_overrides *kept, struct text *text);
/* The member has taken those. kept_release has to follow. */
void kept_note_returned(struct kept_overrides *kept, const struct override_set *returned);

/* Adds all that it frees to a list. */
void kept_spell(const struct kept_overrides *kept, struct allowlist *list);
void kept_summarise(const struct kept_overrides *kept, struct overrides_held *held);
void kept_free(struct kept_overrides *kept);

#endif
