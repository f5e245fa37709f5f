/* What is blocked is not always the copy: nothing of it is, once it has expired, and with --own the member's own list is too. This stands between the list and all its outlets
 * (publish/outlet.h), and is the one place that decides what they are shown:
 *
 *     blocked = (the group's list + the member's own list) - the member's allow list and objections - the host's allow list
 *
 * The group's list counts without the bans that have ended since its date, and the member's word with what it has forgotten.
 */
#ifndef FOLLOW_OUTLETS_H
#define FOLLOW_OUTLETS_H

#include "follow/copy.h"
#include "follow/host_allowed.h"
#include "follow/own_copy.h"
#include "publish/outlet.h"

enum { OUTLETS_MAX = 4 };

struct outlets {
    const struct verified_copy *copy;
    struct own_copy *own; /* NULL: only the group's list counts */
    struct blocklist_choice choice;
    const struct host_allowed *host; /* NULL: the host has no allow list */
    struct allowlist allowed;        /* all that the member and the host free */
    struct override_set ended;       /* the member's ends that are newer than the group's list */
    /* NULL, or told of each entry that changes after the first list; without an own list, not of those in a whole new one. */
    overlay_listener *on_entry;
    void *context;
    struct outlets_place {
        const char *name; /* in the log and the metrics */
        struct list_outlet *outlet;
    } places[OUTLETS_MAX];
    uint32_t count;
    bool is_held; /* they are not to begin yet */
    bool has_begun;
    bool has_group; /* the overlay has the group's list */
    bool is_expired;
};

void outlets_add(struct outlets *outlets, const char *name, struct list_outlet *outlet);
/* Shows them everything anew, if there is a list. */
void outlets_show_all(struct outlets *outlets, bool is_expired);
/* After COPY_NEWER. */
void outlets_show_news(struct outlets *outlets, const struct copy_outcome *outcome, bool is_expired);
/* After the host's allow list has changed. */
void outlets_show_allowed(struct outlets *outlets);
/* After the own copy has changed, or its overrides. */
void outlets_show_own(struct outlets *outlets);
/* The stricter one of the two lists. */
enum marking outlets_marking(const struct outlets *outlets);
/* For an outlet that keeps no copy: what it was shown at the last commit. */
void outlets_each(const struct outlets *outlets, copy_visit *visit, void *context);
bool outlets_are_busy(const struct outlets *outlets);
/* Closes those that can be closed, and frees the rest. */
void outlets_close(struct outlets *outlets);

#endif
