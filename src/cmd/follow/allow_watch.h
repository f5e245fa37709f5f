/* Whoever is locked out by the list adds a line to the allow list, and expects it to work. So a follower looks at the file or
 * directory of --allow once a second, and reads it again when it has changed and then stayed the same. */
#ifndef CMD_ALLOW_WATCH_H
#define CMD_ALLOW_WATCH_H

#include "cmd/lists/list_output.h"
#include "follow/follower.h"

struct allow_watch {
    const struct invocation *invocation;
    const char *path;           /* NULL: there is none */
    struct list_output *output; /* the choices, and the last allow list that could be read */
    uint64_t read_stamp;
    uint64_t seen_stamp;
};

/* Reads the choices and the allow list, and gives them to the follower. Returns COMMAND_DONE, or prints the error and returns
 * COMMAND_USAGE. Needs allow_watch_close even then. */
int allow_watch_open(struct allow_watch *watch, const struct invocation *invocation, struct list_follower *follower);
void allow_watch_look(struct allow_watch *watch, struct list_follower *follower);
/* One that can't be read is the follower's trouble, and the old one stays. */
void allow_watch_read(struct allow_watch *watch, struct list_follower *follower);
void allow_watch_close(struct allow_watch *watch);

#endif
