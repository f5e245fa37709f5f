/* A forked process knows all that its parent knew. A child is therefore a fresh run of this program, with a short list
 * of variables from the environment and a channel to its parent. It dies with its parent, and leaves Ctrl-C to it. */
#ifndef CONFINE_CHILD_H
#define CONFINE_CHILD_H

#include <sys/types.h>

#include "confine/channel.h"

/* The child's first argument: this, and the descriptor of its channel. */
#define CHILD_ARGUMENT "--confined="
/* It follows the descriptor if the child is to do without the network. */
#define CHILD_OFFLINE ",offline"

/* It points into itself, so it must not be copied. */
struct child {
    /* Set by the caller. */
    uint64_t patience_ms; /* how long it may be silent */
    bool reads_stream;    /* its input may keep it waiting, so only its CPU time counts as silence */
    bool is_offline;
    void (*on_wait)(struct child *child);

    pid_t pid;
    struct channel channel; /* gives up when the child hangs */
    uint64_t silent_ms;     /* the caller zeroes it after each frame */
    uint64_t cpu_ms;
};

/* `arguments` end with NULL. Without `has_output` its standard output goes nowhere. STATUS_IO, with errno. */
enum status child_start(struct child *child, char *const *arguments, bool has_output) MUST_USE;
static inline bool child_hangs(const struct child *child) { return child->silent_ms >= child->patience_ms; }
/* Waits for its end, or kills it if it hangs or `kills` is set. Returns the status of waitpid. */
int child_end(struct child *child, bool kills);

/* For the user whose files are too much for it. */
#define CHILD_MEMORY_ADVICE "allow it more memory, or split the input and take one part at a time"

#endif
