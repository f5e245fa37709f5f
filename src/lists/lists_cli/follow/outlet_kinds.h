/* The outlets that `credimus follow` can have. Each reads its own options, by name (list_output_value). */
#ifndef CMD_OUTLET_KINDS_H
#define CMD_OUTLET_KINDS_H

#include <uv.h>

#include "cli/options.h"
#include "enforce/spares.h"
#include "follow/outlets.h"

extern const struct command command_follow;

/* What an outlet is opened with. All of it outlives the outlet. */
struct outlet_site {
    const struct invocation *invocation;
    uv_loop_t *loop;
    const char *state; /* the directory, which is there and locked; an outlet may keep files in it */
    struct slice topic;
    bool is_once;
    const struct outlets *outlets;
};

/* Is called while the process still has all its rights and one thread, and has read nothing from a source: this is the time to
 * start a child that keeps a right, or to bind a port. Afterwards it has no capability but those for files, and can write only to
 * the directories of its options. Leaves `ret_outlet` alone if the options don't ask for this outlet. Returns COMMAND_DONE, or
 * prints the error and returns the exit status. */
typedef int outlet_opener(const struct outlet_site *site, struct list_outlet **ret_outlet);

outlet_opener nftables_outlet_open, bouncers_outlet_open, file_outlet_open;
/* The options of `follow` that make its firewall's rules, into zeroed spares. False, with a sentence, if one is wrong. */
bool nftables_read_spares(const struct invocation *invocation, struct spares *spares,
                          char ret_error[OPTIONS_ERROR_BYTES]);
/* Whether `follow` takes its own options and, if it `reads_files`, its sources and their tokens. It opens no outlet, and prints nothing. */
bool follow_would_start(const struct invocation *invocation, bool reads_files, char ret_fault[OPTIONS_ERROR_BYTES]);

#endif
