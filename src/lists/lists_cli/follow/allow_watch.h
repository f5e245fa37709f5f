/* Whoever is locked out by the list adds a line to the allow list, and expects it to work. So a follower looks at the file or
 * directory of --allow once a second, and reads what has changed and then stayed the same. Each file is a part of its own
 * (follow/host_allowed.h), and so is each host name in a short one. */
#ifndef CMD_ALLOW_WATCH_H
#define CMD_ALLOW_WATCH_H

#include "follow/follower.h"
#include "follow/resolver.h"
#include "lists_cli/lookup/list_output.h"

/* In the place of a URL, this makes a child of `follow` the resolver. */
#define ALLOW_WATCH_RESOLVER "resolver"

struct allow_watch {
    const struct invocation *invocation;
    struct list_follower *follower;
    const char *path; /* NULL: there is none */
    bool blocks_addresses, blocks_names;
    uint64_t read_stamp;
    uint64_t seen_stamp;
    struct config_detail failure; /* why the path can't be listed; empty: it can */
    struct config_detail trouble; /* the follower's */
    struct resolver resolver;
};

/* These two return COMMAND_DONE, or print the error and return COMMAND_USAGE. */

/* Gives the follower the choices. Needs allow_watch_close even on failure. */
int allow_watch_open(struct allow_watch *watch, const struct invocation *invocation, struct list_follower *follower);
/* Once the state directory is open: reads the allow list. It fails only if --allow itself can't be read, and never could. */
int allow_watch_start(struct allow_watch *watch, uv_loop_t *loop);
/* Waits until each name has an answer, or has failed. */
void allow_watch_await_names(struct allow_watch *watch);
void allow_watch_look(struct allow_watch *watch);
/* Reads all parts again. */
void allow_watch_read(struct allow_watch *watch);
/* The loop must run afterwards. */
void allow_watch_close(struct allow_watch *watch);

#endif
