/* Takes a host's sightings and unbans to its member by way of the spool (client/spool.h), and tells the user what became of them. */
#ifndef CMD_COURIER_H
#define CMD_COURIER_H

#include "cli/command.h"
#include "client/connection.h"
#include "client/spool.h"
#include "home/complaint.h"
#include "publish/sighting.h"
#include "text/text.h"

#define COURIER_SPOOL_VARIABLE "CREDIMUS_SPOOL"
#define COURIER_SPOOL_OF_ROOT  "/var/spool/credimus"

/* Where sightings go, and on which terms. It is the label of their spool, so `--flush` needs no settings of its own. Texts are
 * borrowed, and paths are absolute. */
struct courier_address {
    const char *member;
    const char *token; /* NULL: that of the member's directory */
    const char *ca;    /* may be NULL */
    const char *topic;
    uint64_t for_s;
    uint8_t ipv6_bits;
    bool is_auto;  /* by the ladder, of which `for_s` is the top */
    bool is_unban; /* the lines lift bans */
};

/* What an address borrows from. */
struct courier_paths {
    char member[CONFIG_RESOLVED_BYTES], token[CONFIG_RESOLVED_BYTES], ca[CONFIG_RESOLVED_BYTES];
};

/* Of one command. */
struct courier_tally {
    uint64_t fates[SIGHTING_FATES];
    uint64_t unbans; /* that the member has taken */
    uint64_t lost;   /* neither sent nor spooled */
    bool is_waiting; /* something is left in a spool */
    bool is_denied;  /* for a reason that won't pass by itself */
    char error[32];  /* that reason's name */
    struct config_detail trouble;
    /* Refused lines are named only up to a rate. */
    uint64_t minute_ms;
    uint64_t refused_in_minute;
};

struct courier {
    const struct invocation *invocation;
    struct courier_address address;
    struct courier_tally *tally;
    bool is_patient; /* nobody waits for this process, so it sends all that is spooled, however long that takes */
    char jail[SIGHTING_JAIL_BYTES_MAX + 1];
    struct client *client;
    bool has_told_shortened;
    struct filter filter;
    bool has_spool;
    struct spool spool;
    struct complaint complaint;
    bool is_losing;
    uint64_t retry_ms;
};

/* The caller frees it. NULL if it is too long, or not UTF-8. */
char *courier_label(const struct courier_address *address);
/* The address borrows from the result, which is a new reference. NULL if it is no such label. */
json_t *courier_read_label(const char *label, struct courier_address *ret_address);

/* Makes the spool's directory: the one that is named, or if that is NULL the usual one. */
enum status courier_prepare_spool(const char *named, char ret_directory[CONFIG_PATH_BYTES],
                                  struct config_detail *ret_detail) MUST_USE;
/* Completes the address from the command line, and loads the token. Returns COMMAND_DONE, or prints the error. */
int courier_open(struct courier *courier, struct courier_paths *paths);
/* `named` is as above. False if there is none. */
bool courier_open_spool(struct courier *courier, const char *named, struct config_detail *ret_detail);
/* A ban is never lost for its jail's name: that is cut, and what is no text becomes a question mark. */
void courier_set_jail(struct courier *courier, const char *name);
/* One line for each subject on the command line. */
void courier_put_arguments(const struct invocation *invocation, struct text *lines);
/* Counts and names the lines that the member's answer refuses. */
void courier_count_answer(struct courier *courier, struct slice lines, json_t *answer);
/* Judges and spools these lines, and sends nothing. False if not all that are sound are on disk. */
bool courier_keep(struct courier *courier, struct slice lines);

/* Loads the token. The statuses of client_at_url and client_at_directory. */
enum status courier_connect(struct courier *courier, struct config_detail *ret_detail) MUST_USE;
/* Judges, spools and sends these lines, and what is left from before. */
void courier_carry(struct courier *courier, struct slice lines);
void courier_close(struct courier *courier);

#endif
