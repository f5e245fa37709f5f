/* The client of a running member's API. It reads the address and token from the member's directory, and turns each
 * failure into one sentence that says what to do. */
#ifndef CMD_CLIENT_H
#define CMD_CLIENT_H

#include <jansson.h>

#include "cmd/command.h"
#include "node/config.h"

/* More than any page of the API. */
#define CLIENT_REPLY_BYTES_MAX ((size_t)256 * 1024 * 1024)

struct client;

/* What a member answered. `text` ends with a NUL that `bytes` does not count; `json` is NULL when it is not JSON. */
struct reply {
    long status; /* of HTTP */
    char *text;
    size_t bytes;
    json_t *json;
};

/* Reports the progress of an upload; called often. */
typedef void client_progress(void *context, size_t sent, size_t total);

/* Reads the directory's configuration and token. The token is required if `writes` is set, and optional otherwise.
 * `directory` may be a URL (cmd/options.h); the member's identity is then unknown until client_meet. Returns
 * COMMAND_DONE, or prints the error and returns the exit status. On success, release the client with client_close. */
int client_open(const struct invocation *invocation, const char *directory, bool writes, struct client **ret_client);
/* Like client_open, but reads no token and prints nothing on failure. */
enum status client_open_quietly(const struct invocation *invocation, const char *directory,
                                struct client **ret_client, struct config_detail *ret_detail) MUST_USE;
/* Fetches the genesis and the member's place for client_config, if the client was opened by URL. Returns as
 * client_demand does. */
int client_meet(struct client *client);
/* Like client_open, for "http://HOST:PORT" or a proxy at "https://HOST/PATH". `token` is a token file, or NULL. Any
 * other URL gives COMMAND_USAGE. */
int client_open_url(const struct invocation *invocation, const char *url, const char *token,
                    struct client **ret_client);
/* NULL is ignored. */
void client_close(struct client *client);
const struct node_config *client_config(const struct client *client);
/* Reports the progress of later uploads; NULL turns that off. */
void client_set_progress(struct client *client, client_progress *progress, void *context);
/* How long one call may take, in seconds, instead of 60. */
void client_set_timeout(struct client *client, long seconds);

/* GET if `body.data` is NULL, otherwise POST. `path` begins with '/'. Any reply, even a refusal, gives STATUS_OK;
 * release it with reply_free. Fails with STATUS_UNAVAILABLE or STATUS_TOO_LARGE, and `ret_detail` says why. */
enum status client_call(struct client *client, const char *path, struct slice body, const char *content_type,
                        struct reply *ret_reply, struct config_detail *ret_detail) MUST_USE;
/* Like client_call, but anything except a 2xx reply prints an error and returns COMMAND_REFUSED, leaving nothing to
 * free. */
int client_demand(struct client *client, const char *path, struct slice body, const char *content_type,
                  struct reply *ret_reply);
/* client_demand without a body. */
int client_get(struct client *client, const char *path, struct reply *ret_reply);
/* Prints a member's refusal, with a command to try next if there is one. Returns COMMAND_REFUSED. */
int client_refuse(const struct invocation *invocation, const struct reply *reply);
void reply_free(struct reply *reply);
/* Prints a member's answer on one line. */
void reply_print(const json_t *json);
/* For libcurl's write callbacks: appends `piece` and a NUL to a body on the heap. Returns the bytes taken, or 0 if the
 * body would exceed `bytes_max`. */
size_t reply_append(char **text, size_t *bytes, size_t bytes_max, struct slice piece);

/* The fields of a refusal, or defaults if they are missing. */
const char *reply_error(const struct reply *reply);
const char *reply_detail(const struct reply *reply);

/* Resolves an argument to 32 lower-case hex digits. Commands that talk to a member accept anything that find_question
 * does. Returns COMMAND_DONE, or prints the error and returns the exit status. */
enum { QUESTION_TEXT_BYTES = 33 };
int question_parse(const struct invocation *invocation, const char *text, char ret_question[QUESTION_TEXT_BYTES]);

/* Percent-encodes a text (RFC 3986). `ret_path` needs three times its length, plus a NUL. */
void path_escape(const char *text, char *ret_path);

/* Percent-encodes a family name. Returns COMMAND_DONE, or prints the error and returns COMMAND_USAGE. */
enum { FAMILY_PATH_BYTES = 3 * FAMILY_BYTES_MAX + 1 };
int family_parse(const struct invocation *invocation, const char *text, char ret_path[FAMILY_PATH_BYTES]);

/* A field of a reply; `otherwise` or 0 if it is missing. */
const char *reply_text(const json_t *json, const char *name, const char *otherwise);
long long reply_whole(const json_t *json, const char *name);

#endif
