/* A **follower** keeps a verified copy of one topic's list, without key or vote, and passes each change on to its outlets, its
 * state directory and its mirror (docs/use/follow.md). It also watches the list's age: an old list is kept and raises an alarm,
 * and one that has expired blocks nothing, as routers treat expired RPKI data (RFC 8210). */
#ifndef FOLLOW_FOLLOWER_H
#define FOLLOW_FOLLOWER_H

#include "follow/journal.h"
#include "follow/lifted.h"
#include "follow/mirror.h"
#include "follow/outlets.h"
#include "follow/own_feed.h"
#include "follow/stored.h"
#include "follow/turns.h"
#include "home/complaint.h"

/* What can fail by itself. */
enum { FOLLOWER_PARTS_MAX = OUTLETS_MAX + 6 };
struct follower_part {
    const char *name;
    const char *trouble; /* NULL: none */
};

struct list_follower {
    /* Set by the caller. */
    struct turns_settings settings;
    uint64_t expire_us; /* UINT64_MAX: never */
    struct verified_copy *copy;
    const struct trust *given; /* by the owner */
    struct journal journal;
    struct outlets outlets;
    struct list_mirror *mirror; /* may be NULL */
    struct own_feed *own;       /* likewise; its copy is the outlets' */
    const char *allow_trouble;  /* why the allow list is not the one on disk; NULL if it is */
    bool logs_changes;
    void (*on_tick)(struct list_follower *follower); /* once a second */
    /* Is told what a fetcher's sandbox lacks, and returns whether to go on. */
    bool (*accepts_sandbox)(struct list_follower *follower, unsigned missing);

    struct host_allowed allowed; /* the caller frees it */
    struct lifted lifted;
    bool is_allowed_unshown, is_allowed_unsaved, are_settings_unsaved, is_history_unsaved;
    struct config_detail files_trouble; /* of those; empty: none */
    char trouble[STORED_TROUBLE_BYTES]; /* the first of its parts', at the last tick */

    struct turns *turns;
    uv_timer_t tick;
    uint64_t ticks;
    uint64_t changes;
    uint64_t named, unnamed[2]; /* in the log, of the present update; the others by whether they have an entry */
    bool has_had_news;          /* since the last tick */
    bool has_fork, has_later_fork;
    uint64_t second_history_us; /* when it has taken a lone member's; 0: never in this chain */
    bool is_stale;
    bool are_turns_done;
    bool is_ending;
    bool has_failed;
    struct complaint complaints[FOLLOWER_PARTS_MAX];
};

/* Loads the state and follows until uv_stop, or with `is_once` until the outlets have what the sources have. False if that has
 * failed, or left a list that is too old. Afterwards the caller closes what it has set. */
bool follower_run(struct list_follower *follower, uv_loop_t *loop);

/* owner_files.c. Once the journal is open: loads the host's last good allow list. */
void follower_load_allowed(struct list_follower *follower);
/* Gives a part of that list another set, which is settled. */
void follower_allow(struct list_follower *follower, struct allowed_part *part, struct override_set next);
/* Makes such changes take effect, and stores them. */
void follower_show_allowed(struct list_follower *follower);
/* For follower.c. */
void follower_save_files(struct list_follower *follower);
overlay_listener follower_name_entry;
/* After an update of the outlets: logs how many of its changes were not named. */
void follower_count_entries(struct list_follower *follower);
void follower_on_override(void *context, enum override_origin origin, const struct override *before,
                          const struct override *after);

/* memory.c. Once the list is loaded. */
void follower_load_history(struct list_follower *follower);
void follower_save_history(struct list_follower *follower);
/* NULL: none. */
const char *follower_history_trouble(const struct list_follower *follower);

/* UINT64_MAX without a list. One from the future is new. */
uint64_t follower_age_us(const struct list_follower *follower);
/* Returns how many there are. */
uint32_t follower_parts(const struct list_follower *follower, struct follower_part ret_parts[FOLLOWER_PARTS_MAX]);

#endif
