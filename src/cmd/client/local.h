/* Somebody who is locked out should not have to know a directory, a URL and two files. `credimus setup` leaves a member and a host's
 * settings in fixed places, so commands can find them there. $CREDIMUS_ROOT stands for its --root. */
#ifndef CMD_LOCAL_H
#define CMD_LOCAL_H

#include "cmd/options.h"
#include "home/config.h"

#define LOCAL_ROOT_VARIABLE "CREDIMUS_ROOT"
#define LOCAL_HOST_SETTINGS "/etc/credimus/lists/nftables.env"
#define LOCAL_HOST_STATE    "/var/lib/credimus-follow/nftables/state"

enum { LOCAL_SETTINGS_BYTES = 8192, LOCAL_WORDS_MAX = 64 };

/* The follower of `setup host`. Its texts point into `settings`, and are NULL where that has none. */
struct local_host {
    const char *url, *token, *ca; /* of its member */
    const char *genesis;
    char state[CONFIG_PATH_BYTES];
    char *options[LOCAL_WORDS_MAX];
    uint32_t options_count;
    char settings[LOCAL_SETTINGS_BYTES];
};

/* The value of an option, such as "--allow"; NULL if it is not given. */
const char *local_host_option(const struct local_host *host, const char *name);

struct local_machine {
    uint32_t members;               /* that this user may see */
    char member[CONFIG_PATH_BYTES]; /* the directory of one of them */
    bool is_host;
    struct local_host host;
    char denied[CONFIG_PATH_BYTES]; /* what this user may not read; empty: nothing */
};

/* `root` is empty for this machine itself. */
void local_machine_read(const char *root, struct local_machine *ret_machine);
/* The same below $CREDIMUS_ROOT, read once. */
const struct local_machine *local_machine(void);

/* For a command's `find_member`. The first gives the directory of this machine's one member. Where there is none, the second gives the
 * URL of this host's member, and sets the invocation's `token` and `ca` to the host's unless they are given. */
member_finder local_find_member, local_find_member_or_host;

/* For a command's help. */
#define LOCAL_HELP        "On a machine that `credimus setup` has made a member or a host, MEMBER_DIR may be left out."
#define LOCAL_MEMBER_HELP "On the member's own machine, MEMBER_DIR may be left out."

#endif
