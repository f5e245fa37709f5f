/* The client of a member's API (client/connection.h) as commands use it: it finds the address and token, and prints each
 * failure as one sentence that says what to do. */
#ifndef CMD_CLIENT_H
#define CMD_CLIENT_H

#include "cli/command.h"
#include "client/connection.h"

/* Reads the directory's configuration and token. The token is required if `writes` is set, and optional otherwise.
 * `directory` may be a URL (cli/options.h); the member's identity is then unknown until client_meet. Returns
 * COMMAND_DONE, or prints the error and returns the exit status. On success, release the client with client_close. */
int client_open(const struct invocation *invocation, const char *directory, bool writes, struct client **ret_client);
/* From now on client_open leaves it to `opener` to reach the member of the first argument. */
typedef int client_opener(const struct invocation *invocation, bool writes, struct client **ret_client);
void client_delegate(client_opener *opener);
/* Like client_open, but reads no token and prints nothing on failure. */
enum status client_open_quietly(const struct invocation *invocation, const char *directory,
                                struct client **ret_client, struct config_detail *ret_detail) MUST_USE;
/* For reads that a command can do without. NULL on failure, of which it prints nothing. */
struct client *client_try(const struct invocation *invocation, const char *directory);
/* Fetches the genesis and the member's place for client_config, if the client was opened by URL. Returns as
 * client_demand does. */
int client_meet(struct client *client);
/* The same without the place, which a token for lists may not read. */
int client_meet_group(struct client *client);
/* Like client_open, for "http://HOST:PORT" or "https://HOST[:PORT][/PATH]". `token` is a token file, or NULL. Any
 * other URL gives COMMAND_USAGE. */
int client_open_url(const struct invocation *invocation, const char *url, const char *token,
                    struct client **ret_client);
/* Like client_call, but anything except a 2xx reply prints an error and returns COMMAND_REFUSED, leaving nothing to
 * free. */
int client_demand(struct client *client, const char *path, struct slice body, const char *content_type,
                  struct reply *ret_reply);
/* client_demand without a body. */
int client_get(struct client *client, const char *path, struct reply *ret_reply);
/* client_get of /v1/topics/TOPIC, followed by `resource`, from the member of the first argument. */
int client_get_topic(const struct invocation *invocation, const char *topic, const char *resource,
                     struct reply *ret_reply);
/* A new reference to an answer that the command can do without, or NULL. It prints nothing. */
json_t *client_peek(struct client *client, const char *path);
/* Prints a member's refusal, with a command to try next if there is one. Returns COMMAND_REFUSED. */
int client_refuse(const struct invocation *invocation, const struct reply *reply);
/* As client_refuse, with the cause if absent members may be behind it. */
int client_explain_refusal(struct client *client, const struct reply *reply);
/* For an answer that lacks the newest verdicts: says on standard error if certificates pause. */
void client_warn_of_pause(struct client *client);
int client_refuse_with(const struct invocation *invocation, const char *error, const char *detail);
/* Prints a member's answer on one line. */
void reply_print(const json_t *json);
/* Resolves an argument to 32 lower-case hex digits. Commands that talk to a member accept anything that find_question
 * does. Returns COMMAND_DONE, or prints the error and returns the exit status. */
int question_parse(const struct invocation *invocation, const char *text, char ret_question[QUESTION_TEXT_BYTES]);

/* Percent-encodes a family name. Returns COMMAND_DONE, or prints the error and returns COMMAND_USAGE. */
enum { FAMILY_PATH_BYTES = 3 * FAMILY_BYTES_MAX + 1 };
int family_parse(const struct invocation *invocation, const char *text, char ret_path[FAMILY_PATH_BYTES]);

/* For a command that cuts members off on purpose: no warning that their answers are stale or late. */
void client_hush_staleness(void);

/* Whether a belief or a topic has odds in place of a probability: a calibrated jury's, or one with a track record. */
static inline bool reply_is_case(const json_t *owner) {
    return json_is_string(json_object_get(owner, "topic")) &&
           json_is_integer(json_object_get(json_object_get(owner, "terms"), "one_in"));
}

#endif
