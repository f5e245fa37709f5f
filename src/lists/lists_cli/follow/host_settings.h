/* A host's settings are its follower's, in a file that the owner may edit by hand. Set-up keeps no copy from which it could write them
 * anew. It changes single words in the file's text, and has the follower's own parser judge the result. */
#ifndef CMD_HOST_SETTINGS_H
#define CMD_HOST_SETTINGS_H

#include "cli/client/local.h"
#include "enforce/spares.h"

/* It points into itself, so it must not be copied. */
struct host_settings {
    char text[LOCAL_SETTINGS_BYTES];
    bool is_too_long; /* a change had no room */
    /* From the last host_settings_judge. */
    struct local_host words;
    struct invocation follow;
    struct spares spares;
};

/* Whether the follower would start with them. Otherwise `ret_fault` says why not. */
bool host_settings_judge(struct host_settings *settings, char ret_fault[OPTIONS_ERROR_BYTES]);
/* The list whose own table the follower keeps, by the last good judgement; NULL if it keeps none. */
const char *host_settings_wall(const struct host_settings *settings);
/* sshd's port, if port 22 is guarded in its place; otherwise 0. */
uint16_t host_settings_missed_ssh(const struct spares *spares);
/* "on all ports except 80, 443 (TCP)", or the like. */
void host_settings_print_ports(const struct spares *spares);

/* An option's value, which is valid until the next call; empty for a flag, and NULL if it is not there. `name` has its dashes. */
const char *host_settings_option(struct host_settings *settings, const char *name);
/* An empty value makes a flag, and NULL takes the option away. */
void host_settings_set_option(struct host_settings *settings, const char *name, const char *value);
/* Adds to a value those words between commas that it lacks. */
void host_settings_extend_option(struct host_settings *settings, const char *name, const char *words);
/* Replaces the first word of a variable. */
void host_settings_set_first(struct host_settings *settings, const char *variable, const char *word);

#endif
