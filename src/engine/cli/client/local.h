/* Somebody who is locked out should not have to know a directory, a URL and two files. `credimus setup` leaves a member and a host's
 * settings in fixed places, so commands can find them there. $CREDIMUS_ROOT stands for its --root. */
#ifndef CMD_LOCAL_H
#define CMD_LOCAL_H

#include "cli/options.h"
#include "home/config.h"

#define LOCAL_ROOT_VARIABLE "CREDIMUS_ROOT"
#define LOCAL_HOST_SETTINGS "/etc/credimus/lists/nftables.env"
#define LOCAL_HOST_STATE    "/var/lib/credimus-follow/nftables/state"

enum { LOCAL_SETTINGS_BYTES = 8192, LOCAL_WORDS_MAX = 64 };

/* The follower of `setup host`. Its texts point into itself, and are NULL where the settings have none. */
struct local_host {
    const char *url, *token, *ca; /* of its member */
    char *genesis;
    char state[CONFIG_PATH_BYTES];
    struct local_words {
        char *at[LOCAL_WORDS_MAX];
        uint32_t count;
    } members, options;
    const char *fault; /* of the first line that is not in the grammar (cli/client/settings_line.h) */
    uint32_t fault_line;
    char settings[LOCAL_SETTINGS_BYTES], first[LOCAL_SETTINGS_BYTES];
};

/* Sets all but `state`. */
void local_host_parse(struct local_host *host, const char *text);
/* The value of an option, such as "--allow"; NULL if it is not given. */
const char *local_host_option(const struct local_host *host, const char *name);

struct local_machine {
    uint32_t members;               /* that this user may see */
    char member[CONFIG_PATH_BYTES]; /* the directory of one of them */
    bool is_host;
    bool is_broken_host; /* it has the settings of one, and they name no member */
    struct local_host host;
    char host_text[LOCAL_SETTINGS_BYTES];
    char denied[CONFIG_PATH_BYTES]; /* what this user may not read; empty: nothing */
};

/* `root` is empty for this machine itself. */
void local_machine_read(const char *root, struct local_machine *ret_machine);
/* $CREDIMUS_ROOT, or empty. */
const char *local_root(void);
/* The machine below that, read once. */
const struct local_machine *local_machine(void);

static inline bool local_finds_for(const struct command *command) {
    return command_directory(command) == COMMAND_MEMBER_FIRST || command->directory == COMMAND_MEMBER_SECOND;
}
/* The directory of this machine's one member, for a command line with these arguments. Where there is none and the command works on
 * a host, it is the URL of this host's member, and the invocation's `token` and `ca` are set to the host's unless they are given.
 * NULL if the arguments may name a member themselves, or there is none; `ret_error` may then say why. */
const char *local_find_member(struct invocation *invocation, int count, char **arguments,
                              char ret_error[OPTIONS_ERROR_BYTES]);
/* Why it has found none, if this machine has a reason. Otherwise `ret_error` stays as it is. */
void local_name_lack(char ret_error[OPTIONS_ERROR_BYTES]);

#endif
