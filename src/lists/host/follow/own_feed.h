/* Keeps a host's copy of its member's own list up to date, through a fetcher of its own, and keeps it on disk. The file is the member's
 * answers one after the other, and its time is when the member was last heard. After too long a silence the copy is emptied, since
 * the ends of its entries can no longer arrive. The member's overrides have a second such file, and stay.
 *
 * Each request also tells the member what the follower has applied, and what troubles it. Between two of them it returns the lifts
 * that the member has forgotten (follow/kept.h). */
#ifndef FOLLOW_OWN_FEED_H
#define FOLLOW_OWN_FEED_H

#include "follow/own_copy.h"
#include "follow/turns.h"
#include "home/config.h"

#define OWN_FEED_FILE           "own"
#define OWN_FEED_OVERRIDES_FILE "overrides"

enum { OWN_FEED_TROUBLE_BYTES = 256 };

struct own_progress {
    uint64_t height, date_s, dropped_packets;
    bool is_applied;                      /* the outlets have all that the copies have */
    char trouble[OWN_FEED_TROUBLE_BYTES]; /* empty: none */
};

struct own_file {
    char path[CONFIG_PATH_BYTES + sizeof "/" OWN_FEED_OVERRIDES_FILE];
    bool is_behind; /* it does not lead to the copy, so only a whole update helps */
    bool is_unsynced;
    uint64_t rewrite_ms;          /* when that may be tried */
    struct config_detail trouble; /* empty: none */
};

/* Each gets the context. */
struct own_feed_listener {
    void (*on_news)(void *context);
    void (*on_entered)(void *context, unsigned missing);
    /* With `is_once`: the member has answered or failed. */
    void (*on_done)(void *context);
    void (*progress)(void *context, struct own_progress *ret_progress);
};

struct own_feed {
    struct own_copy copy;
    uint64_t heard_us; /* by the wall clock; 0: never */
    bool is_done;
    struct config_detail trouble; /* empty: none */

    const struct turns_settings *settings;
    uint64_t expire_us;
    const struct own_feed_listener *listener;
    void *context;
    const char *directory;
    struct own_file list_file, overrides_file;
    struct config_detail kept_trouble; /* of that file; empty: none */
    struct override_set returning;     /* the lifts in the present request */
    uint64_t return_ms;                /* when the next may be sent */
    uv_timer_t timer;
    struct fetcher *fetcher; /* NULL while it rests */
    struct own_asked asked;  /* in the last request */
    struct own_progress told;
    bool was_lagging; /* at the last tick */
    uint64_t retell_ms;
    uint64_t asked_ms, retry_ms;
    uint64_t stamped_us;
};

/* After own_copy_init. Loads what `directory` has. The member is the first of the sources. All of it is borrowed. */
void own_feed_load(struct own_feed *feed, const char *directory, const struct turns_settings *settings,
                   uint64_t expire_us);
void own_feed_start(struct own_feed *feed, uv_loop_t *loop, const struct own_feed_listener *listener, void *context);
/* Once a second. */
void own_feed_tend(struct own_feed *feed);
/* Reads the token again, and asks at once. */
void own_feed_renew(struct own_feed *feed);
/* NULL: none. */
const char *own_feed_trouble(const struct own_feed *feed);
/* The part of that which concerns the state directory. */
const char *own_feed_disk_trouble(const struct own_feed *feed);
/* Leaves the copy to its owner. */
void own_feed_stop(struct own_feed *feed);

#endif
