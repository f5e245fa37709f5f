/* What the parts of `credimus setup host` share: host.c takes the steps, host_choices.c applies the owner's choices, and enrolling.c
 * speaks to the member. Functions that return an int do so as in cmd/setup/site.h. */
#ifndef CMD_HOST_SETUP_H
#define CMD_HOST_SETUP_H

#include "cli/client/succession.h"
#include "cmd/setup/own_addresses.h"
#include "cmd/setup/reporting.h"
#include "lists_cli/follow/host_settings.h"

/* packaging/debian/credimus.postrm removes the same. */
#define HOST_FOLDER    "/etc/credimus/host"
#define HOST_TOKEN     HOST_FOLDER "/token"
#define HOST_GENESIS   HOST_FOLDER "/genesis.json"
#define HOST_AUTHORITY HOST_FOLDER "/member.crt"
#define HOST_ALLOW     "/etc/credimus/allow"
#define HOST_ALLOWED   HOST_ALLOW "/setup"
#define HOST_SETTINGS  LOCAL_HOST_SETTINGS
#define HOST_USER      "credimus-follow"
#define HOST_NOTICE    "# Written by `credimus setup host`, and removed by `credimus setup undo host`.\n"

enum { HOST_TEXT_BYTES = 1 << 16, HOST_LENGTH_BYTES = 24 };
/* From HOST_OPTION_FOR on, they name a setting. */
enum {
    HOST_OPTION_NAME = SITE_OPTIONS,
    HOST_OPTION_REPLACE,
    HOST_OPTION_MEND,
    HOST_OPTION_CHECK_IN,
    HOST_OPTION_FOR,
    HOST_OPTION_OBSERVE,
    HOST_OPTION_ENFORCE,
    HOST_OPTION_PORTS,
    HOST_OPTION_SPARE_PORT,
    HOST_OPTION_JAILS,
    HOST_OPTION_SKIP_JAILS,
    HOST_OPTION_TRACK,
    HOST_OPTIONS
};

struct host_setup {
    struct ticket ticket;
    bool has_line;     /* otherwise the ticket is made from the earlier settings, and has no token */
    bool is_set_up;    /* by an earlier run */
    bool is_new_group; /* the follower's stored list is of another group */
    bool is_new_member;
    char length[HOST_LENGTH_BYTES];
    struct host_settings settings;
    struct client *client;
    struct genesis genesis;
    struct succession succession;
    struct own_addresses own;
    char name[TOKEN_NAME_BYTES_MAX + 1];
    char token[CONFIG_TOKEN_CHARACTERS + 2];
    char text[HOST_TEXT_BYTES];
};

/* host.c. Into `text`, which is empty if there is no such file. */
int host_read(const struct site *site, struct host_setup *host, const char *path);

/* host_choices.c. The first makes the settings from the earlier ones and the options, and writes nothing. */
int host_choices_take(struct site *site, struct host_setup *host);
/* Says what blocking means for this machine's web and mail servers. A new host's owner is asked, at a terminal. */
void host_choices_advise(struct site *site, struct host_setup *host);
/* What the firewall will do. */
void host_choices_print(const struct host_setup *host);

/* enrolling.c. The first gets the host a token unless it has one, declares its addresses, and opens `client`. */
int enrolling_run(const struct site *site, struct host_setup *host);
int enrolling_check_in(const struct site *site, struct host_setup *host);

#endif
