/* A host can stop blocking or reporting while its member and its own files look well. So health asks what runs, and what would start.
 * This is the first of its three steps: it finds the facts, cmd/operate/health.h judges them, and health_view.h prints. */
#ifndef CMD_HEALTH_LOOK_H
#define CMD_HEALTH_LOOK_H

#include "cmd/operate/notifier.h"
#include "enforce/wall.h"
#include "fail2ban/fail2ban_socket.h"
#include "fail2ban/jails.h"
#include "follow/stored.h"
#include "health/member_health.h"
#include "lists_cli/follow/host_settings.h"

#define HEALTH_FOLLOWER_UNIT "credimus-follow@nftables"

/* The kernel's table of connections; zeros if there is none. */
struct host_tracked {
    uint64_t count, room;
};
struct host_tracked health_look_at_tracking(void);

struct host_facts {
    char path[CONFIG_PATH_BYTES],
        fault[OPTIONS_ERROR_BYTES]; /* of the settings; without a fault, a follower would start */
    struct host_settings settings;
    bool follower_runs;
    struct stored_settings follower; /* what it says, if it was asked */
    enum wall_state wall;
    struct host_tracked tracked;
    enum fail2ban_state fail2ban;
    json_t *jails[JAIL_KINDS]; /* the names of the enabled ones, by fail2ban's files */
    json_t *running;           /* each jail's actions, by the server; NULL without an answer */
    json_t *blind;             /* the jails whose log files are all gone, each with the path of one */
    char *skipped;             /* the owner's --skip-jails */
};

struct health_facts {
    const char *directory; /* the member's; NULL if it is known by a URL */
    struct {
        bool has_failed, is_refused, is_of_host;
        struct config_detail why;
    } call;                     /* the first that had no good answer */
    json_t *token, *host_token; /* of GET /v1/token */
    bool is_blind;              /* that token may not read, and is no host's */
    struct member_answers member;
    bool is_replaced;
    struct host_facts *host; /* NULL: this machine is none */
    struct notifier_facts notifier;
    json_t *disabled;           /* the units that are needed, and would not start at the next boot */
    uint64_t unchecked_minutes; /* since the last turn of a timer that is needed */
};

/* At the member of the first argument, and at this machine if that is its own. Returns as client_open does. */
int health_look(const struct invocation *invocation, struct health_facts *ret_facts);
/* Only at what a host's follower can't tell its member. `root` is empty for this machine itself. */
void health_look_as_host(const char *root, struct health_facts *ret_facts);
void health_facts_free(struct health_facts *facts);

#endif
