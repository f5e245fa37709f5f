/* `status`, `lookup` and `why` must tell what the owner's hosts block also when the usual answer can't be had: a host's token may not
 * read the group's reports, and the member may be away. An **inquiry** finds out who can answer,
 * and asks both the member and, on a host, the follower's state. Answers are those of GET /v1/topics/{topic}/bans. */
#ifndef CMD_INQUIRY_H
#define CMD_INQUIRY_H

#include "cli/client/client.h"
#include "lists_cli/lookup/this_host.h"

enum inquiry_member { INQUIRY_ANSWERS, INQUIRY_REFUSES, INQUIRY_AWAY };

struct ban_inquiry {
    const struct invocation *invocation;
    const char *topic;
    struct client *client;
    enum inquiry_member member;
    enum status failure;          /* of a member that is away */
    struct config_detail trouble; /* why it refuses or is away */
    bool has_hosts;               /* it answers, and some host follows its own list */
    bool is_limited;              /* the group's reports can't be read, but there is another answer */
    struct this_host *host;       /* NULL: this machine is no host of that member */
};

/* With other arguments a command is about that member alone, as on any machine. */
bool inquiry_is_of_this_host(const struct invocation *invocation);
/* Returns as client_open does, and needs inquiry_close even then. A member's refusal is left to the caller's next request
 * unless `is_limited`. */
int inquiry_open(const struct invocation *invocation, const char *topic, struct ban_inquiry *ret_inquiry);
void inquiry_close(struct ban_inquiry *inquiry);

/* An array with {"subject", "hosts", "this_host"} for each line that is not blank. The last two are Blockings, and are missing where
 * nobody can tell. "unapplied" names the hosts that lag, if any do. Returns as client_demand does. */
int inquiry_ask(struct ban_inquiry *inquiry, struct slice lines, json_t **ret_answers);
/* The counts and newest bans of a topic; NULL if the member doesn't tell. */
json_t *inquiry_survey(struct ban_inquiry *inquiry, const char *topic);

/* inquiry_view.c prints these for people. */

#define INQUIRY_PROXY                                                                                                \
    "A firewall does not stop visitors who come through a proxy or CDN; only a block there or in the web server does (man credimus-why)."

/* One sentence, if the answer lacks the member's part. */
void inquiry_print_gap(FILE *out, const struct ban_inquiry *inquiry);
/* Whether a list blocks it, or the owner's word or a ban concerns it. */
bool inquiry_has_news(const json_t *answer);
/* Each begins with a tab. */
void inquiry_print_columns(const struct ban_inquiry *inquiry, const json_t *answer);
void inquiry_print_account(const struct ban_inquiry *inquiry, const json_t *answer);
void inquiry_print_survey(const struct ban_inquiry *inquiry, const json_t *survey);
/* The same in at most 8 lines. */
void inquiry_print_glance(const struct ban_inquiry *inquiry, const json_t *survey);
/* Of this_host_describe. */
void inquiry_print_host(const json_t *host);

#endif
