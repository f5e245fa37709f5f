/* What the kinds of `credimus watch` share: a position that is kept, and a member that may be down. */
#ifndef CMD_WATCHER_H
#define CMD_WATCHER_H

#include "cli/client/client.h"
#include "publish/filter.h"

enum { WATCH_POSITION_BYTES = 64 };
/* A busy group would otherwise cost a request and a sync for each block. */
enum { WATCH_REST_US = 200000, WATCH_RETRY_US = 500000 };
/* Besides the exit statuses: the step is to be tried again. */
enum { WATCH_AGAIN = -1 };

enum {
    WATCH_TOPIC,
    WATCH_POSITION,
    WATCH_AFTER,
    WATCH_ONCE,
    WATCH_ENTRIES,
    WATCH_GENESIS,
    /* The rest needs that. */
    WATCH_ANSWERS,
    WATCH_ROSTER,
    WATCH_ONE_IN,
    WATCH_CHECKER,
    WATCH_ALLOW_BROKEN_BOUND,
    WATCH_ALLOW_REFUTED,
    WATCH_OPTIONS
};

struct watcher {
    const struct invocation *invocation;
    struct client *client;
    char position[WATCH_POSITION_BYTES];
    char trouble[sizeof(struct config_detail)]; /* what it has said that it waits for; empty: nothing */
    bool is_done;
    struct filter filter;
};

/* Flushes the output, and only then stores the position. */
int watch_move_to(struct watcher *watcher, const char *position);
/* Says on standard error what it waits for, once; and with an empty text, that it goes on. */
void watch_say(struct watcher *watcher, const char *trouble);
/* Says so, rests, and returns WATCH_AGAIN. With --once it fails instead, with this error. */
int watch_wait_for(struct watcher *watcher, const char *error, const char *trouble);
/* COMMAND_DONE with any reply but one that may pass, for the caller to free. Otherwise as watch_wait_for. */
int watch_get(struct watcher *watcher, const char *path, bool is_text, struct reply *ret_reply);
/* Prints a reply that is no success, and returns the exit status. */
int watch_refuse(const struct watcher *watcher, const struct reply *reply);

/* watch_verified.c: all of the command with --genesis. */
int watch_verified(struct watcher *watcher);

#endif
